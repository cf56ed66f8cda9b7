//! A leader counts its own entries only after it has saved them (figure 2, log[]: persistent
//! state). The rule applies from part 2C on.
//!
//! A leader may send entries before it saves them, and commit those that a majority has without
//! counting the leader. But if it counts itself for an entry that is not on its disk, a crash
//! leaves a committed entry on fewer servers than a majority.
//!
//! A leader breaks this rule if it sends or applies a commit index, but has saved nothing since the
//! last vote that it needed for this term was delivered. Two conditions prove that it counted an
//! entry of its own that it had not saved:
//!
//! - The commit index is above everything that a leader or a snapshot reported to the server, and
//!   above the last entry that it had as a candidate. So the server counted the entry in this
//!   term, and the entry is from this term.
//! - The commit index is above what a majority acknowledged without the leader's own log. So the
//!   leader counted itself.
//!
//! Only the leader creates entries of its term, so it created this entry after that vote. The
//! vote's delivery is recorded before the server can see it. A save is recorded before it returns,
//! so the entry was not saved. The server did not lead this term in another incarnation. A vote
//! without a fact counts as granted. That may put the moment too early, and then a save after it
//! clears the leader. The rule ends when a test names the members, because it counts all servers.

use super::commit_knowledge::CommitKnowledge;
use super::leader_commits::LeaderCommits;
use crate::broken::{BrokenInvariant, EventStamp};
use crate::liveness::Actor;
use course::CauseId;
use course::SortedSet;
use trace::{Call, Fact};

/// The votes of an incarnation for its latest term.
#[derive(Debug, Default, Clone)]
struct Election {
    number: u64,
    term: u64,
    /// The servers whose votes were delivered, not counting the candidate itself.
    voters: SortedSet<usize>,
    /// When these servers and the candidate first formed a majority.
    won_at: Option<SaveCheckpoint>,
}

#[derive(Debug, Clone, Copy)]
struct SaveCheckpoint {
    at: EventStamp,
    saves: u64,
    /// The last index of the candidate's log.
    last_index: u64,
}

#[derive(Debug, Default, Clone)]
pub(crate) struct OwnEntries {
    pub saves: u64,
    election: Election,
    /// Whether a test has named the members.
    pub is_disabled: bool,
}

impl OwnEntries {
    /// Called when a candidate is about to see a vote, or a reply that may be a vote.
    pub(crate) fn on_delivered(
        &mut self,
        call: &Call,
        reply: Option<&Fact>,
        quorum: usize,
        Actor { by, at, .. }: Actor,
    ) {
        let Some(Fact::RequestVote { term, last_index, .. }) = call.fact else { return };
        let election = &mut self.election;
        if (by.number, term) > (election.number, election.term) {
            *election = Election { number: by.number, term, ..Election::default() };
        }
        if (by.number, term) != (election.number, election.term)
            || matches!(reply, Some(Fact::Vote { granted: false, .. }))
        {
            return;
        }
        // An unknown voter is counted under a number that no server has.
        election.voters.insert(call.to.unwrap_or(usize::MAX));
        if election.won_at.is_none() && election.voters.len() + 1 >= quorum {
            election.won_at = Some(SaveCheckpoint { at, saves: self.saves, last_index });
        }
    }

    /// Called when a leader shows that it has committed an entry. `did` says how: "sent commit
    /// index".
    pub(crate) fn committed(
        &self,
        (did, index): (&str, u64),
        commits: &LeaderCommits,
        known: &CommitKnowledge,
        Actor { by, at, .. }: Actor,
    ) -> Option<BrokenInvariant> {
        let (election, term) = (&self.election, commits.term(by)?);
        let won_at =
            election.won_at.filter(|_| (election.number, election.term) == (by.number, term))?;
        if self.saves > won_at.saves || self.is_disabled {
            return None;
        }
        let by_others = commits.acked_by_others();
        if index <= known.reported_commit().max(won_at.last_index).max(by_others) {
            return None;
        }
        let what = format!(
            "{by}, leader of term {term}, {did} {index} at {at}, but had saved nothing since it \
             was elected at {}. Without its own log, a majority had confirmed entries only up to \
             {by_others}: were its own entries saved?",
            won_at.at,
        );
        Some(BrokenInvariant::of(CauseId::SavedBeforeReply, what, [won_at.at]))
    }
}
