//! The trace of a simulated world: all its events, as a hash and, on request, as text.
//!
//! The hash covers every event: which thread, which operation, on which object, at what virtual
//! time. Threads and objects are numbered from 1 in the order of their first appearance, so the
//! hash does not depend on addresses.

use std::collections::VecDeque;
use std::io::Write;

use crate::thread_info::{ThreadInfo, ThreadLabel};
use crate::wait::{Site, file_line};

/// What a thread did.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
pub(crate) enum Op {
    Lock = 1,
    TryLock,
    Unlock,
    Read,
    Write,
    Wait,
    Notify,
    Send,
    Receive,
    Select,
    Atomic,
    Clock,
    Sleep,
    Yield,
    Park,
    Unpark,
    Spawn,
    Join,
    /// The scheduler chose the thread to run.
    Chosen,
    /// The thread was made late: it does not run for a while, although it could.
    Late,
    /// An atomic that is only read; `Atomic` stands for the other accesses.
    Load,
    /// The thread has just finished an operation.
    Done,
    /// An operation of the test harness, such as a call or a save.
    Harness,
}

/// An object's number within its world; 0 if there is no object.
pub(crate) type ObjectNumber = u32;

/// The object that all operations of the test harness touch, so that their order counts.
pub(crate) const HARNESS_OBJECT: ObjectNumber = ObjectNumber::MAX;

/// The number of events that are kept for a report, in which equal ones share a row.
pub(super) const KEPT_EVENTS: usize = 100;

/// What a thread did, when (in nanoseconds) and where.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Event {
    pub(crate) now: u64,
    pub(crate) thread: ThreadLabel,
    pub(crate) op: Op,
    pub(crate) site: Site,
}

pub(super) struct Trace {
    hash: u64,
    event_count: u64,
    text: Option<Box<dyn Write + Send>>,
    recent_events: Option<VecDeque<Event>>,
    /// Is there a `text` or `recent_events`?
    is_kept: bool,
}

impl Trace {
    pub(super) fn new(text: Option<Box<dyn Write + Send>>, keeps_last: bool) -> Trace {
        let is_kept = keeps_last || text.is_some();
        let last = keeps_last.then(|| VecDeque::with_capacity(KEPT_EVENTS));
        // The offset basis of FNV-1a.
        Trace { hash: 0xcbf2_9ce4_8422_2325, event_count: 0, text, recent_events: last, is_kept }
    }

    pub(super) fn recent_events(&self) -> Vec<Event> {
        self.recent_events.iter().flatten().copied().collect()
    }

    #[inline]
    pub(super) fn record_event(
        &mut self,
        now: u64,
        thread: u64,
        op: Op,
        object: ObjectNumber,
        site: Option<Site>,
    ) {
        self.event_count += 1;
        let event = (op as u64) << 56 ^ u64::from(object) << 24 ^ thread;
        // A multiplication and a rotation for each half. This is enough to distinguish runs,
        // because nobody tries to forge collisions.
        let mut hash = (self.hash ^ event).wrapping_mul(0x9e37_79b9_7f4a_7c15).rotate_left(29);
        hash = (hash ^ now).wrapping_mul(0xbf58_476d_1ce4_e5b9).rotate_left(31);
        self.hash = hash;
        if self.is_kept {
            self.write(now, thread, op, object, site);
        }
    }

    #[cold]
    fn write(&mut self, now: u64, thread: u64, op: Op, object: ObjectNumber, site: Option<Site>) {
        if let (Some(last), Some(site)) = (&mut self.recent_events, site)
            && !matches!(op, Op::Unlock | Op::Done)
            && let Some(running) = ThreadInfo::try_current()
        {
            if last.len() == KEPT_EVENTS {
                last.pop_front();
            }
            let event = Event { now, thread: ThreadLabel::of(running), op, site };
            last.push_back(event);
            #[cfg(unix)]
            super::last_steps::record_event(event);
        }
        let Some(text) = &mut self.text else { return };
        let at = site.map(file_line).unwrap_or_default();
        let (event, seconds, nanos) = (self.event_count, now / 1_000_000_000, now % 1_000_000_000);
        // If writing fails, the trace is incomplete, but the run goes on.
        if writeln!(text, "{event} {seconds}.{nanos:09} thread {thread} {op:?} {object} {at}")
            .is_err()
        {
            self.text = None;
        }
    }

    pub(super) fn finish(&mut self) -> u64 {
        if let Some(text) = &mut self.text {
            // If flushing fails, the trace is incomplete, but the run goes on.
            let _ = text.flush();
        }
        self.hash
    }
}
