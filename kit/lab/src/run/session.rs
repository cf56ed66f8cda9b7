//! What the commands that run tests share: the selected tests, their build, and the loop that runs
//! them.

mod run_loop;
mod seed_order;

pub(crate) use run_loop::RunLoop;

use crate::cli::requests::TestArguments;
use crate::report::screen::Screen;
use crate::report::terminal;
use crate::run::artifacts::Artifacts;
use crate::run::cargo::Cargo;
use crate::run::executables::Executables;
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use crate::run::runner::{Runner, draw_seed};
use crate::run::schedule::default_jobs;
use crate::run::select::{SelectedTest, check_all_in_part, runnable_in_processes, select};
use crate::run::verdict::TestLimits;
use crate::run::{log_topics, origin};
use course::{Course, Mode, Part, Result, Seeds, TestRequest, Views, root};
use std::sync::Mutex;
use std::thread::available_parallelism;
use std::time::Duration;

/// Whether this tree is an exercise, in which the learner has not asked for the cause yet.
pub(crate) fn hides_cause() -> bool {
    root().join(course::HIDING_FILE).exists()
}

pub(crate) fn selected<'c>(
    course: &'c Course,
    arguments: &TestArguments,
) -> Result<Vec<SelectedTest<'c>>> {
    arguments.request.mode.check_support()?;
    let mut words = arguments.selectors.clone();
    let kept = parts_with_scenarios(course, arguments).filter_map(|part| course.scenarios(part));
    words.extend(kept.map(|part| part.name.clone()));
    let tests = select(course, &words)?;
    if let Some(part) = &arguments.part {
        check_all_in_part(course, part, &tests)?;
    }
    match arguments.request.mode {
        Mode::Process => runnable_in_processes(tests),
        Mode::Os | Mode::Sim => Ok(tests),
    }
}

/// Returns the parts whose scenario files run with them.
pub(crate) fn parts_with_scenarios<'c>(
    course: &'c Course,
    arguments: &TestArguments,
) -> impl Iterator<Item = &'c Part> {
    let words = arguments.selectors.iter().filter(|_| arguments.with_scenarios);
    words.flat_map(|word| course.parts_named(word)).filter(|part| !part.is_beyond())
}

/// One invocation of a command that runs tests.
pub(crate) struct Session<'s> {
    pub arguments: &'s TestArguments,
    pub tests: Vec<SelectedTest<'s>>,
    pub interrupt: Interrupt,
    /// The CPU time of earlier sessions of this process.
    earlier_cpu: Duration,
}

pub(crate) struct BuildOutput {
    pub executables: Executables,
    pub artifacts: Artifacts,
    pub profile: Profile,
}

impl<'s> Session<'s> {
    /// Begins a session. From now on, Ctrl-C stops the runs, and the runner still prints the
    /// results.
    pub(crate) fn begin(
        arguments: &'s TestArguments,
        tests: Vec<SelectedTest<'s>>,
    ) -> Result<Session<'s>> {
        Ok(Session::within(Interrupt::watch()?, arguments, tests))
    }

    /// Begins a session whose runs the caller can stop.
    pub(crate) fn within(
        interrupt: Interrupt,
        arguments: &'s TestArguments,
        tests: Vec<SelectedTest<'s>>,
    ) -> Session<'s> {
        let session = Session { arguments, tests, interrupt, earlier_cpu: Duration::ZERO };
        Session { earlier_cpu: session.cpu(), ..session }
    }

    /// The CPU time of the tests, of their replays, and of the runner, which explains failures. It
    /// leaves out the compiler's.
    pub(crate) fn cpu(&self) -> Duration {
        let own = labos::usage::cpu_time().unwrap_or_default();
        (own + self.interrupt.supervisor.cpu_of_runs()).saturating_sub(self.earlier_cpu)
    }

    /// Returns how many tests run at a time, which is at most the number of runs. A simulated test
    /// keeps a core busy. Tests on real threads mostly sleep.
    pub(crate) fn jobs(&self, mode: Mode) -> usize {
        let cores = available_parallelism().map_or(1, usize::from);
        let by_default = match mode {
            Mode::Os | Mode::Process => default_jobs(&self.tests, cores),
            Mode::Sim => cores,
        };
        let jobs = self.arguments.jobs.map_or(by_default, |jobs| jobs.get() as usize);
        jobs.min(self.tests.len().saturating_mul(self.arguments.runs() as usize))
    }

    /// The screen for the last report. The verdict of `lab finish` follows that of a stage.
    pub(crate) fn screen(&self) -> Screen {
        terminal::screen_of_failure().above(if self.arguments.is_stage { "\n" } else { "" })
    }

    /// Without views, the kit looks for neither a wrong transition nor a race.
    pub(crate) fn views(&self) -> Views {
        if hides_cause() { Views::Off } else { self.arguments.request.views }
    }

    pub(crate) fn profile(&self) -> Profile {
        Profile::of(self.arguments, &self.tests)
    }

    /// Checks the dependencies and the topics in `LOG`, then builds the test binaries.
    pub(crate) fn build(&self, profile: Profile) -> Result<BuildOutput> {
        crate::learner::dependencies::warn(root());
        if let Some(filter) = &self.arguments.request.log_filter {
            log_topics::check(filter, root())?;
        }
        // A finish has compiled the tests before its first stage.
        let cargo = Cargo::new(&self.interrupt).quiet_if(self.arguments.outlook.is_some());
        self.build_with(&cargo, profile)
    }

    pub(crate) fn build_with(&self, cargo: &Cargo, profile: Profile) -> Result<BuildOutput> {
        let mut artifacts = cargo.open_artifacts()?;
        artifacts.origins = origin::texts(&self.tests);
        let executables = cargo.build_tests(&self.tests, profile, &artifacts)?;
        Ok(BuildOutput { executables, artifacts, profile })
    }

    /// Marks the files that earlier invocations kept of these tests. Those of a test stay until it
    /// keeps a new run, or until [`Session::remove_outdated_runs`].
    pub(crate) fn mark_runs_as_outdated(&self, built: &BuildOutput) {
        self.tests.iter().for_each(|it| built.artifacts.mark_as_outdated(&it.test.name));
    }

    pub(crate) fn remove_outdated_runs(&self, built: &BuildOutput) -> Result<()> {
        let mut names = self.tests.iter().map(|selected| &selected.test.name);
        Ok(names.try_for_each(|name| built.artifacts.remove_outdated(name))?)
    }

    /// Returns what runs these tests. Without seeds, each simulated test draws one.
    pub(crate) fn runner<'r>(&'r self, built: &'r BuildOutput) -> Runner<'r> {
        let seeds = || self.arguments.request.seeds.unwrap_or_else(|| Seeds::one(draw_seed()));
        Runner {
            executables: &built.executables,
            supervisor: &self.interrupt.supervisor,
            artifacts: &built.artifacts,
            limits: TestLimits::of(&self.arguments.request),
            request: TestRequest { views: self.views(), ..self.arguments.request.clone() },
            seed: self.arguments.seed,
            seeds: self.tests.iter().map(|_| seeds()).collect(),
            keep: self.arguments.keep,
            logs_failures: !self.arguments.skips_reports,
            check_determinism: self.arguments.check_determinism,
            is_stress: false,
            cause_counts: Mutex::default(),
            replays: Mutex::default(),
        }
    }
}
