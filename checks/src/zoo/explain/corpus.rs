//! Finds one failure of each bug, and keeps it in a folder with all that is needed to explain it:
//!
//! ```text
//! <bug>@<base>/bug.json     a `KeptBug`
//! <bug>@<base>/run/         the files of the failed run, and the times at which the bug fired
//! <bug>@<base>/sources/     the students' crates, with empty lines in place of the marks
//! ```

use super::guilt::{self, Guilt};
use crate::zoo::bugs::fingerprint;
use crate::zoo::page;
use crate::zoo::record::write_atomically;
use crate::zoo::run::{Specimen, ZooRunner, run};
use checks::tree::root;
use course::{Result, Run, about};
use handout::build;
use handout::tree::Tree;
use serde::{Deserialize, Serialize};
use staff::results::has_passed;
use staff::work_tree::{WorkTree, remove};
use staff::zoo::firing;
use std::fs;
use std::ops::Range;
use std::path::Path;

const BUG_FILE: &str = "bug.json";
pub const RUN_FOLDER: &str = "run";
pub const SOURCES_FOLDER: &str = "sources";

/// The CPU time in seconds after which no further tests are started on a bug.
const BUDGET: f64 = 12.0;

/// How many seeds of a test or a hunt are started at a time. A service's seeds take longer.
const RAFT_BATCH: u32 = 40;
const SERVICE_BATCH: u32 = 5;
const MAX_BATCHES: u32 = 100;

/// The code that only reads a run's files. A change to it does not outdate a kept run.
const READERS: [&str; 4] = ["kit/explain", "kit/lab", "kit/transitions/src", "kit/viewer"];

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct KeptBug {
    /// A hash of the tree in which the tests ran.
    fingerprint: String,
    pub guilt: Vec<Guilt>,
    /// `None` if no test failed within the budget.
    pub failure: Option<KeptFailure>,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct KeptFailure {
    pub test: String,
    pub run: Run,
}

/// Returns what a folder keeps of a bug. If that is missing or outdated, runs the tests first.
pub fn kept_or_found(
    runner: &ZooRunner,
    specimen: &Specimen,
    folder: &Path,
    accepts_outdated: bool,
) -> Result<KeptBug> {
    let file = folder.join(BUG_FILE);
    let json = fs::read(&file).unwrap_or_default();
    let earlier: Option<KeptBug> = serde_json::from_slice(&json).ok();
    if let Some(earlier) = earlier.clone().filter(|_| accepts_outdated) {
        return Ok(earlier);
    }
    let patches = runner.zoo.stack(specimen.patch, specimen.base);
    let tree = runner.planter.tree_with_assertions(&patches)?;
    let fingerprint = fingerprint_without_readers(&tree);
    if let Some(earlier) = earlier.clone().filter(|earlier| earlier.fingerprint == fingerprint) {
        return Ok(earlier);
    }

    let work_tree = runner.planter.make_unformatted(&tree)?;
    let known = earlier.and_then(|earlier| earlier.failure);
    let known = known.map(|failure| (failure.test, failure.run.seed as u32));
    let failure = find(runner, &work_tree, specimen, known.or_else(|| on_the_page(specimen)))?;
    remove(folder)?;
    let guilt = keep_sources(runner, specimen, folder)?;
    if let Some(files) = failure.as_ref().and_then(|failure| failure.run.files.as_ref()) {
        work_tree.copy_out(files, &folder.join(RUN_FOLDER))?;
    }
    let bug = KeptBug { fingerprint, guilt, failure };
    let json = serde_json::to_vec_pretty(&bug).expect("a kept bug is plain data");
    write_atomically(&file, &json).map_err(about(&file))?;
    Ok(bug)
}

fn fingerprint_without_readers(tree: &Tree) -> String {
    let only_reads =
        |path: &Path| READERS.iter().any(|reader| path.with_extension("").starts_with(reader));
    let mut tree = tree.clone();
    tree.retain(|path, _| !only_reads(path));
    fingerprint(&tree)
}

/// Writes the sources as a student would have them, and returns what the bug has changed in them.
fn keep_sources(runner: &ZooRunner, specimen: &Specimen, folder: &Path) -> Result<Vec<Guilt>> {
    let patches = runner.zoo.stack(specimen.patch, specimen.base);
    let correct = runner.planter.sources(&patches[..patches.len() - 1])?;
    let mut wrong = runner.planter.sources(&patches)?;
    for text in wrong.values_mut() {
        *text = firing::with_calls_blanked(&String::from_utf8_lossy(text)).into_bytes();
    }
    build::write(&folder.join(SOURCES_FOLDER), &wrong)?;
    Ok(guilt::of(&correct, &wrong))
}

/// Returns the test and the seed with which the lab's page says that the bug was found first.
fn on_the_page(specimen: &Specimen) -> Option<(String, u32)> {
    let text = fs::read_to_string(root().join(page::path(&specimen.patch.lab))).ok()?;
    page::first_failure(&text, &specimen.patch.name, specimen.base_name())
}

/// Runs tests until one fails. A test and a seed that are known to fail come first.
fn find(
    runner: &ZooRunner,
    work_tree: &WorkTree,
    specimen: &Specimen,
    known: Option<(String, u32)>,
) -> Result<Option<KeptFailure>> {
    let exists = |name: &str| {
        !runner.course.parts_named(name).is_empty()
            || runner.course.tests().any(|(_, test)| test.name == name)
    };
    let part = runner.course.parts_named(&specimen.patch.part)[0].in_course();
    let attempts = attempts(part, known).filter(|(tests, _)| exists(tests));
    let mut cpu_seconds = 0.0;
    for (tests, seeds) in attempts {
        let seeds = format!("SEEDS={}..{}", seeds.start, seeds.end);
        let arguments = ["sim", &seeds, "FIRST=1", "JOBS=1", "OPTIMIZED=0"];
        let results = run(work_tree, &arguments, &[tests], &[])?;
        let failed = results.all().find(|(_, run)| !has_passed(run) && run.files.is_some());
        if let Some((test, run)) = failed {
            return Ok(Some(KeptFailure { test: test.to_owned(), run: run.clone() }));
        }
        cpu_seconds += results.cpu_seconds;
        if cpu_seconds > BUDGET {
            break;
        }
    }
    Ok(None)
}

/// Returns the tests to run on a bug of this part, with their seeds.
fn attempts(
    part: &str,
    known: Option<(String, u32)>,
) -> impl Iterator<Item = (String, Range<u32>)> {
    let is_of_raft = course::LabKind::of(part) == Some(course::LabKind::Raft);
    let size = if is_of_raft { RAFT_BATCH } else { SERVICE_BATCH };
    let batch = move |tests: &str, round: u32| (tests.to_owned(), round * size..(round + 1) * size);
    let has_hunt = !course::edition().course.parts_named(&format!("hunt-{part}")).is_empty();
    let search = if has_hunt { format!("hunt-{part}") } else { format!("beyond-{part}") };
    let mut first = Vec::new();
    if let Some((test, seed)) = known {
        // The seed may be from another version.
        first.extend([(test.clone(), seed..seed + 1), batch(&test, 0)]);
    }
    first.extend([batch(&search, 0), (part.to_owned(), 0..1), (format!("beyond-{part}"), 0..2)]);
    first.into_iter().chain((1..MAX_BATCHES).map(move |round| batch(&search, round)))
}
