//! Follows `make watch` through a part, as a learner would who takes each answer that
//! `make solution` shows. In the step `loop`, the earlier parts are the reference's. In the sweep's
//! step `answers`, they are answers too, and `make finish` must pass at the end.

use super::learner_tree::{LearnerTree, Stop, edition_named, parts_of};
use super::{CheckRun, first_session};
use course::{Course, Edition, Error, Part, Result, edition};
use handout::editions;

/// Returns a case for each part of each edition, such as `2026-3A`.
pub fn all_parts(_: &Course) -> Result<Vec<String>> {
    let mut cases = Vec::new();
    for edition in editions::all()? {
        cases.extend(parts_of(edition).map(|part| format!("{}-{}", edition.name(), part.name)));
    }
    Ok(cases)
}

/// The gate's case: the first part, beginning as "Start here" does.
pub fn follow_from_start(check: &CheckRun) -> Result<()> {
    first_session::compare_screens()?;
    follow(check)
}

pub fn follow(check: &CheckRun) -> Result<()> {
    let (edition, part) = part_of_case(check)?;
    let before = parts_before(edition, part).last();
    let mut tree = LearnerTree::new(edition, before.map_or("", |before| &before.name))?;
    if take_answers(&mut tree, part)?.is_empty() {
        return Err(Error::found(format!("{} passes before any work", part.name)));
    }
    Ok(())
}

pub fn follow_and_finish(check: &CheckRun) -> Result<()> {
    let (edition, part) = part_of_case(check)?;
    let mut tree = LearnerTree::new(edition, "")?;
    for earlier in parts_before(edition, part) {
        tree.solve(earlier)?;
    }
    let at_start = tree.sources.clone();
    let visited = take_answers(&mut tree, part)?;
    println!("the watch has stopped at the steps {visited:?} of {}", part.steps().len());
    // The watch passes a step whose work is done already, but its answer must be right too.
    tree.sources = at_start;
    tree.solve(part)?;
    let (is_done, screen) = tree.lab(&["finish", &part.name])?;
    println!("{screen}");
    if is_done { Ok(()) } else { Err(Error::found(format!("{} is not done", part.name))) }
}

/// Returns the parts that a learner has done on the way to this one.
fn parts_before<'e>(edition: &'e Edition, part: &Part) -> impl Iterator<Item = &'e Part> {
    let earlier = parts_of(edition).take_while(|other| other.name != part.name);
    earlier.filter(|other| !other.on_request)
}

fn part_of_case(check: &CheckRun) -> Result<(&'static Edition, &'static Part)> {
    let first = (edition().name(), check.course.first_part().name.as_str());
    let (edition, name) = check.case.rsplit_once('-').unwrap_or(first);
    let edition = edition_named(edition)?;
    let part = parts_of(edition).find(|part| part.name == name);
    Ok((edition, part.ok_or(format!("unknown part {name}"))?))
}

/// Returns the steps at which the watch has stopped.
fn take_answers(tree: &mut LearnerTree, part: &Part) -> Result<Vec<usize>> {
    let name = &part.name;
    let mut visited = Vec::new();
    tree.forget_progress()?;
    loop {
        let step = match tree.watch(part)? {
            Stop::Passes => return Ok(visited),
            Stop::Step(step) if visited.last().is_none_or(|last| *last < step) => step,
            stop => {
                let problem = format!("after the answers {visited:?} of {name}: {stop:?}");
                return Err(Error::found(problem));
            }
        };
        let (_, shown) = tree.lab(&["solution", "--part", name])?;
        if !shown.starts_with(&format!("// ==== {name}, step {step}\n")) {
            return Err(Error::found(format!("the answer is not to step {step}:\n{shown}")));
        }
        let (_, hint) = tree.lab(&["hint", "--part", name])?;
        let is_about_test = part.steps()[step - 1].tests.iter().any(|test| hint.contains(test));
        if !is_about_test && !hint.contains(&format!("{name}, step {step}")) {
            return Err(Error::found(format!("the hint is not about step {step}:\n{hint}")));
        }
        println!("the answer to {name}, step {step} has {} lines", tree.take_answer(part, step)?);
        visited.push(step);
    }
}
