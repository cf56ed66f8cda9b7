//! Notes on entries that wait for a timer before they are sent or applied. That is legal in Lab 2,
//! but too slow for Lab 3.
//!
//! Only the calm beginning of a run is measured, until a server or a call is disturbed. One command
//! is followed at a time, and only if no call was under way when the leader accepted it.

use course::{Note, NoteId};
use labrt::time::Duration;
use trace::{Append, EventKind};

/// A step that takes this long has waited for a timer.
const SLOW: Duration = Duration::from_millis(15);

/// A note needs this many slow steps, and more than twice as many as fast ones.
const MIN_SLOW_STEPS: u32 = 3;

const SLOW_TO_SEND: &str = "slow to send: most new entries left the leader 15 ms or more after \
    `start`. Do they wait for the next heartbeat? Raft's tests allow that, but the service's \
    speed tests need `start` to wake the sender.";
const SLOW_TO_APPLY: &str = "slow to apply: the leader applied most entries 15 ms or more after \
    it sent them, though replies came at once. Does the commit index or the applier wait for a \
    timer? Raft's tests allow that, but the service's speed tests need a reply to wake them.";

#[derive(Default)]
pub(super) struct Delays {
    is_disturbed: bool,
    calls_under_way: u64,
    /// The highest index that was sent. `start` may return after its entry was sent.
    last_sent: u64,
    followed: Option<Followed>,
    sending: Steps,
    applying: Steps,
}

/// The command that is being measured.
struct Followed {
    leader: usize,
    index: u64,
    /// When it was accepted or, later, sent.
    since: Duration,
}

#[derive(Default)]
struct Steps {
    slow: u32,
    fast: u32,
}

impl Steps {
    fn count(&mut self, time: Duration) {
        *(if time >= SLOW { &mut self.slow } else { &mut self.fast }) += 1;
    }

    fn are_slow(&self) -> bool {
        self.slow >= MIN_SLOW_STEPS && self.slow > 2 * self.fast
    }
}

impl Delays {
    pub(super) fn see(&mut self, what: &EventKind, at: Duration) {
        match what {
            _ if self.is_disturbed => {}
            EventKind::Failed { .. }
            | EventKind::Crashed { .. }
            | EventKind::Disconnected { .. } => {
                self.is_disturbed = self.last_sent > 0;
                self.calls_under_way = 0;
            }
            EventKind::Planned { request_delay, reply_delay, .. } => {
                self.is_disturbed = request_delay + reply_delay > SLOW.as_secs_f64() / 3.0;
            }
            EventKind::Sent { call, .. } => {
                self.calls_under_way += 1;
                if let Some(append) = Append::of_call(call) {
                    append.carried_runs().for_each(|run| self.on_sent(run.last, at));
                }
            }
            EventKind::Delivered { .. } => {
                self.calls_under_way = self.calls_under_way.saturating_sub(1);
            }
            EventKind::Took { server, index, .. } => self.on_took(server.server, *index, at),
            EventKind::Applied { server, index } => self.on_applied(server.server, *index, at),
            _ => {}
        }
    }

    fn on_took(&mut self, leader: usize, index: u64, since: Duration) {
        if index <= self.last_sent {
            self.sending.count(Duration::ZERO);
        } else if self.calls_under_way > 0 {
            return;
        }
        self.followed.get_or_insert(Followed { leader, index, since });
    }

    fn on_sent(&mut self, last: u64, at: Duration) {
        if let Some(followed) = &mut self.followed
            && self.last_sent < followed.index
            && followed.index <= last
        {
            self.sending.count(at.saturating_sub(followed.since));
            followed.since = at;
        }
        self.last_sent = self.last_sent.max(last);
    }

    fn on_applied(&mut self, server: usize, index: u64, at: Duration) {
        if let Some(it) = self.followed.take_if(|it| it.leader == server && it.index <= index) {
            self.applying.count(at.saturating_sub(it.since));
        }
    }

    /// The notes have no numbers, so that each is printed once for all tests and seeds.
    pub(super) fn notes(&self) -> impl Iterator<Item = Note> {
        let notes = [
            (&self.sending, NoteId::SlowToSend, SLOW_TO_SEND),
            (&self.applying, NoteId::SlowToApply, SLOW_TO_APPLY),
        ];
        notes
            .into_iter()
            .filter(|(steps, ..)| steps.are_slow())
            .map(|(_, id, text)| Note::new(id, text))
    }
}

#[test]
fn only_a_step_that_waits_gets_a_note() {
    let notes = |to_send: u64, to_apply: u64| {
        let mut delays = Delays::default();
        for index in 1..=3 {
            let at = |millis| Duration::from_millis(1000 * index + millis);
            delays.on_took(0, index, at(0));
            delays.on_sent(index, at(to_send));
            delays.on_applied(0, index, at(to_send + to_apply));
        }
        delays.notes().collect::<Vec<_>>()
    };
    assert!(notes(10, 10).is_empty());
    assert_eq!(notes(60, 1), [SLOW_TO_SEND]);
    assert_eq!(notes(1, 60), [SLOW_TO_APPLY]);
}
