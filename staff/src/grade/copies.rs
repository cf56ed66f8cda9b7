//! Tells the staff about code that may be copied from the kit's public solutions. Nothing here
//! changes any points.

pub mod answers;
pub mod comparison;
pub mod fingerprint;
pub mod public_code;
