//! Runs tests: builds their binaries, starts their processes, and determines the verdicts.

pub(crate) mod artifacts;
mod build_error;
pub(crate) mod cargo;
pub(crate) mod contract;
pub(crate) mod event;
pub(crate) mod executables;
pub(crate) mod fresh;
mod imports;
pub(crate) mod interrupt;
pub(crate) mod load;
mod long_wait;
pub(crate) mod marks;
pub(crate) mod origin;
mod paths;
pub(crate) mod process;
pub(crate) mod profile;
pub(crate) mod ranges;
mod recorded;
pub(crate) mod reproduce;
pub(crate) mod results;
pub(crate) mod runner;
pub(crate) mod schedule;
pub(crate) mod seed_batch;
pub(crate) mod simulate;
pub(crate) mod unit_tests;
pub(crate) mod verdict;
