//! Correct variations of the reference: every test of the labs that they can affect must pass,
//! and so must the step tests. Their views must show no step that departs from the paper.

use super::alarms;
use super::run::{Specimen, ZooRunner, run};
use crate::cli::Arguments;
use crate::gate_sample;
use crate::reached::shares;
use course::{CauseId, Course, Error, Result, root};
use handout::through::Through;
use handout::tree::{self, Tree};
use handout::{editions, solutions};
use staff::zoo::patch::Kind;
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::time::Instant;

/// The number of seeds for each test of Lab 2, including the tests beyond the course. Later labs
/// get fewer.
const SEEDS: u32 = 20;

/// Variations that depart from a step's task on purpose, to show what a graded test tolerates. Each
/// comes with the start of the name of a step test that it must fail.
const EXPECTED_FAILURES: [(&str, &str); 1] =
    [("uneven-division", "step_3_the_shards_are_divided_evenly")];

pub fn correct(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let mut specimens = runner.chosen(Kind::Correct, &arguments.names)?;
    if arguments.sample {
        specimens.retain(|specimen| !sampled_parts(specimen).is_empty());
    }
    let mut accused = Vec::new();
    for specimen in &specimens {
        let name = specimen.patch.name.as_str();
        let mut has_passed = passes(runner, specimen, arguments).map_err(|it| it.at(name))?;
        // While the variation is compiled, the sweep looks for false alarms of the hunt too.
        if arguments.full {
            has_passed &= alarms::raises_none(runner, specimen).map_err(|it| it.at(name))?;
        }
        // These come last, because their handout replaces the compiled variation.
        if !arguments.sample {
            has_passed &= failed_step_tests(runner, specimen).map_err(|it| it.at(name))? == 0;
        }
        if !has_passed {
            accused.push(name);
        }
    }
    let all = specimens.len();
    if accused.is_empty() {
        return Ok(format!("{all} correct variations pass every test"));
    }
    let (some, names) = (accused.len(), accused.join(", "));
    Err(Error::found(format!("{some} of {all} correct variations do not pass: {names}")))
}

/// Whether a change to a student's crate can change the results of a lab's tests.
fn concerns(course: &Course, name: &str, lab: &str) -> bool {
    course.parts_named(lab).iter().any(|part| part.student_crates().contains(&name))
}

/// Returns the labs or the part whose tests a variation must pass, with their shares of seeds.
pub fn tested<'z>(runner: &ZooRunner<'z>, specimen: &Specimen<'z>) -> Vec<(&'z str, u32)> {
    let patch = specimen.patch;
    let stack = runner.zoo.stack(patch, specimen.base);
    let whole = stack.iter().rfind(|patch| patch.solution().is_some());
    let changed = || stack.iter().flat_map(|patch| &patch.crates);
    let is_affected = |lab: &str| match whole {
        Some(whole) => whole.solved_labs.iter().any(|solved| solved == lab),
        None => changed().any(|name| concerns(runner.course, name, lab)),
    };
    let labs = shares().filter(|(lab, _)| is_affected(lab));
    // A variation may be correct only for a single part.
    let narrow = |(lab, share)| match patch.part.as_str() {
        "" => Some((lab, share)),
        part => (patch.lab == lab).then_some((part, share)),
    };
    labs.filter_map(narrow).collect()
}

/// Returns the labs and parts that a variation must pass in the sample, each with all seeds.
fn sampled_parts(specimen: &Specimen) -> Vec<(&'static str, u32)> {
    let rows = gate_sample::VARIATIONS.iter().filter(|(name, _)| *name == specimen.patch.name);
    rows.flat_map(|(_, parts)| parts.iter().map(|part| (*part, 1))).collect()
}

/// Returns the variable with which a simulated run fails unless every step follows the paper.
pub fn views_required() -> (&'static str, OsString) {
    ("LAB_VIEWS", "required".into())
}

