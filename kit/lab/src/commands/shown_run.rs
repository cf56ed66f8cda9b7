//! Finds the run that `lab log` and `lab picture` show. If the user names a run that is not kept,
//! or that passed with older code, it is simulated first.
//! A run on real threads is replayed first, unless that has happened.

use crate::cli::requests::{ShownRun, TestArguments};
use crate::commands::replay::{replay_and_keep, simulate_and_keep};
use crate::learner::progress::Progress;
use crate::report::findings::run_in;
use crate::run::artifacts::RECORD_FILE;
use crate::run::kept_runs;
use crate::run::origin::Origin;
use crate::run::select::{is_known, notice_of_choice, scenario_of_file, select};
use course::{Course, Error, MAKE, Mode, RecordFile, Result, Run, RunVerdict, Seeds, TestRequest};
use std::path::{Path, PathBuf};

/// Returns the file or the folder to show.
pub(crate) fn find(course: &Course, shown: &ShownRun) -> Result<PathBuf> {
    let mut found = find_kept(course, shown)?;
    if let Some(origin) = Origin::read(course, &found)
        && let Some(warning) = origin.warning()
    {
        // A failure stays, because the same seed may not fail again. But the paper's scenarios are
        // there to show what a change does.
        let is_example = course.test(&origin.test.name).is_some_and(|it| it.0.has_examples());
        let is_outdated = |run: &Run| run.verdict == RunVerdict::Pass || is_example;
        let is_named = shown.name.as_ref() == Some(&found);
        match run_in(&found).filter(|run| is_outdated(run) && !is_named) {
            Some(run) => found = simulate(course, shown, &origin.test.name, run.seed)?,
            None => eprintln!("NOTICE: {warning}"),
        }
    }
    if RecordFile::is_record(&found) {
        return replay(course, shown, &found);
    }
    let record = found.join(RECORD_FILE);
    // Only a replay writes the states.
    if !record.is_file() || found.join(trace::states::file::NAME).exists() {
        return Ok(found);
    }
    Ok(replay(course, shown, &record).unwrap_or_else(|error| {
        eprintln!("warning: showing only what the run itself has kept: {}", error.message);
        found
    }))
}

fn replay(course: &Course, shown: &ShownRun, record: &Path) -> Result<PathBuf> {
    eprintln!("replaying the record of this run, to get its whole log");
    replay_and_keep(course, &arguments_of_replay(shown, None), record)
}

pub(crate) fn arguments_of_replay(shown: &ShownRun, seed: Option<u64>) -> TestArguments {
    let seeds = seed.map(Seeds::one);
    let request = TestRequest { mode: Mode::Sim, seeds, ..shown.request.clone() };
    TestArguments { request, seed, optimized: shown.optimized, ..TestArguments::default() }
}

fn find_kept(course: &Course, shown: &ShownRun) -> Result<PathBuf> {
    let ShownRun { name, seed, .. } = shown;
    let word = match (name, seed) {
        (None, None) => {
            let latest = kept_runs::latest();
            let is_free = latest.is_err() && kept_runs::failed_step().is_none();
            return match Progress::kept().last_pass {
                Some((test, seed)) if is_free && course.test(&test).is_some() => {
                    simulate(course, shown, &test, seed)
                }
                _ => latest,
            };
        }
        (None, Some(_)) => {
            let missing = course::translated(&format!(
                "SEED (--seed) needs a test, as in {MAKE} log TEST=rejoin_2b SEED=417"
            ));
            kept_runs::latest_test_and_run().ok_or(missing).map_err(Error::usage)?.0
        }
        (Some(name), _) => name.to_string_lossy().into_owned(),
    };
    let ours = course.test_by_other_name(&word).filter(|_| !is_known(course, &word));
    let notice = ours.and_then(|_| notice_of_choice(course, &word));
    let word = ours.map_or(word, |test| test.name.clone());
    let tests = select(course, std::slice::from_ref(&word));
    if let (Some(path), None) = (name, seed) {
        match &tests {
            _ if path.exists() => return Ok(path.clone()),
            Ok(_) => {}
            // The command reports the missing file, or reads standard input.
            Err(_) if is_meant_as_file(course, &word) => return Ok(path.clone()),
            Err(error) => {
                return Err(Error::usage(format!(
                    "{word}: no such file or folder, and {}",
                    error.message
                )));
            }
        }
    }
    let tests = tests?;
    notice.iter().for_each(|notice| eprintln!("NOTICE: {notice}"));
    let [only] = tests.as_slice() else {
        let (count, first) = (tests.len(), &tests[0].test.name);
        return Err(Error::usage(format!("{word} names {count} tests: name one, such as {first}")));
    };
    let test = &only.test.name;
    let kept = match seed {
        Some(seed) => kept_runs::with_seed(test, *seed),
        None => kept_runs::newest(test, "log.txt").map(|log| log.with_file_name("")),
    };
    kept.map_or_else(|| simulate(course, shown, test, seed.unwrap_or(0)), Ok)
}

/// Whether a word looks like a path, and not like the misspelled name of a test or a scenario.
fn is_meant_as_file(course: &Course, word: &str) -> bool {
    word == "-" || (word.contains(['.', '/', '\\']) && scenario_of_file(course, word).is_none())
}

fn simulate(course: &Course, shown: &ShownRun, test: &str, seed: u64) -> Result<PathBuf> {
    eprintln!("simulating {test} with seed {seed} on your current code");
    let selectors = vec![test.to_owned()];
    simulate_and_keep(
        course,
        &TestArguments { selectors, ..arguments_of_replay(shown, Some(seed)) },
    )
}
