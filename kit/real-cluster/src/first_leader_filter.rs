//! Lets a server that lost its data join its cluster again.
//!
//! Raft has no message for lost data. The current leader remembers how far this server's log went.
//! It mistakes the server's rejections for delayed ones, and never sends the lost entries again. So
//! the server ignores the first leader that it hears from, and all leaders of earlier terms. Then
//! its Raft starts an election, and the next leader starts over with every log. This costs the
//! cluster one election.

use labrpc::Fact;
use std::sync::OnceLock;

/// Filters the requests to the server.
#[derive(Default)]
pub(crate) struct FirstLeaderFilter {
    /// The term of the first leader that the server heard from.
    first_leader_term: OnceLock<u64>,
}

impl FirstLeaderFilter {
    pub(crate) fn observe_and_should_drop(&self, sent: &Fact) -> bool {
        let is_leaders = matches!(sent, Fact::AppendEntries { .. } | Fact::InstallSnapshot { .. });
        is_leaders && sent.term() <= *self.first_leader_term.get_or_init(|| sent.term())
    }
}
