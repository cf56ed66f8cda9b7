//! Reads and writes the file of a stream. Each line is a JSON object, and the first one describes
//! the file. docs/results.md describes the format for other programs.
//!
//! A process may die while it writes, so the last line may be incomplete. A reader then gets every
//! event before it, and a note about the damage.
//!
//! The functions that read are `#[inline]`, so that only a crate that calls them compiles the
//! parser. The tests never do, and their optimized build would take much longer.

use crate::about::About;
use crate::event::{Event, EventKind};
pub use crate::group::{Group, Header, name_parts, selects_server};
use crate::states;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::ops::RangeInclusive;
use std::panic::resume_unwind;
use std::path::Path;
// Off the record: only the runner and the viewer read a trace.
use std::thread;

/// The name of the file in the directory of a test's run.
pub const NAME: &str = "events.jsonl";

pub const VERSION: u32 = 1;

/// The largest number of servers in a trace. A damaged file may contain any number.
pub(crate) const MOST_SERVERS: usize = 128;

/// The length of the longest line that a reader accepts, in bytes. The kit's files of events are
/// not larger than this, so a longer line means that the file is damaged or of another kind.
pub const LONGEST_LINE: usize = 64 << 20;

/// The first line as it is written.
#[derive(Serialize, Deserialize)]
struct FirstLine {
    #[serde(rename = "raftlab_trace")]
    format_version: u32,
    #[serde(flatten)]
    header: Header,
    /// See [`Trace::thinned`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    thinned: Vec<RangeInclusive<u64>>,
}

pub struct Writer<W: Write> {
    out: W,
    /// The number of bytes that may still be written.
    left: usize,
}

/// The content of a trace file.
#[derive(Debug, Clone, PartialEq)]
pub struct Trace {
    pub header: Header,
    pub events: Vec<Event>,
    /// The problem that ended reading early, if the file is damaged or incomplete. `events`
    /// contains everything before it.
    pub cut_off: Option<String>,
    /// Whether the file records a failure in a damaged line, or after one.
    pub has_unread_failure: bool,
    /// The shortened contents of each request that no fact describes, by the number of its call.
    pub requests: BTreeMap<u64, String>,
    /// The records of the file of states that belongs to the events, if there is one.
    pub states: Vec<states::Record>,
    /// The ranges of event numbers in which only routine may be missing, such as Raft's messages.
    /// No operation of a client and no request or reply of a service is missing in them.
    pub thinned: Vec<RangeInclusive<u64>>,
}

/// What a step of the test does, so that readers need not interpret its text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct StepLabel {
    /// An id, such as `crash` or `partition`.
    pub kind: String,
    /// The name of the server that the step starts, crashes, connects or disconnects.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
}

impl Trace {
    /// Gives each delivered reply the contents of its answer, unless a duplicate of its request got
    /// another answer.
    #[must_use]
    pub fn new(header: Header, mut events: Vec<Event>) -> Trace {
        let (mut requests, mut answers) = (BTreeMap::new(), BTreeMap::new());
        for event in &mut events {
            match &mut event.what {
                EventKind::Sent { call, contents: Some(text) } => {
                    requests.insert(call.number, text.clone());
                }
                EventKind::Answered { call, contents: Some(text), .. } => {
                    let answer = answers.entry(call.number).or_insert_with(|| Some(text.clone()));
                    answer.take_if(|first| first != text);
                }
                EventKind::Delivered { call, contents, .. } => {
                    *contents = answers.remove(&call.number).flatten();
                }
                _ => {}
            }
        }
        let (states, thinned) = (Vec::new(), Vec::new());
        Trace {
            header,
            events,
            cut_off: None,
            has_unread_failure: false,
            requests,
            states,
            thinned,
        }
    }

    /// Returns the values of all events that have any, with the numbers of the events.
    pub fn about(&self) -> impl DoubleEndedIterator<Item = (u64, &About)> + Clone {
        self.events.iter().filter_map(|event| Some((event.number, event.what.about()?)))
    }

    /// Returns the number of the run's events that the file lacks. Runs on real threads keep only
    /// some of their events.
    #[must_use]
    pub fn missing(&self) -> u64 {
        let last = self.events.last().map_or(0, |event| event.number);
        last.saturating_sub(self.events.len() as u64)
    }
}

