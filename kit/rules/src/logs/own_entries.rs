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
//!   above everything that it may have committed before that vote. So the server counted the entry
//!   in this term, and the entry is from this term (5.4.2).
//! - The commit index is above what a majority acknowledged without the leader's own log. So the
//!   leader counted itself.
//!
//! Only the leader creates entries of its term, so it created this entry after that vote. The
//! vote's delivery is recorded before the server can see it. A save is recorded before it returns,
//! so the entry was not saved. The server did not lead this term in another incarnation. A vote
//! without a fact counts as granted. That may put the moment too early, and then a save after it
//! clears the leader. The rule ends when a test names the members, because it counts all servers.

use super::known::Known;
use super::leader_commits::LeaderCommits;
use crate::rule::{At, Rule, Violation};
use crate::view::Now;
use std::collections::BTreeSet;
use trace::Fact;

/// The votes of an incarnation for its latest term.
#[derive(Debug, Default, Clone)]
struct Election {
    number: u64,
    term: u64,
    /// The servers whose votes were delivered, not counting the candidate itself.
    voters: BTreeSet<usize>,
    /// When these servers and the candidate first formed a majority.
    won: Option<Moment>,
}

#[derive(Debug, Clone, Copy)]
struct Moment {
    at: At,
    saves: u64,
    /// The highest index that the server may have committed by then.
    committed: u64,
}

#[derive(Debug, Default, Clone)]
pub(crate) struct OwnEntries {
    pub saves: u64,
    election: Election,
    /// Whether a test has named the members.
    pub is_over: bool,
}

impl OwnEntries {
    /// Called when a candidate is about to see a vote in this term, or a reply that may be a vote.
    pub(crate) fn delivered(
        &mut self,
        term: u64,
        voter: Option<usize>,
        reply: Option<&Fact>,
        (quorum, known): (usize, &Known),
        Now { by, at, .. }: Now,
    ) {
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
        election.voters.insert(voter.unwrap_or(usize::MAX));
        if election.won.is_none() && election.voters.len() + 1 >= quorum {
            election.won = Some(Moment { at, saves: self.saves, committed: known.committed() });
        }
    }

    /// Called when a leader shows that it has committed an entry. `did` says how: "sent commit
    /// index".
    pub(crate) fn committed(
        &self,
        (did, index): (&str, u64),
        commits: &LeaderCommits,
        known: &Known,
        Now { by, at, .. }: Now,
    ) -> Option<Violation> {
        let (election, term) = (&self.election, commits.term(by)?);
        let won = election.won.filter(|_| (election.number, election.term) == (by.number, term))?;
        if self.saves > won.saves || self.is_over {
            return None;
        }
        let by_others = commits.by_others();
        if index <= known.told().max(won.committed).max(by_others) {
            return None;
        }
        let what = format!(
            "{by}, leader of term {term}, {did} {index} at {at}, but had saved nothing since it \
             was elected at {}. Without its own log, a majority has the entries only up to \
             {by_others}: were its own entries saved?",
            won.at,
        );
        Some(Violation::of(Rule::SavedFirst, what, [won.at]))
    }
}
