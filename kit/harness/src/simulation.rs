//! Simulates scenarios without a child process, for the tests of the harness and the clusters.

use crate::run_context::RunContext;
use course::Cause;
use labrt::sim::{Backend, Schedule, Simulated, simulate};
use labrt::time::Duration;
use labrt::world::{Failure, Options};
use std::ops::Range;
use std::sync::Arc;

pub fn simulated<T: Send + 'static>(
    seed: u64,
    body: impl FnOnce() -> T + Send + 'static,
) -> Simulated<T> {
    simulate(options(seed), Schedule::default(), body)
}

/// Simulates a scenario, and returns the cause of its failure, or `None` if it passes.
pub fn simulated_cause<T: Send + 'static>(
    seed: u64,
    scenario: impl FnOnce() -> T + Send + 'static,
) -> Option<Cause> {
    let context = Arc::new(RunContext::default());
    let failure = simulated(seed, context.attach_to(scenario)).result.err()?;
    Some(context.cause_of(&failure))
}

/// Simulates a scenario, which must fail, with each of these seeds on both backends. Returns the
/// failures, each with the virtual time at which its world ended.
///
/// # Panics
/// If the scenario passes, or leaves a thread behind that cannot be ended.
pub fn failures<T: Send + 'static>(
    seeds: Range<u64>,
    scenario: fn() -> T,
) -> Vec<(Failure, Duration)> {
    let runs = seeds.flat_map(|seed| [Backend::Coroutines, Backend::Threads].map(|it| (seed, it)));
    let failure = |(seed, backend)| {
        let schedule = Schedule { backend, ..Schedule::default() };
        let Simulated { result, elapsed, leaked, .. } = simulate(options(seed), schedule, scenario);
        assert!(leaked.is_empty(), "{leaked:?}");
        (result.err().expect("the scenario fails"), elapsed)
    };
    runs.map(failure).collect()
}

fn options(seed: u64) -> Options {
    // The world must not be the first to ask for the edition, which reads files.
    course::edition();
    Options { name: "simulated".into(), seed, time_limit: Duration::from_secs(3600) }
}
