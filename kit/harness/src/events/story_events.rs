//! The events that the story of a service needs, on real threads. A stream keeps only its last
//! events, and a minute of retries pushes the beginning of a stall out of them.
//!
//! The events are kept in blocks, without Raft's routine. If there are too many blocks, the one
//! that is farthest from the beginning of every unfinished wait is dropped. So a stall keeps the
//! events before and after its beginning, however long it lasts.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::RangeInclusive;
// Off the record: only watchers take this lock during a run, and the stream orders them.
use std::sync::{Arc, Mutex};
use trace::{About, Call, Event, EventKind, Fact, LockStep, Reaction, ShardFact, Watcher};

#[cfg(test)]
mod tests;

/// A client that retries every 20 ms for a minute needs about 20 blocks.
const MAX_BLOCKS: usize = 32;

/// This many of the newest blocks always stay, because they show what repeats.
const NEWEST_BLOCKS: usize = 8;

/// A block is full at about 1,000 events, or earlier if their texts are long.
const BLOCK_BYTES: usize = 512 << 10;

/// The memory of an event and its call without their texts, rounded up.
const EVENT_BYTES: usize = 504;

/// This many events with lasting effects outlive their blocks.
const MAX_LASTING: usize = 5_000;

/// Watches a stream. Clones share the kept events.
#[derive(Clone, Default)]
pub(super) struct StoryEvents(Arc<Mutex<Blocks>>);

#[derive(Default)]
pub(super) struct Kept {
    /// The events by their numbers.
    pub(super) events: BTreeMap<u64, Event>,
    /// The ranges of events in which only routine is missing.
    pub(super) thinned: Vec<RangeInclusive<u64>>,
}

#[derive(Default)]
struct Blocks {
    blocks: Vec<Block>,
    lasting: VecDeque<Event>,
    /// The serial number of the block in which each unfinished wait has begun.
    waits: BTreeMap<Wait, usize>,
    routine: Routine,
}

struct Block {
    /// The position among all blocks of the run.
    serial: usize,
    /// The numbers of the events that the block covers, including the routine that it omits.
    numbers: RangeInclusive<u64>,
    /// Also contains the later events of the waits that begin here. Without them, a call that has
    /// ended in a dropped block would seem to be stuck.
    events: Vec<Event>,
    bytes: usize,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Wait {
    /// An operation of the client with this number.
    Operation(usize),
    /// The client with this number waits for a lock. Its single operations return meanwhile.
    Lock(usize),
    /// The call with this number.
    Call(u64),
}

enum Phase {
    Begins,
    Continues,
    Ends,
}

/// Recognizes the events that no story of a client needs. They are the bulk of a run.
#[derive(Default)]
struct Routine {
    /// A test without clients tells the story of a submit, which needs all events.
    has_clients: bool,
    /// The latest term in which each server has led.
    led: BTreeMap<usize, u64>,
    with_snapshot: BTreeSet<usize>,
}

impl StoryEvents {
    /// Returns nothing while another thread adds an event, because a report must not wait.
    pub(super) fn kept(&self) -> Option<Kept> {
        let all = self.0.try_lock().ok()?;
        let events = all.blocks.iter().flat_map(|block| &block.events).chain(&all.lasting);
        let events = events.map(|event| (event.number, event.clone())).collect();
        let unbroken = all.blocks.chunk_by(|one, next| one.serial + 1 == next.serial);
        let covered = |run: &[Block]| *run[0].numbers.start()..=*run[run.len() - 1].numbers.end();
        Some(Kept { events, thinned: unbroken.map(covered).collect() })
    }
}

impl Watcher for StoryEvents {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        self.0.lock().ok()?.add(event);
        None
    }
}

impl Blocks {
    fn add(&mut self, event: &Event) {
        if self.blocks.last().is_none_or(|last| last.bytes >= BLOCK_BYTES) {
            self.begin_block(event.number);
        }
        let newest = self.blocks.len() - 1;
        let serial = self.blocks[newest].serial;
        self.blocks[newest].numbers = *self.blocks[newest].numbers.start()..=event.number;
        let origin = match wait_in(event) {
            Some((wait, Phase::Begins)) => {
                self.waits.insert(wait, serial);
                None
            }
            Some((wait, Phase::Continues)) => self.waits.get(&wait).copied(),
            Some((wait, Phase::Ends)) => self.waits.remove(&wait),
            None => None,
        };
        if self.routine.includes(event) {
            return;
        }
        let is_needed = |block: &&mut Block| block.serial == serial || Some(block.serial) == origin;
        self.blocks.iter_mut().filter(is_needed).for_each(|block| block.push(event));
    }

