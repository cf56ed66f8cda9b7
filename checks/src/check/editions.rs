//! The steps for what only the edition of 2026 has: its parts, its handout, its grades and its
//! stored files. The other steps cover the kit and the shared parts.

mod stored;
mod third;

pub use third::check_third_edition;

use super::CheckRun;
use super::grading::{OPTIMIZING_RULE, require_text};
use super::programs::{empty_folder, expect, run};
use checks::tree::{files_below, read_text, write_file};
use course::{Course, Make, Result, root};
use handout::{build, tree};
use std::path::Path;
use std::process::Command;

const EDITION: &str = "2026";

/// The arguments of `make sim` for the edition's own parts.
const SEED_BATCHES: [&[&str]; 3] = [
    &["TEST=2 4B 4C 5", "SEEDS=1..3"],
    &["TEST=2 5", "SEEDS=1", "CHECK=determinism"],
    &["TEST=hunt-2 hunt-4B hunt-4C hunt-5", "SEEDS=50"],
];

/// The cases of the sweep, each with its command.
const CASES: [(&str, &[&str]); 8] = [
    (
        "real-threads",
        &["test", "TEST=2 one_partition_4b paused_move_5a lost_claim_5c", "OPTIMIZED=0"],
    ),
    ("bugs", &["zoo", "NAMES=2 4B 5", "SEEDS=2"]),
    ("shard-reports", &["zoo-explain", "NAMES=5"]),
    ("variations", &["zoo-correct", "NAMES=parallel-moves queries-always"]),
    ("handouts", &["check-course"]),
    ("hunts", &["sim", "TEST=hunt-2 hunt-4 hunt-5", "SEEDS=5000"]),
    ("seeds", &["sim", "TEST=2 4 5", "SEEDS=0..100"]),
    ("more-seeds", &["sim", "TEST=2 4 5", "SEEDS=100..200"]),
];

pub fn check_reference(check: &CheckRun) -> Result<()> {
    stored::compare_with_release(check)?;
    run(&mut make(&["mr", "RUN=-run Wc", "SEEDS=1", "OPTIMIZED=1"]))?;
    SEED_BATCHES.iter().try_for_each(|words| run(make(&["sim", "OPTIMIZED=1"]).args(*words)))
}

/// The handout has solved parts of its own, and a shared part comes next.
pub fn check_handout(_: &CheckRun) -> Result<()> {
    run(&mut make(&["zoo-check"]))?;
    run(&mut make(&["check-course", "THROUGH=2B", "SEEDS=1"]))?;
    stored::compare_cargo_tests()
}

/// Grades a part of its own and two shared ones. One student lacks Raft, the other MapReduce.
/// The case of the sweep grades them in the optimized build.
pub fn check_grading(check: &CheckRun) -> Result<()> {
    let folder = empty_folder("tmp/check-grading")?;
    for (student, name) in [("kim", "mr"), ("kim", "kvsrv1"), ("lee", "kvsrv1"), ("lee", "raft")] {
        let sources = root().join(name).join("src");
        let files = tree::read(&sources, files_below(&sources, Path::is_dir, |_| false)?)?;
        build::write(&folder.join("class").join(student).join(name).join("src"), &files)?;
    }
    let mut rules = String::from("parts = ['1A', '2A', '3A']\nseeds = '0..2'\n");
    if !check.case.is_empty() {
        rules += OPTIMIZING_RULE;
    }
    write_file(&folder.join("grade.toml"), rules)?;
    let mut grade = make(&["grade", "SANDBOX=optional"]);
    for (setting, name) in [("DIRS", "class"), ("RULES", "grade.toml"), ("OUT", "grades")] {
        grade.arg(format!("{setting}={}", folder.join(name).display()));
    }
    let said = expect(&mut grade, true, "2 submissions graded")?;
    require_text("the notices", &said, "kim handed in the same code as the reference in kvsrv1/")?;
    let table = read_text(&folder.join("grades/grades.csv"))?;
    require_text("grades.csv", &table, "\nkim,200,300,100,100,0,")?;
    require_text("grades.csv", &table, "\nlee,200,300,0,100,100,")?;
    expect(grade.arg("EDITION=2023"), false, "has a grade of the edition 2026").map(drop)
}

pub fn all_cases(_: &Course) -> Result<Vec<String>> {
    Ok(CASES.iter().map(|(case, _)| case.to_string()).collect())
}

pub fn check_case(check: &CheckRun) -> Result<()> {
    let (_, words) = CASES.iter().find(|(case, _)| *case == check.case).expect("a known case");
    run(&mut make(words))
}

fn make(words: &[&str]) -> Command {
    let mut make = Command::new("make");
    Make::clear(make.current_dir(root()).args(words).arg(format!("EDITION={EDITION}")));
    make
}
