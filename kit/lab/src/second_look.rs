//! The second look: after a part's graded tests have passed, `lab test` spends a few seconds on the
//! step tests and on the shortest stages of a finish.
//!
//! What it finds is advice. It begins when the verdict is printed and the JSON is written, and it
//! changes neither the exit code nor the learner's progress.
//!
//! It blames no solution that `lab finish` accepts, because it runs only tests and seeds that a
//! finish runs too. It also drops each failure that may be due to the machine or to chance.

mod advice;
mod look;
mod search;
mod stages;

use crate::arguments::TestArguments;
use crate::exit::{CommandError, Exit};
use crate::kept_runs;
use crate::report::console::Console;
use crate::run::artifacts::Artifacts;
use crate::run::cargo::Cargo;
use crate::run::interrupt::{Interrupt, was_interrupted};
use crate::run::profile::{Profile, is_appeal, is_grading};
use crate::scenario_files::InvalidFile;
use crate::select::{SelectedTest, parts_of};
use crate::session::selected;
use crate::test::{test, test_selected};
use course::{Course, Part};
use look::{Look, inputs_of};
use search::{Skipped, search};
use std::path::Path;

/// Runs the selected tests. If all pass, takes a second look at each part that has run completely.
pub fn test_and_advise(
    course: &Course,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit, CommandError> {
    // The user of `make sim` has chosen a search already.
    if arguments.skips_advice || arguments.with_scenarios || is_grading() || is_appeal() {
        return test(course, arguments, invalid);
    }
    let tests = selected(course, arguments)?;
    let parts = parts_of(course).filter(|part| is_whole(part, &tests));
    let parts: Vec<(&Part, String)> = parts.map(|part| (part, inputs_of(part))).collect();
    let exit = test_selected(course, arguments, tests.clone(), invalid)?;
    if exit != Exit::Passed {
        return Ok(exit);
    }
    let optimized = Some(Profile::of(arguments, &tests) == Profile::Optimized);
    let common = TestArguments { optimized, ..arguments.clone() };
    for (part, inputs) in parts {
        match advise(course, part, &inputs, &common) {
            Ok(look) if !look.has_findings() => continue,
            // The later parts would mostly show the same bug.
            Ok(_) => {}
            Err(why) => print(&advice::skipped(part, &why)),
        }
        break;
    }
    Ok(exit)
}

fn is_whole(part: &Part, tests: &[SelectedTest]) -> bool {
    tests.iter().filter(|selected| selected.part.name == part.name).count() == part.tests.len()
}

/// Prints the advice on a part. `inputs` are those with which its graded tests were built.
fn advise(
    course: &Course,
    part: &Part,
    inputs: &str,
    common: &TestArguments,
) -> Result<Look, Skipped> {
    let target = Cargo::new(&Interrupt::default()).target_directory()?;
    let earlier = Look::read(&target, part).filter(|look| look.inputs == inputs);
    if let Some(look) = earlier.filter(Look::has_its_files) {
        if look.has_findings() || look.is_incomplete {
            show(part, &look, &target);
        }
        return Ok(look);
    }
    check_is_still_wanted(part, inputs)?;
    let look = search(course, part, common, &target);
    check_is_still_wanted(part, inputs)?;
    let look = Look { inputs: inputs.to_owned(), ..look? };
    look.write(&target, part);
    show(part, &look, &target);
    Ok(look)
}

/// Prints the advice. Commands without arguments then refer to its finding.
fn show(part: &Part, look: &Look, target: &Path) {
    print(&advice::of(part, look));
    let Ok(artifacts) = Artifacts::open(target) else { return };
    let kept = look.failed_run.as_ref().and_then(|run| run.files.as_ref());
    // If this fails, those commands take an earlier failure.
    let _ = match (kept, &look.steps.failed) {
        (Some(kept), _) => artifacts.point_latest_at(kept),
        (None, Some(step)) => kept_runs::set_advised_step(&artifacts, step),
        (None, None) => Ok(()),
    };
}

fn check_is_still_wanted(part: &Part, inputs: &str) -> Result<(), Skipped> {
    if was_interrupted() {
        return Err(Skipped::Interrupted);
    }
    if inputs_of(part) == inputs { Ok(()) } else { Err(Skipped::Edited) }
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
