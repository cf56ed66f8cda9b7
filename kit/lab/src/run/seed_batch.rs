//! A batch is the seeds that one process simulates. The lines that the process wrote and the way it
//! ended determine the result of each seed. A seed that began but did not end crashed the process.
//! The seeds after it go to another process.

use crate::run::verdict::{ProcessEvidence, TestLimits};
use course::{KillReason, PassedLine, ProcessExit, Run, RunVerdict, SeedLog, Seeds};
use std::io;

/// A process that has ended, with the seeds that it was given.
#[derive(Debug)]
pub(crate) struct SeedBatch<'a> {
    pub seeds: Seeds,
    pub ended: &'a ProcessExit,
    pub output: &'a str,
    /// The course's title of the test, which the process prints before each seed.
    pub title: &'a str,
    pub limits: TestLimits,
}

#[derive(Debug, Default)]
pub(crate) struct BatchOutcome {
    /// A result for every seed that began. The run numbers are still 0.
    pub results: Vec<Run>,
    pub rest: Option<Seeds>,
    /// Whether the last seed with a result crashed the process.
    pub died: bool,
}

impl SeedBatch<'_> {
    /// Returns the result of each seed that began, and the remaining seeds. `log` contains the
    /// lines that the process wrote before and after each seed.
    pub(crate) fn outcome(&self, log: io::Result<SeedLog>) -> BatchOutcome {
        let SeedLog { ended, open } = match log {
            Ok(log) if self.is_about_these_seeds(&log) => log,
            Ok(_) => {
                let problem = "it has results for seeds that this process was not given";
                return self.outcome_of_first_seed(Some(Err(String::from(problem))));
            }
            Err(error) => return self.outcome_of_first_seed(Some(Err(error.to_string()))),
        };
        let last = open.or(ended.last().map(|run| run.seed));
        let Some(last) = last else { return self.outcome_of_first_seed(None) };
        let result = |run: Run| {
            let (seed, is_last) = (run.seed, run.seed == last && open.is_none());
            self.seed_result(seed, Some(Ok(run)), is_last)
        };
        let mut results: Vec<Run> = ended.into_iter().map(result).collect();
        results.extend(open.map(|seed| self.seed_result(seed, None, true)));
        self.divide_usage(&mut results);
        // If the kit or the machine is at fault, the other seeds would fail as well.
        let at_fault = results.last().is_some_and(|result| result.verdict == RunVerdict::Kit);
        let rest = if self.was_stopped() || at_fault { None } else { self.seeds.after(last) };
        BatchOutcome { results, rest, died: !self.was_stopped() && !self.ended.status.success() }
    }

    /// Returns one result, for the first seed, if no seed is known to have begun.
    fn outcome_of_first_seed(&self, reported: Option<Result<Run, String>>) -> BatchOutcome {
        let mut results = vec![self.seed_result(self.seeds.first(), reported, true)];
        self.divide_usage(&mut results);
        BatchOutcome { results, rest: None, died: !self.was_stopped() }
    }

    fn is_about_these_seeds(&self, log: &SeedLog) -> bool {
        let mut seeds = log.ended.iter().map(|run| run.seed).chain(log.open);
        seeds.all(|seed| self.seeds.contains(seed))
    }

    fn was_stopped(&self) -> bool {
        self.ended.killed == Some(KillReason::Stopped)
    }

    /// Returns the result of a seed. How the process ended counts only for the last seed. It does
    /// not count if that seed had finished before all runs were stopped.
    fn seed_result(&self, seed: u64, reported: Option<Result<Run, String>>, is_last: bool) -> Run {
        let own_wall = reported.as_ref().and_then(|it| Some(it.as_ref().ok()?.wall));
        let wall = own_wall.unwrap_or(self.ended.wall);
        let in_order = ProcessExit { wall, ..ProcessExit::default() };
        let counts = is_last && !(own_wall.is_some() && self.was_stopped());
        let ended = if counts { self.ended } else { &in_order };
        let output = self.output_of_last_seed();
        let run = ProcessEvidence { ended, output, limits: self.limits }.run(reported);
        let simulated = Some(run.simulated.unwrap_or_default());
        Run { seed, wall, simulated, after_seeds: Some(self.seeds.up_to(seed)), ..run }
    }

    /// Returns the output since the last seed's heading. If the process died, this is the output of
    /// that seed.
    fn output_of_last_seed(&self) -> &str {
        let heading = PassedLine::heading(self.title);
        self.output.rfind(&heading).map_or(self.output, |start| &self.output[start..])
    }

    /// Gives each seed an equal part of the CPU time. Each seed gets the full peak memory, because
    /// any of them may have caused it.
    fn divide_usage(&self, results: &mut [Run]) {
        let ProcessExit { cpu, peak_memory, .. } = *self.ended;
        let share = cpu / u32::try_from(results.len().max(1)).unwrap_or(u32::MAX);
        results.iter_mut().for_each(|run| (run.cpu, run.peak_memory) = (share, peak_memory));
    }
}

#[test]
fn the_seeds_of_a_process_share_its_cpu_time() {
    use std::time::Duration;
    let (cpu, wall) = (Duration::from_millis(600), Duration::from_secs(1));
    let ended = ProcessExit { cpu, wall, peak_memory: 3 << 20, ..ProcessExit::default() };
    let limits = TestLimits { time: wall, grace: wall, memory_mib: 64 };
    let batch = SeedBatch { seeds: Seeds::one(5), ended: &ended, output: "", title: "", limits };
    let mut results = vec![Run::default(); 4];
    batch.divide_usage(&mut results);
    assert!(results.iter().all(|run| run.cpu == Duration::from_millis(150)), "{results:?}");
}
