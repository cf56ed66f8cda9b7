//! Measures the solution's own pace from the events, and wakes the player when something happens
//! that it may be waiting for.
//!
//! The pace only scales the waits and delays of a scenario. No verdict depends on it, except that a
//! slower heartbeat allows more time for progress.

use harness::ServerGroup;
use labrt::record::{Mutex, MutexGuard};
use labrt::sync::ReplySlot;
use labrt::time::Duration;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;
use trace::{Call, Event, EventKind, Fact, Reaction, Watcher};

/// The range of the election timeout. It is the first value until a server has timed out.
const TIMEOUTS: Range<Duration> = Duration::from_millis(300)..Duration::from_secs(3);

/// The course allows ten heartbeats per second, and most solutions send that many.
const COURSE_HEARTBEAT: Duration = Duration::from_millis(100);

const SHORTEST_HEARTBEAT: Duration = Duration::from_millis(20);

/// The heartbeat interval is the median of this many measurements.
const HEARTBEAT_SAMPLES: usize = 5;

/// A handle on the measurements. Its lock is held while an event is recorded.
#[derive(Clone)]
pub(crate) struct Pace {
    measured: Arc<Mutex<Measured>>,
    /// Filled when a server may have changed its role, has crashed, or has answered a client.
    pub(crate) wakeup: Arc<ReplySlot<()>>,
}

#[derive(Default)]
struct Measured {
    /// The numbers of each group's servers in the events.
    groups: Vec<Range<usize>>,
    /// When a server first sent a request to its own group.
    first_timeout: Option<Duration>,
    heartbeat_gaps: Vec<Duration>,
    /// The last heartbeat on each link, with the time at which it was answered.
    last_heartbeats: BTreeMap<(usize, usize), (Fact, Duration)>,
    /// The latest term in which each server has asked for votes, or which it has reported.
    terms: BTreeMap<usize, u64>,
}

impl Pace {
    /// Starts measuring. No server may have timed out yet.
    pub(crate) fn measure(groups: &[ServerGroup]) -> Pace {
        let numbers = groups.iter().map(ServerGroup::numbers_in_events).collect();
        let measured = Arc::new(Mutex::new(Measured { groups: numbers, ..Measured::default() }));
        let pace = Pace { measured, wakeup: Arc::new(ReplySlot::empty()) };
        groups[0].testbed().events().stream().watch(pace.clone());
        pace
    }

    /// A typical election timeout. The first server to time out has drawn a short one, so this is
    /// 1.5 times as long.
    pub(crate) fn timeout(&self) -> Duration {
        let first = self.lock().first_timeout.unwrap_or_default();
        (first * 3 / 2).clamp(TIMEOUTS.start, TIMEOUTS.end)
    }

    /// The longest that the election timeout may be, as far as is known.
    pub(crate) fn longest_timeout(&self) -> Duration {
        if self.is_measured() { self.timeout() } else { TIMEOUTS.end }
    }

    /// Whether a server has timed out yet.
    pub(crate) fn is_measured(&self) -> bool {
        self.lock().first_timeout.is_some()
    }

    /// The time between two heartbeats, or a guess until there have been two.
    pub(crate) fn heartbeat(&self) -> Duration {
        let (timeout, measured) = (self.timeout(), self.lock());
        let median = measured.heartbeat_gaps.get(measured.heartbeat_gaps.len() / 2);
        median
            .map_or(COURSE_HEARTBEAT.min(timeout / 4), |gap| *gap)
            .clamp(SHORTEST_HEARTBEAT, timeout / 2)
    }

    /// A number that grows whenever one of these servers starts an election.
    pub(crate) fn election_count(&self, servers: Range<usize>) -> u64 {
        self.lock().terms.range(servers).map(|(_, term)| term).sum()
    }

    fn lock(&self) -> MutexGuard<'_, Measured> {
        self.measured.lock()
    }
}

impl Watcher for Pace {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        let wakes = match &event.what {
            EventKind::Sent { call, .. } => self.lock().see_request(call, event.at),
            EventKind::Delivered { fact: Some(Fact::Vote { granted, .. }), .. } => *granted,
            EventKind::Delivered {
                call, fact: Some(Fact::Appended { matched: true, .. }), ..
            } => {
                self.lock().see_acknowledgement(call, event.at);
                false
            }
            EventKind::Said { server, term, .. } => {
                self.lock().raise_term(server.server, *term);
                true
            }
            EventKind::Crashed { .. } | EventKind::Returned { .. } => true,
            _ => false,
        };
        if wakes {
            self.wakeup.put(());
        }
        None
    }
}

impl Measured {
    /// Returns whether the request begins an election.
    fn see_request(&mut self, call: &Call, at: Duration) -> bool {
        let Some((from, to)) = link_of(call) else { return false };
        if self.groups.iter().any(|group| group.contains(&from) && group.contains(&to)) {
            self.first_timeout.get_or_insert(at);
        }
        // Nothing has changed between two equal requests, so the timer sent the second.
        if let Some((last, answered_at)) = self.last_heartbeats.remove(&(from, to))
            && call.fact.as_ref() == Some(&last)
        {
            self.heartbeat_gaps.push(at - answered_at);
            self.heartbeat_gaps.sort_unstable();
        }
        matches!(call.fact, Some(Fact::RequestVote { term, .. }) if self.raise_term(from, term))
    }

    fn see_acknowledgement(&mut self, call: &Call, at: Duration) {
        if self.heartbeat_gaps.len() < HEARTBEAT_SAMPLES
            && let Some((link, fact)) = link_of(call).zip(call.fact.as_ref())
            && matches!(fact, Fact::AppendEntries { entry_terms, .. } if entry_terms.is_empty())
        {
            self.last_heartbeats.insert(link, (fact.clone(), at));
        }
    }

    /// Returns whether the term is new for this server.
    fn raise_term(&mut self, server: usize, term: u64) -> bool {
        let known = self.terms.entry(server).or_default();
        std::mem::replace(known, term.max(*known)) < term
    }
}

/// The numbers of the sender and the receiver, if both are servers.
fn link_of(call: &Call) -> Option<(usize, usize)> {
    Some((call.sender()?.server, call.to?))
}
