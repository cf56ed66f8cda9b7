//! Simulates any program: runs it with many seeds, and reports the first that fails.

mod columns;
#[cfg(unix)]
mod fork_server;
mod report;

use std::mem::needs_drop;
use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;

use crate::limits::STACK_BYTES;
use crate::sim::world_rules::{LeftoverThreads, WorldRules};
use crate::sim::{self, Backend, Engine, LateKind, LatenessSettings, Policy, Schedule};
use crate::world::{Failure, Options, World};
#[cfg(unix)]
pub(crate) use report::exit_if_stuck_in_own_process;
pub(crate) use report::{complete_failure, note_foreign_lock_wait};

/// The size of std's stacks.
const STD_STACK_BYTES: usize = 2 << 20;

/// Runs in this process may leave this many threads behind.
const MAX_LEAKED_THREADS: usize = 10_000;

/// Runs `body` once for each seed, on simulated threads and in virtual time. A seed determines the
/// schedule and all random values, so all runs with the same seed are identical. To replay seed
/// 417, pass `[417]`. A [`Simulation`] has settings.
///
/// ```
/// labrt::simulate(0..100, || {
///     let hour = std::time::Duration::from_secs(3600);
///     let child = labrt::thread::spawn(move || labrt::thread::sleep(hour / 2));
///     child.join().unwrap();
/// });
/// ```
///
/// Each run has its own copy of the process, so it leaves no `static` changed. But if `body` owns
/// something, such as an `Arc`, it runs [in this process](Simulation::in_this_process), because the
/// caller may want to see what became of that.
///
/// # Panics
/// At the first seed that fails, with a report of the failure and the last events of each thread.
#[track_caller]
pub fn simulate<F: Fn() + Clone + Send + 'static>(seeds: impl IntoIterator<Item = u64>, body: F) {
    let simulation = Simulation::new();
    if needs_drop::<F>() { simulation.in_this_process() } else { simulation }.run(seeds, body);
}

/// The settings of [`simulate`].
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
    /// At the first seed that fails, with a report of the failure and the last events of each
    /// thread.
    #[track_caller]
    pub fn run<F>(&self, seeds: impl IntoIterator<Item = u64>, body: F)
    where
        F: Fn() + Clone + Send + 'static,
    {
        assert!(!crate::world::simulated(), "cannot run a world inside a simulated one");
        let name = Location::caller().to_string();
        let runs = SeedRunner { settings: self.clone(), name, body };
        let mut seeds = seeds.into_iter().peekable();
        let mut ended = Ok(());
        while ended.is_ok() && seeds.peek().is_some() {
            ended = match runs.settings.leftovers {
                #[cfg(unix)]
                LeftoverThreads::Exit => {
                    fork_server::run_each(&mut seeds, &|seed| runs.clone().run_seed(seed))
                }
                LeftoverThreads::Stay if Engine::threads_in_process() > MAX_LEAKED_THREADS => {
                    panic!(
                        "runs in this process have left {MAX_LEAKED_THREADS} threads behind: end \
                     them before each run ends, or use `Simulation::new().run(..)`, whose runs \
                     leave nothing behind, not even results"
                    )
                }
                LeftoverThreads::Unwind => runs.clone().on_new_thread(seeds.by_ref().take(1000)),
                _ => runs.clone().on_new_thread(seeds.by_ref().take(1)),
            };
        }
        if let Err((seed, report)) = ended {
            if self.leftovers == LeftoverThreads::Stay && Engine::threads_in_process() > 0 {
                // A stopped thread may hold the output's lock, and then the report never appears.
                sim::guard::write_to_stderr(format_args!("{}: seed {seed} fails\n", runs.name));
            }
            panic!("seed {seed}: {}", report.trim_end());
        }
    }
}

/// The first seed that failed, and its report.
type FirstFailure = Result<(), (u64, String)>;

/// All that a run needs but its seed.
#[derive(Clone)]
struct SeedRunner<F> {
    settings: Simulation,
    name: String,
    body: F,
}

impl<F: Fn() + Clone + Send + 'static> SeedRunner<F> {
    fn on_new_thread(self, seeds: impl Iterator<Item = u64>) -> FirstFailure {
        let seeds: Vec<u64> = seeds.collect();
        let one = move |seed| self.run_seed(seed).map_err(|report| (seed, report));
        sim::on_new_thread(move || seeds.into_iter().try_for_each(one))
    }

    /// Runs a seed from the calling thread. The error is the report.
    fn run_seed(&self, seed: u64) -> Result<(), String> {
        let world = self.settings.create_world(self.name.clone(), seed);
        if self.settings.leftovers == LeftoverThreads::Exit {
            report::FAILURE_HOOK.get_or_init(|| (seed, self.settings.on_failure));
        }
        let result = sim::run_world(&world, self.body.clone()).result;
        result.inspect_err(|it| (self.settings.on_failure)(seed, it)).map_err(|it| it.to_string())
    }
}

impl Simulation {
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
