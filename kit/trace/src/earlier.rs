//! Names from earlier releases, for the programs that use them.

#![allow(deprecated)]

use crate::event::{Incarnation, Party};
use crate::file::Writer;
use crate::{Append, EventKind, Log, Server, TermRun};
use std::{error, fmt, io};

/// The reason why a file of events cannot be read.
#[deprecated = "`file::read` returns an `io::Error`, which `ReadError::from` converts"]
#[derive(Debug)]
pub enum ReadError {
    /// The file cannot be read at all.
    Io(io::Error),
    /// The file is not a trace, or is a trace of another version.
    Not(String),
}

impl From<io::Error> for ReadError {
    fn from(error: io::Error) -> ReadError {
        match error.kind() {
            io::ErrorKind::Other => ReadError::Not(error.to_string()),
            _ => ReadError::Io(error),
        }
    }
}

impl fmt::Display for ReadError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ReadError::Io(error) => error.fmt(formatter),
            ReadError::Not(problem) => problem.fmt(formatter),
        }
    }
}

impl error::Error for ReadError {}

impl<W: io::Write> fmt::Debug for Writer<W> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Writer").finish_non_exhaustive()
    }
}

impl Party {
    /// Returns the server, or `None` for a client.
    #[deprecated = "use `Call::sender`, or match `Party::Server`"]
    pub fn server(self) -> Option<Incarnation> {
        match self {
            Party::Server(incarnation) => Some(incarnation),
            Party::Client(_) => None,
        }
    }
}

impl Server {
    #[deprecated = "use `start_incarnation`"]
    pub fn starts(&mut self, life: u64, persistence: bool) {
        self.start_incarnation(life, persistence);
    }

    #[deprecated = "use `observe_term`"]
    pub fn shows(&mut self, term: u64) -> bool {
        self.observe_term(term)
    }

    #[deprecated = "use `become_leader`"]
    pub fn leads(&mut self) {
        self.become_leader();
    }
}

impl Log {
    #[deprecated = "use `truncate_after`"]
    pub fn cut(&mut self, keep: u64) {
        self.truncate_after(keep);
    }

    #[deprecated = "use `merge`"]
    pub fn take(&mut self, append: &Append) -> Option<(u64, u64)> {
        self.merge(append)
    }
}

impl<'a> Append<'a> {
    #[deprecated = "use `carried_runs`"]
    pub fn brought(&self) -> impl Iterator<Item = TermRun> + use<'a> {
        self.carried_runs()
    }
}

impl EventKind {
    #[deprecated = "use `stays_relevant`"]
    pub fn lasts(&self) -> bool {
        self.stays_relevant()
    }
}

#[deprecated = "use `selects_server`"]
pub fn is_meant(name: &str, asked: &str) -> bool {
    crate::file::selects_server(name, asked)
}

#[test]
fn a_missing_file_differs_from_a_file_of_another_kind() {
    let read = |path: &str| crate::file::read(path.as_ref()).err().map(ReadError::from);
    assert!(matches!(read("missing.jsonl"), Some(ReadError::Io(_))));
    assert!(matches!(
        read(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml")),
        Some(ReadError::Not(_))
    ));
}
