//! The checks `second-look` and `mutants`, which run `make test` on the solutions in
//! `checks/learners`, with and without a changed line.

use super::CheckRun;
use super::learner_tree::{LearnerTree, edition_named, parts_of};
use super::learners::after_step;
use crate::problem::Problem;
use crate::tested_part::TestedPart;
use checks::tree::{read_text, root};
use course::{Edition, Part};
use handout::solutions::Sources;
use serde::Deserialize;
use staff::zoo::plant::shorten_builds;
use std::path::PathBuf;

const MUTANTS_FILE: &str = "checks/zoo/mutants.toml";

pub const NO_ADVICE: &str = "a correct solution gets a complete second look, and no advice";

#[derive(Deserialize)]
struct Mutants {
    mutant: Vec<Mutant>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Mutant {
    file: PathBuf,
    old: String,
    new: String,
    /// How many equal lines come before the changed one.
    skip: usize,
    /// Why the change is not a bug.
    harmless: Option<String>,
}

impl Mutant {
    fn planted_in(&self, solution: &Sources) -> Result<Sources, String> {
        let missing = || format!("{} lacks the line `{}`", self.file.display(), self.old);
        let mut lines: Vec<&str> = solution.get(&self.file).ok_or_else(missing)?.lines().collect();
        let line = lines.iter_mut().filter(|line| line.trim() == self.old).nth(self.skip);
        *line.ok_or_else(missing)? = &self.new;
        let mut sources = solution.clone();
        sources.insert(self.file.clone(), lines.join("\n") + "\n");
        Ok(sources)
    }
}

/// A follower that always truncates passes the graded tests, and gets advice. One that never
/// truncates fails them, and the report names the same step.
pub fn follow_advice(_: &CheckRun) -> Result<(), Problem> {
    const STEP: &str = "a unit test of 2B, step 1 fails";
    let edition = edition_named("2023")?;
    let [_, part] = first_parts(edition);
    let mut tree = tree_with_first_parts(edition, "first")?;
    let solution = tree.sources.clone();
    let correct = test(&tree, edition, part)?;
    require(correct.is_spared(), NO_ADVICE, &correct.output)?;

    let keeping_if = |condition: &str| Mutant {
        file: "raft/src/log.rs".into(),
        old: "if self.has(index, entry.term) {".into(),
        new: format!("if {condition} {{"),
        ..Mutant::default()
    };
    tree.sources = keeping_if("index <= self.snapshot_index").planted_in(&solution)?;
    let advised = test(&tree, edition, part)?;
    let output = &advised.output;
    require(advised.has_passed && !output.contains("FAIL"), "the verdict stays", output)?;
    require(output.contains(STEP), "the advice names the step", output)?;
    let replay = advised.replay().ok_or_else(|| format!("no scenario has failed:\n{output}"))?;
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

    tree.sources = keeping_if("index <= self.last()").planted_in(&solution)?;
    let failed = test(&tree, edition, part)?;
    let is_named = !failed.has_passed && failed.output.contains(STEP);
    require(is_named, "a graded failure names the step", &failed.output)
}

/// Tests each of an edition's own parts as soon as the learner has written it.
pub fn spare_learner(check: &CheckRun) -> Result<(), Problem> {
    let usage = || Problem::Usage(format!("unknown case {}", check.case));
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
        require(result.is_spared(), NO_ADVICE, &result.output)?;
    }
    Ok(())
}

/// Prints what the tests of Raft's first two parts say about each mutant.
pub fn measure_mutants(_: &CheckRun) -> Result<(), Problem> {
    let text = read_text(&root().join(MUTANTS_FILE))?;
    let all: Mutants = toml::from_str(&text).map_err(|error| format!("{MUTANTS_FILE}: {error}"))?;
    let edition = edition_named("2023")?;
    let mut tree = tree_with_first_parts(edition, "second")?;
    let solution = tree.sources.clone();
    let mut bugs = 0;
    let mut graded = 0;
    let mut reported = 0;
    for mutant in &all.mutant {
        tree.sources = mutant.planted_in(&solution)?;
        let kind = if mutant.harmless.is_some() { "harmless" } else { "bug" };
        println!("{kind} in {}: `{}` becomes `{}`", mutant.file.display(), mutant.old, mutant.new);
        let results = test_until_failure(&tree, edition)?;
        if mutant.harmless.is_none() {
            bugs += 1;
            graded += usize::from(results.iter().any(|result| !result.has_passed));
            reported += usize::from(results.iter().any(TestedPart::is_reported));
        }
    }
    println!("of {bugs} bugs, the graded tests find {graded}; with the second look {reported}");
    Ok(())
}

/// Begins with the later part, at which the learner is.
fn test_until_failure(tree: &LearnerTree, edition: &Edition) -> Result<Vec<TestedPart>, Problem> {
    let mut results: Vec<TestedPart> = Vec::new();
    for part in first_parts(edition).into_iter().rev() {
        if results.iter().all(|result| result.has_passed) {
            let result = test(tree, edition, part)?;
            let step = result.output.lines().find(|line| line.contains("a unit test of "));
            println!("  {}: {result} {}", part.name, step.unwrap_or_default());
            results.push(result);
        }
    }
    Ok(results)
}

fn first_parts(edition: &Edition) -> [&Part; 2] {
    ["2A", "2B"].map(|name| edition.course.parts_named(name)[0])
}

fn tree_with_first_parts(edition: &Edition, learner: &str) -> Result<LearnerTree, Problem> {
    let mut tree = LearnerTree::new(edition, "")?;
    for part in first_parts(edition) {
        write_part(&mut tree, learner, part)?;
    }
    Ok(tree)
}

pub fn write_part(tree: &mut LearnerTree, learner: &str, part: &Part) -> Result<(), Problem> {
    for step in 1..=part.steps().len() {
        tree.sources = after_step(&tree.sources, learner, part, step)?;
    }
    Ok(())
}

pub fn test(tree: &LearnerTree, edition: &Edition, part: &Part) -> Result<TestedPart, Problem> {
    let mut files = tree.files();
    shorten_builds(&mut files);
    tree.work_tree.replace(&files)?;
    TestedPart::run(&tree.work_tree, edition, part, &["LC_ALL=C"])
}

pub fn require(holds: bool, claim: &str, output: &str) -> Result<(), Problem> {
    if holds { Ok(()) } else { Err(Problem::Found(format!("expected that {claim}:\n{output}"))) }
}
