//! The step `stored-runs`: a student who moves a solution from an earlier release to this kit can
//! still play its scenarios, and replay its records.

use super::unpack_stored;
use crate::check::programs::{expect, run};
use crate::check::{CheckRun, trees};
use crate::places;
use checks::tree::{files_below, read_text};
use course::{Result, root};
use handout::tree::{Tree, read_crates, with_crates};
use staff::work_tree::{WorkTree, remove};
use std::path::Path;

struct StoredRuns {
    commit: &'static str,
    /// Scenarios that the release's solution passes.
    scenarios: &'static [&'static str],
    /// The patches with the stored bugs.
    bugs: &'static [&'static str],
    /// The records of failures with these bugs, each after its edition.
    records: &'static [(&'static str, &'static str)],
}

const STORED: [StoredRuns; 6] = [
    StoredRuns {
        commit: "b2e19dd",
        scenarios: &["scenarios/one-vote-short.txt", "scenarios/pasted-report.txt"],
        bugs: &["bug.patch"],
        records: &[("2023", "kept-simulated/choices.txt"), ("2023", "kept-threads/record.bin")],
    },
    StoredRuns {
        commit: "e1ff83c",
        scenarios: &["kept-hunt/scenario.txt"],
        bugs: &["bug.patch"],
        records: &[
            ("2023", "kept-hunt/choices.txt"),
            ("2023", "kept-threads/record.bin"),
            ("2023", "grades/buggy/records/many_elections_2a-2185707141.bin"),
            ("2026", "edition-2026/record.bin"),
        ],
    },
    StoredRuns {
        commit: "eb60174",
        scenarios: &["scenarios/late-votes.txt"],
        bugs: &["bug.patch", "mr-bug.patch"],
        records: &[
            ("2023", "kept-scenario/choices.txt"),
            ("2023", "kept-threads/record.bin"),
            ("2023", "mapreduce/kept-simulated/choices.txt"),
            ("2023", "mapreduce/record.bin"),
        ],
    },
    StoredRuns {
        commit: "39d43d2",
        scenarios: &["scenarios/coarse-clock.txt", "scenarios/lost-entries.txt"],
        bugs: &["bug.patch"],
        records: &[("2023", "kept-denial/choices.txt")],
    },
    StoredRuns {
        commit: "eeaa706",
        scenarios: &["scenarios/letters.txt"],
        bugs: &["race.patch"],
        records: &[("2023", "kept-race/choices.txt")],
    },
    // Both bugs of this release fail the same hunt, so each needs its own solution.
    StoredRuns {
        commit: "eeaa706",
        scenarios: &[],
        bugs: &["panic.patch"],
        records: &[("2023", "kept-panic/choices.txt")],
    },
];

/// The records of passed tests with clients, in `b2e19dd-clients`, each after its edition.
pub const WITH_CLIENTS: [(&str, &str); 2] =
    [("2023", "one_partition_3a.bin"), ("2026", "one_client_unreliable_2b.bin")];

pub fn replay_stored_runs(check: &CheckRun) -> Result<()> {
    let work_tree = places::for_clone()?;
    let kit = trees::files_of(root())?;
    play_texts(check, &work_tree, &kit)?;
    replay_failures(check, &work_tree, &kit)
}

/// Plays scenarios that were written by hand. The reference must pass them.
fn play_texts(check: &CheckRun, work_tree: &WorkTree, kit: &Tree) -> Result<()> {
    let texts = unpack_stored("texts", "stored-runs")?;
    let latest = unpack_stored("46cd361", "stored-runs")?;
    let mut paths = vec![latest.join("scenarios/gaps.txt")];
    paths.extend(files_below(&texts, |_| false, |_| false)?.iter().map(|name| texts.join(name)));
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "txt"));
    let mut files = kit.clone();
    let mut names = Vec::new();
    for (number, path) in paths.iter().enumerate() {
        let name = format!("stored-{number:02}");
        files.insert(format!("scenarios/{name}.txt").into(), read_text(path)?.into());
        names.push(name);
    }
    work_tree.replace(&files)?;
    let mut make = work_tree.command("make");
    make.args(["sim", &format!("TEST={}", names.join(" ")), "SEEDS=1", "OPTIMIZED=0"]);
    expect(&mut make, true, &format!("{0} of {0} tests passed", names.len()))?;
    check.add_passed(names.len());
    remove(&latest)
}

/// Moves all code of the kit to another line and another column first.
pub fn replay_on_moved_sources(check: &CheckRun) -> Result<()> {
    let mut files = trees::files_of(root())?;
    for (path, bytes) in &mut files {
        let is_kit = ["kit", "labgob", "labrpc", "tests"].iter().any(|it| path.starts_with(it));
        if is_kit && path.extension().is_some_and(|extension| extension == "rs") {
            let moved = String::from_utf8_lossy(bytes).replace("\n    ", "\n       ");
            *bytes = format!("\n{moved}").into_bytes();
        }
    }
    let work_tree = places::for_clone()?;
    work_tree.replace(&files)?;
    let stored = unpack_stored("b2e19dd-clients", "stored-runs")?;
    for (edition, record) in WITH_CLIENTS {
        replay(&work_tree, edition, &stored.join(record), true)?;
    }
    replay_failures(check, &work_tree, &files)
}

fn replay_failures(check: &CheckRun, work_tree: &WorkTree, kit: &Tree) -> Result<()> {
    let solutions = unpack_stored("solutions", "stored-runs")?;
    for StoredRuns { commit, scenarios, bugs, records } in STORED {
        let stored = unpack_stored(commit, "stored-runs")?;
        let mut files = with_crates(kit, &read_crates(&solutions.join(commit))?);
        for path in scenarios {
            // A record names its scenario.
            let name = Path::new(path).file_stem().unwrap_or_default().display();
            let text = read_text(&stored.join(path))?;
            files.insert(format!("scenarios/{name}.txt").into(), text.into());
            work_tree.replace(&files)?;
            let mut make = work_tree.command("make");
            make.args(["sim", &format!("TEST={name}"), "SEEDS=2"]);
            expect(&mut make, true, "1 of 1 tests passed")?;
        }

        work_tree.replace(&files)?;
        let mut git = work_tree.command("git");
        git.env("GIT_CEILING_DIRECTORIES", work_tree.tree.with_file_name(""));
        git.env_remove("GIT_DIR").env_remove("GIT_WORK_TREE");
        run(git.arg("apply").args(bugs.iter().map(|bug| stored.join(bug))))?;
        for (edition, record) in records {
            replay(work_tree, edition, &stored.join(record), false)?;
        }
        check.add_passed(scenarios.len() + records.len());
        // `make clean` would keep a folder with grades.
        remove(&stored)?;
    }
    Ok(())
}

fn replay(work_tree: &WorkTree, edition: &str, record: &Path, passes: bool) -> Result<()> {
    let mut make = work_tree.command("make");
    make.args(["replay", "OPTIMIZED=0"]).arg(format!("RECORD={}", record.display()));
    expect(make.env("EDITION", edition), passes, "followed to its end").map(drop)
}
