//! Faults of a single server that the course's tests do not use: a crash at a reply or a save, and
//! a slow disk.
//!
//! After such a crash, the server is effectively disconnected until the test restarts it. Its next
//! incarnation starts from the disk as it was at the crash.

use super::ServerGroup;
use crate::{Promise, ServerLife, Slow, step};

impl ServerGroup {
    /// Makes the server crash at the first reply that makes this promise. That reply is the last
    /// message that the server sends.
    pub fn crash_at_reply(&self, server: usize, promise: Promise) {
        let name = self.server_name(server);
        step!("{name} will crash at a reply: {promise:?}");
        self.life(server).crash_at(promise);
    }

    /// Makes the server crash right after the first save that makes its Raft state smaller.
    pub fn crash_at_smaller_save(&self, server: usize) {
        let name = self.server_name(server);
        step!("{name} will crash at a save that makes its state smaller");
        self.life(server).crash_at_smaller_save();
    }

    /// Makes the server crash right after `saves` saves (at least one).
    pub fn crash_after_saves(&self, server: usize, saves: u32) {
        step!("{} will crash after {saves} saves", self.server_name(server));
        self.life(server).crash_after_saves(saves);
    }

    /// Sets how slow the server's simulated disk will be from its next start on.
    pub fn set_slow_disk(&self, server: usize, slow: Slow) {
        step!("{} has a slow disk: {slow:?}", self.server_name(server));
        self.lock().slots[server].disk_slowness = slow;
    }

    /// Whether the server has crashed, for whatever reason, and has not restarted.
    pub fn has_crashed(&self, server: usize) -> bool {
        self.lock().slots[server].life.as_ref().is_none_or(ServerLife::is_over)
    }

    /// The server's current life, or its last.
    ///
    /// # Panics
    /// If the server has never been started.
    pub fn life(&self, server: usize) -> ServerLife {
        let life = self.lock().slots[server].life.clone();
        life.expect("the server should have been started")
    }
}
