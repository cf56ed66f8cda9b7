//! The last operations of a failed run, as a list that fits a terminal.

use super::text::{frames_after, is_same_path, note, wrapped};
use crate::frames::Frame;
use crate::sim::trace::Event;
use crate::source::is_users_site;
use crate::wait::file_line;

const MAX_ROWS: usize = 40;

/// The callers that a row shows, besides the operation's own line.
const MAX_CALLERS: usize = 3;

/// A longer name of a thread gets a line of its own.
const MAX_NAME_WIDTH: usize = 24;

/// The width of the longest operation, `receive`.
const OPERATION_WIDTH: usize = 7;

/// For each event, the frames in the user's code, the innermost first. The error says why they
/// are not known.
pub(super) type Stacks = Result<Vec<Vec<Frame>>, &'static str>;

#[derive(PartialEq)]
struct Row {
    thread: String,
    operation: String,
    /// Empty if no line of the user is known.
    lines: String,
    time: String,
}

pub(super) fn list_operations(events: &[Event], stacks: &Stacks) -> String {
    if events.is_empty() {
        return "no thread has taken a step\n".into();
    }
    let known = stacks.as_deref().unwrap_or_default();
    let row = |(index, event)| Row::of(event, known.get(index).map_or(&[], Vec::as_slice));
    let rows: Vec<Row> = events.iter().enumerate().map(row).collect();
    let repeats: Vec<&[Row]> = rows.chunk_by(Row::eq).collect();
    let shown = &repeats[repeats.len().saturating_sub(MAX_ROWS)..];
    let mut text = format!("last operations before the failure:\n{}", draw(shown));
    if let Err(reason) = stacks {
        text += &note(&format!("the list has no callers, because {reason}"));
    }
    text
}

/// Draws one row for each group of equal ones, and the time whenever it changes.
fn draw(groups: &[&[Row]]) -> String {
    let widths = groups.iter().map(|group| group[0].thread.chars().count());
    let width = widths.filter(|width| *width <= MAX_NAME_WIDTH).max().unwrap_or_default();
    let mut text = String::new();
    for at_once in groups.chunk_by(|one, next| one[0].time == next[0].time) {
        text += &format!("after {} s\n", at_once[0][0].time);
        text.extend(at_once.iter().map(|group| group[0].draw(width, group.len())));
    }
    text
}

impl Row {
    fn of(event: &Event, frames: &[Frame]) -> Row {
        Row {
            thread: event.thread.to_string(),
            operation: format!("{:?}", event.op).to_lowercase(),
            lines: users_lines(event, frames),
            time: format!("{:.3}", event.now as f64 / 1e9),
        }
    }

    fn draw(&self, width: usize, count: usize) -> String {
        let Row { thread, operation, lines, .. } = self;
        let (own_line, thread) = match thread.chars().count() > width {
            true => (format!("  {thread}\n"), ""),
            false => (String::new(), thread.as_str()),
        };
        let start = format!("  {thread:width$}  {operation:OPERATION_WIDTH$} ");
        let times = if count > 1 { format!(" (x{count})") } else { String::new() };
        own_line + &wrapped(&start, format!("{lines}{times}").trim_start(), start.chars().count())
    }
}

/// Such as `bank/lib.rs:8, from line 14 in withdraw`. If std or a library has made the operation,
/// this begins with the user's line that called it.
fn users_lines(event: &Event, frames: &[Frame]) -> String {
    let site = is_users_site(event.site).then(|| file_line(event.site));
    let Some(place) = site.or_else(|| Some(frames.first()?.place.clone())) else {
        return String::new();
    };
    let mut text = short(&place);
    let callers = frames_after(frames, &place).or(frames.get(1..)).unwrap_or_default();
    let mut callee = &place;
    for (depth, caller) in callers.iter().take(MAX_CALLERS).enumerate() {
        // A closure further out is usually the thread's body, which the thread's name shows.
        if depth > 0 && caller.is_closure {
            break;
        }
        if !is_same_path(&caller.place, callee) {
            text += &format!(", from {}", describe_caller(caller, callee));
        }
        callee = &caller.place;
    }
    text
}

fn describe_caller(caller: &Frame, callee: &str) -> String {
    let place = match (caller.place.rsplit_once(':'), callee.rsplit_once(':')) {
        (Some((file, line)), Some((other, _))) if is_same_path(file, other) => {
            format!("line {line}")
        }
        _ => short(&caller.place),
    };
    match caller.function.as_ref().filter(|_| !caller.is_closure) {
        Some(function) => format!("{place} in {function}"),
        None => place,
    }
}

/// Returns `cache/lib.rs:31` for `crates/cache/src/lib.rs:31`.
fn short(place: &str) -> String {
    let mut names = place.rsplit('/').filter(|name| *name != "src");
    let file = names.next().unwrap_or_default();
    names.next().map_or_else(|| file.to_owned(), |folder| format!("{folder}/{file}"))
}
