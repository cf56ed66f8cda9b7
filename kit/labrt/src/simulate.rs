//! Simulates any program: runs it with many seeds, and reports the first that fails.

#[cfg(unix)]
pub(crate) mod callers;
#[cfg(unix)]
mod fork_server;
mod operations;
mod report;
mod runner;
mod text;

use std::sync::Arc;
use std::time::Duration;

use crate::limits::STACK_BYTES;
use crate::sim::world_rules::{LeftoverThreads, WorldRules};
use crate::sim::{Backend, LateKind, LatenessSettings, Policy, Schedule};
use crate::world::{Failure, Options, World};
use report::Describe;
#[cfg(unix)]
pub(crate) use report::exit_if_stuck_in_own_process;
pub(crate) use report::{FailureScene, note_foreign_lock_wait, on_first_failure};
use runner::SeedRunner;

/// The size of std's stacks.
const STD_STACK_BYTES: usize = 2 << 20;

/// Runs a closure once for each seed, on simulated threads and in virtual time. A seed determines
/// the schedule and all random values, so all runs with the same seed are identical. To replay seed
/// 417, pass `[417]`.
///
/// ```
/// labrt::Simulation::new().run(0..100, || {
///     let hour = std::time::Duration::from_secs(3600);
///     let child = labrt::thread::spawn(move || labrt::thread::sleep(hour / 2));
///     child.join().unwrap();
/// });
/// ```
///
/// Each run has its own copy of the process, so it changes no `static` and no `Arc` of the caller.
/// To collect results, run [in this process](Simulation::in_this_process). The other methods set
/// limits and the schedule:
///
/// ```
/// use labrt::sim::{LateKind, Policy};
///
/// let simulation = labrt::Simulation::new().policy(Policy::Pos).late(LateKind::Off);
/// simulation.steps(1000).run(0..10, || labrt::thread::spawn(|| ()).join().unwrap());
/// ```
#[derive(Debug, Clone)]
#[must_use]
pub struct Simulation {
    steps: u64,
    time_limit: Duration,
    stack_size: Option<usize>,
    watchdog: Option<Duration>,
    policy: Option<Policy>,
    late: Option<LateKind>,
    leftovers: LeftoverThreads,
    on_failure: fn(u64, &Failure),
    describe: Option<Describe>,
}

impl Default for Simulation {
    fn default() -> Simulation {
        Simulation::new()
    }
}

impl Simulation {
    /// The default settings: each run has real threads, in its own copy of the process. This is
    /// sound for any program. (Only Unix can copy a process. Elsewhere, the runs are in this one.)
    pub fn new() -> Simulation {
        let is_asked = std::env::var_os("LAB_WATCHDOG").is_some();
        Simulation {
            steps: 10_000_000,
            time_limit: Duration::MAX,
            stack_size: None,
            watchdog: (!is_asked).then_some(Duration::from_secs(60)),
            policy: None,
            late: None,
            leftovers: if cfg!(unix) { LeftoverThreads::Exit } else { LeftoverThreads::Stay },
            on_failure: |_, _| {},
            describe: None,
        }
    }

    /// A run fails after this many scheduling points, ten million by default.
    pub fn steps(self, steps: u64) -> Simulation {
        Simulation { steps, ..self }
    }

    /// A run fails after this much virtual time. The default, and the most, is a hundred years.
    pub fn time_limit(self, time_limit: Duration) -> Simulation {
        Simulation { time_limit, ..self }
    }

    /// A run fails if a thread computes for this much real time without a scheduling point, a
    /// minute by default.
    pub fn watchdog(self, limit: Duration) -> Simulation {
        Simulation { watchdog: Some(limit), ..self }
    }

    /// Calls `hook` with the seed and the failure of a run that fails, in the run's own process.
    #[doc(hidden)]
    pub fn on_failure(self, hook: fn(u64, &Failure)) -> Simulation {
        Simulation { on_failure: hook, ..self }
    }

    /// The minimum size of each thread's stack, in bytes. The default is that of std, and 256 KiB
    /// on coroutines.
    pub fn stack_size(self, bytes: usize) -> Simulation {
        Simulation { stack_size: Some(bytes), ..self }
    }

    /// How the next thread is chosen. By default, the seed decides.
    pub fn policy(self, policy: Policy) -> Simulation {
        Simulation { policy: Some(policy), ..self }
    }

    /// Which threads are late. By default, the seed decides.
    pub fn late(self, kind: LateKind) -> Simulation {
        Simulation { late: Some(kind), ..self }
    }

    /// Runs on real threads of this process, so that a run can leave results in an `Arc` or a
    /// `static`. This is sound, too, but runs may depend on earlier ones. The threads that are left
    /// after a run get a virtual second to end, and then stop for good with all that they hold.
    /// The simulation fails once 10,000 have stopped.
    pub fn in_this_process(self) -> Simulation {
        Simulation { leftovers: LeftoverThreads::Stay, ..self }
    }

    /// Runs on coroutines of this process, which is much faster.
    ///
    /// # Safety
    /// The program must be [sound on coroutines](crate::sim#which-programs-are-sound-here).
    pub unsafe fn on_coroutines(self) -> Simulation {
        Simulation { leftovers: LeftoverThreads::Unwind, ..self }
    }

    /// Runs `body` once for each seed.
    ///
    /// # Panics
    /// At the first seed that fails, with a report of the failure and the last operations. To find
    /// the callers of those operations, that seed runs a second time, unless it has run in this
    /// process.
    #[track_caller]
    pub fn run<F>(&self, seeds: impl IntoIterator<Item = u64>, body: F)
    where
        F: Fn() + Clone + Send + 'static,
    {
        let runner = SeedRunner::new(self.clone(), body);
        let mut seeds = seeds.into_iter().peekable();
        let first_seed = seeds.peek().copied();
        if let Err((seed, failure)) = runner.run_each(&mut seeds) {
            runner.fail(seed, &failure, first_seed);
        }
    }

    /// Like [`run`](Simulation::run), but `describe` writes the report, in the run's own process.
    ///
    /// # Errors
    /// The report of the first seed that fails. If the run's process has crashed, `describe` was
    /// not called, and the first line says how the process ended.
    #[doc(hidden)]
    #[track_caller]
    pub fn try_run(
        self,
        seeds: impl IntoIterator<Item = u64>,
        body: impl Fn() + Clone + Send + 'static,
        describe: fn(&Failure) -> String,
    ) -> Result<(), String> {
        let runner = SeedRunner::new(Simulation { describe: Some(describe), ..self }, body);
        let ended = runner.run_each(&mut seeds.into_iter());
        ended.map_err(|(_, failure)| failure.report)
    }

    fn create_world(&self, name: String, seed: u64) -> Arc<World> {
        let Simulation { steps, time_limit, watchdog, policy, late, leftovers, .. } = *self;
        let (backend, stack) = match leftovers {
            LeftoverThreads::Unwind => (Backend::Coroutines, STACK_BYTES),
            _ => (Backend::Threads, STD_STACK_BYTES.max(crate::limits::stack_size())),
        };
        let lateness = Some(LatenessSettings { kind: late, severe: false });
        // Most tests are short, but PCT must not guess too high for any of them.
        let expected_points = 16 << (crate::seed::mix(seed, 0) % 10);
        let schedule =
            Schedule { backend, policy, lateness, expected_points, ..Schedule::default() };
        let stack = self.stack_size.unwrap_or(stack);
        let rules = WorldRules { max_steps: Some(steps), stack_bytes: stack, watchdog, leftovers };
        World::simulated(Options { name, seed, time_limit }, schedule, rules)
    }
}
