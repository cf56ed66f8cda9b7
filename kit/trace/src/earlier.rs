//! Names from earlier releases, for the programs that use them.

#![allow(deprecated)]

use crate::event::{Incarnation, Party};
use crate::file::Writer;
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

#[test]
fn a_missing_file_differs_from_a_file_of_another_kind() {
    let read = |path: &str| crate::file::read(path.as_ref()).err().map(ReadError::from);
    assert!(matches!(read("missing.jsonl"), Some(ReadError::Io(_))));
    assert!(matches!(
        read(concat!(env!("CARGO_MANIFEST_DIR"), "/Cargo.toml")),
        Some(ReadError::Not(_))
    ));
}
