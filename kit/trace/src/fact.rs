//! The content of Raft's messages, in the terms of figures 2 and 13 of the Raft paper.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;
use std::fmt;

/// The content of a request or a reply. `term` is the sender's. Index 0 is the place before the
/// first entry, and has term 0. Servers are numbered from 0.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Fact {
    /// The RequestVote request (section 5.2): the number of the candidate, which is the sender, and
    /// the last entry of its log.
    RequestVote { term: u64, candidate: u64, last_index: u64, last_term: u64 },
    /// The reply to RequestVote.
    Vote { term: u64, granted: bool },
    /// The AppendEntries request (section 5.3). Without entries it is a heartbeat.
    AppendEntries {
        term: u64,
        /// The number of the leader, which is the sender.
        leader: u64,
        /// The index of the entry just before those sent.
        previous_index: u64,
        /// The term of the entry just before those sent.
        previous_term: u64,
        /// The terms of the entries sent, in order.
        entry_terms: EntryTerms,
        /// The leader's commit index.
        commit: u64,
    },
    /// The reply to AppendEntries. `matched` is `success` of figure 2: the follower has the
    /// previous entry, and now all those sent. `false` claims nothing: the follower may have taken
    /// some of the entries, or may be busy. Only `Rpc::denies_previous_entry` says that it lacks
    /// the previous entry.
    Appended { term: u64, matched: bool },
    /// The InstallSnapshot request (section 7, figure 13), or any piece of it: the number of the
    /// leader, which is the sender, and the last entry that the whole snapshot covers.
    InstallSnapshot { term: u64, leader: u64, last_index: u64, last_term: u64 },
    /// The reply to InstallSnapshot.
    Installed { term: u64 },
    /// Any other message that a student has defined, such as a pre-vote, or its reply. It contains
    /// no entry, commit index, snapshot or vote, so the rules can ignore it.
    Other,
}

/// The RPC that a fact belongs to, and whether it is a request or a reply.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum FactKind {
    RequestVote,
    Vote,
    AppendEntries,
    Appended,
    InstallSnapshot,
    Installed,
    Other,
}

impl Fact {
    #[must_use]
    pub fn kind(&self) -> FactKind {
        match self {
            Fact::RequestVote { .. } => FactKind::RequestVote,
            Fact::Vote { .. } => FactKind::Vote,
            Fact::AppendEntries { .. } => FactKind::AppendEntries,
            Fact::Appended { .. } => FactKind::Appended,
            Fact::InstallSnapshot { .. } => FactKind::InstallSnapshot,
            Fact::Installed { .. } => FactKind::Installed,
            Fact::Other => FactKind::Other,
        }
    }

    /// Returns the sender's term, or 0 if the message does not contain one.
    #[must_use]
    pub fn term(&self) -> u64 {
        match *self {
            Fact::RequestVote { term, .. }
            | Fact::Vote { term, .. }
            | Fact::AppendEntries { term, .. }
            | Fact::Appended { term, .. }
            | Fact::InstallSnapshot { term, .. }
            | Fact::Installed { term } => term,
            Fact::Other => 0,
        }
    }

    /// Returns the largest term or index in the message. A very large one comes from a subtraction
    /// that went below 0.
    #[must_use]
    pub fn largest(&self) -> u64 {
        let others = match self {
            Fact::RequestVote { last_index, last_term, .. }
            | Fact::InstallSnapshot { last_index, last_term, .. } => [*last_index, *last_term, 0],
            Fact::AppendEntries { previous_index, previous_term, entry_terms, commit, .. } => {
                [previous_index.saturating_add(entry_terms.len()), *previous_term, *commit]
            }
            _ => [0; 3],
        };
        others.into_iter().fold(self.term(), u64::max)
    }
}

impl FactKind {
    /// Returns the kind of the reply to this request, or `None` if this is a reply.
    #[must_use]
    pub fn reply(self) -> Option<FactKind> {
        match self {
            FactKind::RequestVote => Some(FactKind::Vote),
            FactKind::AppendEntries => Some(FactKind::Appended),
            FactKind::InstallSnapshot => Some(FactKind::Installed),
            FactKind::Other => Some(FactKind::Other),
            FactKind::Vote | FactKind::Appended | FactKind::Installed => None,
        }
    }
}

/// The terms of consecutive entries, as runs of equal terms. Most messages have one run and need no
/// allocation.
#[derive(Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct EntryTerms {
    runs: SmallVec<[(u64, u64); 2]>,
}

impl EntryTerms {
    /// Creates an empty list.
    #[must_use]
    pub fn new() -> EntryTerms {
        EntryTerms::default()
    }

    /// Appends `count` entries of the same term.
    pub fn push(&mut self, term: u64, count: u64) {
        match self.runs.last_mut() {
            _ if count == 0 => {}
            Some(last) if last.0 == term => last.1 = last.1.saturating_add(count),
            _ => self.runs.push((term, count)),
        }
    }

    /// Returns the runs. Each is a term and the number of consecutive entries that have it.
    pub fn runs(&self) -> impl DoubleEndedIterator<Item = (u64, u64)> + '_ {
        self.runs.iter().copied()
    }

    /// Returns the number of entries.
    #[must_use]
    pub fn len(&self) -> u64 {
        self.runs.iter().fold(0, |sum, (_, count)| sum.saturating_add(*count))
    }

    /// Whether the list is empty.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.runs.iter().all(|(_, count)| *count == 0)
    }
}

/// Collects the term of each entry, in order.
impl FromIterator<u64> for EntryTerms {
    fn from_iter<I: IntoIterator<Item = u64>>(terms: I) -> EntryTerms {
        let mut entry_terms = EntryTerms::new();
        // A view collects a whole log after each step, so the loop does little for one entry.
        let (mut current, mut count) = (0, 0);
        for term in terms {
            if term != current {
                entry_terms.push(current, count);
                (current, count) = (term, 0);
            }
            count += 1;
        }
        entry_terms.push(current, count);
        entry_terms
    }
}

/// Prints `[3x2, 4]` for two entries of term 3 and one of term 4.
impl fmt::Display for EntryTerms {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[")?;
        for (at, (term, count)) in self.runs().enumerate() {
            let separator = if at == 0 { "" } else { ", " };
            match count {
                1 => write!(formatter, "{separator}{term}")?,
                count => write!(formatter, "{separator}{term}x{count}")?,
            }
        }
        formatter.write_str("]")
    }
}

impl fmt::Debug for EntryTerms {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn consecutive_entries_of_one_term_are_one_run() {
        let terms: EntryTerms = [3, 3, 4, 3].into_iter().collect();
        assert_eq!(terms.runs().collect::<Vec<_>>(), [(3, 2), (4, 1), (3, 1)]);
        assert_eq!(terms.len(), 4);
        assert_eq!(terms.to_string(), "[3x2, 4, 3]");
        assert!(EntryTerms::new().is_empty());
    }

    #[test]
    fn a_run_of_nothing_is_no_run_and_a_count_saturates() {
        let mut terms = EntryTerms::new();
        terms.push(3, 0);
        assert!(terms.is_empty());
        terms.push(3, u64::MAX);
        terms.push(3, 1);
        terms.push(4, 1);
        assert_eq!(terms.len(), u64::MAX);
    }

    #[test]
    fn a_request_names_its_reply() {
        assert_eq!(FactKind::RequestVote.reply(), Some(FactKind::Vote));
        assert_eq!(FactKind::Vote.reply(), None);
        let fact = Fact::Installed { term: 7 };
        assert_eq!((fact.kind(), fact.term()), (FactKind::Installed, 7));
    }
}
