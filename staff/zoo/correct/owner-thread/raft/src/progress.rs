//! What a leader knows about one follower, and when it sends that follower the next request.
//!
//! New entries wait for the reply to the latest request. If none comes, the next heartbeat carries
//! them, together with everything else that is not yet acknowledged.

use std::time::{Duration, Instant};

use crate::log::Log;

const HEARTBEAT: Duration = Duration::from_millis(100);
/// How long a new commit index waits for entries that it could travel with.
const COMMIT_DELAY: Duration = Duration::from_millis(10);
/// How long a snapshot may stay unanswered before it is sent again.
const SNAPSHOT_RETRY: Duration = Duration::from_millis(300);

pub struct Progress {
    /// The first entry to send. It is always after `matched`.
    pub next: u64,
    /// The last entry that the follower has acknowledged in this term.
    pub matched: u64,
    /// The number of requests so far, which also identifies the latest.
    requests: u64,
    awaits_reply: bool,
    sent_at: Instant,
    sent_commit: u64,
    /// When the last snapshot went out, unless entries have been acknowledged since.
    snapshot_sent_at: Option<Instant>,
}

impl Progress {
    /// Assumes that the follower has the whole log.
    pub fn new(log: &Log) -> Progress {
        Progress {
            next: log.last_index() + 1,
            matched: 0,
            requests: 0,
            awaits_reply: false,
            sent_at: Instant::now(),
            sent_commit: 0,
            snapshot_sent_at: None,
        }
    }

    /// Returns when the next request should go out. That may be in the past.
    pub fn due(&self, log: &Log, commit: u64) -> Instant {
        if self.awaits_reply {
            self.sent_at + HEARTBEAT
        } else if self.requests == 0 || self.next <= log.last_index() {
            self.sent_at
        } else if self.sent_commit < commit {
            self.sent_at + COMMIT_DELAY
        } else {
            self.sent_at + HEARTBEAT
        }
    }

    /// Records that a request goes out now, and returns its number.
    pub fn begin_request(&mut self, commit: u64) -> u64 {
        self.requests += 1;
        self.awaits_reply = true;
        self.sent_at = Instant::now();
        self.sent_commit = commit;
        self.requests
    }

    /// Returns whether a snapshot may go out now, and if so, records that it does.
    pub fn begin_snapshot(&mut self) -> bool {
        let allowed = self.snapshot_sent_at.is_none_or(|sent| sent.elapsed() >= SNAPSHOT_RETRY);
        if allowed {
            self.snapshot_sent_at = Some(Instant::now());
        }
        allowed
    }

    /// Records that the reply to request `number` confirmed the log up to `index`.
    pub fn acknowledge(&mut self, number: u64, index: u64) {
        self.matched = self.matched.max(index);
        if index >= self.next {
            self.next = index + 1;
            self.snapshot_sent_at = None;
        }
        if number == self.requests {
            self.awaits_reply = false;
        }
    }

    /// Goes back to `index` after a refusal, unless other replies have made that pointless.
    pub fn back_up(&mut self, index: u64) {
        let next = index.max(self.matched + 1);
        if next < self.next {
            self.next = next;
            self.awaits_reply = false;
        }
    }
}
