//! The step `stored-runs`: a student who moves a solution from 2026.5 to this kit can still play
//! its scenarios, and replay its records.

use super::{unpack_releases, unpack_stored};
use crate::check::CheckRun;
use crate::check::programs::{expect, run};
use crate::problem::Problem;
use crate::work_tree::{WorkTree, target_directory};
use course::root;
use handout::through::Through;
use handout::tree::{read_crates, tree, with_crates};
use staff::tree::read_text;

const RELEASE: &str = "2026.5";
const COMMIT: &str = "b2e19dd";

const SCENARIOS: [&str; 2] = ["one-vote-short", "pasted-report"];

/// The records of failures with the stored bug.
const RECORDS: [&str; 2] = ["kept-simulated/choices.txt", "kept-threads/record.bin"];

pub fn replay_stored_runs(check: &CheckRun) -> Result<(), Problem> {
    let stored = unpack_stored(COMMIT, "stored-runs")?;
    let release = unpack_releases("stored-runs")?.into_iter().find(|it| it.name == RELEASE);
    let release = release.ok_or_else(|| format!("the archive of {RELEASE} is missing"))?;
    let solution = read_crates(&release.folder)?;
    let mut files = with_crates(&tree(root(), &Through::nothing(check.course))?, &solution);
    for path in SCENARIOS.map(|name| format!("scenarios/{name}.txt")) {
        files.insert(path.as_str().into(), read_text(&stored.join(&path))?.into());
    }
    let folder = target_directory().join("course");
    let work_tree = WorkTree::in_folder(&folder)?;
    work_tree.replace(&files)?;

    let tests = format!("TEST={}", SCENARIOS.join(" "));
    expect(
        work_tree.command("make").args(["sim", &tests, "SEEDS=2"]),
        true,
        "2 of 2 tests passed",
    )?;

    let mut git = work_tree.command("git");
    git.env("GIT_CEILING_DIRECTORIES", &folder).env_remove("GIT_DIR").env_remove("GIT_WORK_TREE");
    run(git.arg("apply").arg(stored.join("bug.patch")))?;
    for record in RECORDS {
        let record = format!("RECORD={}", stored.join(record).display());
        expect(work_tree.command("make").args(["replay", &record]), false, "followed to its end")?;
    }
    check.add_passed(SCENARIOS.len() + RECORDS.len());
    Ok(())
}