impl<W: Write> Writer<W> {
    /// Begins a file. Events that would make it longer than `limit` bytes are omitted.
    ///
    /// # Errors
    /// If the first line cannot be written.
    pub fn begin(out: W, header: Header, limit: usize) -> io::Result<Writer<W>> {
        Writer::begin_thinned(out, header, Vec::new(), limit)
    }

    /// Like [`begin`](Writer::begin), for a file with [`Trace::thinned`] ranges.
    pub fn begin_thinned(
        mut out: W,
        header: Header,
        thinned: Vec<RangeInclusive<u64>>,
        limit: usize,
    ) -> io::Result<Writer<W>> {
        let mut line = serde_json::to_vec(&FirstLine { format_version: VERSION, header, thinned })?;
        line.push(b'\n');
        out.write_all(&line)?;
        Ok(Writer { out, left: limit.saturating_sub(line.len()) })
    }

    /// Writes an event. After a failure, or when the limit is reached, this event and all later
    /// ones are omitted.
    pub fn write(&mut self, event: &Event) {
        let Some(line) = line(event) else { return };
        if line.len() > self.left || self.out.write_all(&line).is_err() {
            self.left = 0;
        }
        self.left = self.left.saturating_sub(line.len());
    }

    /// Writes the buffered bytes. If that fails, the file ends early, which a reader notices.
    pub fn flush(&mut self) {
        let _ = self.out.flush();
    }
}

/// Returns an event's line. It is not generic, so that only this crate compiles serde's code.
fn line(event: &Event) -> Option<Vec<u8>> {
    let mut line = serde_json::to_vec(event).ok()?;
    line.push(b'\n');
    Some(line)
}

/// Reads a trace.
///
/// # Errors
/// If the file cannot be read, is not a trace, or has another version of the format.
#[inline]
pub fn read(path: &Path) -> io::Result<Trace> {
    // Other files of events in a run's folder belong to other runs.
    let beside = path.ends_with(NAME).then(|| path.with_file_name(states::file::NAME));
    thread::scope(|scope| {
        let states = scope.spawn(|| states::file::read(beside.as_ref()?).ok());
        let trace = read_from(BufReader::new(File::open(path)?))?;
        let states = states.join().unwrap_or_else(|panic| resume_unwind(panic));
        Ok(Trace { states: states.unwrap_or_default(), ..trace })
    })
}

/// Like [`read`], for a trace that another program prints.
#[inline]
pub fn read_standard_input() -> io::Result<Trace> {
    read_from(io::stdin().lock())
}

/// Like [`read`], but parses only the lines that are wanted, and reads no states.
#[inline]
pub fn read_chosen(path: &Path, is_wanted: &mut dyn FnMut(&[u8]) -> bool) -> io::Result<Trace> {
    read_lines(BufReader::new(File::open(path)?), is_wanted)
}

/// Returns the lines of a file that are not blank, with their numbers from 1. A line longer than
/// [`LONGEST_LINE`] is an error of the kind `InvalidData`, so that a file without line breaks
/// cannot exhaust the memory. The first error ends the lines.
pub fn lines(file: impl BufRead) -> impl Iterator<Item = io::Result<(u64, Vec<u8>)>> {
    let mut file = Some(file);
    let lines = (1..).map_while(move |number| {
        let line = read_line(file.as_mut()?, number).transpose()?;
        if line.is_err() {
            file = None;
        }
        Some(line.map(|line| (number, line)))
    });
    lines.filter(|line| !line.as_ref().is_ok_and(|(_, line)| line.trim_ascii().is_empty()))
}

/// Returns the next line without its line break, or `None` at the end of the file.
fn read_line(file: impl BufRead, number: u64) -> io::Result<Option<Vec<u8>>> {
    let mut line = Vec::new();
    if file.take(LONGEST_LINE as u64 + 1).read_until(b'\n', &mut line)? == 0 {
        return Ok(None);
    }
    line.pop_if(|last| *last == b'\n');
    if line.len() > LONGEST_LINE {
        let problem = format!("line {number} is too long (limit {} MiB)", LONGEST_LINE >> 20);
        return Err(io::Error::new(io::ErrorKind::InvalidData, problem));
    }
    Ok(Some(line))
}

