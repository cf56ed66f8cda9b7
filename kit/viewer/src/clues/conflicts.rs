//! Finds a leader that does not go back to earlier entries when a follower lacks them.

use super::{Clue, ClueId, LONG, seconds};
use std::collections::BTreeMap;
use std::time::Duration;
use trace::file::Header;
use trace::{Append, Call, Event, Fact, What};

/// After a refusal, the leader's threads may still send a few messages that they had already
/// prepared.
const AGAIN: usize = 5;

/// A leader and a follower.
type Way = (usize, usize);

/// The refusals after which the leaders have not gone back yet.
#[derive(Default)]
pub(super) struct Conflicts {
    refused: BTreeMap<Way, Refused>,
    /// The last call in which a leader went back, or which matched. The refusal of an earlier call
    /// is out of date.
    settled: BTreeMap<Way, u64>,
}

/// The refusal of a follower that lacks an entry.
struct Refused {
    term: u64,
    /// The index of that entry.
    previous: u64,
    since: Duration,
    /// When the leader last sent a request that follows on from this entry or a later one.
    last: Duration,
    /// How often the leader has done so.
    again: usize,
}

impl Conflicts {
    pub(super) fn see(&mut self, event: &Event) {
        match &event.what {
            What::Sent { call } => self.sent(call, event.at),
            What::Delivered { call, fact: Some(Fact::Appended { term, matched }) } => {
                self.told(call, (*term, *matched), event.at);
            }
            _ => {}
        }
    }

    fn sent(&mut self, call: &Call, at: Duration) {
        let Some(way) = way(call) else { return };
        // A snapshot replaces what the follower lacks.
        if let Some(Fact::InstallSnapshot { .. }) = call.fact {
            self.settle(way, call);
        }
        let Some((term, previous)) = append(call) else { return };
        let Some(refused) = self.refused.get_mut(&way) else { return };
        if term == refused.term && previous >= refused.previous {
            (refused.again, refused.last) = (refused.again + 1, at);
        } else {
            self.settle(way, call);
        }
    }

    fn told(&mut self, call: &Call, (replied, matched): (u64, bool), at: Duration) {
        let (Some(way), Some((term, previous))) = (way(call), append(call)) else { return };
        let is_late = self.settled.get(&way).is_some_and(|settled| call.number < *settled);
        if matched {
            self.settle(way, call);
        } else if replied == term && !is_late {
            let refused = Refused { term, previous, since: at, last: at, again: 0 };
            self.refused.entry(way).or_insert(refused);
        }
    }

    fn settle(&mut self, way: Way, call: &Call) {
        self.refused.remove(&way);
        let settled = self.settled.entry(way).or_default();
        *settled = call.number.max(*settled);
    }

    pub(super) fn clue(&self, leader: usize, header: &Header) -> Option<Clue> {
        let stays = |((by, _), refused): &(&Way, &Refused)| {
            let lasts = refused.last.saturating_sub(refused.since);
            *by == leader && refused.again >= AGAIN && lasts >= LONG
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
                refused.again,
            ),
        ))
    }
}

fn way(call: &Call) -> Option<Way> {
    Some((call.sender()?.server, call.to?))
}

/// The term of an AppendEntries, and the index of its previous entry.
fn append(call: &Call) -> Option<(u64, u64)> {
    Append::of_call(call).map(|append| (append.term, append.previous_index))
}
