//! `checks zoo verdicts`: measures for how many bugs `make test` fails, and checks that it passes
//! for the correct variations.
//!
//! The size of the look was chosen on the bugs with even numbers. Together with the step tests and
//! one seed beyond the course, 20 scenarios found as many of Raft's bugs as 100 did. The services'
//! bugs often needed over 100 scenarios, which their optimized build can afford. The scenarios for
//! races were tuned on the bugs in `checks/zoo/races` whose names begin with `t`.

use super::correct::tested;
use super::run::{Specimen, ZooRunner};
use crate::cli::Arguments;
use crate::tested_part::TestedPart;
use course::{Error, Part, Result, edition};
use staff::zoo::patch::Kind;

const FOR_BUGS: [&str; 1] = ["REPORTS=0"];
const FOR_VARIATIONS: [&str; 2] = ["REPORTS=0", "SEEDS=5"];

pub fn verdicts(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let check = |names: &[String]| check_variations(runner, names);
    bugs_then_variations(runner, &arguments.names, measure_bugs, check)
}

/// Measures the named bugs, and checks the named variations. Without names, it does both for all.
pub(super) fn bugs_then_variations(
    runner: &ZooRunner,
    names: &[String],
    measure: impl FnOnce(&ZooRunner, &[String]) -> Result<String>,
    check: impl FnOnce(&[String]) -> Result<String>,
) -> Result<String> {
    let (variations, bugs): (Vec<String>, Vec<String>) =
        names.iter().cloned().partition(|name| runner.zoo.find(Kind::Correct, name).is_some());
    let mut done = Vec::new();
    if names.is_empty() || !bugs.is_empty() {
        done.push(measure(runner, &bugs)?);
    }
    if names.is_empty() || !variations.is_empty() {
        done.push(check(&variations)?);
    }
    Ok(done.join(", "))
}

/// The kit was tuned on the bugs with even numbers, so they run only if they are named.
pub(super) fn held_out_bugs<'z>(
    runner: &ZooRunner<'z>,
    names: &[String],
) -> Result<Vec<Specimen<'z>>> {
    let mut specimens = runner.chosen(Kind::Bug, names)?;
    specimens.retain(|bug| bug.patch.number % 2 == 1 || names.contains(&bug.patch.name));
    // Cargo has less to do if the bugs of one part and one base follow each other.
    specimens.sort_by_key(|bug| (&graded_part(runner, bug).name, bug.base));
    Ok(specimens)
}

fn measure_bugs(runner: &ZooRunner, names: &[String]) -> Result<String> {
    let specimens = held_out_bugs(runner, names)?;
    for of_lab in specimens.chunk_by(|one, next| one.patch.lab == next.patch.lab) {
        let mut results = Vec::new();
        for bug in of_lab {
            let part = graded_part(runner, bug);
            let result = TestedPart::run(&runner.plant(bug)?, edition(), part, &FOR_BUGS);
            let result = result.map_err(|problem| problem.at(&bug.patch.name))?;
            println!("{} {bug}: {result}", part.name);
            results.push(result);
        }
        println!("Lab {}: {}", of_lab[0].patch.lab, summary(&results));
    }
    Ok(format!("{} planted trees measured", specimens.len()))
}

/// Some bugs name a part beyond the course, which `make test` does not grade.
pub(super) fn graded_part<'z>(runner: &ZooRunner<'z>, bug: &Specimen) -> &'z Part {
    let named = runner.course.parts_named(&bug.patch.part)[0];
    runner.course.parts_named(named.in_course())[0]
}

fn summary(results: &[TestedPart]) -> String {
    let graded = results.iter().filter(|result| !result.has_passed_graded_tests()).count();
    let simulated = results.iter().filter(|result| result.replay().is_some()).count();
    let reported = results.iter().filter(|result| !result.has_passed).count();
    format!(
        "of {} planted trees, the graded tests find {graded}; with the second look {reported}, or \
         {} without step tests",
        results.len(),
        graded + simulated
    )
}

fn check_variations(runner: &ZooRunner, names: &[String]) -> Result<String> {
    let variations = runner.chosen(Kind::Correct, names)?;
    let mut accused = Vec::new();
    for variation in &variations {
        let name = &variation.patch.name;
        let work_tree = runner.plant(variation)?;
        for part in changed_parts(runner, variation) {
            let result = TestedPart::run(&work_tree, edition(), part, &FOR_VARIATIONS);
            let result = result.map_err(|problem| problem.at(name))?;
            let row = format!("{} {variation}: {result}", part.name);
            println!("{row}");
            accused.extend((!result.has_passed).then_some(row));
        }
    }
    Error::of(&accused)?;
    Ok(format!("all {} correct variations pass", variations.len()))
}

/// Returns the parts that a variation must pass, and whose own crate it changes.
pub(super) fn changed_parts<'z>(runner: &ZooRunner<'z>, variation: &Specimen<'z>) -> Vec<&'z Part> {
    let patch = variation.patch;
    let names = tested(runner, variation).into_iter();
    let all: Vec<&Part> = names.flat_map(|(name, _)| runner.course.parts_named(name)).collect();
    let mut changed = all.clone();
    changed.retain(|part| patch.crates.contains(part.student_crate()));
    if changed.is_empty() { all } else { changed }
}
