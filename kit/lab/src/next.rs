//! `lab next`: shows the student's progress and the next step.

pub mod step_advice;

use crate::exit::CommandError;
use crate::finish::played_for;
use crate::guide::Page;
use crate::progress::{Last, Passes, Progress};
use crate::report::terminal;
use crate::tasks::{Task, crates_with_stale_allow, open, workspace};
use crate::text::{counted, printable, wrapped};
use course::{Course, Part};
use step_advice::{StepAdvice, StepProblem};

/// The number of seeds with which each test of a part must pass. It is the default of `make sim`.
pub const SEEDS: u64 = 100;

pub fn next(course: &Course) -> Result<String, CommandError> {
    let workspace = workspace();
    let (open, progress) = (open(&workspace), Progress::kept());
    let part = course.parts_named(&first_not_done(course, &progress, &open))[0];
    let is_done = next_step_in(part, &progress, &open).is_none();
    let steps = if is_done { None } else { step_advice::advise(part, &open)? };
    // The graded tests decide, because a student may have left the design that the steps assume.
    let has_passed = count_passed(part, &progress) == part.tests.len();
    let finishes = finish_lines(course, &progress);
    let is_built = steps.as_ref().is_none_or(|steps| steps.is_built);
    let mut text = match steps {
        Some(StepAdvice { table, advice: Some(step), .. }) if !has_passed => {
            finishes + &table + &step
        }
        Some(StepAdvice { table, advice: step, .. }) => {
            let also = step.unwrap_or_default().replacen("next", "also", 1);
            finishes + &table + &advice(course, &progress, &open) + &also
        }
        None => overview(course, &progress, &open),
    };
    if is_built {
        text += &advice_on_earlier_steps(course, &progress, &open)?;
    }
    for name in crates_with_stale_allow(&workspace, &open) {
        text += &format_advice(
            &format!(
                "{name} has no open tasks left: delete #![allow(unused, ...)] in its src/lib.rs"
            ),
            &[("cargo clippy", "then lists unused code")],
        );
    }
    Ok(text + &crate::grading::all_warnings(&workspace))
}

/// Describes a step that fails in a part which counts as done.
fn advice_on_earlier_steps(
    course: &Course,
    progress: &Progress,
    open: &[Task],
) -> Result<String, CommandError> {
    Ok(match step_advice::first_problem(&done_parts(course, progress, open), open)? {
        Some(StepProblem::Fails(advice) | StepProblem::NotBuilt(advice)) => {
            advice.replacen("next", "also", 1)
        }
        None => String::new(),
    })
}

fn done_parts<'c>(course: &'c Course, progress: &Progress, open: &[Task]) -> Vec<&'c Part> {
    let of_course = course.parts.iter().filter(|part| !part.is_beyond());
    of_course.filter(|part| next_step_in(part, progress, open).is_none()).collect()
}

/// Returns the first part of the course that is not done. If all are done, returns the first part.
pub fn current_part(course: &Course) -> String {
    first_not_done(course, &Progress::kept(), &open(&workspace()))
}

fn first_not_done(course: &Course, progress: &Progress, open: &[Task]) -> String {
    let mut of_course = course.parts.iter().filter(|part| !part.is_beyond());
    let not_done = of_course.find(|part| next_step_in(part, progress, open).is_some());
    not_done.unwrap_or(&course.parts[0]).name.clone()
}

/// Returns a line for each part, then the next step.
fn overview(course: &Course, progress: &Progress, open: &[Task]) -> String {
    let of_course = || course.parts.iter().filter(|part| !part.is_beyond());
    let width = of_course().map(|part| part.title.len()).max().unwrap_or(0);
    let mut text = String::new();
    for part in of_course() {
        let passed = count_passed(part, progress);
        let count = format!("{passed}/{} tests", part.tests.len());
        let finish = describe_finish(course, part, progress);
        text += &format!("{}  {:<width$}  {count:>11}{finish}\n", part.name, part.title);
    }
    format!("{text}\n{}", advice(course, progress, open))
}

/// Returns a line for each part that `lab finish` has run.
fn finish_lines(course: &Course, progress: &Progress) -> String {
    let finished = course.parts.iter().filter(|part| progress.finish_of(part).is_some());
    let line = |part: &Part| format!("{}{}\n", part.name, describe_finish(course, part, progress));
    finished.map(line).collect()
}

/// Says what `lab finish` has found, unless something has failed since it passed.
fn describe_finish(course: &Course, part: &Part, progress: &Progress) -> &'static str {
    let Some(finish) = progress.finish_of(part) else { return "" };
    let has_failure = played_for(course, part).any(|it| failure_advice(it, progress).is_some());
    match (finish.why_not_done.is_none() && !has_failure, finish.is_old(part)) {
        (true, false) => "  done",
        (true, true) => "  done, on older code",
        (false, false) => "  not done",
        (false, true) => "  not done, on older code",
    }
}

fn advice(course: &Course, progress: &Progress, open: &[Task]) -> String {
    step(course, progress, open) + &hunting_step(course, progress, open).unwrap_or_default()
}

