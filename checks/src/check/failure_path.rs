//! The step `keep`: the commands that lead from a bug to a regression test work in both editions.
//! The gate runs them in a clone, and the sweep in a learner's tree.

use super::grading::require_text;
use super::programs::expect;
use super::{CheckRun, trees};
use crate::places;
use Row::{Edit, Fails, FileHas, Passes};
use checks::tree::read_text;
use course::{Edition, Result, root};
use staff::work_tree::{WorkTree, remove};

enum Row {
    /// The words for make, and what it must print.
    Passes(&'static str, &'static [&'static str]),
    Fails(&'static str, &'static [&'static str]),
    /// A file, and what it must contain.
    FileHas(&'static str, &'static [&'static str]),
    /// A file, a text in it, and its replacement.
    Edit(&'static str, &'static str, &'static str),
}

/// With the bug, a candidate leads with one vote too few.
const SOURCE: &str = "raft/src/election.rs";
const CORRECT: &str = " < quorum(";
const BUG: &str = " + 1 < quorum(";
const BROKEN_RULE: &str = "a leader has the votes of a majority";

const PICTURE: &str = "{runs}/latest/picture.html";
const SAME_RUN: &str = "both runs behaved identically";

/// Parts and tests have their names of the default edition.
const PATH: &[Row] = &[
    Edit(SOURCE, CORRECT, BUG),
    // This test isolates a server, so it always fails. Real threads decide which rule breaks first.
    Fails("test TEST=re_election_2a JSON=test.json", &["make replay"]),
    FileHas("test.json", &["\"cause\"", "\"re_election_2a\""]),
    Fails("replay", &["followed to its end"]),
    Fails("sim TEST=re_election_2a SEEDS=1", &["make replay TEST=re_election_2a SEED=0"]),
    Passes("shrink TEST=re_election_2a SEED=0", &[BROKEN_RULE, "seed-0-shrunk"]),
    Fails(
        "hunt-2A N=4 SEED=0 JSON=hunt.json",
        &["note: shrunk ", "it fails in ", "make keep NAME="],
    ),
    FileHas("hunt.json", &["elected-by-majority", "\"original_steps\"", "raftlab scenario 1"]),
    Fails("merge FILES=hunt.json", &["of hunt-2A"]),
    Fails("replay", &[SAME_RUN]),
    Passes("log", &["leads term 1"]),
    Passes("keep NAME=short", &["kept {scenarios}/short.txt"]),
    FileHas("{scenarios}/short.txt", &["part 2A\nstart 2 servers\n"]),
    Fails("keep NAME=short", &["already exists"]),
    Fails("sim TEST=short SEEDS=2", &["make replay TEST=short SEED="]),
    Fails("replay TEST=short", &[SAME_RUN]),
    Passes("picture TEST=short", &["picture.html"]),
    FileHas(PICTURE, &[BROKEN_RULE, r#""cause":"wrong_step""#]),
    // A picture is of the current code and scenario, or says that it is not.
    Edit(SOURCE, BUG, CORRECT),
    Passes("picture TEST=short", &["picture.html"]),
    FileHas(PICTURE, &["This run is from older code"]),
    Passes("sim TEST=short SEEDS=2", &["1 of 1 tests passed"]),
    Passes("picture", &["picture.html"]),
    Edit("{scenarios}/short.txt", "servers\n", "servers\nheal # a new caption\n"),
    Passes("picture TEST=short", &["picture.html"]),
    FileHas(PICTURE, &["a new caption"]),
    Passes("sim-2A SEEDS=1", &["scenarios-2A"]),
];

pub fn follow_in_clone(check: &CheckRun) -> Result<()> {
    let work_tree = places::for_clone()?;
    for edition in &Edition::all(root())? {
        work_tree.replace(&trees::files_of(root())?)?;
        follow(check, &work_tree, edition, !edition.is_main())?;
    }
    Ok(())
}

pub fn follow_in_learners_tree(check: &CheckRun) -> Result<()> {
    let work_tree = places::for_handout()?;
    for edition in &Edition::all(root())? {
        let through = edition.names.translate("2A");
        work_tree.replace(&trees::learners_files(edition.name(), &through)?)?;
        follow(check, &work_tree, edition, false)?;
    }
    Ok(())
}

/// An edition has folders of its own if it is not the tree's main one.
fn follow(
    check: &CheckRun,
    work_tree: &WorkTree,
    edition: &Edition,
    has_own_folders: bool,
) -> Result<()> {
    let mut runs = work_tree.build.join("lab");
    let mut scenarios = String::from("scenarios");
    if has_own_folders {
        runs = work_tree.build.join(edition.own("target/lab"));
        scenarios = edition.own(scenarios).display().to_string();
    }
    remove(&runs)?;
    let expand = |text: &str| {
        let text = edition.names.translate(text).replace("{scenarios}", &scenarios);
        text.replace("{runs}", &runs.to_string_lossy())
    };
    for row in PATH {
        let (name, text, expected) = match *row {
            Passes(words, expected) | Fails(words, expected) => {
                let mut make = work_tree.command("make");
                make.args(expand(words).split(' '));
                make.env("OPTIMIZED", "0").env("EDITION", edition.name());
                (words, expect(&mut make, matches!(row, Passes(..)), "")?, expected)
            }
            FileHas(file, expected) => {
                (file, read_text(&work_tree.tree.join(expand(file)))?, expected)
            }
            Edit(file, old, new) => {
                let mut files = work_tree.read()?;
                trees::edit(&mut files, &expand(file), old, new)?;
                work_tree.replace(&files)?;
                continue;
            }
        };
        expected.iter().try_for_each(|words| require_text(&expand(name), &text, &expand(words)))?;
        check.add_passed(1);
    }
    Ok(())
}
