//! Situations in which bugs may show up, and which of them a simulated run reached. If no run of a
//! batch has a split vote, the batch says nothing about how the solution handles split votes.
//!
//! The watcher that recognizes the situations is in `kit/invariants` (`situations`). The test's
//! process stores their names in its outcome.

mod reference;

pub use reference::ReferenceCoverage;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;

/// A situation, recognized by the messages and by what the test does to the servers.
///
/// "Known" means known from the events so far. The known entries of a log are those that the server
/// acknowledged, or sent as a leader.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Situation {
    /// In one term, a server refused to vote for a candidate because it had voted for another, and
    /// no candidate had votes from a majority when a later term began (5.2).
    SplitVotes,
    /// A server refused to vote for a candidate of its own term, although it had voted for nobody
    /// else. Its log was more up to date, as far as known (5.4.1).
    VotesRefusedForLog,
    /// A vote was delivered to a candidate that had moved on to a later term.
    LateVotes,
    /// A leader moved to a later term without crashing (5.1).
    LeadersDeposed,
    /// A server sent AppendEntries or InstallSnapshot after another server had led a later term.
    TwoLeaders,
    /// A server restarted after it had voted in the latest term it is known to have reached.
    VotersRestarted,
    /// A server that had voted and restarted was asked for its vote by another candidate in the
    /// same term (figure 2, persistent state).
    VotersAskedAgain,
    /// A follower refused AppendEntries from its own term, because it lacked the previous entry
    /// (5.3).
    Conflicts,
    /// A follower refused previous entries from two or more terms, sent by the leader of its own
    /// term.
    ConflictsOverTerms,
    /// A server acknowledged an entry at an index where it had had an entry from another term
    /// (5.3).
    EntriesThrownAway,
    /// A server discarded an entry that had been in the logs of a majority (figure 8).
    MajorityThrownAway,
    /// A leader learned that a majority has an entry from an earlier term that is not known to be
    /// committed, and no entry from the leader's own term (5.4.2, figure 8).
    OldOnMajority,
    /// The first entry that a leader committed was from an earlier term (5.4.2).
    OldCommitted,
    /// The reply to AppendEntries or InstallSnapshot was delivered to a server that had moved on to
    /// a later term.
    LateReplies,
    /// A server crashed with entries that no leader had committed yet.
    CrashesUncommitted,
    /// AppendEntries with entries arrived after a later request from the same leader in the same
    /// term.
    RequestsOvertaken,
    /// A request arrived twice.
    Duplicates,
    /// A request arrived after its sender had crashed.
    SenderCrashed,
    /// A request arrived that was sent before its receiver started.
    ReceiverRestarted,
    /// A follower accepted a snapshot (it answered InstallSnapshot in its own term) with entries
    /// that it is not known to have had.
    SnapshotsInstalled,
    /// InstallSnapshot arrived at a server with entries after the snapshot's last entry, which was
    /// not known to be committed.
    SnapshotsOnLongerLog,
    /// InstallSnapshot arrived with a snapshot of entries that the server already knew to be
    /// committed.
    StaleSnapshots,
    /// InstallSnapshot and AppendEntries with entries, from one leader in one term, arrived in
    /// reverse order.
    SnapshotsCrossed,
    /// AppendEntries with entries arrived, and the receiver's snapshot already covered the previous
    /// entry.
    EntriesBelowSnapshot,
    /// A server restarted with a snapshot on its disk.
    SnapshotRestarts,
    /// A client got no reply although its request had been answered.
    ClientRepliesLost,
    /// A server was the leader when a client's request arrived, but answered it in a later term.
    DeposedWhileWaiting,
    /// An operation reached two leaders, or one leader in two terms.
    OperationsAtTwoLeaders,
    /// An operation reached a leader twice in one term.
    OperationsTwice,
}

