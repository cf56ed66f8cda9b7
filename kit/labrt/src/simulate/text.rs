//! The text of a failure, with only the user's lines, in the width of a terminal.

use std::path::Path;

use crate::frames::{Frame, users_frames};
use crate::source::is_users_file;
use crate::world::{Failure, FailureKind};

const COLUMNS: usize = 80;

/// The width of a row's label, such as `where`, with the spaces around it.
const LABEL_WIDTH: usize = 11;

/// The callers of a failure's line that a report shows.
const MAX_CALLERS: usize = 8;

/// Describes a failure. Its first line and the program's own message are never wrapped, so that
/// `#[should_panic(expected = ..)]` finds its words in them.
pub(super) fn describe(failure: &Failure) -> String {
    let frames = users_frames(failure.backtrace.as_deref().unwrap_or_default());
    let is_users = |place: &String| place.rsplit_once(':').is_some_and(|it| is_users_file(it.0));
    let place = failure.place.clone().filter(is_users);
    let place = place.or_else(|| Some(from_here(&frames.first()?.place)));
    let stack = match &failure.backtrace {
        Some(backtrace) if is_backtrace_wanted() => backtrace.clone(),
        _ => callers(&frames, place.as_deref().unwrap_or_default()),
    };
    let text = Failure { place, backtrace: None, ..failure.clone() }.to_string();
    let kept = match failure.kind {
        FailureKind::Panic | FailureKind::Violation => failure.message.split('\n').count(),
        _ => 1,
    };
    let fit = |(index, line)| if index < kept { format!("{line}\n") } else { fitted(line) };
    text.lines().enumerate().map(fit).chain([stack]).collect()
}

fn is_backtrace_wanted() -> bool {
    let style = ["RUST_LIB_BACKTRACE", "RUST_BACKTRACE"].into_iter().find_map(std::env::var_os);
    style.is_some_and(|style| style != "0")
}

fn callers(frames: &[Frame], place: &str) -> String {
    let callers = frames_after(frames, place).unwrap_or(frames).iter().take(MAX_CALLERS);
    callers.map(|frame| format!("  from     {}\n", from_here(&frame.place))).collect()
}

/// Returns the callers of the frame at `place`, if there is such a frame.
pub(super) fn frames_after<'f>(frames: &'f [Frame], place: &str) -> Option<&'f [Frame]> {
    let own = frames.iter().position(|frame| is_same_path(&frame.place, place))?;
    Some(&frames[own + 1..])
}

/// If labrt is outside the workspace, a frame has a whole path, but an operation does not.
pub(super) fn is_same_path(of_frame: &str, other: &str) -> bool {
    of_frame.strip_suffix(other).is_some_and(|root| root.is_empty() || root.ends_with('/'))
}

/// Shortens a whole path below the current directory.
fn from_here(place: &str) -> String {
    let here = std::env::current_dir().unwrap_or_default();
    Path::new(place).strip_prefix(here).map_or(place.into(), |below| below.display().to_string())
}

pub(super) fn note(words: &str) -> String {
    wrapped("  note     ", words, LABEL_WIDTH)
}

fn fitted(line: &str) -> String {
    let words = line.trim_start();
    let indent = &line[..line.len() - words.len()];
    wrapped(indent, words, indent.len() + 4)
}

/// Breaks `words` at spaces. The first line begins with `start`, and the others are indented.
pub(super) fn wrapped(start: &str, words: &str, indent: usize) -> String {
    let mut text = String::new();
    let mut words = words.split(' ');
    let mut line = format!("{start}{}", words.next().unwrap_or_default());
    for word in words {
        if line.chars().count() + 1 + word.chars().count() > COLUMNS {
            text += &format!("{}\n", line.trim_end());
            line = " ".repeat(indent);
        } else {
            line.push(' ');
        }
        line += word;
    }
    format!("{text}{}\n", line.trim_end())
}

#[test]
fn a_frame_with_a_whole_path_matches_the_path_of_an_operation() {
    assert!(is_same_path("/bank/tests/a.rs:8", "tests/a.rs:8"));
    assert!(is_same_path("tests/a.rs:8", "tests/a.rs:8"));
    assert!(!is_same_path("/bank/mytests/a.rs:8", "tests/a.rs:8"));
}