/// Whether a variation passes every test, or every test of its part. Prints its failures.
fn passes(runner: &ZooRunner, specimen: &Specimen, arguments: &Arguments) -> Result<bool> {
    let usual = if arguments.sample { gate_sample::SEEDS } else { SEEDS };
    let seeds = arguments.seeds.map_or(usual, NonZeroU32::get);
    let parts = if arguments.sample { sampled_parts(specimen) } else { tested(runner, specimen) };
    // The runner would not optimize a short lab, but judging each transition makes it a long one.
    let build = if arguments.sample { gate_sample::BUILD } else { "OPTIMIZED=1" };
    let began = Instant::now();
    let name = &specimen.patch.name;
    let work_tree = runner.plant(specimen)?;
    let (mut runs, mut failed) = (0, 0);
    let patch = specimen.patch;
    for (tested, share) in parts {
        let seeds = format!("SEEDS={}", seeds.div_ceil(share));
        let mut tests =
            vec![tested.to_owned(), format!("beyond-{tested}"), format!("hunt-{tested}")];
        tests.retain(|name| !runner.course.parts_named(name).is_empty());
        if arguments.sample {
            tests = gate_sample::short_tests(runner.course, &tests);
        }
        let results = run(&work_tree, &["sim", &seeds, build], &tests, &[views_required()])?;
        for (test, run) in results.all() {
            runs += 1;
            if run.verdict != "pass" {
                let is_late = run.failure_cause().is(CauseId::NoAgreement);
                failed += usize::from(!(is_late && test == patch.too_slow_for));
                println!("{name}: {test}: {}", run.summary());
            }
        }
    }
    let seconds = began.elapsed().as_secs_f64();
    println!("{name}: {failed} of {runs} runs count as failed, {seconds:.1} s");
    Ok(runs > 0 && failed == 0)
}

/// Checks that a variation's marks are valid, because its step tests run in a handout.
pub fn check_marks(course: &Course, sources: Tree) -> Result<()> {
    let marked = tree::take_sources(&mut editions::with_names(sources)?);
    solutions::sources(&marked, &Through::nothing(course).everything())?;
    Ok(())
}

/// Prints and counts the step tests that fail in a handout with the variation. They call only what
/// was given, so they may not compile with a variation that has changed that.
fn failed_step_tests(runner: &ZooRunner, specimen: &Specimen) -> Result<usize> {
    let name = &specimen.patch.name;
    let stack = runner.zoo.stack(specimen.patch, specimen.base);
    // A whole solution has no step tests.
    if stack.iter().any(|patch| patch.solution().is_some()) {
        return Ok(0);
    }
    let mut files = tree::files(root())?;
    files.extend(runner.planter.sources(&stack)?);
    let through = Through::nothing(runner.course).everything();
    let work_tree = runner.planter.make(&tree::handed_out(root(), files, &through)?)?;
    let mut failed = 0;
    let mut expected = Vec::from(EXPECTED_FAILURES);
    expected.retain(|(variation, _)| variation == name);
    for package in &specimen.patch.crates {
        let (_, output) = work_tree.cargo(&["test", "--lib", "-p", package, "steps::"])?;
        if !output.contains("test result:") {
            if !output.contains("/src/steps") {
                return Err(Error::found(format!("its handout does not compile:\n{output}")));
            }
            println!("{name}: the step tests of {package} do not compile");
        }
        for failure in failures_in(&output) {
            if let Some(found) = expected.iter().position(|(_, test)| failure.contains(test)) {
                expected.remove(found);
                continue;
            }
            println!("{name}: {failure}");
            failed += 1;
        }
    }
    match expected.first() {
        Some((_, test)) => Err(Error::found(format!("{test} no longer fails"))),
        None => Ok(failed),
    }
}

/// Returns the output of each test that has failed, unless it has given up on a legal design.
fn failures_in(output: &str) -> impl Iterator<Item = &str> {
    let sections = output.split("\n---- ").skip(1);
    sections.filter(|section| !section.contains("does not apply to this design"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_test_that_gives_up_has_not_failed() {
        let output = "failures:\n\n---- a stdout ----\ndoes not apply to this design: a no-op\n\n\
                      ---- b stdout ----\nwrong";
        assert_eq!(Vec::from_iter(failures_in(output)), ["b stdout ----\nwrong"]);
    }

    #[test]
    fn a_change_concerns_the_labs_above_its_crate() {
        let course = Course::load();
        let all = || shares().map(|(lab, _)| lab);
        let labs = |name| all().filter(|lab| concerns(&course, name, lab)).collect();
        let expected = [("raft", "2345"), ("rsm", "34"), ("kvraft", "3"), ("shardkv", "4")];
        for (name, expected) in expected {
            let labs: String = labs(name);
            assert_eq!(labs, expected, "{name}");
        }
    }
}
