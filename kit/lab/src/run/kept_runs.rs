//! Finds the files that the runner keeps, for the commands that show them.

use crate::learner::own_code::save_times;
use crate::report::language::say;
use crate::run::artifacts::Artifacts;
use crate::run::artifacts::RunId;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::unit_tests::FailedStep;
use course::{Error, MAKE, Result, root};
use std::path::{Path, PathBuf};
use std::{fs, io};

const FAILED_STEP_FILE: &str = "failed-step.json";

/// Returns the folder in which the runner keeps the files of runs.
pub(crate) fn folder() -> Result<PathBuf> {
    Ok(Artifacts::folder_in(&Cargo::new(&Interrupt::default()).target_directory()?))
}

/// Returns the file with this name of the run of a test that commands show by default. If that run
/// belongs to another test, returns the newest file.
pub(crate) fn newest(test: &str, name: &str) -> Option<PathBuf> {
    if latest_test_and_run().is_some_and(|(latest, _)| latest == test) {
        return Some(latest().ok()?.join(name)).filter(|file| file.is_file());
    }
    let runs = fs::read_dir(folder().ok()?.join(test)).ok()?.flatten();
    let files = runs.map(|run| run.path().join(name)).filter(|file| file.is_file());
    files.max_by_key(|file| file.metadata().and_then(|metadata| metadata.modified()).ok())
}

/// Returns the folder of the newest kept run of a test with this seed, simulated or not.
pub(crate) fn with_seed(test: &str, seed: u64) -> Option<PathBuf> {
    let runs = fs::read_dir(folder().ok()?.join(test)).ok()?.flatten();
    let has_seed = |name: &str| {
        name == format!("seed-{seed}") || RunId::seed_in_directory_name(name) == Some(seed)
    };
    let runs = runs.filter(|run| has_seed(&run.file_name().to_string_lossy()));
    Some(runs.max_by_key(|run| run.metadata().and_then(|it| it.modified()).ok())?.path())
}

/// Returns the name of the test that failed last, and the name of the run's folder.
pub(crate) fn latest_test_and_run() -> Option<(String, String)> {
    let run = labos::files::canonical(&latest().ok()?).ok()?;
    let name = |path: &Path| Some(path.file_name()?.to_string_lossy().into_owned());
    Some((name(run.parent()?)?, name(&run)?))
}

pub(crate) fn latest() -> Result<PathBuf> {
    let latest = Artifacts::latest_in(&folder()?);
    if let Some(FailedStep { part, number, .. }) = failed_step() {
        return Err(Error::usage(say!(
            "the last diagnosis is about a unit test of {part}, step {number}, which keeps no run. \
             Try {MAKE} hint",
            "最近一份诊断针对的是 {part} 第 {number} 步的单元测试，它没有保留运行。请试试 {MAKE} hint"
        )));
    }
    let nothing =
        String::from("there is no failure to show: repeat this command after a test has failed");
    if latest.exists() { Ok(latest) } else { Err(Error::usage(nothing)) }
}

/// Makes a step test the subject of commands without arguments, until another run is kept.
pub(crate) fn set_failed_step(artifacts: &Artifacts, step: &FailedStep) -> io::Result<()> {
    artifacts.forget_latest();
    fs::write(artifacts.root.join(FAILED_STEP_FILE), serde_json::to_vec(step)?)
}

/// Returns the step test that the last diagnosis was about, unless the code has changed since.
pub(crate) fn failed_step() -> Option<FailedStep> {
    let folder = folder().ok().filter(|folder| !Artifacts::latest_in(folder).exists())?;
    let file = folder.join(FAILED_STEP_FILE);
    let written = file.metadata().ok()?.modified().ok()?;
    let is_current = save_times(root()).iter().all(|(saved, _)| *saved <= written);
    serde_json::from_slice(&fs::read(file).ok()?).ok().filter(|_| is_current)
}
