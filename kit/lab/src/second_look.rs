//! The second look: after a part's graded tests have passed, `lab test` and the watch spend a few
//! seconds on the step tests and on the shortest stages of a finish.
//!
//! What it finds is advice. It begins when the verdict is printed and the JSON is written, and it
//! changes neither the exit code nor the points.
//!
//! It blames no solution that `lab finish` accepts, because it runs only tests and seeds that a
//! finish runs too. It also drops each failure that may be due to the machine or to chance. A
//! finding is never repeated from memory: its test runs again, so that its command works.

mod advice;
mod search;
mod stages;

use crate::arguments::TestArguments;
use crate::exit::{CommandError, Exit};
use crate::look::{Look, inputs_of};
use crate::report::console::Console;
use crate::run::cargo::Cargo;
use crate::run::interrupt::{Interrupt, was_interrupted};
use crate::run::marks::{is_built_in_background, is_kit_compiled};
use crate::run::profile::Profile;
use crate::scenario_files::InvalidFile;
use crate::select::{SelectedTest, parts_of};
use crate::session::selected;
use crate::sources::is_unedited_reference;
use crate::test::{has_second_look, test, test_selected};
use crate::{kept_runs, next};
use course::{Course, Part};
use search::{Skipped, search};

/// Runs the selected tests. If all pass, takes a second look at each part that has run completely,
/// and says what to do next.
pub fn test_and_advise(
    course: &Course,
    arguments: &TestArguments,
    invalid: &[InvalidFile],
) -> Result<Exit, CommandError> {
    if !has_second_look(arguments) {
        return test(course, arguments, invalid);
    }
    let tests = selected(course, arguments)?;
    let parts = parts_of(course).filter(|part| is_whole(part, &tests));
    let parts: Vec<(&Part, String)> = parts.map(|part| (part, inputs_of(part))).collect();
    let exit = test_selected(course, arguments, tests.clone(), invalid)?;
    if exit != Exit::Passed {
        return Ok(exit);
    }
    let common = arguments_after(arguments, &tests);
    let mut looks = Vec::new();
    for &(part, ref inputs) in &parts {
        let look = take(course, part, inputs, &common);
        // The diagnosis names the next step. The later parts would mostly show the same bug.
        if look.as_ref().is_some_and(Look::has_findings) {
            return Ok(exit);
        }
        let may_go_on = look.as_ref().is_some_and(Look::leaves_only_finish);
        looks.push((part, look));
        if !may_go_on {
            break;
        }
    }
    let later = Vec::from_iter(parts[looks.len()..].iter().map(|(part, _)| part.name.as_str()));
    if !later.is_empty() {
        print(&advice::skipped_too(&later));
    }
    print(&next::after_test(course, &looks));
    Ok(exit)
}

/// Returns the arguments for the look after these graded tests. It chooses its own build, unless
/// the user has chosen one, or the tests have used the optimized one.
pub fn arguments_after(graded: &TestArguments, tests: &[SelectedTest]) -> TestArguments {
    let was_optimized = Profile::of(graded, tests) == Profile::Optimized;
    TestArguments {
        optimized: was_optimized.then_some(true).or(graded.optimized),
        ..graded.clone()
    }
}

/// Whether the optimized build exists, so that only the learner's edits need to be compiled for it.
/// Then it plays ten times as many scenarios in the same time. Its first build would take minutes.
fn is_optimized_build_ready(part: &Part) -> bool {
    let Ok(target) = Cargo::new(&Interrupt::default()).target_directory() else { return false };
    is_kit_compiled(&part.package, Profile::Optimized, &target)
        && !is_built_in_background(&target)
        && !is_unedited_reference(part)
}

fn is_whole(part: &Part, tests: &[SelectedTest]) -> bool {
    tests.iter().filter(|selected| selected.part.name == part.name).count() == part.tests.len()
}

/// Takes or continues the look at a part whose graded tests have passed, and prints its result.
/// `inputs` are those with which the tests were built. Returns `None` if they have changed since.
pub fn take(course: &Course, part: &Part, inputs: &str, common: &TestArguments) -> Option<Look> {
    let mut look = Look::with_inputs(part, inputs);
    let is_optimized = common.optimized.unwrap_or_else(|| is_optimized_build_ready(part));
    let common = &TestArguments { optimized: Some(is_optimized), ..common.clone() };
    // A faster build continues a look that has passed without it. A finding of a long look must
    // be reached again in either build.
    let has_passed = look.has_passed() && (look.is_long || !is_optimized);
    if !has_passed {
        look.is_long = is_optimized || look.is_long && look.failed_run.is_some();
    }
    let earlier_finding = look.failed_run.take();
    let searched = match has_passed {
        true => Ok(()),
        false if was_interrupted() => Err(Skipped::Interrupted),
        false => search(course, part, common, &mut look),
    };
    if inputs_of(part) != inputs {
        print(&advice::skipped(part, &Skipped::Edited));
        return None;
    }
    if let Err(why) = searched {
        // A check that was cut off may look like a failure, so this command adds only passes.
        if !look.steps.has_passed() {
            look.steps = Default::default();
        }
        look.failed_run = earlier_finding;
        look.is_complete = false;
        print(&advice::skipped(part, &why));
    } else {
        print(&advice::of(course, part, &look, common.is_stage));
        refer_to_finding(&look);
    }
    look.write(part);
    Some(look)
}

/// Makes commands without arguments refer to the finding. If this fails, they take an earlier one.
fn refer_to_finding(look: &Look) {
    if !look.has_findings() {
        return;
    }
    let Ok(artifacts) = Cargo::new(&Interrupt::default()).open_artifacts() else { return };
    let kept = look.failed_run.as_ref().and_then(|run| run.files.as_ref());
    let _ = match (kept, &look.steps.failed) {
        (Some(kept), _) => artifacts.point_latest_at(kept),
        (None, Some(step)) => kept_runs::set_advised_step(&artifacts, step),
        (None, None) => Ok(()),
    };
}

fn print(text: &str) {
    Console::open_plain().print(text);
}
