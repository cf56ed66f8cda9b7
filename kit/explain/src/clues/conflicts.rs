//! Finds a follower that keeps refusing the leader's entries, and which of the two is at fault.

use super::{Clue, ClueId, LeaderAndFollower, Repeats, leader_and_follower, seconds};
use crate::cluster::ClusterState;
use std::collections::BTreeMap;
use std::time::Duration;
use trace::{Append, Call, Entries as _, Event, EventKind, Fact};

/// A leader that skips whole terms finds the matching entry after fewer refusals than this.
const MANY_REFUSALS: usize = 15;

/// The refusals that no acceptance has followed yet.
#[derive(Default)]
pub(super) struct Conflicts {
    refused: BTreeMap<LeaderAndFollower, UnansweredRefusal>,
    /// The last call in which a leader went back, or which matched. The refusal of an earlier call
    /// is out of date.
    settled: BTreeMap<LeaderAndFollower, u64>,
    searches: BTreeMap<LeaderAndFollower, Search>,
    /// Whether any leader has gone back after a refusal.
    has_gone_back: bool,
}

/// A refusal after which the leader has not gone back yet.
struct UnansweredRefusal {
    term: u64,
    /// The index of the entry that the follower lacks.
    previous: u64,
    /// The term that the leader gives for that entry.
    previous_term: u64,
    /// The requests that follow on from this entry or a later one.
    repeats: Repeats,
}

/// The refusals of one term since the follower last accepted anything.
struct Search {
    term: u64,
    refusals: Repeats,
    /// The highest and the lowest prevLogIndex that the follower has refused.
    highest: u64,
    lowest: u64,
}

impl Conflicts {
    pub(super) fn see(&mut self, event: &Event) {
        match &event.what {
            EventKind::Sent { call } => self.on_sent(call, event.at),
            EventKind::Delivered { call, fact: Some(Fact::Appended { term, matched }) } => {
                self.on_reply(call, (*term, *matched), event.at);
            }
            _ => {}
        }
    }

    fn on_sent(&mut self, call: &Call, at: Duration) {
        let Some(way) = leader_and_follower(call) else { return };
        // A snapshot replaces what the follower lacks.
        if let Some(Fact::InstallSnapshot { .. }) = call.fact {
            self.settle(way, call);
            self.searches.remove(&way);
        }
        let Some((term, previous)) = append(call) else { return };
        let Some(refused) = self.refused.get_mut(&way) else { return };
        if term == refused.term && previous >= refused.previous {
            refused.repeats.add(at);
        } else {
            self.has_gone_back |= term == refused.term;
            self.settle(way, call);
        }
    }

    fn on_reply(&mut self, call: &Call, (replied, matched): (u64, bool), at: Duration) {
        let (Some(way), Some((term, previous))) = (leader_and_follower(call), append(call)) else {
            return;
        };
        if matched {
            self.settle(way, call);
            self.searches.remove(&way);
        } else if replied == term {
            let repeats = Repeats::none_since(at);
            if self.settled.get(&way).is_none_or(|settled| call.number >= *settled) {
                let previous_term = Append::of_call(call).map_or(0, |it| it.previous_term);
                let refusal = UnansweredRefusal { term, previous, previous_term, repeats };
                self.refused.entry(way).or_insert(refusal);
            }
            let (highest, lowest) = (previous, previous);
            let first = || Search { term, refusals: repeats, highest, lowest };
            let search = self.searches.entry(way).or_insert_with(first);
            if search.term < term {
                *search = first();
            }
            search.add(previous, at);
        }
    }

    fn settle(&mut self, way: LeaderAndFollower, call: &Call) {
        self.refused.remove(&way);
        let settled = self.settled.entry(way).or_default();
        *settled = call.number.max(*settled);
    }

    pub(super) fn clue(&self, leader: usize, cluster: &ClusterState) -> Option<Clue> {
        let (term, header) = (cluster.servers[leader].term, &cluster.header);
        (0..header.servers).find_map(|follower| {
            let names = [leader, follower].map(|server| header.server_name(server));
            let known = &cluster.servers[leader];
            let (acknowledged, has_snapshot) = (known.matched[follower], known.saved.1 > 0);
            let refused = self.refused.get(&(leader, follower)).filter(|it| it.term == term);
            let search = self.searches.get(&(leader, follower)).filter(|it| it.term == term);
            let refused = refused.filter(|it| it.repeats.is_standstill());
            refused
                .map(|it| {
                    it.clue(
                        &names,
                        acknowledged,
                        (has_snapshot, self.has_gone_back),
                        &cluster.servers[follower].log,
                    )
                })
                .or_else(|| search?.clue(&names))
        })
    }
}

