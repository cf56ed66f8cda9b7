//! Counts the calls of one RPC between two parties, and says what most of them have in common.

use crate::habits::Site;
use crate::habits::callers::Uses;
use course::SortedMap;
use labrt::observer;
use labrt::time::Duration;
use std::ops::Range;
use trace::{Call, Fact};

/// A request that follows a reply within this time counts as a reaction to the reply.
const AT_ONCE: Duration = Duration::from_millis(1);

/// A Raft that needs at most this many calls per call with a new entry only keeps up with its
/// commands. It may send a second call for the new commit index.
const CALLS_PER_NEW_ENTRY: u64 = 3;

/// The calls of one RPC from one sender to one receiver.
#[derive(Default)]
pub(super) struct Flow {
    /// The names of the sender and the receiver.
    pub(super) names: (String, String),
    pub(super) is_between_peers: bool,
    /// The numbers of the servers in the receiver's group.
    pub(super) receivers_group: Range<usize>,
    pub(super) calls: u64,
    pub(super) calls_by_line: SortedMap<Site, Uses>,
    /// The calls that followed a reply at once.
    pub(super) reactions: u64,
    /// The largest term or index in any request, and the reactions since it first appeared.
    pub(super) largest: u64,
    pub(super) repeats: u64,
    /// The last index of any entry that was sent, and the calls that have raised it.
    pub(super) last_entry: u64,
    pub(super) calls_with_new_entries: u64,
    pub(super) refusals: u64,
    pub(super) heartbeats: u64,
    pub(super) asks_for_votes: bool,
    pub(super) last_reply: Option<Duration>,
    pub(super) last_heartbeat: Option<Duration>,
    /// How often each number of whole milliseconds has passed between two heartbeats.
    pub(super) heartbeat_gaps: SortedMap<u128, u64>,
}

impl Flow {
    pub(super) fn count(&mut self, call: &Call, at: Duration) {
        self.calls += 1;
        self.asks_for_votes |= matches!(call.fact, Some(Fact::RequestVote { .. }));
        if let Some(site) = observer::operation_site() {
            self.calls_by_line.entry(site).or_default().add(site);
        }
        let is_reaction = self.last_reply.is_some_and(|reply| at < reply + AT_ONCE);
        self.reactions += u64::from(is_reaction);
        match call.fact.as_ref().map(Fact::largest) {
            None | Some(0) => {}
            Some(largest) if largest > self.largest => {
                self.largest = largest;
                self.repeats = 0;
            }
            Some(_) => self.repeats += u64::from(is_reaction),
        }
        match &call.fact {
            Some(Fact::AppendEntries { entry_terms, .. }) if entry_terms.is_empty() => {
                self.count_heartbeat(at);
            }
            Some(Fact::AppendEntries { previous_index, entry_terms, .. }) => {
                let last = previous_index.saturating_add(entry_terms.len());
                self.calls_with_new_entries += u64::from(last > self.last_entry);
                self.last_entry = self.last_entry.max(last);
            }
            _ => {}
        }
    }

    fn count_heartbeat(&mut self, at: Duration) {
        self.heartbeats += 1;
        if let Some(last) = self.last_heartbeat.replace(at) {
            *self.heartbeat_gaps.entry(at.saturating_sub(last).as_millis()).or_default() += 1;
        }
    }

    /// Whether these are calls of Raft that new entries account for.
    pub(super) fn keeps_up_with_entries(&self) -> bool {
        self.calls <= self.calls_with_new_entries * CALLS_PER_NEW_ENTRY
    }

    /// The median gap between heartbeats, if most calls were heartbeats.
    pub(super) fn usual_gap(&self) -> Option<String> {
        let mut so_far = 0;
        let (millis, _) = self.heartbeat_gaps.iter().find(|(_, count)| {
            so_far += **count;
            so_far >= self.heartbeats / 2
        })?;
        let gap = if *millis == 0 { "under 1".to_owned() } else { millis.to_string() };
        (self.heartbeats > self.calls / 2)
            .then(|| format!(" The usual gap between its heartbeats was {gap} ms."))
    }

    /// The line that has made most of the calls.
    pub(super) fn busiest_line(&self) -> Option<(&Site, &Uses)> {
        self.calls_by_line.iter().max_by_key(|(_, uses)| uses.count)
    }

    /// What most of the calls have in common. Refusals have many causes, which the clues list.
    pub(super) fn advice(&self) -> &'static str {
        let most = |count: u64| count > self.calls / 2;
        match (most(self.refusals), most(self.reactions), most(self.heartbeats)) {
            _ if !self.is_between_peers => " Does it send them without a pause?",
            _ if self.asks_for_votes => {
                " Does a new election reset the timer, and is each peer asked only once?"
            }
            (true, ..) => " Most were refused.",
            (_, true, true) => " Most had no entries: does each reply trigger the next request?",
            (_, true, false) => " Does each reply trigger the next request, without a pause?",
            (_, false, true) => " Most were heartbeats: about 10 per second are enough.",
            (_, false, false) => "",
        }
    }
}
