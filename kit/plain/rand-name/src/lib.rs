//! `rand`, with numbers from the run's seed.
//!
//! The compiler's advice on imports uses a crate's own name, even if a manifest renames the crate.
//! So solutions get `plain_rand` through this crate, and other programs keep its name.

#![forbid(unsafe_code)]

pub use plain_rand::*;
