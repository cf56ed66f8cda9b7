//! Keeps the record of each run on real threads that has lost points, so that it can be replayed.
//! A record reveals its seed, so the rules decide whether it goes into the student's folder.

use crate::grade::results::sheet::{Grade, PartResults};
use crate::grade::testing::evidence::FailedRun;
use course::{RecordFile, Result};
use handout::files::replace_file;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The folder of the records that only the staff get. No submission has a hidden name.
pub(crate) const STAFF_FOLDER: &str = ".records";

/// Saves the first record of each test that has failed. The grade names those that the student
/// gets. `out` is the folder of all grades.
pub(crate) fn save(
    grade: &mut Grade,
    found: &BTreeMap<String, PartResults>,
    out: &Path,
    hands_out: bool,
) {
    let folder = folder(out, &grade.name, hands_out);
    for test in grade.parts.iter_mut().flat_map(|part| &mut part.tests) {
        let runs = found.values().flatten().flatten().flat_map(|results| results.runs(&test.test));
        let mut failures = runs.filter(|run| run.verdict.is_failure());
        let Some(record) = failures.find_map(|run| run.record_file()) else { continue };
        match copy(record, &folder, &test.test) {
            Ok(name) => test.record = hands_out.then(|| format!("records/{}", name.display())),
            // The points stand without it.
            Err(why) => eprintln!("NOTICE: a record of {} could not be saved: {why}", grade.name),
        }
    }
}

/// Returns the record of a student's run, if one was kept.
pub(crate) fn find(out: &Path, name: &str, run: &FailedRun) -> Option<PathBuf> {
    let file = |hands_out| folder(out, name, hands_out).join(file_name(&run.test, run.seed));
    [false, true].map(file).into_iter().find(|file| file.exists())
}

fn folder(out: &Path, name: &str, hands_out: bool) -> PathBuf {
    if hands_out { out.join(name).join("records") } else { out.join(STAFF_FOLDER).join(name) }
}

fn file_name(test: &str, seed: u64) -> PathBuf {
    PathBuf::from(format!("{test}-{seed}.bin"))
}

/// Returns the name of the copy. It has the seed, so it replaces no record of an earlier grading.
fn copy(record: &Path, folder: &Path, test: &str) -> Result<PathBuf> {
    // The path comes from the submission's tests, so no other kind of file is copied.
    let seed = RecordFile::read(record)?.header.seed;
    let name = file_name(test, seed);
    replace_file(&folder.join(&name), fs::read(record).map_err(|error| error.to_string())?)?;
    Ok(name)
}
