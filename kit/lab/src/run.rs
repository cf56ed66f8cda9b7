//! Runs tests: builds their binaries, starts their processes, and determines the verdicts.

pub mod artifacts;
mod build_error;
pub mod cargo;
pub mod contract;
pub mod event;
mod imports;
pub mod interrupt;
pub mod load;
mod long_wait;
pub mod marks;
pub mod origin;
pub mod process;
pub mod profile;
pub mod ranges;
mod recorded;
pub mod reproduce;
pub mod results;
pub mod runner;
pub mod schedule;
pub mod seed_batch;
pub mod simulate;
pub mod unit_tests;
pub mod verdict;
