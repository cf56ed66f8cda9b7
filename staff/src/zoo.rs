//! The patches in `staff/zoo`: bugs, cheats, and correct variations of the reference. This module
//! reads them ([`patch`]) and applies them ([`plant`]). The package `checks` measures with them.

pub mod firing;
pub mod patch;
pub mod plant;