    fn begin_block(&mut self, first: u64) {
        let serial = self.blocks.last().map_or(0, |last| last.serial + 1);
        if self.blocks.len() == MAX_BLOCKS {
            self.drop_block();
        }
        self.blocks.push(Block { serial, numbers: first..=first, events: Vec::new(), bytes: 0 });
    }

    fn drop_block(&mut self) {
        let beginnings: BTreeSet<usize> = self.waits.values().copied().collect();
        let distance = |position: &usize| {
            let serial = self.blocks[*position].serial;
            beginnings.iter().map(|beginning| beginning.abs_diff(serial)).min()
        };
        // Of several equal maxima, this takes the last, which is the oldest block.
        let farthest = (0..MAX_BLOCKS - NEWEST_BLOCKS).rev().max_by_key(distance);
        let Block { events, numbers, .. } = self.blocks.remove(farthest.unwrap_or_default());
        let is_own = |event: &Event| numbers.contains(&event.number);
        self.lasting.extend(events.into_iter().filter(is_own).filter(is_lasting));
        self.lasting.drain(..self.lasting.len().saturating_sub(MAX_LASTING));
    }
}

impl Block {
    fn push(&mut self, event: &Event) {
        let mut event = event.clone();
        event.what.drop_described_contents();
        self.bytes += EVENT_BYTES + text_bytes(&event);
        self.events.push(event);
    }
}

impl Routine {
    /// Whether the event is routine. Must see each event of the run, in order.
    fn includes(&mut self, event: &Event) -> bool {
        let is_routine = match &event.what {
            EventKind::Called { .. } => {
                self.has_clients = true;
                false
            }
            EventKind::Planned { .. } | EventKind::Delivered { .. } => true,
            EventKind::Logged { .. } => event.what.about().is_none(),
            EventKind::Saved { server, snapshot_bytes: 0, .. } => {
                !self.with_snapshot.remove(&server.server)
            }
            EventKind::Saved { server, .. } => !self.with_snapshot.insert(server.server),
            EventKind::Sent { call, .. } if self.shows_new_leader(call) => false,
            EventKind::Answered { call, .. }
                if matches!(call.fact, Some(Fact::InstallSnapshot { .. })) =>
            {
                false
            }
            what => what.call().is_some_and(Call::is_described_by_fact),
        };
        is_routine && self.has_clients
    }

    fn shows_new_leader(&mut self, call: &Call) -> bool {
        let Some(Fact::AppendEntries { term, .. }) = call.fact else { return false };
        call.sender().is_some_and(|leader| self.led.insert(leader.server, term) != Some(term))
    }
}

/// Returns the wait that an event belongs to.
fn wait_in(event: &Event) -> Option<(Wait, Phase)> {
    if let Some(&About::Lock { client, step, .. }) = event.what.about() {
        let phase = if step == LockStep::Asks { Phase::Begins } else { Phase::Ends };
        return Some((Wait::Lock(client), phase));
    }
    let phase = match event.what {
        EventKind::Called { client, .. } => return Some((Wait::Operation(client), Phase::Begins)),
        EventKind::Returned { client, .. } => return Some((Wait::Operation(client), Phase::Ends)),
        EventKind::Sent { .. } => Phase::Begins,
        EventKind::Delivered { .. } | EventKind::Failed { .. } => Phase::Ends,
        _ => Phase::Continues,
    };
    let call = event.what.call().filter(|call| !call.is_described_by_fact())?;
    Some((Wait::Call(call.number), phase))
}

/// Whether no later message shows the effect of this event.
fn is_lasting(event: &Event) -> bool {
    match &event.what {
        EventKind::Sharded { did, .. } => !matches!(did, ShardFact::Wrote { .. }),
        EventKind::Started { .. }
        | EventKind::Crashed { .. }
        | EventKind::Connected { .. }
        | EventKind::Disconnected { .. }
        | EventKind::Step { .. }
        | EventKind::Said { .. }
        | EventKind::Violated { .. } => true,
        _ => false,
    }
}

fn text_bytes(event: &Event) -> usize {
    let own = match &event.what {
        // The values behind the text of an operation are about as long as that text.
        EventKind::Called { operation, .. } => 2 * operation.len(),
        EventKind::Returned { result: text, .. }
        | EventKind::Step { text, label: None, about: None }
        | EventKind::Logged { text, .. } => text.len(),
        _ => 0,
    };
    let read = match event.what.about() {
        Some(About::Read { value, .. }) => value.len(),
        _ => 0,
    };
    own + read + event.what.contents().map_or(0, str::len)
}
