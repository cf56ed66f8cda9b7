//! What each command is asked to do, whichever way the user has written it.

use crate::run::select::part_named;
use course::{Course, Mode, Part, Result, RunShare, Seeds, TestRequest};
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;

/// The number of seeds with which each test of a part must pass. It is the default of `make sim`.
pub(crate) const SEEDS: u64 = 100;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct TestArguments {
    /// Parts, labs and names of tests to run.
    pub selectors: Vec<String>,
    /// All selected tests must belong to this part or lab.
    pub part: Option<String>,
    /// The request that every test process receives: the mode, the seeds to simulate each test with
    /// (without them, each test draws one), the limits and what to log.
    pub request: TestRequest,
    /// The seed of every run on real threads. Without it, each run draws its own.
    pub seed: Option<u64>,
    pub check_determinism: bool,
    /// The record to follow: the choices of a simulated run, or that of a run on real threads.
    pub choices: Option<PathBuf>,
    /// How many tests run at a time. By default, the number of cores decides.
    pub jobs: Option<NonZeroU32>,
    /// How often each test runs on real threads. The default is once.
    pub runs: Option<NonZeroU32>,
    pub json: Option<PathBuf>,
    /// Whether to stop at the first failure.
    pub first: bool,
    /// Whether to keep the files of runs that passed.
    pub keep: bool,
    /// Whether failures are only counted, without the work that their reports need.
    pub skips_reports: bool,
    /// Whether a part that passes gets no second look.
    pub skips_look: bool,
    /// Whether to show the lines that the solution prints.
    pub shows_printed: bool,
    /// Whether the student's scenarios run with the parts that the selectors name.
    pub with_scenarios: bool,
    /// Whether to run the optimized build. By default, the amount of work decides.
    pub optimized: Option<bool>,
    /// Whether this is a stage of `lab finish`, which says little unless it fails.
    pub is_stage: bool,
    /// With this, the bar shows the progress of the whole finish.
    pub outlook: Option<Outlook>,
}

/// The place of a stage in its finish.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Outlook {
    /// The number of the stage, from 1.
    pub stage: usize,
    pub stages: usize,
    /// The time that the earlier stages have taken.
    pub before: Duration,
    /// The estimates for this stage, and for the later ones.
    pub expected: Duration,
    pub after: Duration,
}

impl TestArguments {
    /// How often each test runs. In simulation, this is the number of seeds.
    pub(crate) fn runs(&self) -> u32 {
        match self.request.mode {
            Mode::Os | Mode::Process => self.runs.map_or(1, NonZeroU32::get),
            Mode::Sim => self.request.seeds.and_then(Seeds::count).unwrap_or(1),
        }
    }
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct StressArguments {
    pub tests: TestArguments,
    /// The modes, which take turns.
    pub modes: Vec<Mode>,
    pub time: Option<Duration>,
    /// How often each test runs, on all machines together.
    pub runs: Option<NonZeroU32>,
    pub resume: bool,
    /// The share of the runs that this machine performs.
    pub share: RunShare,
    /// The seed of a hunt's first scenario. `None` for `lab stress`.
    pub hunt_from: Option<u32>,
}

impl StressArguments {
    /// A hunt without an end, from this seed.
    pub(crate) fn hunt(mut tests: TestArguments, seed: u32) -> StressArguments {
        tests.runs = Some(NonZeroU32::MAX);
        tests.request.seeds = u32::MAX.to_string().parse().ok();
        tests.request.mode = Mode::Sim;
        StressArguments {
            tests,
            modes: vec![Mode::Sim],
            time: None,
            runs: None,
            resume: false,
            share: RunShare::WHOLE,
            hunt_from: Some(seed),
        }
    }
}

/// The run that a command shows. By default, this is the run that failed last.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct ShownRun {
    /// A file, a folder, or the name of a test.
    pub name: Option<PathBuf>,
    pub seed: Option<u64>,
    /// The user's settings, if the run must be simulated or replayed first.
    pub request: TestRequest,
    pub optimized: Option<bool>,
}

/// The settings that the watch passes on to the commands that it starts.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct WatchSettings {
    pub jobs: Option<NonZeroU32>,
    pub optimized: Option<bool>,
    pub skips_look: bool,
}

/// The log to print, and the part of it to show.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct LogArguments {
    pub run: ShownRun,
    /// The servers to show, as the user names them: `0`, `S0`, `100.1`, `100`. `None` means all.
    pub servers: Option<Vec<String>>,
    /// The topics to show. An empty list means the default topics.
    pub topics: Vec<String>,
    pub client: Option<usize>,
    pub key: Option<String>,
    pub from: Option<Duration>,
    pub to: Option<Duration>,
    pub follow: bool,
    /// The settings that come from the environment, so that they may be another program's.
    pub inherited: Vec<&'static str>,
}

/// The arguments of `lab explain`.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct ExplainArguments {
    pub folder: PathBuf,
    /// The run's test. By default, the name of the folder above the run's.
    pub test: Option<String>,
    /// The folder that contains the solution's crates. By default, the workspace.
    pub sources: Option<PathBuf>,
}

/// The learner's position supplies what is not given here.
#[derive(Debug, PartialEq)]
pub(crate) struct Place {
    pub part: Option<String>,
    pub step: Option<usize>,
    /// The unit test of the step that the learner has named.
    pub unit_test: Option<String>,
    /// Whether the part is meant, and not its current step.
    pub is_whole_part: bool,
}

impl Place {
    pub(crate) fn part_in<'c>(&self, course: &'c Course) -> Result<Option<&'c Part>> {
        self.part.as_ref().map(|word| part_named(course, word)).transpose()
    }
}

/// A job of MapReduce on real files.
#[derive(Debug, PartialEq)]
pub(crate) struct JobArguments {
    /// Empty for the example in the guide.
    pub inputs: Vec<OsString>,
    pub folder: Option<PathBuf>,
    pub app: String,
    pub pause: Duration,
}
