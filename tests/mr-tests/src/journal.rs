//! What happens in a job, for its log and its story. No verdict depends on this.

use crate::output::{WrongValues, quoted};
use labrt::thread::ThreadId;
use labrt::time::Duration;
use labrt::{thread, world};
use std::fmt;
use std::panic::Location;

pub type Site = &'static Location<'static>;

/// Returns `file:line`.
pub(crate) fn place_of(site: Site) -> String {
    format!("{}:{}", site.file().replace('\\', "/"), site.line())
}

/// A machine of a job.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Who {
    Coordinator,
    Worker(usize),
}

#[derive(Clone)]
pub struct Entry {
    pub at: Duration,
    pub who: Who,
    /// For a message, this is the caller's thread.
    pub thread: ThreadId,
    pub act: Act,
    /// The file that the act is about, or that a fault keeps the worker from. Otherwise empty.
    pub file: String,
    pub site: Option<Site>,
}

#[derive(Clone, PartialEq)]
pub enum Act {
    Reads,
    ReadsPartial,
    Misses,
    Lists,
    Creates,
    Empties,
    Reopens,
    WritesHalf,
    Writes {
        bytes: usize,
    },
    Renames {
        from: String,
        is_partial: bool,
    },
    Removes,
    Maps {
        input: String,
    },
    /// The name is not that of an input.
    MapsOther {
        name: String,
        bytes: usize,
    },
    Reduces {
        key: String,
        wrong: Option<WrongValues>,
    },
    /// A request has reached its handler.
    Sends {
        request: String,
    },
    /// A handler has returned.
    Gets {
        reply: String,
    },
    /// A call has failed. Without a reply, the handler has not returned.
    Loses {
        request: String,
        reply: Option<String>,
    },
    Crashes,
    Stops,
    Wakes,
    Panics {
        message: String,
    },
    Returns {
        error: Option<String>,
    },
    SaysDone,
    /// The job has ended too early, and threads that began at the entry's line have not.
    StillRuns {
        threads: usize,
    },
}

impl Entry {
    /// Reads the clock, so it must run off the record.
    pub fn now(who: Who, act: Act) -> Entry {
        let thread = thread::current().id();
        Entry { at: world::elapsed(), who, thread, act, file: String::new(), site: None }
    }

    pub fn topic(&self) -> &'static str {
        match self.act {
            Act::Maps { .. } | Act::MapsOther { .. } | Act::Reduces { .. } => "app",
            _ if self.act.is_message() => "message",
            _ if self.act.is_work() => "file",
            _ => "machine",
        }
    }

    /// Whether the act creates, changes, renames or removes the file with this name.
    pub fn changes(&self, name: &str) -> bool {
        let is_source = matches!(&self.act, Act::Renames { from, .. } if from == name);
        self.act.is_change() && (self.file == name || is_source)
    }

    /// What the machine does, without its name and the student's line.
    pub fn deed(&self) -> String {
        let file = &self.file;
        match &self.act {
            Act::Reads => format!("reads {file}"),
            Act::ReadsPartial => format!("reads {file}, which is only partly written"),
            Act::Misses => format!("finds no {file}"),
            Act::Lists => String::from("lists the folder"),
            Act::Creates => format!("creates {file}, still empty"),
            Act::Empties => format!("empties {file}, to write it again"),
            Act::Reopens => format!("begins to append to {file}"),
            Act::WritesHalf => format!("has written half of {file}"),
            Act::Writes { bytes } => format!("has written {bytes} bytes to {file}"),
            Act::Renames { from, is_partial: false } => format!("renames {from} to {file}"),
            Act::Renames { from, .. } => format!("renames the partly written {from} to {file}"),
            Act::Removes => format!("removes {file}"),
            Act::Maps { input } => format!("begins to map {input}"),
            Act::MapsOther { name, bytes } => format!(
                "calls map with {bytes} bytes of text and the name {}, which no input has",
                quoted(name)
            ),
            Act::Reduces { key, wrong: None } => format!("begins to reduce {key:?}"),
            Act::Reduces { key, wrong: Some(WrongValues { count, expected, inputs, .. }) } => {
                match expected {
                    0 => format!("reduces {key:?}, which a sequential run does not have"),
                    _ if count > expected => {
                        format!("reduces {key:?} with {count} values instead of {expected}")
                    }
                    _ if count == expected => format!("reduces {key:?} with changed values"),
                    _ => format!(
                        "reduces {key:?} with {count} of its {expected} values, which are in \
                         {inputs} of the inputs"
                    ),
                }
            }
            Act::Sends { request } => format!("sends {request}"),
            Act::Gets { reply } => format!("gets {reply}"),
            Act::Loses { request, reply: None } => format!("gets no reply to {request}"),
            Act::Loses { request, reply: Some(reply) } => {
                format!("loses the reply to {request}, which was {reply}")
            }
            Act::Crashes => String::from("crashes"),
            Act::Stops => String::from("stands still"),
            Act::Wakes => String::from("goes on"),
            Act::Panics { message } => format!("panics: {message}"),
            Act::Returns { error: None } => String::from("returns"),
            Act::Returns { error: Some(error) } => format!("returns an error: {error}"),
            Act::SaysDone => String::from("returns true from done()"),
            Act::StillRuns { threads: 1 } => String::from("still runs a thread, started at"),
            Act::StillRuns { threads } => format!("still runs {threads} threads, started at"),
        }
    }

    /// The student's line after two blanks, if it is known.
    pub fn place(&self) -> String {
        self.site.map(|site| format!("  {}", place_of(site))).unwrap_or_default()
    }
}

impl Act {
    pub fn is_read(&self) -> bool {
        matches!(self, Act::Reads | Act::ReadsPartial | Act::Misses)
    }

    pub fn is_change(&self) -> bool {
        use Act::*;
        matches!(
            self,
            Creates | Empties | Reopens | WritesHalf | Writes { .. } | Renames { .. } | Removes
        )
    }

    /// Whether the act uses the folder or the application.
    pub(crate) fn is_work(&self) -> bool {
        let is_other = matches!(
            self,
            Act::Lists | Act::Maps { .. } | Act::MapsOther { .. } | Act::Reduces { .. }
        );
        self.is_read() || self.is_change() || is_other
    }

    pub fn is_message(&self) -> bool {
        matches!(self, Act::Sends { .. } | Act::Gets { .. } | Act::Loses { .. })
    }

    pub(crate) fn is_error(&self) -> bool {
        matches!(self, Act::Panics { .. } | Act::Returns { error: Some(_) })
    }
}

impl fmt::Display for Who {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Who::Coordinator => formatter.write_str("C0"),
            Who::Worker(number) => write!(formatter, "W{number}"),
        }
    }
}
