//! Reads and writes histories as files, in the format of this crate and in those of Porcupine and
//! Jepsen.
//!
//! - JSON, the format of this crate: one object per operation, with times in nanoseconds.
//! - EDN: one map per event. Jepsen, Maelstrom and Knossos write their histories this way, and
//!   Porcupine its logs of a key/value service. The events may also be in JSON.
//! - Jepsen's logs and its history.txt: one line per event.
//!
//! The reader recognizes the format from the content. If calls and returns are separate events, the
//! times are their line numbers.
//!
//! The history of a versioned store has a format and a reader of its own ([`read_versioned`]).

mod edn;
mod encoding;
mod event_maps;
mod events;
mod file;
mod jepsen;
mod json;
mod log;
mod recording;
mod versioned;
mod warnings;

pub use file::File;
pub use recording::{AnyHistory, Event, FailedWrite, Recording, Written};
pub use versioned::read_versioned;
pub use warnings::warnings;

use std::fmt::{self, Display};
use std::str::FromStr;

/// A format in which histories can be written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// The format of this crate: one line of JSON per operation. It can represent every history.
    Json,
    /// Porcupine's logs, of a key/value service or of a single register.
    Porcupine,
    /// Jepsen's logs of registers.
    Jepsen,
}

/// The meaning of a compare-and-set that is recorded as failed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum FailedCas {
    /// The operation did not happen, for any reason. This is Jepsen's meaning.
    #[default]
    NotDone,
    /// The register did not contain the expected value. (This does not apply if the line has a
    /// reason in place of the values.)
    Compared,
}

/// The reason why a file cannot be read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Malformed {
    /// The line number, from 1.
    pub line: u64,
    /// A description of the problem.
    pub problem: String,
}

/// The reason why a history cannot be written in a format, as a sentence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotRepresentable(String);

/// Reads a file in any of the formats. Its registers must contain integers;
/// [`File::read`] also accepts strings.
#[inline]
pub fn read(bytes: &[u8], cas: FailedCas) -> Result<Recording, Malformed> {
    File::read(bytes, cas)?.into_recording()
}

#[inline]
fn read_file(bytes: &[u8], cas: FailedCas) -> Result<File, Malformed> {
    let (text, damage) = encoding::decode(bytes)?;
    let kind = Syntax::detect(&text).map_err(|unknown| damage.clone().unwrap_or(unknown))?;
    let within = |malformed: Malformed| malformed.refine_for_file(&text, kind);
    let entries = match kind {
        Syntax::Json if event_maps::is_json_event(&text) => event_maps::read_json(&text),
        Syntax::Json => return damage.map_or_else(|| json::read(&text).map_err(within), Err),
        Syntax::Edn => event_maps::read(&text),
        Syntax::Jepsen => jepsen::read(&text),
    };
    let entries = entries.map_err(within)?;
    if damage.is_some() {
        encoding::reject_undecodable_operations(&entries)?;
    }
    match kind {
        Syntax::Jepsen => jepsen::build_history(&text, &entries, cas).map_err(within),
        Syntax::Json | Syntax::Edn => log::build_history(&entries, cas).map_err(within),
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Syntax {
    Json,
    Edn,
    Jepsen,
}

impl Syntax {
    /// Recognizes the format of a file from its beginning. A log may begin with other lines. A file
    /// without text is a history without operations.
    #[inline]
    fn detect(text: &str) -> Result<Syntax, Malformed> {
        let Some((number, _)) = non_blank_lines(text).next() else { return Ok(Syntax::Json) };
        let is_log = || non_blank_lines(text).any(|(_, line)| jepsen::is_log_or_event_line(line));
        let detected = Syntax::detect_from_start(text);
        detected.or_else(|| is_log().then_some(Syntax::Jepsen)).ok_or_else(|| {
            let problem = "unknown format: json begins with {\", edn and porcupine begin with {: \
                           or [, and jepsen has lines with events such as 0 :invoke :write 1";
            Malformed::at(number, problem)
        })
    }

    /// Returns the format of a file or a line that begins with this text.
    #[inline]
    fn detect_from_start(text: &str) -> Option<Syntax> {
        // The beginning may contain the brackets of open lists.
        let first =
            text.trim_start_matches(|next: char| next.is_whitespace() || "[(".contains(next));
        match first.strip_prefix('{').map(str::trim_start) {
            Some(rest) if rest.starts_with('"') => Some(Syntax::Json),
            Some(_) => Some(Syntax::Edn),
            None if first.is_empty() || first.starts_with(['#', ';', ']', ')']) => {
                Some(Syntax::Edn)
            }
            None => jepsen::is_log_or_event_line(text).then_some(Syntax::Jepsen),
        }
    }

    #[inline]
    fn name(self) -> &'static str {
        match self {
            Syntax::Json => "json",
            Syntax::Edn => "edn",
            Syntax::Jepsen => "jepsen",
        }
    }
}

impl FromStr for Format {
    type Err = String;

    #[inline]
    fn from_str(name: &str) -> Result<Format, String> {
        match name {
            "json" => Ok(Format::Json),
            "porcupine" => Ok(Format::Porcupine),
            "jepsen" => Ok(Format::Jepsen),
            _ => Err(String::from("json, porcupine or jepsen")),
        }
    }
}

/// Returns the lines that are not blank, with their numbers from 1.
#[inline]
fn non_blank_lines(text: &str) -> impl Iterator<Item = (u64, &str)> {
    (1..).zip(text.lines()).filter(|(_, line)| !line.trim().is_empty())
}

impl Malformed {
    #[inline]
    fn at(line: u64, problem: impl Into<String>) -> Malformed {
        Malformed { line, problem: problem.into() }
    }

    /// Improves the message of an error in this format. An error at the end of the file is reported
    /// for its last line. If that line is in another format, the message says so.
    #[inline]
    fn refine_for_file(self, text: &str, kind: Syntax) -> Malformed {
        let numbered = (1..).zip(text.lines()).take(self.line as usize);
        let Some((line, found)) = numbered.last() else { return self };
        // A bracket alone does not identify a format.
        let found =
            Some(found).filter(|line| line.contains(':')).and_then(Syntax::detect_from_start);
        match found.filter(|&other| other != kind) {
            None => Malformed { line, ..self },
            Some(other) => {
                let (kind, other) = (kind.name(), other.name());
                let problem = format!("this line is {other}, but the file began as {kind}");
                Malformed { line, problem }
            }
        }
    }
}

impl Display for Malformed {
    #[inline]
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "line {}: {}", self.line, self.problem)
    }
}

impl std::error::Error for Malformed {}

impl Display for NotRepresentable {
    #[inline]
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl std::error::Error for NotRepresentable {}

#[cfg(test)]
mod tests;
