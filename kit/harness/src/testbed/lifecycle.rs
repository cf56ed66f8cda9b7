//! Starts and crashes servers, in the same steps and order as the course's tests.
//!
//! These functions do not hold the group's lock when they call the network or a student's method:
//! dropping the last handle on a server runs the student's code.

use super::{Boot, ServerGroup};
use crate::{ServerLife, Slow, step};
use labdisk::Persister;
use labrt::world;
use std::sync::Arc;
use trace::{EventKind, Incarnation};

impl ServerGroup {
    /// Starts a new incarnation of the server from its disk, after crashing the current one. The
    /// new incarnation is not connected yet.
    pub fn start(&self, server: usize) {
        let name = self.server_name(server);
        step!(Start(name), "start {name}");
        self.end_incarnation(server, false);
        self.begin_incarnation(server);
    }

    /// Ends the server's current incarnation. Everything that it has saved so far stays on its
    /// disk. Saves that it makes while it is ending are lost.
    pub fn crash(&self, server: usize) {
        let name = self.server_name(server);
        step!(Crash(name), "crash {name}");
        self.end_incarnation(server, false);
    }

    /// Restarts the server, and connects it with all others that are connected. If requests outlive
    /// their receivers, the others' calls to this server continue, and the new incarnation answers
    /// the requests that are still in flight.
    pub fn restart(&self, server: usize) {
        let name = self.server_name(server);
        step!(Start(name), "restart {name}");
        self.end_incarnation(server, self.testbed.network.requests_outlive());
        self.begin_incarnation(server);
        self.rejoin(server);
    }

    fn end_incarnation(&self, server: usize, requests_outlive: bool) {
        let name = self.server_name(server);
        // The crash comes first, without asking the server for its state. Asking would wait for the
        // server's lock, so no crash could ever happen during a save that the server makes with its
        // lock held.
        self.state().end_life(server);
        self.unlink_crashed(server, requests_outlive);
        // The server becomes unreachable before its disk is copied, so it cannot promise anything
        // that the copy lacks.
        self.testbed.network.delete_server(&name);
        let ended = {
            let mut roster = self.lock();
            // Both happen under one lock, so every term recorded for this incarnation is on the
            // disk of the next.
            let ended = roster.registry.end_incarnation(server);
            let slot = &mut roster.slots[server];
            slot.disk = Arc::new(slot.disk.copy());
            ended
        };
        if let Some(disk) = ended.and_then(|running| running.crash(name)) {
            self.lock().slots[server].disk = Arc::new(disk);
        }
    }

    fn begin_incarnation(&self, server: usize) {
        let (testbed, group) = (&self.testbed, self.state());
        let number = self.lock().registry.incarnation(server);
        let incarnation = group.in_events(Incarnation { server, number });
        let (persister, life) = self.begin_life(server, incarnation);
        let promised = testbed.events.promised_term(incarnation.server);
        let saved = self.lock().registry.check_disk(server, promised, persister.state_size());
        testbed.check_in(group, saved);
        testbed.events.record(EventKind::Started { server: incarnation });
        let peers = self.make_peer_ends(server, &life);
        let running = (self.launch)(self, Boot { me: server, peers, persister, incarnation });
        self.lock().registry.begin_incarnation(server, running.clone(), promised);
        // No server can reach the new one yet, so the term that it reports now is the term on its
        // disk.
        self.observe(server);
        // The service and its Raft share one RPC server, under one name.
        let mut handlers = running.handlers();
        handlers.set_life(life.on_network().clone());
        testbed.network.add_server(self.server_name(server), handlers);
    }

    /// Gives the server a copy of its disk, and a life that cuts this copy off when it ends.
    fn begin_life(&self, server: usize, incarnation: Incarnation) -> (Arc<Persister>, ServerLife) {
        let stream = self.testbed.events.stream();
        let slot = &mut self.lock().slots[server];
        let Slow { one_in, longest } = slot.disk_slowness;
        let copy = slot.disk.copy().slow(one_in, longest);
        let disk = Arc::new(copy.recorded(stream.clone(), incarnation));
        // Weak, because the disk also refers to the life.
        let weak_disk = Arc::downgrade(&disk);
        let cut_off_disk = move || weak_disk.upgrade().iter().for_each(|disk| disk.cut_off());
        let life = ServerLife::begin(incarnation, self.numbers_in_events(), stream, cut_off_disk);
        let saving_life = life.clone();
        disk.after_each_save(move |before, after| saving_life.saved(before, after));
        if slot.life.is_some() {
            slot.last_restart = Some((world::elapsed(), disk.sizes()));
        }
        (slot.disk, slot.life) = (disk.clone(), Some(life.clone()));
        (disk, life)
    }
}
