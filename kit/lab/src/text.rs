//! Formats text for a terminal: labelled lines, shortened paths, and the output of a solution or a
//! test, which may contain anything.

use course::Simulated;
use std::borrow::Cow;
use std::env;
use std::fmt::Display;
use std::path::{Path, PathBuf};
use textwrap::{Options, WordSplitter, wrap};

/// A line that the solution or the test printed is truncated after this many characters.
const LINE_WIDTH: usize = 400;

/// Returns a line with a label: `  seed     417`.
pub fn labelled(label: &str, value: &str) -> String {
    format!("  {label:<9}{}\n", printable(value))
}

/// Whether a line belongs to a backtrace: `  12: core::ops::function` or `     at src/lib.rs:7`.
pub fn is_backtrace_line(line: &str) -> bool {
    let indented = line.trim_start();
    let number = indented.split_once(": ").map(|(number, _)| number.parse::<u32>().is_ok());
    line.starts_with("  ") && (number == Some(true) || indented.starts_with("at "))
}

/// Removes the control characters from a line, and truncates it.
pub fn printable(line: &str) -> Cow<'_, str> {
    printable_up_to(line, LINE_WIDTH)
}

/// Removes the control characters from a line, and truncates it at `limit` characters.
pub fn printable_up_to(line: &str, limit: usize) -> Cow<'_, str> {
    let fits = line.chars().nth(limit).is_none();
    if fits && !line.contains(char::is_control) {
        return Cow::Borrowed(line);
    }
    let mut text: String = line.replace('\t', "    ");
    text.retain(|character| !character.is_control());
    if text.chars().nth(limit).is_some() {
        text = text.chars().take(limit).chain("...".chars()).collect();
    }
    Cow::Owned(text)
}

/// Removes the control characters from a text, except line breaks and tabs. A solution's output
/// could otherwise move the cursor, clear the screen or set the terminal's title.
pub fn without_controls(text: &str) -> String {
    text.replace(|character: char| character.is_control() && !"\n\t".contains(character), "")
}

/// Breaks text at spaces into lines of at most `width` characters. `first` begins the first line,
/// and `others` begins all other lines. A longer word gets its own line, because a path or a
/// command that is broken in two is useless.
pub fn wrapped(text: &str, width: usize, [first, others]: [&str; 2]) -> Vec<String> {
    let options = Options::new(width)
        .initial_indent(first)
        .subsequent_indent(others)
        .word_splitter(WordSplitter::NoHyphenation)
        .break_words(false);
    wrap(text, options).into_iter().map(Cow::into_owned).collect()
}

/// `1 test`, `3 tests`.
pub fn counted(count: impl Display, noun: &str) -> String {
    let count = count.to_string();
    let plural = if count == "1" { "" } else { "s" };
    format!("{count} {noun}{plural}")
}

/// Returns a path as the user would type it in the current directory.
pub fn short(path: &Path) -> PathBuf {
    let here = env::current_dir().unwrap_or_default();
    labos::files::with_slashes(path.strip_prefix(here).unwrap_or(path))
}

/// Returns a short path for a command.
pub fn typed(path: &Path) -> String {
    course::path_in_command(&short(path))
}

/// Describes when in virtual time a run ended, and its scheduling policy, if they are known.
pub fn after(simulated: &Simulated) -> Option<String> {
    let policy = simulated.policy.as_ref().map(|policy| format!(" ({policy})"));
    let seconds = simulated.virtual_seconds?;
    Some(format!("{seconds:.3} s of virtual time{}", policy.unwrap_or_default()))
}
