//! The check `load`: on a loaded machine, a correct solution passes its second look and gets no
//! unexplained failure, and a stall gets no excuse.

mod disturbance;

use super::CheckRun;
use super::learner_tree::{LearnerTree, edition_named, parts_of};
use super::second_look::{PASSES, require, test, write_part};
use crate::tested_part::TestedPart;
use course::{CauseId, Course, Edition, Error, Part, Result, Run, RunVerdict, WakeupDelays};
use disturbance::Disturbance;
use std::slice;

const SOLUTIONS: [&str; 3] = ["reference", "first", "second"];
const PARTS: [&str; 3] = ["2B", "3A", "4B"];
const STALL: &str = "stall";

/// Most of these tests sleep, so they share the one core.
const ON_REAL_THREADS: [&str; 4] = ["test", "ADVICE=0", "JOBS=8", "LC_ALL=C"];

pub fn all_cases(_: &Course) -> Result<Vec<String>> {
    let of_solution = |solution| PARTS.map(|part| format!("{solution}-{part}"));
    Ok(SOLUTIONS.into_iter().flat_map(of_solution).chain([STALL.to_owned()]).collect())
}

pub fn check(check: &CheckRun) -> Result<()> {
    let edition = edition_named("2023")?;
    if check.case == STALL {
        return check_stall(edition);
    }
    let usage = || Error::usage(format!("unknown case {}", check.case));
    let (solution, name) = check.case.split_once('-').ok_or_else(usage)?;
    let part = parts_of(edition).find(|part| part.name == name).ok_or_else(usage)?;
    let tree = tree_with(edition, solution, part)?;
    // This also builds everything, which would take an hour under load.
    let idle = test(&tree, edition, part)?;
    require(idle.has_passed, PASSES, &idle.output)?;
    for disturbance in Disturbance::ALL {
        check_graded_tests(&tree, part, disturbance)?;
        check_second_look(&tree, edition, part, disturbance, &idle)?;
    }
    Ok(())
}

fn tree_with(edition: &Edition, solution: &str, last: &Part) -> Result<LearnerTree> {
    if solution == "reference" {
        return LearnerTree::new(edition, &last.name);
    }
    let mut tree = LearnerTree::new(edition, "")?;
    for part in parts_of(edition).filter(|part| !part.on_request) {
        write_part(&mut tree, solution, part)?;
        if part.name == last.name {
            break;
        }
    }
    Ok(tree)
}

fn check_graded_tests(tree: &LearnerTree, part: &Part, disturbance: Disturbance) -> Result<()> {
    let run = || tree.work_tree.run_make_tests(&ON_REAL_THREADS, slice::from_ref(&part.name), &[]);
    let (results, output) = disturbance.during(&tree.work_tree.build, run)??;
    let failures = results.all().filter(|(_, run)| run.is_reported());
    let failures = Vec::from_iter(failures);
    let excused = results.all().filter(|(_, run)| run.again && !run.verdict.is_failure());
    println!("{disturbance:?}: {} runs failed, {} were excused", failures.len(), excused.count());
    for (test, run) in &failures {
        println!("  {test}: {}; {:?}", run.summary(), run.lateness);
        let is_doubtful =
            |delays: WakeupDelays| delays.leaves_doubt() && run.verdict == RunVerdict::Undecided;
        let is_noticed =
            run.lateness.is_some_and(|delays| delays.may_explain_failure() || is_doubtful(delays));
        require(is_noticed, &format!("the failure of {test} is put down to the machine"), &output)?;
    }
    let names_machine = failures.is_empty() || output.contains("machine was");
    require(names_machine, "the screen names the machine", &output)
}

fn check_second_look(
    tree: &LearnerTree,
    edition: &Edition,
    part: &Part,
    disturbance: Disturbance,
    idle: &TestedPart,
) -> Result<()> {
    let work_tree = &tree.work_tree;
    let run = || TestedPart::run(work_tree, edition, part, &["LC_ALL=C"]);
    let loaded = disturbance.during(&work_tree.build, run)??;
    println!("{disturbance:?}: {loaded}");
    require(loaded.has_passed, PASSES, &loaded.output)?;
    let looks = format!("idle: {}\nloaded: {}", idle.stored_look, loaded.stored_look);
    require(loaded.stored_look == idle.stored_look, "the load does not change the look", &looks)
}

/// A group of this solution never confirms a shard, so each run stalls at its first move.
fn check_stall(edition: &Edition) -> Result<()> {
    const CONFIRMATION: &str = "fn has_received(&self, configuration: u64, shard: usize) -> bool {";
    let mut tree = LearnerTree::new(edition, "4B")?;
    let source = tree.sources.entry("shardkv/src/migration.rs".into()).or_default();
    require(source.contains(CONFIRMATION), "the reference has `has_received`", source)?;
    *source = source.replace(CONFIRMATION, &format!("{CONFIRMATION} if true {{ return false; }}"));
    tree.save()?;
    let work_tree = &tree.work_tree;
    let test = [String::from("concurrent3_4b")];
    work_tree.run_make_tests(&["test", "MODE=sim", "OPTIMIZED=1", "REPORTS=0"], &test, &[])?;
    let arguments = [ON_REAL_THREADS.as_slice(), &["RUNS=3", "REPORTS=0"]].concat();
    for disturbance in Disturbance::ALL {
        let run = || work_tree.run_make_tests(&arguments, &test, &[]);
        let (results, output) = disturbance.during(&work_tree.build, run)??;
        let is_stall = |run: &Run| {
            run.failure_cause().is(CauseId::ClerkAnswered) || run.verdict == RunVerdict::Undecided
        };
        let runs = Vec::from_iter(results.all().map(|(_, run)| run));
        runs.iter()
            .for_each(|run| println!("{disturbance:?}: {}; {:?}", run.summary(), run.lateness));
        let is_reported_at_once = runs.iter().all(|run| is_stall(run) && !run.again);
        require(is_reported_at_once, "each run stalls, and none is repeated", &output)?;
    }
    Ok(())
}
