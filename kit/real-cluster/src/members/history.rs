//! The starts of a server, which distinguish its data directory from an older copy.
//!
//! A copy has the same number as the directory. So each start gets a random number too, and other
//! servers remember the last start that they saw. An older copy lacks that start.

use labrt::rand::entropy;
use serde::{Deserialize, Serialize};

/// The number of starts that a server keeps. They must fit into its greeting.
const MAX_STARTS: usize = 40;

/// One start of a server: how many starts there have been, and the random number of this one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct StartId(u64, u32);

/// The last starts of a server, oldest first.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct StartHistory(Vec<StartId>);

impl StartHistory {
    pub(super) fn add_start(&mut self) {
        let count = self.last().map_or(1, |StartId(count, _)| count + 1);
        self.0.push(StartId(count, entropy() as u32));
        self.0.drain(..self.0.len().saturating_sub(MAX_STARTS));
    }

    pub(super) fn last(&self) -> Option<StartId> {
        self.0.last().copied()
    }

    /// Whether this history lacks a start that is recent enough to be in it.
    pub(super) fn lacks(&self, seen: Option<StartId>) -> bool {
        let both = seen.zip(self.0.first());
        both.is_some_and(|(seen, oldest)| seen.0 >= oldest.0 && !self.0.contains(&seen))
    }
}
