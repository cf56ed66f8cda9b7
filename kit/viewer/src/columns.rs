//! Lays entries out in columns: the time, then one column per server. If these columns are too
//! narrow to read and there are several groups, each group has one column. If these are too narrow
//! as well, there is one entry per line.

use crate::entry::Entry;
use std::fmt::Write;
use textwrap::{Options, wrap};
use trace::file::name_parts;

/// The width of the time and the space after it.
const TIME_WIDTH: usize = 10;

/// A narrower column is too hard to read.
const MIN_COLUMN_WIDTH: usize = 20;

/// How lines are laid out.
#[derive(Debug, Clone)]
pub struct Columns {
    /// The names of the servers or groups that have a column.
    headings: Vec<String>,
    of: ColumnSubject,
    /// The width of a line in the terminal, in characters.
    width: usize,
    coloured: bool,
}

/// What a column stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum ColumnSubject {
    Server,
    Group,
    /// There is no room for columns.
    Nothing,
}

impl Columns {
    /// Creates columns for the servers with these names, on lines of `width` characters.
    pub fn new(servers: Vec<String>, width: usize, coloured: bool) -> Columns {
        let width = width.max(TIME_WIDTH + MIN_COLUMN_WIDTH);
        let mut groups: Vec<String> = servers.iter().map(|name| group(name)).collect();
        groups.dedup();
        let fit =
            |headings: &[String]| (width - TIME_WIDTH) / headings.len().max(1) > MIN_COLUMN_WIDTH;
        let (headings, of) = match (fit(&servers), fit(&groups)) {
            (true, _) => (servers, ColumnSubject::Server),
            (_, true) if groups.len() > 1 => (groups, ColumnSubject::Group),
            _ => (servers, ColumnSubject::Nothing),
        };
        Columns { headings, of, width, coloured }
    }

    fn column(&self) -> usize {
        (self.width - TIME_WIDTH) / self.headings.len().max(1)
    }

    /// Returns the line above the columns.
    pub fn heading(&self) -> String {
        if self.of == ColumnSubject::Nothing {
            let count = self.headings.len();
            let needed = TIME_WIDTH + count * (MIN_COLUMN_WIDTH + 1);
            return format!(
                "({count} columns need {needed} characters per line, so each entry has its own \
                 line)\n"
            );
        }
        let mut text = format!("{:<TIME_WIDTH$}", "seconds");
        for head in &self.headings {
            let _ = write!(text, "{head:<width$}", width = self.column());
        }
        format!("{}\n", text.trim_end())
    }

    /// Returns the lines of an entry.
    pub fn entry(&self, entry: &Entry) -> String {
        let time = format!("{:>8.4}  ", entry.at.as_secs_f64());
        let head = match (&entry.server, self.of) {
            (Some(server), ColumnSubject::Server) => Some(server.clone()),
            (Some(server), ColumnSubject::Group) => Some(group(server)),
            _ => None,
        };
        let place = head.and_then(|head| self.headings.iter().position(|it| *it == head));
        let text = match (&entry.server, self.of) {
            (Some(_), ColumnSubject::Server) if place.is_some() => entry.text.clone(),
            (Some(server), ColumnSubject::Group | ColumnSubject::Nothing) => {
                format!("{server} {}", entry.text)
            }
            _ => format!("-- {}", entry.text),
        };
        let (indent, width) = match place {
            Some(place) => (place * self.column(), self.column() - 1),
            None => (0, self.width - TIME_WIDTH),
        };
        let mut lines = String::new();
        let options = Options::new(width).subsequent_indent("  ");
        for (number, line) in wrap(&text, options).into_iter().enumerate() {
            let left = if number == 0 { time.as_str() } else { "" };
            let line =
                if self.coloured { coloured(&entry.topic, &line) } else { line.into_owned() };
            let _ = writeln!(lines, "{left:<TIME_WIDTH$}{:indent$}{line}", "");
        }
        lines
    }
}

/// Returns the group of the server with this name.
fn group(server: &str) -> String {
    name_parts(server).map_or(server, |(group, _)| group).to_owned()
}

/// Colours that colour-blind readers can tell apart, and that are readable on dark and light
/// backgrounds.
const PALETTE: [u8; 6] = [33, 172, 36, 169, 99, 138];

/// Colours a line. The same topic has the same colour everywhere.
fn coloured(topic: &str, line: &str) -> String {
    let colour = match topic {
        "test" => return format!("\x1b[1m{line}\x1b[0m"),
        "violation" | "wrong-step" => return format!("\x1b[1;38;5;196m{line}\x1b[0m"),
        "message" | "heartbeat" | "disk" => 244,
        "election" => PALETTE[0],
        "replication" => PALETTE[1],
        "state" => PALETTE[2],
        "snapshot" => PALETTE[3],
        other => {
            let sum: usize = other.bytes().map(usize::from).sum();
            PALETTE[sum % PALETTE.len()]
        }
    };
    format!("\x1b[38;5;{colour}m{line}\x1b[0m")
}

#[cfg(test)]
mod tests;
