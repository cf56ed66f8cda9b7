//! `lab list` prints the parts of the course with their tests, and `lab tasks` the open tasks of a
//! part.

use crate::learner::guide::{Page, title_of_step};
use crate::learner::progress::Progress;
use crate::learner::steps;
use crate::learner::tasks::{Task, invalid_files, open};
use crate::report::terminal;
use crate::report::text::{counted, short, wrapped};
use crate::run::select::parts_of;
use course::{Course, Error, MAKE, Part, Result, StepRow, format_points, root};
use std::fmt::Write;

pub(crate) fn tasks(course: &Course, words: &[String]) -> Result<String> {
    let mut parts: Vec<&Part> = Vec::new();
    for word in words {
        let named = course.parts_named(word);
        if named.is_empty() {
            return Err(Error::usage(format!(
                "unknown part {word}; `{MAKE} list` shows all parts"
            )));
        }
        parts.extend(named);
    }
    if parts.is_empty() {
        let tracked = Progress::kept().tracked;
        parts.extend(parts_of(course).filter(|part| !part.on_request || tracked.is_detour(part)));
    }
    let open = open(root());
    let invalid = invalid_files(root());
    let mut text = String::new();
    for part in parts {
        let of_part: Vec<&Task> = open.iter().filter(|task| task.part == part.name).collect();
        let invalid = invalid.iter().find(|file| file.starts_with(part.student_crate()));
        let count = match (invalid, of_part.len()) {
            (Some(file), _) => format!("unknown, because {} does not compile", file.display()),
            (None, 0) => String::from("no open tasks"),
            (None, count) => counted(count, "open task"),
        };
        text += &format!("{}  {}: {count}\n", part.name, part.title);
        match steps::with_tasks(part, &open) {
            (steps, others) if !steps.is_empty() => text += &by_step(part, &steps, &others),
            _ => text.extend(of_part.into_iter().map(lines)),
        }
    }
    Ok(text)
}

/// Lists the tasks in the order of the guide.
fn by_step(part: &Part, steps: &[steps::Step], others: &[Task]) -> String {
    let page = Page::of(part);
    let heading =
        |row: &StepRow| format!("step {}: {}", row.number, title_of_step(page.as_ref(), row));
    let headed = steps.iter().map(|step| (heading(&step.row), &step.tasks[..]));
    let mut text = String::new();
    for (heading, tasks) in headed.chain([(String::from("in no step"), others)]) {
        if !tasks.is_empty() {
            text += &format!("{heading}\n");
            text.extend(tasks.iter().map(lines));
        }
    }
    text
}

/// Prints the course as a table, for `lab list`.
pub(crate) fn list(course: &Course) -> String {
    let names = course.tests().map(|(_, test)| test.name.len());
    let width = names.max().unwrap_or(0);
    course
        .parts
        .iter()
        .map(|part| part_table(part, course.worth(part), width))
        .collect::<Vec<_>>()
        .join("\n")
}

fn part_table(part: &Part, worth: f64, width: usize) -> String {
    let remark = match worth {
        0.0 => String::from("no points"),
        _ if part.on_request => format!("optional, {} points", format_points(worth)),
        _ => format!("{} points", format_points(worth)),
    };
    let mut text = format!("{}  {} ({remark})\n", part.name, part.title);
    for test in &part.tests {
        let (name, title, seconds) = (&test.name, &test.title, test.seconds);
        let points = match worth {
            0.0 => String::new(),
            _ => format!("{} points", format_points(worth * part.share_of(test))),
        };
        let _ = writeln!(text, "  {name:<width$} {points:>11}  {seconds:>3} s  {title}");
    }
    text
}

fn lines(task: &Task) -> String {
    let place = format!("  {}:{}\n", short(&task.file).display(), task.line);
    let what = wrapped(&task.what, terminal::width().min(100), ["      ", "      "]);
    place + &what.join("\n") + "\n"
}
