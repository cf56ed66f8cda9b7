//! Stores the latest result of each test in `target/lab/progress.json`, for `lab next` and `lab
//! hint`. The finished parts are also in a file that Git [tracks](tracked).

pub(crate) mod tracked;

use crate::learner::own_code::code_of;
use crate::report::failures;
use crate::report::json_file::JsonFile;
use crate::run::kept_runs;
use crate::run::reproduce::command_to_reproduce;
use crate::run::results::Results;
use crate::run::select::SelectedTest;
use crate::run::unit_tests::UnitFailure;
use course::{Cause, MAKE, Mode, Part, Run, RunVerdict, edition, root};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::slice;
use std::sync::Once;
use tracked::Tracked;

/// A file without a version has this format too.
const FORMAT_VERSION: u64 = 1;

/// Returns the file in `target/lab`. If several trees share a target folder outside of them, each
/// has its own file.
fn file(folder: &Path) -> PathBuf {
    let tree = root();
    if labos::files::canonical(folder).is_ok_and(|folder| folder.starts_with(tree)) {
        return folder.join("progress.json");
    }
    folder.join(format!("progress{}.json", labos::files::as_name(tree)))
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Progress {
    #[serde(default)]
    version: u64,
    tests: BTreeMap<String, Last>,
    /// How each test has passed since its last failure. Files of earlier releases lack this.
    #[serde(default)]
    passes: BTreeMap<String, Passes>,
    /// The latest result of `lab finish` for each part.
    #[serde(default)]
    finishes: BTreeMap<String, Finish>,
    /// The code with which each test failed, if its seed alone does not repeat the failure.
    #[serde(default)]
    rare_failures: BTreeMap<String, String>,
    /// The step at which each part was when its code last compiled, or `None` after its last step.
    #[serde(default)]
    steps: BTreeMap<String, Option<usize>>,
    /// What the watch or `lab next` has found last in each part.
    #[serde(default)]
    sightings: BTreeMap<String, Sighting>,
    /// The scenarios that failed step tests have named, each with the test's part and step.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub scenarios_of_mistakes: BTreeMap<String, (String, usize)>,
    /// The stages that have passed in each part's last finish, if it was stopped. Any failure of
    /// a test casts doubt on them.
    #[serde(default)]
    passed_stages: BTreeMap<String, PassedStages>,
    /// A test and its seed, from the last simulation that passed, unless one has failed since.
    #[serde(default)]
    pub last_pass: Option<(String, u64)>,
    #[serde(skip)]
    pub tracked: Tracked,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sighting {
    /// See [`code_of`]. `None` if graded tests have run since, whose results may move the step.
    pub code: Option<String>,
    /// `None` after the last step.
    pub step: Option<CurrentStep>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct CurrentStep {
    /// The learner's part, or an earlier one in which a step is broken.
    pub part: String,
    pub number: usize,
    pub failure: Option<UnitFailure>,
    /// The graded test that the step waits for.
    pub graded_test: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct PassedStages {
    /// Identifies everything on which the result of a stage depends.
    pub inputs: String,
    pub commands: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Finish {
    /// See [`code_of`].
    code: String,
    /// `None` if the part is done.
    pub why_not_done: Option<String>,
}

impl Finish {
    pub(crate) fn new(code: String, why_not_done: Option<String>) -> Finish {
        Finish { code, why_not_done }
    }

    /// Whether the part's code has changed since.
    pub(crate) fn is_old(&self, part: &Part) -> bool {
        self.code != code_of(part)
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Passes {
    /// The largest number of seeds in one simulation.
    pub seeds: u64,
    pub on_real_threads: bool,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) enum Last {
    Passed,
    Failed {
        what: String,
        again: String,
        #[serde(default)]
        cause: Option<Box<Cause>>,
        /// The seed, if the run was simulated.
        #[serde(default)]
        seed: Option<u64>,
    },
}

impl Last {
    /// `again` is the command that reproduces the run.
    pub(crate) fn failed(run: &Run, again: String) -> Last {
        let cause = Some(Box::new(run.failure_cause()));
        let seed = run.simulated.as_ref().map(|_| run.seed);
        Last::Failed { what: run.in_brief(), cause, again, seed }
    }
}

impl Progress {
    /// Reads the stored progress. If there is no file, no test has run yet.
    pub(crate) fn kept() -> Progress {
        kept_runs::folder().map(|folder| Progress::read(&folder)).unwrap_or_default()
    }

    pub(crate) fn read(folder: &Path) -> Progress {
        let mut progress = Progress::read_results(folder);
        progress.tracked = Tracked::read(folder).unwrap_or_default();
        // The file may be missing or older, as after an upgrade or `git restore`.
        for (part, finish) in &progress.finishes {
            if finish.why_not_done.is_none() {
                progress.tracked.set_done(part, true);
            }
        }
        progress
    }

    fn read_results(folder: &Path) -> Progress {
        let notice = |problem: &str| {
            static NOTICE: Once = Once::new();
            NOTICE.call_once(|| eprintln!("NOTICE: {} {problem}", file(folder).display()));
        };
        let text = fs::read(file(folder)).unwrap_or_default();
        let json: serde_json::Value = serde_json::from_slice(&text).unwrap_or_default();
        let version = json["version"].as_u64().unwrap_or(FORMAT_VERSION);
        if version > FORMAT_VERSION {
            notice("is of a newer kit, so this one neither reads nor changes it");
            return Progress { version, ..Progress::default() };
        }
        let read = serde_json::from_slice(&text);
        if read.is_err() && file(folder).exists() {
            notice("is damaged or unreadable, so no test counts as run");
        }
        Progress { version, ..read.unwrap_or_default() }
    }

    /// Stores the results of an invocation. A test that was stopped or could not run keeps its
    /// earlier result.
    pub(crate) fn note(folder: &Path, results: &Results) {
        let mut progress = Progress::read(folder);
        progress.outdate_sightings();
        for test in &results.tests {
            let last = match test.verdict(results.runs_per_test()) {
                RunVerdict::Pass => Last::Passed,
                RunVerdict::Fail | RunVerdict::Undecided => {
                    let Some(run) = failures::first(slice::from_ref(test)) else { continue };
                    progress.note_failure(test.selected(), run)
                }
                _ => continue,
            };
            let name = &test.selected().test.name;
            let passes = progress.passes.entry(name.clone()).or_default();
            match (&last, test.mode) {
                (Last::Failed { .. }, _) => *passes = Passes::default(),
                (Last::Passed, Mode::Sim) => passes.seeds = passes.seeds.max(test.counted_runs()),
                (Last::Passed, _) => passes.on_real_threads = true,
            }
            progress.tests.insert(name.clone(), last);
        }
        // The first test of a part is its simplest.
        let first_pass = results.tests.iter().find_map(|test| {
            let is_pass = |run: &&Run| run.verdict == RunVerdict::Pass && run.simulated.is_some();
            Some((test.selected().test.name.clone(), test.runs.iter().find(is_pass)?.seed))
        });
        let has_failure = failures::first(&results.tests).is_some();
        if has_failure {
            progress.passed_stages.clear();
        }
        progress.last_pass = first_pass.or(progress.last_pass).filter(|_| !has_failure);
        progress.write(folder);
    }

    fn note_failure(&mut self, selected: &SelectedTest, run: &Run) -> Last {
        let name = &selected.test.name;
        let again = command_to_reproduce(selected, run);
        if again == format!("{MAKE} replay TEST={name} SEED={}{}", run.seed, edition().setting()) {
            self.rare_failures.remove(name);
        } else {
            self.rare_failures.insert(name.clone(), code_of(selected.part));
        }
        Last::failed(run, again)
    }

    /// Whether a test has failed with the present code, in a way that another run may not show.
    pub(crate) fn has_rare_failure(&self, test: &str, part: &Part) -> bool {
        self.rare_failures.get(test).is_some_and(|code| *code == code_of(part))
    }

    /// Stores the result of one test.
    pub(crate) fn set(folder: &Path, test: &str, last: Last) {
        let mut progress = Progress::read(folder);
        if last != Last::Passed {
            progress.passed_stages.clear();
        }
        progress.tests.insert(test.to_owned(), last);
        progress.write(folder);
    }

    /// Stores the result of `lab finish`.
    pub(crate) fn set_finish(folder: &Path, part: &Part, finish: Finish) {
        let mut progress = Progress::read(folder);
        progress.tracked.set_done(&part.name, finish.why_not_done.is_none());
        if finish.why_not_done.is_none() && progress.tracked.is_detour(part) {
            progress.tracked.detour = None;
        }
        progress.finishes.insert(part.name.clone(), finish);
        progress.passed_stages.remove(&part.name);
        progress.outdate_sightings();
        progress.write(folder);
    }

    /// Stores the part that the learner has chosen. A part that is done only ends a detour.
    pub(crate) fn set_part(folder: &Path, part: &Part, is_open: bool) {
        let mut progress = Progress::read(folder);
        progress.tracked.detour = (is_open && part.on_request).then(|| part.name.clone());
        if is_open && !part.on_request {
            progress.tracked.at = Some(part.name.clone());
        }
        progress.write(folder);
    }

    /// Forgets the results of code that was replaced. A part that is done stays so.
    pub(crate) fn forget_part<'p>(
        folder: &Path,
        part: &Part,
        played: impl Iterator<Item = &'p Part>,
    ) {
        let mut progress = Progress::read(folder);
        if !progress.tracked.is_done(part) {
            progress.finishes.remove(&part.name);
        }
        for test in played.flat_map(|played| &played.tests) {
            progress.tests.remove(&test.name);
            progress.passes.remove(&test.name);
        }
        progress.write(folder);
    }

    pub(crate) fn set_step(folder: &Path, part: &Part, step: Option<usize>) {
        let mut progress = Progress::read(folder);
        if progress.steps.insert(part.name.clone(), step) != Some(step) {
            progress.write(folder);
        }
    }

    /// Returns `None` if nothing is known about the part.
    pub(crate) fn step_in(&self, part: &Part) -> Option<Option<usize>> {
        self.steps.get(&part.name).copied()
    }

    pub(crate) fn set_sighting(folder: &Path, part: &Part, sighting: Sighting) {
        let mut progress = Progress::read(folder);
        if progress.sighting_of(part) != Some(&sighting) {
            if let Some(CurrentStep { part, number, failure: Some(failure), .. }) = &sighting.step
                && let Some(scenario) = failure.scenario()
            {
                progress.scenarios_of_mistakes.insert(scenario.into(), (part.clone(), *number));
            }
            progress.sightings.insert(part.name.clone(), sighting);
            progress.write(folder);
        }
    }

    pub(crate) fn sighting_of(&self, part: &Part) -> Option<&Sighting> {
        self.sightings.get(&part.name)
    }

    fn outdate_sightings(&mut self) {
        self.sightings.values_mut().for_each(|sighting| sighting.code = None);
    }

    pub(crate) fn set_passed_stages(folder: &Path, part: &Part, stages: PassedStages) {
        let mut progress = Progress::read(folder);
        progress.passed_stages.insert(part.name.clone(), stages);
        progress.write(folder);
    }

    pub(crate) fn passed_stages_of(&self, part: &Part) -> Option<&PassedStages> {
        self.passed_stages.get(&part.name)
    }

    pub(crate) fn finish_of(&self, part: &Part) -> Option<&Finish> {
        self.finishes.get(&part.name)
    }

    /// Whether the last finish of a part has passed, on the code as it is now.
    pub(crate) fn is_finished_now(&self, part: &Part) -> bool {
        self.finish_of(part).is_some_and(|it| it.why_not_done.is_none() && !it.is_old(part))
    }

    /// Forgets the failure of a test, because the command that reproduced it now passes. Whether
    /// the whole test passes is not known yet.
    pub(crate) fn forget(folder: &Path, selected: &SelectedTest, run: &Run) {
        let mut progress = Progress::read(folder);
        progress.outdate_sightings();
        let fixed = command_to_reproduce(selected, run);
        progress.tests.retain(|test, last| match last {
            Last::Failed { again, .. } => *test != selected.test.name || *again != fixed,
            Last::Passed => true,
        });
        progress.write(folder);
    }

    /// Errors are ignored, because the progress only serves to advise the student.
    fn write(&self, folder: &Path) {
        self.tracked.write(folder);
        if self.version <= FORMAT_VERSION {
            let _ = JsonFile::create(&file(folder)).and_then(|file| file.write(self));
        }
    }

    pub(crate) fn of(&self, test: &str) -> Option<&Last> {
        self.tests.get(test)
    }

    pub(crate) fn passes_of(&self, test: &str) -> Option<Passes> {
        self.passes.get(test).copied()
    }

    pub(crate) fn failure_of(&self, test: &str) -> Option<Cause> {
        match self.of(test)? {
            Last::Failed { cause: Some(cause), .. } => Some(Cause::clone(cause)),
            Last::Failed { what, .. } => Some(Cause::of_text(what)),
            Last::Passed => None,
        }
    }
}

#[test]
fn a_file_has_a_version_and_a_newer_one_is_left_alone() {
    let folder = tempfile::tempdir().unwrap();
    let path = file(folder.path());
    Progress::set(folder.path(), "a", Last::Passed);
    let newer = fs::read_to_string(&path).unwrap().replace("\"version\": 1", "\"version\": 2");
    fs::write(&path, &newer).unwrap();
    Progress::set(folder.path(), "b", Last::Passed);
    assert_eq!(fs::read_to_string(&path).unwrap(), newer);
    assert_eq!(Progress::read(folder.path()).of("a"), None);
}