fn read_from(file: impl BufRead) -> io::Result<Trace> {
    read_lines(file, &mut |_| true)
}

fn read_lines(file: impl BufRead, is_wanted: &mut dyn FnMut(&[u8]) -> bool) -> io::Result<Trace> {
    let is_too_long = |error: &io::Error| error.kind() == io::ErrorKind::InvalidData;
    let mut lines = lines(file);
    let (number, first) = match lines.next().unwrap_or(Ok((1, Vec::new()))) {
        Err(error) if is_too_long(&error) => Err(io::Error::other(format!("not a trace: {error}"))),
        first => first,
    }?;
    let FirstLine { header, thinned, .. } =
        read_header(&first, number).map_err(io::Error::other)?;
    let mut events = Vec::new();
    let (mut cut_off, mut has_unread_failure) = (None, false);
    while let Some(line) = lines.next() {
        let (problem, damaged) = match line {
            Ok((_, line)) if !is_wanted(&line) => continue,
            Ok((number, line)) => match serde_json::from_slice(&line) {
                Ok(event) => {
                    events.push(event);
                    continue;
                }
                Err(error) => (format!("line {number} is not an event ({error})"), line),
            },
            Err(error) if is_too_long(&error) => (error.to_string(), Vec::new()),
            Err(error) => return Err(error),
        };
        let failure = unread_failure(&damaged, lines);
        has_unread_failure = failure.is_some();
        cut_off = Some(format!(
            "{problem}: the file is truncated or damaged there. The {} events before it were \
             read{}",
            events.len(),
            failure.unwrap_or_default()
        ));
        break;
    }
    Ok(Trace { cut_off, has_unread_failure, thinned, ..Trace::new(header, events) })
}

/// Returns a sentence about a failure that the damaged line or a later one records. Without it,
/// the events before the damage would look like those of a run that passed.
fn unread_failure(
    damaged: &[u8],
    later: impl Iterator<Item = io::Result<(u64, Vec<u8>)>>,
) -> Option<String> {
    // Another program may have written the line again, with spaces.
    let compact = |line: &[u8]| String::from_utf8_lossy(line).replace([' ', '\t'], "");
    let is_failure = |line: &[u8]| compact(line).contains(r#""what":"violated""#);
    if is_failure(damaged) {
        return Some(String::from(". The damaged line records a failure"));
    }
    let (number, line) = later.map_while(Result::ok).find(|(_, line)| is_failure(line))?;
    let Ok(Event { what: EventKind::Violated { text, .. }, .. }) = serde_json::from_slice(&line)
    else {
        return Some(format!(". Line {number} records a failure, but is damaged too"));
    };
    Some(format!(". Line {number} records a failure: {}", text.lines().next().unwrap_or_default()))
}

#[inline]
fn read_header(line: &[u8], number: u64) -> Result<FirstLine, String> {
    #[derive(Deserialize)]
    struct Version {
        raftlab_trace: u32,
    }
    let not_a_trace = |error: serde_json::Error| format!("not a trace: line {number}: {error}");
    let Version { raftlab_trace } = serde_json::from_slice(line).map_err(not_a_trace)?;
    if raftlab_trace != VERSION {
        return Err(format!(
            "trace version {raftlab_trace} is not supported, only version {VERSION}: read the \
             trace with the kit that wrote it"
        ));
    }
    let first: FirstLine = serde_json::from_slice(line).map_err(not_a_trace)?;
    let header = &first.header;
    if header.servers > MOST_SERVERS {
        let count = header.servers;
        return Err(format!("the trace has too many servers: {count} (limit {MOST_SERVERS})"));
    }
    let in_groups = |sum: usize, group: &Group| sum.saturating_add(group.servers);
    let in_groups = header.groups.iter().fold(0, in_groups);
    if !header.groups.is_empty() && in_groups != header.servers {
        return Err(format!(
            "the trace is damaged: it has {} servers, but its groups have {in_groups}",
            header.servers
        ));
    }
    Ok(first)
}

#[cfg(test)]
mod tests;
