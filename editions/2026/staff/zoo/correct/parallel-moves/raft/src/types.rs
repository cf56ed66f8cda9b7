//! The types that Raft shares with its service and with the tests.

use std::fmt;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

/// A term (5.1). Servers start in term 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Term(pub u64);

/// A position in the log (5.3). The first command is at 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Index(pub u64);

/// A server's place in the list of peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ServerId(pub usize);

/// What Raft sends to its service: in order, and each index once.
#[derive(Clone, Debug)]
pub enum ApplyMsg {
    /// A committed command, as it was passed to `start`.
    Command { index: Index, command: Bytes },
    /// A leader's snapshot, which replaces the commands up to `index` (3D).
    Snapshot { index: Index, snapshot: Bytes },
}

impl fmt::Display for Term {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

impl fmt::Display for Index {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

impl fmt::Display for ServerId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "S{}", self.0)
    }
}
