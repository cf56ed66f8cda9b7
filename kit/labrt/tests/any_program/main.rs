//! A `Simulation` of any program: it is sound, passes correct programs and fails wrong ones.

mod correct;
mod readable;
mod reports;
mod sound;
mod wrong;

use std::panic::{UnwindSafe, catch_unwind};

/// The message with which `simulation` panics.
#[track_caller]
fn report_of(simulation: impl FnOnce() + UnwindSafe) -> String {
    *catch_unwind(simulation).expect_err("a seed fails").downcast().expect("the report is text")
}

/// Starts a simulation in each of the two ways that are sound for any program.
fn both_ways() -> [labrt::Simulation; 2] {
    [labrt::Simulation::new(), labrt::Simulation::new().in_this_process()]
}
