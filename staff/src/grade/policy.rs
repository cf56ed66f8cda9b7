//! Keeps a class under one policy, and tells the staff if that is the weak default.

use super::Arguments;
use super::results::sheet::{Grade, PartGrade};
use super::rules::{GradingRules, recommended};
use course::{Course, Part};
use labos::shell::quoted;
use std::path::Path;

/// Gives the recommended policy its seeds. Refuses to test a student otherwise than the rest of the
/// class, if that was graded by the recommended policy.
pub fn prepare(
    rules: &mut GradingRules,
    course: &Course,
    arguments: &Arguments,
    saved: &[Grade],
    out: &Path,
) -> Result<(), String> {
    let parts = rules.graded_parts(course);
    let mut graded = Vec::new();
    for part in parts.iter().filter(|_| !arguments.is_forced) {
        let mut grades = saved.iter().filter_map(|grade| grade.part(&part.name));
        if grades.any(|grade| has_further_tests(grade, course)) {
            graded.push(part.name.as_str());
        }
    }
    if rules.recommended.is_some() {
        rules.recommended = Some(recommended::first_seeds(&parts, &graded, out)?);
    } else if !graded.is_empty() {
        return Err(format!(
            "the saved grades of {} come from RULES=recommended. Use that policy again, or grade \
             the whole class by the new one with FORCE=1",
            graded.join(" ")
        ));
    } else if arguments.rules.is_none() {
        warn_of_default(&parts, saved);
    }
    Ok(())
}

/// Only the recommended policy counts the tests of a hunt, or those beyond the course, in a part.
fn has_further_tests(grade: &PartGrade, course: &Course) -> bool {
    let mut owners = grade.tests.iter().filter_map(|test| course.test(&test.test));
    owners.any(|(owner, _)| owner.name != grade.part && owner.in_course() == grade.part)
}

/// Speaks only when these parts are graded for the first time.
fn warn_of_default(parts: &[&Part], saved: &[Grade]) {
    let is_graded = |part: &&Part| saved.iter().any(|grade| grade.part(&part.name).is_some());
    if parts.iter().any(is_graded) {
        return;
    }
    let mut names: Vec<&str> = Vec::new();
    for name in parts.iter().map(|part| part.in_course()) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    eprintln!(
        "By default, each test runs once. That misses about half of the bugs that we planted in \
         Raft. `make grade PARTS={} RULES={}{}` finds far more.",
        quoted(&names.join(" ")),
        recommended::NAME,
        course::edition().setting()
    );
}
