//! Plays the stages of a finish, and says how long they will take. A stage that has passed is not
//! repeated if the finish is stopped and started again with the same code.

use super::estimate::Estimate;
use super::print;
use super::stages::{Stage, Work};
use crate::cli::requests::{Outlook, TestArguments};
use crate::commands::{hunt, test};
use crate::learner::own_code::{code_of, code_version};
use crate::learner::progress::{PassedStages, Progress};
use crate::report::outlook::roughly;
use crate::run::artifacts::Artifacts;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::profile::Profile;
use crate::run::scenario_files::InvalidFile;
use crate::run::select::SelectedTest;
use course::{Course, Error, Exit, Part, Result, root};
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};

/// A new estimate is printed if it differs from the last one by this factor.
const SURPRISE: f64 = 1.5;

/// Why a finish has ended before its last stage had passed.
pub(crate) struct Stop {
    pub exit: Exit,
    /// The stage's command, or what else was going on.
    pub during: String,
}

pub(crate) struct Play<'p> {
    pub course: &'p Course,
    pub part: &'p Part,
    /// The part's code when the finish began.
    pub code: &'p str,
    pub stages: &'p [Stage<'p>],
    pub invalid: &'p [InvalidFile],
}

impl Play<'_> {
    /// Returns `None` if all stages have passed.
    pub(crate) fn run(&self) -> Result<Option<Stop>> {
        let began = Instant::now();
        // A stage overlooks a signal that comes after its last run.
        let interrupt = Interrupt::watch()?;
        let cargo = Cargo::new(&interrupt);
        let artifacts = cargo.open_artifacts()?;
        let mut passed = self.passed_earlier()?;
        let mut estimate = Estimate::for_this_machine();
        let mut announced = self.time_left(&estimate, &passed);
        if passed.commands.is_empty() {
            announced += self.time_to_compile(&estimate, &artifacts);
        }
        print(&format!("time  {} on this machine\n", roughly(announced)));
        if let Err(error) = self.compile(&cargo, &artifacts) {
            return Ok(Some(Stop { exit: reported(error), during: String::from("the build") }));
        }
        let folder = artifacts.root.clone();
        drop(artifacts);
        let compiled = Instant::now();
        for (stage, number) in self.stages.iter().zip(1..) {
            let heading = format!("[{number}/{}] {}", self.stages.len(), stage.command);
            if passed.commands.contains(&stage.command) {
                print(&format!("{heading} has passed on this code\n"));
                continue;
            }
            let left = self.time_left(&estimate, &passed);
            let total = began.elapsed() + left;
            if total > announced.mul_f64(SURPRISE) {
                print(&format!("time  {} more, at the speed so far\n", roughly(left)));
                announced = total;
            }
            print(&(heading + "\n"));
            let expected = estimate.time_of(&stage.cost);
            let outlook = Outlook {
                stage: number,
                stages: self.stages.len(),
                before: compiled.elapsed(),
                expected,
                after: left.saturating_sub(expected),
            };
            let started = Instant::now();
            let exit = self.run_stage(stage, outlook).unwrap_or_else(reported);
            estimate.learn(&stage.cost, started.elapsed());
            if exit == Exit::Passed && code_of(self.part) == self.code {
                passed.commands.push(stage.command.clone());
                Progress::set_passed_stages(&folder, self.part, passed.clone());
            }
            let exit = match (exit, interrupt.signal()) {
                (Exit::Passed, Some(signal)) => Exit::Interrupted(signal),
                _ => exit,
            };
            if exit != Exit::Passed {
                return Ok(Some(Stop { exit, during: stage.command.clone() }));
            }
        }
        Ok(None)
    }

    /// A stage depends on all sources of the tree, on its scenarios, and on the settings.
    fn passed_earlier(&self) -> Result<PassedStages> {
        let mut hasher = DefaultHasher::new();
        (self.code, code_version::hash(root())?, self.invalid.len()).hash(&mut hasher);
        for stage in self.stages {
            let TestArguments { request, jobs, optimized, .. } = stage.work.arguments();
            (format!("{request:?}"), jobs, optimized).hash(&mut hasher);
            for file in stage.tests.iter().flat_map(|it| &it.test.scenario) {
                (file, fs::read(root().join(file)).ok()).hash(&mut hasher);
            }
        }
        let inputs = format!("{:016x}", hasher.finish());
        let earlier = Progress::kept().passed_stages_of(self.part).cloned();
        let earlier = earlier.filter(|earlier| earlier.inputs == inputs);
        Ok(earlier.unwrap_or(PassedStages { inputs, commands: Vec::new() }))
    }

    fn time_left(&self, estimate: &Estimate, passed: &PassedStages) -> Duration {
        let open = self.stages.iter().filter(|stage| !passed.commands.contains(&stage.command));
        open.map(|stage| estimate.time_of(&stage.cost)).sum()
    }

    /// Returns the builds that the stages need, each with its tests.
    fn builds(&self) -> Vec<(Profile, Vec<SelectedTest<'_>>)> {
        let tests_in = |profile| {
            let stages = self.stages.iter().filter(|stage| stage.profile() == profile);
            (profile, Vec::from_iter(stages.flat_map(|stage| stage.tests.iter().copied())))
        };
        let builds = [Profile::Optimized, Profile::Unoptimized].map(tests_in);
        builds.into_iter().filter(|(_, tests)| !tests.is_empty()).collect()
    }

    fn time_to_compile(&self, estimate: &Estimate, artifacts: &Artifacts) -> Duration {
        let package = &self.part.package;
        let profiles = self.builds().into_iter().map(|(profile, _)| profile);
        profiles.map(|profile| estimate.time_to_compile(package, profile, artifacts.target())).sum()
    }

    /// One Cargo compiles the programs of all stages side by side.
    fn compile(&self, cargo: &Cargo, artifacts: &Artifacts) -> Result<()> {
        for (profile, tests) in self.builds() {
            cargo.build_tests(&tests, profile, artifacts)?;
        }
        Ok(())
    }

    fn run_stage(&self, stage: &Stage, outlook: Outlook) -> Result<Exit> {
        let mut work = stage.work.clone();
        work.arguments_mut().outlook = Some(outlook);
        match &work {
            Work::Test(arguments) => test::test(self.course, arguments, self.invalid),
            Work::Hunt(arguments) => hunt::hunt(self.course, arguments),
        }
    }
}

fn reported(error: Error) -> Exit {
    eprintln!("error: {}", error.message);
    error.exit
}
