//! Estimates how long a finish takes.
//!
//! The course's table says how much work each test is. A short measurement says how fast this
//! machine is, and each stage that ends says how fast the learner's code is.

use crate::cli::requests::TestArguments;
use crate::run::marks::{ANY_PACKAGE, is_kit_compiled};
use crate::run::profile::Profile;
use crate::run::schedule::default_jobs;
use crate::run::select::SelectedTest;
use course::Mode;
use std::path::Path;
use std::thread::available_parallelism;
use std::time::{Duration, Instant};

// These figures are from the answers, on the machine on which `time_of_sample` is SAMPLE_TIME.
const SAMPLE_TIME: Duration = Duration::from_millis(15);
const OPTIMIZED_POINTS_PER_SECOND: f64 = 1_300_000.0;
const UNOPTIMIZED_POINTS_PER_SECOND: f64 = 120_000.0;
const CPU_TO_COMPILE_KIT: Duration = Duration::from_secs(260);
const CPU_TO_COMPILE_PACKAGE: Duration = Duration::from_secs(70);
const CPU_TO_COMPILE_EDIT: Duration = Duration::from_secs(25);
const START_OF_STAGE: Duration = Duration::from_millis(300);

/// The compiler finds no work for further cores.
const CORES_OF_COMPILER: usize = 4;

/// The table's figures count as much as a measurement of this length.
const WEIGHT_OF_TABLE: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Cost {
    /// The time on the machine of the figures above.
    pub time: Duration,
    /// The part that is simulated. `None` on real threads, where the tests' own clocks decide.
    simulates: Option<String>,
}

fn cores() -> usize {
    available_parallelism().map_or(1, usize::from)
}

pub(crate) fn cost_of(tests: &[SelectedTest], arguments: &TestArguments, runs: u32) -> Cost {
    let jobs = arguments.jobs.map(|jobs| jobs.get() as usize);
    if arguments.request.mode != Mode::Sim {
        let jobs = jobs.unwrap_or_else(|| default_jobs(tests, cores())) as u64;
        let seconds = || tests.iter().map(|it| it.test.seconds);
        let seconds = (seconds().sum::<u64>() / jobs).max(seconds().max().unwrap_or(0));
        return Cost { time: Duration::from_secs(seconds) * runs, simulates: None };
    }
    let points = || tests.iter().map(|it| it.test.scheduling_points);
    let workers = jobs.unwrap_or(usize::MAX).min(cores()) as u64;
    let per_worker = points().sum::<u64>() * u64::from(runs) / workers;
    let speed = match Profile::of(arguments, tests) {
        Profile::Optimized => OPTIMIZED_POINTS_PER_SECOND,
        _ => UNOPTIMIZED_POINTS_PER_SECOND,
    };
    let seconds = per_worker.max(points().max().unwrap_or(0)) as f64 / speed;
    Cost { time: Duration::from_secs_f64(seconds), simulates: arguments.selectors.first().cloned() }
}

pub(crate) struct Estimate {
    /// How many times as long this machine takes.
    slowness: f64,
    /// The simulations that have ended, each with the time that it took.
    measured: Vec<(Cost, Duration)>,
}

impl Estimate {
    pub(crate) fn for_this_machine() -> Estimate {
        let fastest = (0..3).map(|_| time_of_sample()).min().unwrap_or(SAMPLE_TIME);
        // The sample says little if this program is optimized, or was suspended.
        let slowness = fastest.div_duration_f64(SAMPLE_TIME).clamp(0.3, 5.0);
        Estimate { slowness, measured: Vec::new() }
    }

    pub(crate) fn time_to_compile(
        &self,
        package: &str,
        profile: Profile,
        target: &Path,
    ) -> Duration {
        let is_compiled = |name| is_kit_compiled(name, profile, target);
        let optimized = match (is_compiled(ANY_PACKAGE), is_compiled(package)) {
            (_, true) => CPU_TO_COMPILE_EDIT,
            (true, false) => CPU_TO_COMPILE_PACKAGE,
            (false, false) => CPU_TO_COMPILE_KIT,
        };
        let cpu = if profile == Profile::Optimized { optimized } else { optimized / 3 };
        cpu.mul_f64(self.slowness / cores().min(CORES_OF_COMPILER) as f64)
    }

    pub(crate) fn time_of(&self, cost: &Cost) -> Duration {
        let pace = if cost.simulates.is_some() { self.pace_of(cost) } else { 1.0 };
        START_OF_STAGE.mul_f64(self.slowness) + cost.time.mul_f64(pace)
    }

    /// Only a stage of the same tests counts, because a long log slows down only some tests.
    fn pace_of(&self, cost: &Cost) -> f64 {
        let mut expected = WEIGHT_OF_TABLE;
        let mut taken = WEIGHT_OF_TABLE.mul_f64(self.slowness);
        for (earlier, time) in self.measured.iter().filter(|it| it.0.simulates == cost.simulates) {
            expected += earlier.time;
            taken += time.saturating_sub(START_OF_STAGE.mul_f64(self.slowness));
        }
        taken.div_duration_f64(expected)
    }

    pub(crate) fn learn(&mut self, cost: &Cost, time: Duration) {
        self.measured.push((cost.clone(), time));
    }
}

/// Times a fixed piece of work, which allocates and branches about as much as a test does.
fn time_of_sample() -> Duration {
    let source = "fn vote(&mut self, term: u64) -> bool { self.terms[0] < term }".repeat(600);
    let began = Instant::now();
    drop(sources::tokens(source.as_bytes()));
    began.elapsed()
}

#[test]
fn a_slow_stage_changes_only_the_estimate_for_the_same_tests() {
    let cost = |seconds, part: Option<&str>| Cost {
        time: Duration::from_secs(seconds),
        simulates: part.map(String::from),
    };
    let mut estimate = Estimate { slowness: 2.0, measured: Vec::new() };
    estimate.learn(&cost(2, Some("3A")), Duration::from_secs(20));
    let seconds = |part| estimate.time_of(&cost(100, part)).as_secs();
    assert!((800..1000).contains(&seconds(Some("3A"))));
    assert_eq!(seconds(Some("hunt-3A")), 200);
    assert_eq!(seconds(None), 100);
}
