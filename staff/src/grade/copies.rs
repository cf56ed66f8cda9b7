//! Tells the staff about code that may be copied from the kit's public solutions. Nothing here
//! changes any points.

pub(super) mod answers;
pub(super) mod comparison;
pub(super) mod fingerprint;
pub mod public_code;
