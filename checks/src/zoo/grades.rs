//! `checks zoo grades`: measures how many bugs lose points under the default policy of grading,
//! and checks that the correct variations lose none.
//!
//! It plays the policy's simulations, and leaves out its one run on real threads.

use super::run::{ZooRunner, run};
use super::verdicts::{bugs_then_variations, changed_parts, graded_part, held_out_bugs};
use crate::cli::Arguments;
use course::{Error, Part, Result};
use staff::grade::recommended::pieces;
use staff::results::{Results, has_passed};
use staff::work_tree::WorkTree;
use staff::zoo::patch::Kind;
use std::num::NonZeroU32;

/// The sets of seeds begin at the multiples of this number.
const DISTANCE_OF_SETS: u64 = 1_000_000_007;

/// How many sets of seeds a variation gets, unless `SEEDS` says otherwise.
const SETS: u32 = 5;

pub fn grades(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let sets = arguments.seeds.map_or(SETS, NonZeroU32::get);
    let check = |names: &[String]| check_variations(runner, names, sets);
    bugs_then_variations(runner, &arguments.names, measure_bugs, check)
}

fn measure_bugs(runner: &ZooRunner, names: &[String]) -> Result<String> {
    let bugs = held_out_bugs(runner, names)?;
    for of_lab in bugs.chunk_by(|one, next| one.patch.lab == next.patch.lab) {
        let mut found = 0;
        for bug in of_lab {
            let part = graded_part(runner, bug);
            let loss = first_loss(runner, &runner.plant(bug)?, part, DISTANCE_OF_SETS);
            let loss = loss.map_err(|problem| problem.at(&bug.patch.name))?;
            println!("{} {bug}: {}", part.name, loss.as_deref().unwrap_or("full points"));
            found += usize::from(loss.is_some());
        }
        let lab = &of_lab[0].patch.lab;
        println!("Lab {lab}: {found} of {} planted trees lose points", of_lab.len());
    }
    Ok(format!("{} planted trees measured", bugs.len()))
}

fn check_variations(runner: &ZooRunner, names: &[String], sets: u32) -> Result<String> {
    let variations = runner.chosen(Kind::Correct, names)?;
    let mut accused = Vec::new();
    for variation in &variations {
        let work_tree = runner.plant(variation)?;
        for part in changed_parts(runner, variation) {
            for set in 1..=u64::from(sets) {
                let loss = first_loss(runner, &work_tree, part, set * DISTANCE_OF_SETS)?;
                let outcome = loss.as_deref().unwrap_or("full points");
                let row = format!("{} {variation}, set {set}: {outcome}", part.name);
                println!("{row}");
                accused.extend(loss.map(|_| row));
            }
        }
    }
    Error::of(&accused)?;
    Ok(format!("{} correct variations lose no points", variations.len()))
}

/// Describes a failure that costs points. The short batches find most bugs, and come first.
fn first_loss(
    runner: &ZooRunner,
    work_tree: &WorkTree,
    part: &Part,
    first_seed: u64,
) -> Result<Option<String>> {
    let mut batches = Vec::new();
    for (piece, rules) in pieces(runner.course, part, first_seed) {
        let simulated =
            rules.run_batches(&[piece]).into_iter().filter(|it| it.contains("MODE=sim"));
        batches.extend(simulated.enumerate().map(|(position, batch)| (position, piece, batch)));
    }
    batches.sort_by_key(|(position, piece, _)| (*position, !piece.is_hunt()));
    for (_, piece, batch) in batches {
        let mut arguments = vec!["test", "OPTIMIZED=1", "REPORTS=0", "ADVICE=0"];
        arguments.extend(batch.split(' '));
        // Only Raft's tests beyond the course can fail by chance, so all their seeds must run.
        if !piece.is_beyond() || piece.is_hunt() || piece.student_crate() != "raft" {
            arguments.push("FIRST=1");
        }
        let tests = Vec::from_iter(piece.tests.iter().map(|test| test.name.clone()));
        let results = Results::with_chance_excused(&[run(work_tree, &arguments, &tests, &[])?]);
        let mut failures =
            results[0].all().filter(|(_, run)| !has_passed(run) && run.is_reported());
        if let Some((test, run)) = failures.next() {
            let cause = run.failure_cause().id;
            return Ok(Some(format!("{test} fails with seed {} ({cause})", run.seed)));
        }
    }
    Ok(None)
}
