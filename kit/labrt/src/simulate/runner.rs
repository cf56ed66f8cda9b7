//! Runs the seeds of a simulation until one fails: in copies of the process, or in this one.

use std::panic::Location;

use super::Simulation;
use super::operations::{Stacks, list_operations};
use super::report::{FAILURE_HOOK, RunFailure, describe_with_notes};
use super::text::note;
use crate::limits::MAX_LEAKED_THREADS;
use crate::sim::world_rules::LeftoverThreads;
use crate::sim::{self, Engine};

/// The first seed that failed, and how.
pub(super) type FirstFailure = Result<(), (u64, RunFailure)>;

/// One OS thread runs this many seeds on coroutines.
const SEEDS_PER_THREAD: usize = 1000;

const EARLIER_SEEDS_NOTE: &str = "earlier seeds ran in this process and may have left state \
    behind, so this seed may pass alone; `Simulation::new().run(..)` gives each seed its own copy \
    of the process";

/// All that a run needs but its seed.
#[derive(Clone)]
pub(super) struct SeedRunner<F> {
    pub(super) settings: Simulation,
    /// The line that started the simulation.
    pub(super) name: String,
    body: F,
}

impl<F: Fn() + Clone + Send + 'static> SeedRunner<F> {
    #[track_caller]
    pub(super) fn new(settings: Simulation, body: F) -> SeedRunner<F> {
        assert!(!crate::world::simulated(), "cannot run a world inside a simulated one");
        SeedRunner { settings, name: Location::caller().to_string(), body }
    }

    /// Runs seeds until one fails.
    pub(super) fn run_each(&self, seeds: &mut dyn Iterator<Item = u64>) -> FirstFailure {
        let batch_size = match self.settings.leftovers {
            #[cfg(unix)]
            LeftoverThreads::Exit => {
                let run = |seed| self.clone().run_seed(seed);
                return super::fork_server::run_each(seeds, &run, true);
            }
            LeftoverThreads::Unwind => SEEDS_PER_THREAD,
            _ => 1,
        };
        let mut seeds = seeds.fuse();
        loop {
            let batch: Vec<u64> = seeds.by_ref().take(batch_size).collect();
            let Some(first) = batch.first() else { return Ok(()) };
            self.check_room_for_threads().map_err(|failure| (*first, failure))?;
            let runner = self.clone();
            let run = move |seed| runner.run_seed(seed).map_err(|failure| (seed, failure));
            sim::on_new_thread(move || batch.into_iter().try_for_each(run))?;
        }
    }

    fn check_room_for_threads(&self) -> Result<(), RunFailure> {
        let leaks = self.settings.leftovers == LeftoverThreads::Stay;
        if leaks && Engine::threads_in_process() > MAX_LEAKED_THREADS {
            return Err(RunFailure::from(format!(
                "runs in this process have left {MAX_LEAKED_THREADS} threads behind: end them \
                 before each run ends, or use `Simulation::new().run(..)`, whose runs leave \
                 nothing behind, not even results"
            )));
        }
        Ok(())
    }

    /// Runs a seed from the calling thread.
    fn run_seed(&self, seed: u64) -> Result<(), RunFailure> {
        let world = self.settings.create_world(self.name.clone(), seed);
        if self.settings.leftovers == LeftoverThreads::Exit {
            FAILURE_HOOK.get_or_init(|| (seed, self.settings.on_failure, self.settings.describe));
        }
        let Err(failure) = sim::run_world(&world, self.body.clone()).result else { return Ok(()) };
        (self.settings.on_failure)(seed, &failure);
        let report = match self.settings.describe {
            Some(describe) => describe(&failure),
            None => describe_with_notes(&world, &failure),
        };
        let events = world.scene.get().map(|scene| scene.events.clone()).unwrap_or_default();
        Err(RunFailure { events, ..RunFailure::from(report) })
    }

    /// A seed that has run in this process is not repeated, because it would leave results twice.
    #[cfg_attr(not(unix), expect(unused_variables, reason = "only Unix can copy a process"))]
    fn find_callers(&self, seed: u64, failure: &RunFailure) -> Stacks {
        #[cfg(unix)]
        if self.settings.leftovers == LeftoverThreads::Exit {
            return super::callers::find(seed, failure, &|seed| self.clone().run_seed(seed));
        }
        Err("the seed did not run in its own copy of the process")
    }

    /// Panics with the report of a seed.
    #[track_caller]
    pub(super) fn fail(&self, seed: u64, failure: &RunFailure, first_seed: Option<u64>) -> ! {
        let leftovers = self.settings.leftovers;
        if leftovers == LeftoverThreads::Stay && Engine::threads_in_process() > 0 {
            // A stopped thread may hold the output's lock, and then the report never appears.
            sim::guard::write_to_stderr(format_args!("{}: seed {seed} fails\n", self.name));
        }
        let mut report = format!("seed {seed}: {}\n", failure.report.trim_end());
        if leftovers != LeftoverThreads::Exit && first_seed != Some(seed) {
            report += &note(EARLIER_SEEDS_NOTE);
        }
        let operations = list_operations(&failure.events, &self.find_callers(seed, failure));
        panic!("{report}\n{}", operations.trim_end());
    }
}
