//! Jepsen's logs and its history.txt. They have one line per event: the process, the event, the
//! operation and its value, separated by blanks, as in `0 :invoke :cas [1 4]`.
//!
//! In a log, the time, the thread and the name of the logger come first. The logger is
//! `jepsen.util` or `jepsen.print`. Lines of other loggers are ignored.
//!
//! The text of an error may follow the value, and may continue on any number of lines.

use super::edn::{Reader, Value, escaped};
use super::events::chronological_events;
use super::log::{self, LogEvent};
use super::{FailedCas, File, Malformed, non_blank_lines};
use crate::model::Timed;
use crate::register::{History, Operation, StringTable, ValueSemantics};
use std::fmt::Write;

/// The loggers of operations. Jepsen has used the second one since version 0.3.12.
const LOGGERS: [&str; 2] = ["jepsen.util", "jepsen.print"];

/// The line with which a written log states what a failed compare-and-set means, because Jepsen's
/// meaning would change the verdict. Other programs skip it, because it comes from another logger.
const CAS_COMPARED_MARKER: &str = "INFO  linear - a failed cas did not find the expected value";

/// Builds the history of a log's events, with the meaning that the log states.
#[inline]
pub(super) fn build_history(
    text: &str,
    entries: &[LogEvent<'_>],
    cas: FailedCas,
) -> Result<File, Malformed> {
    let is_stated = text.lines().any(|line| line.trim_end() == CAS_COMPARED_MARKER);
    log::build_history(entries, if is_stated { FailedCas::Compared } else { cas })
}

/// Whether a line belongs to a log, or contains an event.
#[inline]
pub(super) fn is_log_or_event_line(line: &str) -> bool {
    logged_message(line).is_some() || is_event(line)
}

/// Returns the message if the line comes from a logger of operations. After the logger's name comes
/// a colon, a dash between blanks, or a single blank.
#[inline]
fn logged_message(line: &str) -> Option<&str> {
    // The first name counts, because an error in the message may mention the other logger.
    let names = LOGGERS.iter().filter_map(|logger| line.split_once(logger));
    let (_, said) = names.min_by_key(|(before, _)| before.len())?;
    let said = said.strip_prefix(':').unwrap_or(said);
    let is_whole_name = said.is_empty() || said.starts_with(char::is_whitespace);
    is_whole_name.then(|| said.trim_start_matches(|next: char| next.is_whitespace() || next == '-'))
}

/// The content of the previous line. It decides whether a line without an event is an error.
#[derive(Clone, Copy, PartialEq, Eq)]
enum PreviousLine {
    /// An event that ends with its value, or the start of the file.
    Event,
    /// The text of an error, or another message in a log.
    Text,
}

#[inline]
pub(super) fn read(text: &str) -> Result<Vec<LogEvent<'_>>, Malformed> {
    let first_logged = non_blank_lines(text).find(|(_, line)| logged_message(line).is_some());
    let is_log = first_logged.is_some() && !is_history_txt(text);
    let (mut entries, mut previous) = (Vec::new(), PreviousLine::Event);
    for (number, line) in non_blank_lines(text) {
        let event = match logged_message(line).filter(|_| is_log) {
            // The loggers also write other messages.
            Some(said) => Some(said).filter(|said| is_event(said)),
            None if is_log && (previous == PreviousLine::Text || !is_of_other_format(line)) => None,
            None if previous == PreviousLine::Text && !is_surely_event(line) => None,
            None => Some(line.trim_start()),
        };
        previous = PreviousLine::Text;
        if let Some(event) = event {
            let (entry, rest) = parse_event(event, number)?;
            entries.push(entry);
            // Jepsen writes a tab before an error, whose first line may be empty.
            if rest.trim_matches(' ').is_empty() {
                previous = PreviousLine::Event;
            }
        }
    }
    match first_logged {
        Some((number, _)) if entries.is_empty() => {
            let problem = "this is a line of a Jepsen log, but the log has no event such as \
                           jepsen.util: 0 :invoke :write 1";
            Err(Malformed::at(number, problem))
        }
        _ => Ok(entries),
    }
}

/// Whether a file is a history.txt, although its values or errors may mention a logger.
#[inline]
fn is_history_txt(text: &str) -> bool {
    let is_logged =
        |line| !is_surely_event(line) && logged_message(line).is_some_and(is_surely_event);
    non_blank_lines(text).next().is_some_and(|(_, line)| is_surely_event(line))
        && !non_blank_lines(text).any(|(_, line)| is_logged(line))
}

/// Whether a line is an event even in the middle of an error's text. A client's number and any
/// keyword are enough, so that a damaged event is reported and not skipped.
#[inline]
fn is_surely_event(line: &str) -> bool {
    let mut words = line.split_whitespace();
    match (words.next(), words.next()) {
        (Some(process), Some(word)) if process.parse::<u64>().is_ok() => word.starts_with(':'),
        (Some(_), Some(":info" | ":invoke")) => parse_event(line.trim_start(), 1).is_ok(),
        _ => false,
    }
}

