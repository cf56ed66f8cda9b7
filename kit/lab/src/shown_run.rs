//! Finds the run that `lab log` and `lab picture` show. If the user names a run that is not kept,
//! it is simulated first.

use crate::cli::{self, Command, ShownRun};
use crate::exit::CommandError;
use crate::kept_runs;
use crate::replay::simulate_and_keep;
use crate::select::{is_known, select};
use course::Course;
use std::ffi::OsString;
use std::path::PathBuf;

/// Returns the file or the folder to show.
pub fn find(course: &Course, ShownRun { name, seed }: &ShownRun) -> Result<PathBuf, CommandError> {
    let word = match (name, seed) {
        (None, None) => return kept_runs::latest(),
        (None, Some(_)) => {
            let missing = "SEED (--seed) needs a test, as in make log TEST=rejoin_2b SEED=417";
            kept_runs::latest_test_and_run().ok_or(String::from(missing))?.0
        }
        (Some(name), _) => name.to_string_lossy().into_owned(),
    };
    let ours = course.test_by_other_name(&word).filter(|_| !is_known(course, &word));
    let word = ours.map_or(word, |test| test.name.clone());
    // A word that names neither a file nor a test is reported as a missing file.
    let tests = select(course, std::slice::from_ref(&word));
    if let (Some(path), None) = (name, seed)
        && (path.exists() || tests.is_err())
    {
        return Ok(path.clone());
    }
    let tests = tests?;
    let [only] = tests.as_slice() else {
        let (count, first) = (tests.len(), &tests[0].test.name);
        return Err(format!("{word} names {count} tests: name one, such as {first}").into());
    };
    let test = &only.test.name;
    let kept = match seed {
        Some(seed) => kept_runs::with_seed(test, *seed),
        None => kept_runs::newest(test, "log.txt").map(|log| log.with_file_name("")),
    };
    kept.map_or_else(|| simulate(course, test, seed.unwrap_or(0)), Ok)
}

fn simulate(course: &Course, test: &str, seed: u64) -> Result<PathBuf, CommandError> {
    eprintln!("simulating {test} with seed {seed}, because no such run is kept");
    let words = ["replay", test, &format!("--seed={seed}")].map(OsString::from);
    match cli::parse(words).map_err(|wrong| wrong.to_string())? {
        Command::Replay(arguments) => simulate_and_keep(course, &arguments),
        other => unreachable!("{other:?} is not a replay"),
    }
}
