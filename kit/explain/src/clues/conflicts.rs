//! Finds a follower that keeps refusing the leader's entries, and which of the two is at fault.

use super::{LeaderAndFollower, Repeats, fitting, leader_and_follower};
use crate::{Finding, Sentence, sentence};
use course::SortedMap;
use std::time::Duration;
use trace::{Append, Call, Entries as _, Event, EventKind, Fact};
use viewer::ClusterState;

/// A leader that skips whole terms finds the matching entry after fewer refusals than this.
const MANY_REFUSALS: usize = 15;

/// The refusals that no acceptance has followed yet.
#[derive(Default)]
pub(super) struct Conflicts {
    refused: SortedMap<LeaderAndFollower, UnansweredRefusal>,
    /// The last call in which a leader went back, or which matched. The refusal of an earlier call
    /// is out of date.
    settled: SortedMap<LeaderAndFollower, u64>,
    searches: SortedMap<LeaderAndFollower, Search>,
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

    pub(super) fn clue(&self, leader: usize, cluster: &ClusterState) -> Option<Finding> {
        let (term, header) = (cluster.servers[leader].term, &cluster.header);
        (0..header.servers).find_map(|follower| {
            let names = [leader, follower].map(|server| header.server_name(server));
            let known = &cluster.servers[leader];
            let has_snapshot = known.saved.1 > 0;
            let refused = self.refused.get(&(leader, follower)).filter(|it| it.term == term);
            let search = self.searches.get(&(leader, follower)).filter(|it| it.term == term);
            // A leader need not go back behind what the follower has acknowledged.
            let refused = refused.filter(|it| it.previous > known.matched[follower]);
            let refused = refused.filter(|it| it.repeats.is_standstill());
            refused
                .map(|it| {
                    it.clue(
                        &names,
                        (has_snapshot, self.has_gone_back),
                        &cluster.servers[follower].log,
                    )
                })
                .or_else(|| search?.clue(&names))
        })
    }
}

impl UnansweredRefusal {
    fn clue(
        &self,
        [leader, follower]: &[String; 2],
        (has_snapshot, has_gone_back): (bool, bool),
        followers_log: &trace::Log,
    ) -> Finding {
        let previous = self.previous;
        let Repeats { since, count, .. } = self.repeats;
        if self.previous_term == 0 {
            let seen = sentence!("previous-term-zero", leader, follower, previous, since);
            let mistakes = ["previous-entry-wrong", "snapshot-term-not-used"];
            return Finding::clue("next-index-stuck", seen, mistakes);
        }
        let mismatch = self.mismatch(followers_log);
        let seen = sentence!("has-not-gone-back", follower, leader, since, mismatch, count);
        let mistakes = fitting([
            // Other refusals did decrease nextIndex, so this one is probably a special case.
            (has_gone_back, "conflict-index-too-high"),
            (true, "next-index-not-lowered"),
            (true, "conflict-index-too-high"),
            (true, "match-index-not-reset"),
            (true, "match-index-too-high"),
            (has_snapshot, "snapshot-not-sent"),
        ]);
        Finding::clue("next-index-stuck", seen, mistakes)
    }

    /// Says how the follower's log differs at the refused entry.
    fn mismatch(&self, followers_log: &trace::Log) -> Sentence {
        let index = self.previous;
        match followers_log.term_at(index) {
            Some(term) if term != self.previous_term => {
                sentence!("entry-has-other-term", index, term, wanted = self.previous_term)
            }
            _ => sentence!("lacks-entry", index),
        }
    }
}

impl Search {
    fn add(&mut self, previous: u64, at: Duration) {
        self.refusals.add(at);
        (self.highest, self.lowest) = (self.highest.max(previous), self.lowest.min(previous));
    }

    fn clue(&self, [leader, follower]: &[String; 2]) -> Option<Finding> {
        let Search { refusals: Repeats { since, count, .. }, highest, lowest, .. } = *self;
        if count < MANY_REFUSALS || !self.refusals.is_standstill() {
            return None;
        }
        let seen = sentence!("refuses-all", follower, count, leader, since, highest, lowest);
        let mistakes = ["backs-up-slowly", "waits-for-heartbeat", "matching-entry-refused"];
        Some(Finding::clue("conflict-not-resolved", seen, mistakes))
    }
}

/// The term of an AppendEntries, and the index of its previous entry.
fn append(call: &Call) -> Option<(u64, u64)> {
    Append::of_call(call).map(|append| (append.term, append.previous_index))
}
