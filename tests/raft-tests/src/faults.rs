//! The faults that a scenario can cause. Most of them forward to the testbed's
//! [`ServerGroup`](harness::ServerGroup), which describes them in full.

use crate::cluster::Cluster;
use crate::services::Snapshots;
use harness::{Promise, Slow, step};
use labrpc::LinkFaults;
use labrt::time::Duration;
use raft::ServerId;

impl Cluster {
    /// Connects the server with all others that are connected, in both directions.
    pub fn connect(&self, server: ServerId) {
        self.group.rejoin(server.0);
    }

    /// Disconnects the server from all others. It keeps running.
    pub fn disconnect(&self, server: ServerId) {
        self.group.isolate(server.0);
    }

    /// Crashes the server. Everything that it has saved so far stays on its disk.
    pub fn crash(&self, server: ServerId) {
        self.group.crash(server.0);
    }

    /// Starts a new incarnation of the server from its disk, after crashing the current one. The
    /// new incarnation is not connected yet.
    pub fn start(&self, server: ServerId) {
        self.group.start(server.0);
    }

    /// Restarts the server and connects it.
    pub fn restart(&self, server: ServerId) {
        self.group.restart(server.0);
    }

    /// Sets the faults for calls from one server to another. They stay when either server crashes,
    /// until [`Cluster::fix_links`] is called.
    pub fn set_link(&self, from: ServerId, to: ServerId, faults: LinkFaults) {
        self.group.set_link(from.0, to.0, faults);
    }

    /// Cuts the link between two servers in both directions. Messages in flight still arrive.
    pub fn cut_link(&self, one: ServerId, other: ServerId) {
        self.group.cut_link(one.0, other.0);
    }

    /// Removes the faults of all individual links.
    pub fn fix_links(&self) {
        self.group.fix_links();
    }

    /// Delays all messages to the server for `duration`. They arrive together at the end.
    pub fn pile_up(&self, server: ServerId, duration: Duration) {
        self.group.pile_up(server.0, duration);
    }

    /// Makes the server crash at the first reply that makes this promise.
    pub fn crash_at_reply(&self, server: ServerId, promise: Promise) {
        self.group.crash_at_reply(server.0, promise);
    }

    /// Makes the server crash right after the first save that makes its Raft state smaller.
    pub fn crash_at_smaller_save(&self, server: ServerId) {
        self.group.crash_at_smaller_save(server.0);
    }

    /// Makes the server crash right after `saves` saves (at least one).
    pub fn crash_after_saves(&self, server: ServerId, saves: u32) {
        self.group.crash_after_saves(server.0, saves);
    }

    /// Whether the server has crashed and not restarted.
    pub fn has_crashed(&self, server: ServerId) -> bool {
        self.group.has_crashed(server.0)
    }

    /// Sets how slow the server's simulated disk will be from its next start on.
    pub fn set_slow_disk(&self, server: ServerId, slow: Slow) {
        self.group.set_slow_disk(server.0, slow);
    }

    /// Sets when the server's service takes snapshots from now on.
    pub fn set_snapshots(&self, server: ServerId, snapshots: Snapshots) {
        step!("{server} takes snapshots: {snapshots:?}");
        self.services.plans.lock()[server.0].snapshots = snapshots;
    }

    /// Sets how slow the server's service is with messages from now on.
    pub fn set_slow_service(&self, server: ServerId, slow: Slow) {
        step!("{server} has a slow service: {slow:?}");
        self.services.plans.lock()[server.0].slow = slow;
    }
}

#[cfg(test)]
mod tests;
