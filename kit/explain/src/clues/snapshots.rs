//! Finds a snapshot that was answered, but did not bring the follower forward.

use super::{LeaderAndFollower, Repeats, fitting, leader_and_follower};
use crate::{Finding, sentence};
use course::SortedMap;
use trace::{Append, Entries as _, Event, EventKind, Fact};
use viewer::ClusterState;

/// The snapshots after which the followers have accepted no entries yet.
#[derive(Default)]
pub(super) struct Snapshots(SortedMap<LeaderAndFollower, AnsweredSnapshot>);

/// A snapshot whose reply has reached the leader, and what has happened since.
struct AnsweredSnapshot {
    term: u64,
    last_index: u64,
    /// The follower's refusals of requests that follow on from the snapshot's last entry.
    refusals: Repeats,
    /// The leader's further messages with the same snapshot.
    sent_again: Repeats,
}

impl Snapshots {
    pub(super) fn see(&mut self, event: &Event) {
        let Some(call) = event.what.call() else { return };
        let (Some(way), Some(request)) = (leader_and_follower(call), &call.fact) else { return };
        let known = self.0.get_mut(&way).filter(|known| known.term == request.term());
        match (&event.what, request, known) {
            (EventKind::Sent { .. }, Fact::InstallSnapshot { last_index, .. }, Some(known))
                if *last_index == known.last_index =>
            {
                known.sent_again.add(event.at);
            }
            (
                EventKind::Delivered { fact: Some(reply), .. },
                &Fact::InstallSnapshot { term, last_index, .. },
                known,
            ) if reply.term() <= term => {
                let none = Repeats::none_since(event.at);
                let (refusals, sent_again) = match known {
                    Some(known) if known.last_index >= last_index => return,
                    // The follower may ignore one snapshot after another.
                    Some(known) => (known.refusals, none),
                    None => (none, none),
                };
                self.0.insert(way, AnsweredSnapshot { term, last_index, refusals, sent_again });
            }
            (
                EventKind::Delivered { fact: Some(Fact::Appended { term, matched }), .. },
                _,
                Some(known),
            ) => {
                let Some(append) = Append::of(request) else { return };
                if *matched && append.last() >= known.last_index {
                    self.0.remove(&way);
                } else if *term == known.term && append.previous_index == known.last_index {
                    known.refusals.add(event.at);
                }
            }
            _ => {}
        }
    }

    pub(super) fn clue(&self, leader: usize, cluster: &ClusterState) -> Option<Finding> {
        let (term, header) = (cluster.servers[leader].term, &cluster.header);
        let mut own = self.0.iter().filter(|((by, _), it)| *by == leader && it.term == term);
        own.find_map(|((_, follower), snapshot)| {
            let is_applied = cluster.servers[*follower].applied >= snapshot.last_index;
            snapshot.clue([leader, *follower].map(|it| header.server_name(it)), is_applied)
        })
    }
}

impl AnsweredSnapshot {
    /// `is_applied` says whether the follower's service is known to have received the snapshot.
    fn clue(&self, [leader, follower]: [String; 2], is_applied: bool) -> Option<Finding> {
        let index = self.last_index;
        if self.refusals.is_standstill() {
            let Repeats { count, since, .. } = self.refusals;
            let seen = sentence!("snapshot-without-effect", follower, leader, index, count, since);
            let mistakes = fitting([
                (!is_applied, "snapshot-ignored"),
                (true, "snapshot-term-not-recorded"),
                (true, "snapshot-term-not-used"),
            ]);
            return Some(Finding::clue("snapshot-without-effect", seen, mistakes));
        }
        if self.refusals.count > 0 || !self.sent_again.is_standstill() {
            return None;
        }
        let Repeats { count, since, .. } = self.sent_again;
        let seen = sentence!("snapshot-sent-again", follower, leader, index, count, since);
        Some(Finding::clue("snapshot-sent-again", seen, ["snapshot-sent-forever"]))
    }
}
