//! Finds a leader that does not go back to earlier entries when a follower lacks them.

use super::{Clue, ClueId, MIN_STANDSTILL, seconds};
use std::collections::BTreeMap;
use std::time::Duration;
use trace::file::Header;
use trace::{Append, Call, Event, EventKind, Fact};

/// After a refusal, the leader's threads may still send a few messages that they had already
/// prepared.
const MIN_REPEATS: usize = 5;

/// A leader and a follower.
type LeaderAndFollower = (usize, usize);

/// The refusals after which the leaders have not gone back yet.
#[derive(Default)]
pub(super) struct Conflicts {
    refused: BTreeMap<LeaderAndFollower, UnansweredRefusal>,
    /// The last call in which a leader went back, or which matched. The refusal of an earlier call
    /// is out of date.
    settled: BTreeMap<LeaderAndFollower, u64>,
}

/// The refusal of a follower that lacks an entry.
struct UnansweredRefusal {
    term: u64,
    /// The index of that entry.
    previous: u64,
    since: Duration,
    /// When the leader last sent a request that follows on from this entry or a later one.
    last: Duration,
    /// How often the leader has done so.
    repeats: usize,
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
        }
        let Some((term, previous)) = append(call) else { return };
        let Some(refused) = self.refused.get_mut(&way) else { return };
        if term == refused.term && previous >= refused.previous {
            (refused.repeats, refused.last) = (refused.repeats + 1, at);
        } else {
            self.settle(way, call);
        }
    }

    fn on_reply(&mut self, call: &Call, (replied, matched): (u64, bool), at: Duration) {
        let (Some(way), Some((term, previous))) = (leader_and_follower(call), append(call)) else {
            return;
        };
        let is_late = self.settled.get(&way).is_some_and(|settled| call.number < *settled);
        if matched {
            self.settle(way, call);
        } else if replied == term && !is_late {
            let refused = UnansweredRefusal { term, previous, since: at, last: at, repeats: 0 };
            self.refused.entry(way).or_insert(refused);
        }
    }

    fn settle(&mut self, way: LeaderAndFollower, call: &Call) {
        self.refused.remove(&way);
        let settled = self.settled.entry(way).or_default();
        *settled = call.number.max(*settled);
    }

    pub(super) fn clue(&self, leader: usize, header: &Header) -> Option<Clue> {
        let stays = |((by, _), refused): &(&LeaderAndFollower, &UnansweredRefusal)| {
            let lasts = refused.last.saturating_sub(refused.since);
            *by == leader && refused.repeats >= MIN_REPEATS && lasts >= MIN_STANDSTILL
        };
        let ((_, follower), refused) = self.refused.iter().find(stays)?;
        let (leader, follower) = (header.server_name(leader), header.server_name(*follower));
        Some(Clue::new(
            ClueId::NextIndexStuck,
            format!(
                "{follower} told {leader} at {} that it lacks entry {}, but {leader} \
             has not gone back in the {} messages that it has sent {follower} since: does \
             nextIndex decrease? (5.3)",
                seconds(refused.since),
                refused.previous,
                refused.repeats,
            ),
        ))
    }
}

fn leader_and_follower(call: &Call) -> Option<LeaderAndFollower> {
    Some((call.sender()?.server, call.to?))
}

/// The term of an AppendEntries, and the index of its previous entry.
fn append(call: &Call) -> Option<(u64, u64)> {
    Append::of_call(call).map(|append| (append.term, append.previous_index))
}
