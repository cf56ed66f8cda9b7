//! Upgrades of small trees, which Cargo compiles in a moment. `handout` tests the real ones.

#![forbid(unsafe_code)]

mod bench;
mod crates;
mod given_code;
mod interruptions;
mod kit_files;
mod layouts;
mod own_packages;
mod refusals;
mod step_tests;