impl UnansweredRefusal {
    /// `acknowledged` is the last index that the follower has acknowledged to this leader.
    fn clue(
        &self,
        [leader, follower]: &[String; 2],
        acknowledged: u64,
        (has_snapshot, has_gone_back): (bool, bool),
        followers_log: &trace::Log,
    ) -> Clue {
        let (previous, since, count) =
            (self.previous, seconds(self.repeats.since), self.repeats.count);
        let check = "its check of prevLogIndex and prevLogTerm is wrong (AppendEntries 2)";
        if previous == 0 {
            let seen = format!(
                "{follower} has refused prevLogIndex 0 since {since}, although every log matches \
                 there"
            );
            let term = "the leader sends a wrong prevLogTerm for index 0";
            return Clue::with_causes(ClueId::MatchingEntryRefused, &seen, &[check, term]);
        }
        if self.previous_term == 0 {
            let seen = format!(
                "{leader} has sent {follower} prevLogIndex {previous} with prevLogTerm 0 since \
                 {since}, but no entry has term 0"
            );
            let causes = [
                "prevLogIndex is not nextIndex - 1",
                "prevLogTerm is not the term of that entry, or of the snapshot that ends there",
            ];
            return Clue::with_causes(ClueId::NextIndexStuck, &seen, &causes);
        }
        if previous <= acknowledged {
            let seen = format!(
                "{follower} acknowledged entry {acknowledged} to {leader}, but has refused \
                 prevLogIndex {previous} since {since}"
            );
            let causes = [
                "it truncated its log without a conflict, or stored entries at the wrong index",
                "it releases the lock between checking and changing its log",
                "a restart or a snapshot lost the entry",
                check,
            ];
            return Clue::with_causes(ClueId::MatchingEntryRefused, &seen, &causes);
        }
        let (lacks, suggestion) = self.mismatch(followers_log);
        let seen = format!(
            "{follower} told {leader} at {since} that {lacks}, but {leader} has not gone back in \
             the {count} messages that it has sent {follower} since"
        );
        let mut causes = [
            "a refusal does not decrease nextIndex (5.3), or something raises it again",
            suggestion,
            "prevLogIndex is not nextIndex - 1",
            "the leader has discarded the earlier entries, and sends no snapshot",
        ];
        // Other refusals did decrease nextIndex, so this one is probably a special case.
        if has_gone_back {
            causes.swap(0, 1);
        }
        Clue::with_causes(ClueId::NextIndexStuck, &seen, &causes[..3 + usize::from(has_snapshot)])
    }

    /// Says how the follower's log differs at the refused entry, and which mistake fits that.
    fn mismatch(&self, followers_log: &trace::Log) -> (String, &'static str) {
        let previous = self.previous;
        match followers_log.term_at(previous) {
            Some(term) if term != self.previous_term => (
                format!(
                    "its entry {previous} has another term ({term}, not {})",
                    self.previous_term
                ),
                "for a conflicting term, the index that the follower suggests or the leader \
                 derives from it is too high (off by one?)",
            ),
            _ => (
                format!("it lacks entry {previous}"),
                "the index that the follower suggests, or matchIndex, is too high",
            ),
        }
    }
}

impl Search {
    fn add(&mut self, previous: u64, at: Duration) {
        self.refusals.add(at);
        (self.highest, self.lowest) = (self.highest.max(previous), self.lowest.min(previous));
    }

    fn clue(&self, [leader, follower]: &[String; 2]) -> Option<Clue> {
        let Search { refusals: Repeats { since, count, .. }, highest, lowest, .. } = self;
        if *count < MANY_REFUSALS || !self.refusals.is_standstill() {
            return None;
        }
        let seen = format!(
            "{follower} has refused all {count} AppendEntries of {leader} since {}, with \
             prevLogIndex from {highest} down to {lowest}",
            seconds(*since)
        );
        let causes = [
            "nextIndex goes back by too few entries per refusal (end of 5.3)",
            "the leader waits for the next heartbeat before it tries again",
            "the follower's check of prevLogIndex and prevLogTerm is wrong (AppendEntries 2)",
        ];
        Some(Clue::with_causes(ClueId::ConflictNotResolved, &seen, &causes))
    }
}

/// The term of an AppendEntries, and the index of its previous entry.
fn append(call: &Call) -> Option<(u64, u64)> {
    Append::of_call(call).map(|append| (append.term, append.previous_index))
}