/// The situations with their names, in the order of the enum.
const SITUATION_NAMES: [(Situation, &str); 29] = [
    (Situation::SplitVotes, "split votes"),
    (Situation::VotesRefusedForLog, "votes refused for an old log"),
    (Situation::LateVotes, "votes of an earlier term"),
    (Situation::LeadersDeposed, "leaders deposed"),
    (Situation::TwoLeaders, "leaders beside a later one"),
    (Situation::VotersRestarted, "voters restarted"),
    (Situation::VotersAskedAgain, "restarted voters asked again"),
    (Situation::Conflicts, "conflicts"),
    (Situation::ConflictsOverTerms, "conflicts over 2 terms"),
    (Situation::EntriesThrownAway, "entries thrown away"),
    (Situation::MajorityThrownAway, "entries of a majority thrown away"),
    (Situation::OldOnMajority, "older entries on a majority"),
    (Situation::OldCommitted, "older entries committed"),
    (Situation::LateReplies, "replies of an earlier term"),
    (Situation::CrashesUncommitted, "crashes before a commit"),
    (Situation::RequestsOvertaken, "requests overtaken"),
    (Situation::Duplicates, "duplicates"),
    (Situation::SenderCrashed, "requests of crashed senders"),
    (Situation::ReceiverRestarted, "requests across a restart"),
    (Situation::SnapshotsInstalled, "snapshots installed"),
    (Situation::SnapshotsOnLongerLog, "snapshots onto a longer log"),
    (Situation::StaleSnapshots, "stale snapshots"),
    (Situation::SnapshotsCrossed, "snapshots and entries crossed"),
    (Situation::EntriesBelowSnapshot, "entries from below a snapshot"),
    (Situation::SnapshotRestarts, "restarts from a snapshot"),
    (Situation::ClientRepliesLost, "replies to clients lost"),
    (Situation::DeposedWhileWaiting, "leaders deposed while a client waited"),
    (Situation::OperationsAtTwoLeaders, "operations at two leaders"),
    (Situation::OperationsTwice, "operations twice at a leader"),
];

impl Situation {
    /// All situations, in the order in which they are printed.
    pub const ALL: [Situation; 29] = {
        let mut all = [Situation::SplitVotes; 29];
        let mut place = 0;
        while place < all.len() {
            assert!(
                SITUATION_NAMES[place].0 as usize == place,
                "`NAMES` is not in the order of the enum"
            );
            all[place] = SITUATION_NAMES[place].0;
            place += 1;
        }
        all
    };

    pub fn name(self) -> &'static str {
        SITUATION_NAMES[self as usize].1
    }

    /// A possible reason why a solution never reaches the situation. The reason may be a deliberate
    /// choice.
    pub fn likely_reason_if_missing(self) -> Option<&'static str> {
        match self {
            Situation::SplitVotes => Some("your election timeouts may leave no room for it"),
            Situation::LateVotes => {
                Some("your candidates may wait a long time before they ask again")
            }
            Situation::ConflictsOverTerms => {
                Some("your leader may skip more than one term at a time, or send its whole log")
            }
            Situation::OldOnMajority | Situation::OldCommitted => {
                Some("your leader may send nothing before it has an entry of its own term")
            }
            Situation::RequestsOvertaken => {
                Some("your leader may send each follower only one request at a time")
            }
            Situation::SnapshotsCrossed => {
                Some("your leader may send nothing while a snapshot is on its way")
            }
            Situation::SnapshotsInstalled => {
                Some("your leader may never discard entries that a follower still lacks")
            }
            _ => None,
        }
    }

    fn named(name: &str) -> Option<Situation> {
        Situation::ALL.into_iter().find(|situation| situation.name() == name)
    }

    fn bit(self) -> u64 {
        1 << self as u32
    }
}

impl fmt::Display for Situation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}

impl Serialize for Situation {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for Situation {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Situation, D::Error> {
        let name = String::deserialize(from)?;
        Situation::named(&name)
            .ok_or_else(|| D::Error::custom(format!("unknown situation {name:?}")))
    }
}

/// The situations that a run reached at least once. In JSON this is a list of names.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Reached {
    bits: u64,
}

impl Reached {
    pub fn add(&mut self, situation: Situation) {
        self.bits |= situation.bit();
    }

    pub fn has(self, situation: Situation) -> bool {
        self.bits & situation.bit() != 0
    }

    pub fn and(self, other: Reached) -> Reached {
        Reached { bits: self.bits | other.bits }
    }

    /// The situations, in the order in which they are printed.
    pub fn iter(self) -> impl Iterator<Item = Situation> {
        Situation::ALL.into_iter().filter(move |situation| self.has(*situation))
    }
}

impl FromIterator<Situation> for Reached {
    fn from_iter<I: IntoIterator<Item = Situation>>(situations: I) -> Reached {
        let mut reached = Reached::default();
        situations.into_iter().for_each(|situation| reached.add(situation));
        reached
    }
}

impl Serialize for Reached {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        to.collect_seq(self.iter())
    }
}

impl<'de> Deserialize<'de> for Reached {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Reached, D::Error> {
        Ok(Vec::<Situation>::deserialize(from)?.into_iter().collect())
    }
}

#[cfg(test)]
mod tests;
