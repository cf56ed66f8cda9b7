//! Needless elections: a follower starts an election although it hears from its leader (5.2).
//!
//! An election is needless if the leader's next message was not due yet: less time has passed since
//! the last message than between the last two, and less than [`HEARTBEAT_INTERVAL`]. An election
//! timer that every message resets cannot have expired by then, unless its timeout is shorter than
//! that. The measured time begins when a message arrives, which is before the timer is reset. It
//! ends when the candidate asks for a vote, which is after the timer has expired. So it is never
//! too short, no matter how long the threads are delayed.
//!
//! A refusal in the request's term counts as a message from the leader, whatever its reason. The
//! server has heard from its leader all the same, which is all that this check concludes.
//!
//! A leader may ask a follower to start an election, to transfer its leadership (dissertation,
//! 3.10). So no election is needless once the leader has sent the follower a request that is not in
//! the paper.
//!
//! This breaks no safety rule, so no graded test fails because of it. A candidate that checks its
//! timer in one step and starts its election in another may do this by accident, so a few needless
//! elections mean nothing.

use course::{SortedMap, SortedSet};
use std::time::Duration;
use trace::{Call, Event, EventKind, Fact, Incarnation};

/// The course allows a leader about ten heartbeats per second, so no election timeout is shorter
/// than this.
const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);

/// The smallest number of needless elections that is reported. Fewer may be accidents.
const MIN_REPORTED: usize = 3;

/// Counts the needless elections of a cluster.
#[derive(Debug, Default)]
pub struct NeedlessElections {
    /// When the requests that are being handled arrived, by the number of the arrival.
    arrival_times: SortedMap<u64, Duration>,
    /// What each server has heard from its leader.
    contact: SortedMap<usize, LeaderContact>,
    /// The server that started each needless election.
    candidates: Vec<usize>,
}

/// The messages of one leader that a server has accepted.
#[derive(Debug)]
struct LeaderContact {
    term: u64,
    leader: Option<Incarnation>,
    /// Whether the leader may have asked the server to start an election.
    may_be_successor: bool,
    last: Duration,
    /// The time between the last two messages.
    last_interval: Duration,
}

impl NeedlessElections {
    /// Handles the next event of the stream.
    pub fn see(&mut self, event: &Event) {
        match &event.what {
            EventKind::Arrived { call, arrival, at_server } => match call.fact {
                Some(Fact::AppendEntries { .. }) => {
                    self.arrival_times.insert(*arrival, event.at);
                }
                None | Some(Fact::Other) => self.on_other_request(at_server.server, call),
                Some(_) => {}
            },
            EventKind::Answered { call, arrival, by, fact, .. } => {
                let arrival_times = self.arrival_times.remove(arrival);
                let (Some(request), Some(reply), Some(at)) = (&call.fact, fact, arrival_times)
                else {
                    return;
                };
                // A server that refuses a stale message replies with a later term.
                let is_accepted = matches!(reply, Fact::Appended { matched: true, .. });
                if is_accepted || reply.term() == request.term() {
                    self.on_leader_message(by.server, call.sender(), request.term(), at);
                }
            }
            EventKind::Sent { call, .. } => {
                if let (Some(by), Some(Fact::RequestVote { term, .. })) =
                    (call.sender(), &call.fact)
                {
                    self.on_candidacy(by.server, *term, event.at);
                }
            }
            EventKind::Crashed { server } => drop(self.contact.remove(&server.server)),
            _ => {}
        }
    }

    fn on_other_request(&mut self, server: usize, call: &Call) {
        if let Some(contact) = self.contact.get_mut(&server) {
            contact.may_be_successor |= contact.leader == call.sender();
        }
    }

    fn on_leader_message(
        &mut self,
        server: usize,
        leader: Option<Incarnation>,
        term: u64,
        at: Duration,
    ) {
        match self.contact.get_mut(&server) {
            Some(contact) if term < contact.term || at < contact.last => {}
            Some(contact) if term == contact.term => {
                contact.last_interval = at - contact.last;
                contact.last = at;
            }
            _ => {
                let contact = LeaderContact {
                    term,
                    leader,
                    may_be_successor: false,
                    last: at,
                    last_interval: Duration::ZERO,
                };
                self.contact.insert(server, contact);
            }
        }
    }

    fn on_candidacy(&mut self, server: usize, term: u64, at: Duration) {
        // A request for the leader's term or an earlier one was sent late.
        if self.contact.get(&server).is_some_and(|contact| term > contact.term)
            && let Some(contact) = self.contact.remove(&server)
            && !contact.may_be_successor
            && at.saturating_sub(contact.last) < contact.last_interval.min(HEARTBEAT_INTERVAL)
        {
            self.candidates.push(server);
        }
    }

    /// Returns the server that started each needless election, or `None` if there are so few that
    /// they may be accidents.
    pub fn reported_candidates(&self) -> Option<&[usize]> {
        (self.candidates.len() >= MIN_REPORTED).then_some(&self.candidates)
    }

    /// Returns "S0 S2 started 7 elections although ...", or `None` if there are so few that they
    /// may be accidents.
    pub fn in_words(&self) -> Option<String> {
        let servers: SortedSet<usize> = self.candidates.iter().copied().collect();
        let servers: Vec<String> = servers.iter().map(|server| format!("S{server}")).collect();
        (self.candidates.len() >= MIN_REPORTED).then(|| {
            format!(
                "{} started {} elections although they had just heard from their leader: does each \
                 of its messages reset the election timer? (5.2)",
                servers.join(" "),
                self.candidates.len()
            )
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_election_that_the_leader_may_have_asked_for_is_not_needless() {
        for (request, needless) in [
            ("S0 -> S1 other arrived", 0),
            ("S0 -> S1 Raft.TimeoutNow arrived", 0),
            ("S2 -> S1 other arrived", 1),
            ("S0 -> S2 other arrived", 1),
        ] {
            let heartbeat = "S0 -> S1 AppendEntries t1 matched";
            let trace = trace_text::trace(&format!(
                "{heartbeat}\n{request}\nat 100\n{heartbeat}\nS1 -> S2 RequestVote t2"
            ));
            let mut elections = NeedlessElections::default();
            trace.events.iter().for_each(|event| elections.see(event));
            assert_eq!(elections.candidates.len(), needless, "{request}");
        }
    }

    /// The tests of the viewer's clues check which elections count as needless.
    #[test]
    fn a_few_may_be_a_slip() {
        let mut elections = NeedlessElections { candidates: vec![0, 2], ..Default::default() };
        assert_eq!(elections.in_words(), None);
        elections.candidates.push(0);
        assert!(elections.in_words().expect("a clue").starts_with("S0 S2 started 3 elections"));
    }
}