/// Whether a line contains an operation in JSON or EDN. (A log contains results in EDN, too, but
/// these are indented, or lack the process or the type.)
#[inline]
fn is_of_other_format(line: &str) -> bool {
    line.starts_with("{\"client\"")
        || (line.starts_with(['{', '#']) && line.contains(":process ") && line.contains(":type "))
}

/// Whether the text begins with a process, followed by a keyword or by nothing. Any word is a
/// process if it calls or returns.
#[inline]
fn is_event(text: &str) -> bool {
    let mut words = text.split_whitespace();
    let (first, second) = (words.next(), words.next());
    let is_process = |word: &str| word.parse::<u64>().is_ok() || word.starts_with(':');
    matches!(second, Some(":invoke" | ":ok"))
        || first.is_some_and(is_process) && second.is_none_or(|word| word.starts_with(':'))
}

/// Parses an event. Also returns the rest of its line, after the value.
#[inline]
fn parse_event(event: &str, line: u64) -> Result<(LogEvent<'_>, &str), Malformed> {
    let parts = || {
        let event = Some(event).filter(|event| is_event(event))?;
        let (process, rest) = event.split_once(char::is_whitespace)?;
        let (outcome, rest) = rest.trim_start().split_once(char::is_whitespace)?;
        let (verb, value) = rest.trim_start().split_once(char::is_whitespace)?;
        Some((process, outcome, verb.strip_prefix(':')?, value))
    };
    let expected = "expected process, event, operation and value, as in 0 :invoke :write 1";
    let (process, outcome, verb, value) = parts().ok_or_else(|| Malformed::at(line, expected))?;
    let mut reader = Reader::new(value, line);
    let (value, rest) = match reader.read_value(0) {
        Ok(value) => (value, reader.rest()),
        // The value of a nemesis is only shown, so it may be any text.
        Err(_) if process.starts_with(':') => (Value::Atom(value.trim()), value),
        Err(malformed) => return Err(malformed),
    };
    let (process, outcome, verb) = (process.into(), outcome.into(), verb.into());
    Ok((LogEvent { line, process, outcome, verb, key: None, value }, rest))
}

/// Writes a log with one line per event.
#[inline]
pub(super) fn write(history: &History, values: &ValueSemantics) -> String {
    // A read without a value is written as pending, because nil means "empty".
    let returned =
        |timed: &Timed<Operation>| timed.returned.filter(|_| !values.is_read_without_value(timed));
    let times: Vec<_> = history
        .operations
        .iter()
        .map(|timed| (timed.client, timed.call, returned(timed)))
        .collect();
    let mut text = String::new();
    for entry in chronological_events(&times) {
        let process = entry.process;
        let operation = history.operations[entry.operation].operation;
        let line =
            format_event(history.key(entry.operation), operation, entry.is_return, &values.texts);
        let _ = writeln!(text, "INFO  {} - {process}\t{line}", LOGGERS[0]);
    }
    let has_compared = |timed: &Timed<Operation>| {
        timed.returned.is_some()
            && matches!(timed.operation, Operation::CompareAndSet { succeeded: false, .. })
    };
    // This line comes last, so that it does not shift the line numbers, which serve as times.
    if history.operations.iter().any(has_compared) {
        let _ = writeln!(text, "{CAS_COMPARED_MARKER}");
    }
    text
}

#[inline]
fn format_event(key: &str, operation: Operation, returns: bool, texts: &StringTable) -> String {
    let held = |value: i64| match texts.text(value) {
        Some(text) => format!("\"{}\"", escaped(text)),
        None => value.to_string(),
    };
    let nil = |value: Option<i64>| value.map_or(String::from("nil"), held);
    let (verb, value) = match operation {
        Operation::Read(value) => ("read", nil(value.filter(|_| returns))),
        Operation::Write(value) => ("write", held(value)),
        Operation::CompareAndSet { from, to, .. } => {
            ("cas", format!("[{} {}]", nil(from), held(to)))
        }
    };
    let outcome = match operation {
        _ if !returns => "invoke",
        Operation::CompareAndSet { succeeded: false, .. } => "fail",
        _ => "ok",
    };
    match key {
        "" => format!(":{outcome}\t:{verb}\t{value}"),
        key => format!(":{outcome}\t:{verb}\t[{} {value}]", format_key(key)),
    }
}

/// Writes a key in EDN: without quotes if it is a single word.
#[inline]
fn format_key(key: &str) -> String {
    match Reader::new(key, 1).read_value(0) {
        Ok(Value::Atom(word)) if word == key => key.to_owned(),
        _ => format!("\"{}\"", escaped(key)),
    }
}
