//! A group: servers that share one log, and what the testbed knows about each of them.

use super::{Boot, Testbed};
use crate::checks::Progress;
use crate::{Running, ServerLife, ServerRegistry, Service, Slow, Slowness};
use labdisk::Persister;
use labrpc::LinkFaults;
use labrt::sync::{Mutex, MutexGuard};
use labrt::time::Duration;
use labrt::world;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;
use trace::{Incarnation, file};

/// A server of any lab, in this process or in its own.
pub type RunningServer = Running<Arc<dyn Service>>;

/// Starts the student's server.
type Launch = dyn Fn(&ServerGroup, Boot) -> RunningServer + Send + Sync;

/// A group of servers, numbered from 0, with all faults that a test can cause. Clones are handles
/// on the same group.
#[derive(Clone)]
pub struct ServerGroup {
    pub(super) testbed: Arc<Testbed>,
    pub(super) index: usize,
    pub(super) launch: Arc<Launch>,
}

pub(super) struct GroupState {
    pub(super) group: file::Group,
    /// The events number the servers of all groups consecutively. This group begins here.
    first_number: usize,
    /// No thread waits, sends a message or calls a student's method while it holds this lock.
    roster: Mutex<Roster>,
}

pub(super) struct Roster {
    /// Which servers are up, and the term and role that each last reported.
    pub(super) registry: ServerRegistry<RunningServer>,
    pub(super) slots: Vec<ServerSlot>,
    /// The explanation to print when a scenario times out.
    pub(super) progress: Progress,
    /// The faults of calls from one server to another, for links that have their own faults.
    pub(super) link_faults: BTreeMap<(usize, usize), LinkFaults>,
}

/// One server, through all its incarnations.
#[derive(Default)]
pub(super) struct ServerSlot {
    /// The server's disk, which survives crashes. Every incarnation gets a copy to write to.
    pub(super) disk: Arc<Persister>,
    /// How slow the disk will be from the server's next start on.
    pub(super) disk_slowness: Slow,
    /// The server's current life, or its last.
    pub(super) life: Option<ServerLife>,
    /// When the server last restarted, and the sizes of the Raft state and the snapshot that were
    /// on its disk then.
    pub(super) last_restart: Option<(Duration, (usize, usize))>,
    /// The highest index that the server has applied, if the test can see what it applies.
    pub(super) applied_index: Option<u64>,
    /// The names of the server's current ends, one to each server of its group.
    pub(super) ends: Vec<String>,
    pub(super) ends_to_other_groups: Vec<String>,
    /// The servers of the group that this server can reach, including itself.
    pub(super) reachable: BTreeSet<usize>,
    pub(super) is_connected: bool,
}

impl ServerGroup {
    /// Returns a handle on the testbed's group with this index. `launch` is called whenever one of
    /// its servers starts.
    pub fn new(
        testbed: &Arc<Testbed>,
        index: usize,
        launch: impl Fn(&ServerGroup, Boot) -> RunningServer + Send + Sync + 'static,
    ) -> ServerGroup {
        ServerGroup { testbed: testbed.clone(), index, launch: Arc::new(launch) }
    }

    pub fn testbed(&self) -> &Testbed {
        &self.testbed
    }

    pub fn size(&self) -> usize {
        self.servers().len()
    }

    /// All servers, up or down.
    pub fn servers(&self) -> Range<usize> {
        self.state().servers()
    }

    /// The numbers that the servers have in the events.
    pub fn numbers_in_events(&self) -> Range<usize> {
        self.state().number_in_events(0)..self.state().number_in_events(self.size())
    }

    /// All servers except this one, up or down.
    pub fn others(&self, server: usize) -> impl Iterator<Item = usize> + use<> {
        self.servers().filter(move |other| *other != server)
    }

    /// The server's name in logs and reports: `S1`, or `100.1` if there are several groups.
    pub fn server_name(&self, server: usize) -> String {
        self.state().server_name(server)
    }

    /// The server, if it has been started and the test has not crashed it since.
    pub fn running(&self, server: usize) -> Option<RunningServer> {
        self.lock().registry.running(server)
    }

    /// Like [`ServerGroup::running`], with the life of that incarnation.
    pub fn running_with_life(&self, server: usize) -> Option<(RunningServer, ServerLife)> {
        let roster = self.lock();
        roster.registry.running(server).zip(roster.slots[server].life.clone())
    }

    pub fn is_up(&self, server: usize) -> bool {
        self.lock().registry.is_up(server)
    }

    /// The server's disk. It is valid until the server starts or crashes.
    pub fn disk(&self, server: usize) -> Arc<Persister> {
        self.lock().slots[server].disk.clone()
    }

    /// The sizes of each server's Raft state and snapshot on its disk, in bytes.
    pub fn disk_sizes(&self) -> Vec<(usize, usize)> {
        let roster = self.lock();
        self.servers().map(|server| roster.disk_sizes(server)).collect()
    }

    /// Records how far the server's current incarnation has applied its log, for failure reports.
    pub fn note_applied(&self, server: usize, index: u64) {
        let mut roster = self.lock();
        roster.slots[server].applied_index = Some(index);
        roster.progress.applied(server, index, world::elapsed());
    }

    pub(super) fn state(&self) -> &GroupState {
        &self.testbed.groups[self.index]
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Roster> {
        self.state().lock()
    }
}

impl Roster {
    pub(super) fn disk_sizes(&self, server: usize) -> (usize, usize) {
        match self.registry.running(server) {
            Some(Running::Hosted(process)) => process.saved_bytes(),
            _ => self.slots[server].disk.sizes(),
        }
    }
}

impl GroupState {
    pub(super) fn new(group: file::Group, first_number: usize) -> GroupState {
        let disk_slowness = Slowness::of_world().disk;
        let slot = |_| ServerSlot { disk_slowness, ..ServerSlot::default() };
        let roster = Roster {
            registry: ServerRegistry::new(group.servers),
            slots: (0..group.servers).map(slot).collect(),
            progress: Progress::new(group.servers),
            link_faults: BTreeMap::new(),
        };
        GroupState { group, first_number, roster: Mutex::internal(roster) }
    }

    #[track_caller]
    pub(super) fn lock(&self) -> MutexGuard<'_, Roster> {
        self.roster.lock()
    }

    pub(super) fn servers(&self) -> Range<usize> {
        0..self.group.servers
    }

    pub(super) fn server_name(&self, server: usize) -> String {
        self.group.server_name(server)
    }

    pub(super) fn number_in_events(&self, server: usize) -> usize {
        self.first_number + server
    }

    /// The incarnation, with its server numbered as in the events.
    pub(super) fn in_events(&self, incarnation: Incarnation) -> Incarnation {
        Incarnation { server: self.number_in_events(incarnation.server), ..incarnation }
    }

    /// Ends the server's life, if it has one. Nothing that the server does from here on counts.
    pub(super) fn end_life(&self, server: usize) {
        let life = self.lock().slots[server].life.clone();
        life.iter().for_each(ServerLife::end);
    }
}
