//! Where and how a replay has left its record.

use std::fmt;
use std::panic::Location;
use std::sync::Arc;
use std::time::Duration;

use super::Kind;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;

/// The first difference between a replay and its record.
#[derive(Clone)]
pub struct Departure {
    /// The time of the last entry that was followed.
    pub elapsed: Duration,
    reason: Reason,
    thread: Option<(Arc<ThreadInfo>, Site)>,
}

#[derive(Clone, Copy)]
pub(crate) enum Reason {
    Differs { done: Kind, recorded: Kind },
    LockIsHeld,
    MessageIsMissing,
    ThreadGoesOn,
    NothingHangs,
    Stalls,
}

impl Departure {
    pub(crate) fn new(
        elapsed: Duration,
        reason: Reason,
        thread: Option<(Arc<ThreadInfo>, Site)>,
    ) -> Departure {
        Departure { elapsed, reason, thread }
    }

    /// The lines that are known of the thread, the most exact first: its operation, the call of the
    /// kit that contains it, and the last lock that the thread took.
    #[must_use]
    pub fn places(&self) -> Vec<&'static Location<'static>> {
        let Some((info, site)) = &self.thread else { return Vec::new() };
        let call = info.wait_slot.lock().operation.as_ref().map(|operation| operation.site);
        [Some(*site), call, info.last_lock.get()].into_iter().flatten().collect()
    }
}

/// `S1/ticker sleeps, where the record has it take a lock`.
impl fmt::Display for Departure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some((thread, _)) = &self.thread {
            write!(f, "{thread} ")?;
        }
        match self.reason {
            Reason::Differs { done, recorded } if done == recorded => f.write_str(match done {
                Kind::Slept => "sleeps for another time than in the record",
                Kind::Message => "sends another message than in the record",
                Kind::Event => "causes another event than in the record",
                _ => "repeats a read that is not in the record",
            }),
            Reason::Differs { done, recorded } => {
                write!(f, "{}, but in the record it {}", words(done), words(recorded))
            }
            Reason::LockIsHeld => f.write_str("needs a lock that another thread still holds"),
            Reason::MessageIsMissing => f.write_str("expects a message that was not sent"),
            Reason::ThreadGoesOn => f.write_str("expects the end of a thread that goes on"),
            Reason::Stalls => {
                f.write_str("a thread computes or blocks for long, unlike in the record")
            }
            Reason::NothingHangs => f.write_str("the recorded run hung, but this one does not"),
        }
    }
}

impl fmt::Debug for Departure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Departure({:?}: {self})", self.elapsed)
    }
}

fn words(kind: Kind) -> &'static str {
    match kind {
        Kind::Lock => "takes a lock",
        Kind::Load => "reads an atomic",
        Kind::Value => "asks the kit for a value",
        Kind::Section => "uses the kit's shared state",
        Kind::Event => "causes an event",
        Kind::Clock => "reads the clock",
        Kind::Started => "starts",
        Kind::Slept => "sleeps",
        Kind::Woken => "waits for another thread",
        Kind::Replied => "waits for a reply",
        Kind::Received => "receives from a channel",
        Kind::Failing => "panics or fails a check",
        Kind::Failed => "reports its failure",
        Kind::Declared => "is stopped by the kit",
        Kind::Atomic => "changes an atomic",
        Kind::Notified => "notifies a condvar",
        Kind::Sent => "sends to a channel",
        Kind::Selected => "selects among channels",
        Kind::Spawned => "spawns a thread",
        Kind::Message => "sends a message",
        Kind::Deadlock => "runs into a deadlock",
        Kind::Finished => "ends",
        Kind::Ended => "exits",
    }
}

#[test]
fn different_operations_have_different_words() {
    let all = super::entry::KINDS.map(words);
    assert_eq!(std::collections::BTreeSet::from(all).len(), all.len());
}
