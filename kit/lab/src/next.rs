//! `lab next`: shows the learner's progress, and what to do next.

mod step_advice;

pub use step_advice::{describe_failure, step_of_test};

use crate::guide::Page;
use crate::position::{Need, Position, failed_test, first_not_done, is_given, need_in};
use crate::progress::{Last, Progress};
use crate::report::terminal;
use crate::select::parts_of;
use crate::tasks::{Task, crates_with_stale_allow, open};
use crate::text::{counted, printable, wrapped};
use course::{Course, MAKE, Part, root};

const INDENT: &str = "      ";

pub const WITHOUT_UNIT_TESTS: &str =
    "note  the unit tests do not compile, so they are left out: adapt or delete them\n";

pub fn next(course: &Course, position: &Position) -> String {
    let workspace = root();
    let open = open(workspace);
    let mut text = overview(course, position, &Progress::kept(), &open);
    let name = position.part.student_crate();
    let has_passed = matches!(position.need, Need::Finish | Need::Nothing);
    if has_passed && crates_with_stale_allow(workspace, &open).contains(&name) {
        let what = format!("{name} has no tasks left: delete #![allow(unused, ...)] in its lib.rs");
        text +=
            &(paragraph("also  ", &what) + &ways(&[("cargo clippy", "then lists unused code")]));
    }
    text + &crate::grading::all_warnings(workspace)
}

fn overview(course: &Course, position: &Position, progress: &Progress, open: &[Task]) -> String {
    if matches!(position.need, Need::Compile(_)) {
        return advice(position, progress);
    }
    let is_done = |part: &&Part| need_in(course, part, progress, open) == Need::Nothing;
    let done: Vec<&Part> = parts_of(course).filter(is_done).collect();
    let mut text = done_line(&done, progress) + &step_advice::progress(position) + "\n";
    if position.lacks_unit_tests {
        text += WITHOUT_UNIT_TESTS;
    }
    text += &unfinished_below(course, position.part, open);
    let following = first_not_done(course, progress, open);
    text += &match position.need {
        Need::Nothing if !is_done(&following) => {
            let what = format!("{} is done", position.part.name);
            let goes_on = format!("goes on with {}", following.name);
            paragraph("next  ", &what) + &ways(&[(&format!("{MAKE} watch"), &goes_on)])
        }
        _ => advice(position, progress),
    };
    if let Some(test) = done.iter().find_map(|part| failed_test(course, part, progress)) {
        text += &failure_advice("also  ", test, progress);
    }
    text
}

/// Warns a learner who has skipped a part that this one is built on.
fn unfinished_below(course: &Course, part: &Part, open: &[Task]) -> String {
    let crates = part.student_crates();
    let earlier = parts_of(course).take_while(|earlier| earlier.name != part.name);
    let mut below = earlier.filter(|earlier| crates.contains(&earlier.student_crate()));
    let Some(skipped) = below.find(|earlier| open.iter().any(|task| task.part == earlier.name))
    else {
        return String::new();
    };
    let what = format!("{} is built on {}, which has open tasks", part.name, skipped.name);
    paragraph("note  ", &format!("{what}; in the watch, g lists the parts"))
}

fn done_line(done: &[&Part], progress: &Progress) -> String {
    let mut names = Vec::new();
    for part in done {
        let is_old = progress.finish_of(part).is_some_and(|finish| finish.is_old(part));
        let remark = match is_old {
            true => " (on older code)",
            false if is_given(part, progress) => " (given)",
            false => "",
        };
        names.push(format!("{}{remark}", part.name));
    }
    if names.is_empty() { String::new() } else { paragraph("done  ", &names.join(", ")) }
}

/// Says what to do at a position.
pub fn advice(position: &Position, progress: &Progress) -> String {
    let name = &position.part.name;
    let page = Page::of(position.part).map(|page| page.path).unwrap_or_default();
    let finish = format!("{MAKE} finish-{name}");
    let (what, rest) = match &position.need {
        Need::Step(number) => {
            return step_advice::describe(&position.steps, *number)
                + &position.graded_test().map_or(String::new(), |test| graded(test, progress));
        }
        Need::Fix(test) => {
            return failure_advice("next  ", test, progress) + &step_of_test(position.part, test);
        }
        Need::Compile(step) => {
            let step = step.map(|number| format!(", step {number}")).unwrap_or_default();
            (format!("{name}{step}: fix the compiler's errors above"), String::new())
        }
        Need::Tasks(tasks) => (
            format!("{name} has {}, which {page} explains", counted(tasks.len(), "open task")),
            step_advice::tasks(tasks),
        ),
        Need::Tests => (
            format!("{name}, {}", position.part.title),
            ways(&[(&format!("{MAKE} watch"), "runs its tests"), (&page, "explains the part")])
                + &step_advice::left_over(position),
        ),
        Need::Finish => (
            format!("{name} passes, but a few runs find few bugs"),
            ways(&[(&finish, "looks for rare bugs, and says whether the part is done")])
                + &step_advice::left_over(position),
        ),
        Need::Nothing => (
            String::from("everything is done"),
            ways(&[(
                &course::translated(&format!("{MAKE} stress-2 FOR=1h")),
                "keeps testing your Raft",
            )]),
        ),
    };
    paragraph("next  ", &what) + &rest
}

/// Says how to pass the graded test that a step waits for.
fn graded(test: &str, progress: &Progress) -> String {
    if progress.failure_of(test).is_some() {
        return failure_advice("test  ", test, progress);
    }
    paragraph("test  ", &format!("{test} judges this step, and has not run"))
        + &ways(&[(&format!("{MAKE} test TEST={test} MODE=sim"), "runs it, as the watch does")])
}

fn failure_advice(label: &str, test: &str, progress: &Progress) -> String {
    let Some(Last::Failed { what, again, .. }) = progress.of(test) else { return String::new() };
    let hint = format!("{MAKE} hint TEST={test}");
    paragraph(label, &format!("fix {test} ({})", printable(what)))
        + &ways(&[(again, "reproduces the failure"), (&hint, "shows what the guide says")])
}

fn paragraph(label: &str, text: &str) -> String {
    let others = " ".repeat(label.len());
    wrapped(text, terminal::width().min(100), [label, &others]).join("\n") + "\n"
}

/// Formats commands or pages, and what each is for.
fn ways(ways: &[(&str, &str)]) -> String {
    let width = ways.iter().map(|(way, _)| way.len()).max().unwrap_or(0);
    ways.iter().map(|(way, why)| format!("{INDENT}{way:<width$}  {why}\n")).collect()
}

#[cfg(test)]
mod tests;
