//! The check `second-look`, which runs `make test` on the solutions in `checks/learners`, with and
//! without a changed line.

use super::CheckRun;
use super::learner_tree::{LearnerTree, edition_named, parts_of};
use super::learners::after_step;
use crate::tested_part::TestedPart;
use course::{Edition, Error, Part, Result};
use handout::solutions::Sources;
use staff::zoo::plant::shorten_builds;

pub const PASSES: &str = "a correct solution passes";

/// A follower that always truncates passes the graded tests, but not the second look. One that
/// never truncates fails them, and the report names the same step.
pub fn follow_findings(_: &CheckRun) -> Result<()> {
    const STEP: &str = "a unit test of 2B, step 1 fails";
    let edition = edition_named("2023")?;
    let [election, part] = ["2A", "2B"].map(|name| edition.course.parts_named(name)[0]);
    let mut tree = LearnerTree::new(edition, "")?;
    write_part(&mut tree, "first", election)?;
    write_part(&mut tree, "first", part)?;
    let solution = tree.sources.clone();
    let correct = test(&tree, edition, part)?;
    require(correct.has_passed, PASSES, &correct.output)?;

    tree.sources = keeping_entries_if("index <= self.snapshot_index", &solution)?;
    let found = test(&tree, edition, part)?;
    let output = &found.output;
    require(!found.has_passed && found.has_passed_graded_tests(), "only the look fails", output)?;
    let has_praise = output.contains("PASS") || output.contains("100/100");
    require(!has_praise, "the screen shows neither a pass nor full points", output)?;
    require(output.contains(STEP), "the diagnosis names the step", output)?;
    let replay = found.replay().ok_or_else(|| format!("no scenario has failed:\n{output}"))?;
    let (has_passed, report) =
        tree.work_tree.run_make(&Vec::from_iter(replay.split(' ').skip(1)))?;
    let is_explained = !has_passed && report.contains("it removes the entries from");
    require(is_explained, "the replay names the transition", &report)?;

    let leftover = "// TODO 2B: a comment that the learner has forgotten to delete\n";
    let log = tree.sources.entry("raft/src/log.rs".into()).or_default();
    *log = log.replace(
        "if index <= self.snapshot_index {",
        &format!("{leftover}if index <= self.snapshot_index {{"),
    );
    let commented = test(&tree, edition, part)?;
    let is_named = commented.output.contains(STEP);
    require(is_named, "a leftover comment does not hide its step's tests", &commented.output)?;

    tree.sources = keeping_entries_if("index <= self.last()", &solution)?;
    let failed = test(&tree, edition, part)?;
    let is_named = !failed.has_passed_graded_tests() && failed.output.contains(STEP);
    require(is_named, "a graded failure names the step", &failed.output)
}

/// Returns the solution with another condition under which a follower keeps an entry.
fn keeping_entries_if(condition: &str, solution: &Sources) -> Result<Sources> {
    const LINE: &str = "if self.has(index, entry.term) {";
    let mut sources = solution.clone();
    let log = sources.entry("raft/src/log.rs".into()).or_default();
    if !log.contains(LINE) {
        return Err(format!("raft/src/log.rs lacks the line `{LINE}`").into());
    }
    *log = log.replacen(LINE, &format!("if {condition} {{"), 1);
    Ok(sources)
}

/// Tests each of an edition's own parts as soon as the learner has written it.
pub fn spare_learner(check: &CheckRun) -> Result<()> {
    let usage = || Error::usage(format!("unknown case {}", check.case));
    let (edition, learner) = check.case.split_once('-').ok_or_else(usage)?;
    let edition = edition_named(edition)?;
    let mut tree = LearnerTree::new(edition, "")?;
    for part in parts_of(edition).filter(|part| !part.on_request) {
        if edition.shares(part) {
            tree.solve(part)?;
            continue;
        }
        write_part(&mut tree, learner, part)?;
        let result = test(&tree, edition, part)?;
        println!("{}: {result}", part.name);
        require(result.has_passed, PASSES, &result.output)?;
    }
    Ok(())
}

pub fn write_part(tree: &mut LearnerTree, learner: &str, part: &Part) -> Result<()> {
    for step in 1..=part.steps().len() {
        tree.sources = after_step(&tree.sources, learner, part, step)?;
    }
    Ok(())
}

pub fn test(tree: &LearnerTree, edition: &Edition, part: &Part) -> Result<TestedPart> {
    let mut files = tree.files();
    shorten_builds(&mut files);
    tree.work_tree.replace(&files)?;
    TestedPart::run(&tree.work_tree, edition, part, &["LC_ALL=C"])
}

pub fn require(holds: bool, claim: &str, output: &str) -> Result<()> {
    if holds { Ok(()) } else { Err(Error::found(format!("expected that {claim}:\n{output}"))) }
}