/// Describes the first failure of a hunt or of a student's scenario among the finished parts.
/// Without one, suggests the hunt of the last finished part, unless it has passed.
fn hunting_step(course: &Course, progress: &Progress, open: &[Task]) -> Option<String> {
    let done = done_parts(course, progress, open);
    let played = done
        .iter()
        .flat_map(|part| [course.scenarios(part), course.examples(part), course.hunt(part)]);
    let advice =
        played.flatten().find_map(|part| failure_advice(part, progress)).or_else(|| {
            let hunt =
                course.hunt(done.last()?).filter(|hunt| count_passed(hunt, progress) == 0)?;
            Some(format_advice(
                &format!("look for bugs that the tests of {} miss", hunt.in_course()),
                &[(&format!("make finish-{}", hunt.in_course()), "also invents scenarios")],
            ))
        })?;
    Some(advice.replacen("next", "also", 1))
}

fn count_passed(part: &Part, progress: &Progress) -> usize {
    let passed = |name: &str| progress.of(name) == Some(&Last::Passed);
    part.tests.iter().filter(|test| passed(&test.name)).count()
}

/// Describes the first step that is not done. The parts of the course come first, in order, then
/// the parts beyond the course.
fn step(course: &Course, progress: &Progress, open: &[Task]) -> String {
    let of_course = course.parts.iter().filter(|part| !part.is_beyond());
    let beyond = course.parts.iter().filter(|part| part.is_beyond() && !part.plays_scenarios());
    let step = of_course.chain(beyond).find_map(|part| next_step_in(part, progress, open));
    step.unwrap_or_else(|| {
        format_advice(
            "everything is done",
            &[(&course::translated("make stress-2 FOR=1h"), "runs your Raft thousands of times")],
        )
    })
}

fn next_step_in(part: &Part, progress: &Progress, open: &[Task]) -> Option<String> {
    let name = &part.name;
    let page = Page::of(part).map(|page| page.path).unwrap_or_default();
    let tasks = open.iter().filter(|task| task.part == *name).count();
    let run = if part.is_beyond() { format!("make {name}") } else { format!("make test-{name}") };
    let is_done = count_passed(part, progress) == part.tests.len();
    if tasks > 0 {
        let (way, why) = if is_done {
            (String::from("delete"), "the TODO comments of those that you have done")
        } else {
            (format!("{run} MODE=sim"), "stops at the first of them that a test reaches")
        };
        return Some(format_advice(
            &format!("{name} has {}", counted(tasks, "open task")),
            &[
                (&format!("make tasks-{name}"), "lists them"),
                (&way, why),
                (&page, "explains the part"),
            ],
        ));
    }
    let start = || {
        let run = if part.is_beyond() { run } else { format!("make finish-{name}") };
        format_advice(&format!("{name}, {}", part.title), &[(&run, "runs its tests"), (&page, "")])
    };
    let advice = failure_advice(part, progress).or_else(|| (!is_done).then(start));
    advice.or_else(|| confirmation_advice(part, progress))
}

/// Asks for `lab finish`, because one run finds few races. For a student who has never used it,
/// many seeds and a run on real threads are enough.
fn confirmation_advice(part: &Part, progress: &Progress) -> Option<String> {
    let name = &part.name;
    let is_enough = |passes: Passes| passes.seeds >= SEEDS && passes.on_real_threads;
    let mut passes = part.tests.iter().filter_map(|test| progress.passes_of(&test.name));
    let what = match progress.finish_of(part) {
        Some(finish) => format!("{name} is not done: {}", finish.why_not_done.as_ref()?),
        None if part.is_beyond() || passes.all(is_enough) => return None,
        None => format!("{name} passes, but a few runs find few bugs"),
    };
    let command = format!("make finish-{name}");
    Some(format_advice(&what, &[(&command, "runs all that the guide asks for")]))
}

/// Describes the first test of a part that failed last time.
fn failure_advice(part: &Part, progress: &Progress) -> Option<String> {
    let (test, what, again) = part.tests.iter().find_map(|test| match progress.of(&test.name) {
        Some(Last::Failed { what, again, .. }) => Some((&test.name, what, again)),
        _ => None,
    })?;
    Some(format_advice(
        &format!("fix {test} ({})", printable(what)),
        &[
            (again, "reproduces the failure"),
            (&format!("make hint TEST={test}"), "shows what the guide says about it"),
        ],
    ))
}

/// Formats a sentence, followed by commands or pages and what each is for.
fn format_advice(what: &str, ways: &[(&str, &str)]) -> String {
    let lines = wrapped(what, terminal::width().min(100), ["next  ", "      "]).join("\n");
    let width = ways.iter().map(|(way, _)| way.len()).max().unwrap_or(0);
    let way =
        |(way, why): &(&str, &str)| format!("      {way:<width$}  {why}").trim_end().to_owned();
    let ways: Vec<String> = ways.iter().map(way).collect();
    format!("{lines}\n{}\n", ways.join("\n"))
}

#[cfg(test)]
mod tests;
