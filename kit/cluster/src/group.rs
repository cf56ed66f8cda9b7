//! A group: servers that share one log.

use crate::cluster::{Cluster, Shared};
use crate::service::{Assignment, Launch, Running, Start};
use harness::process::{Host, Hosted, own_processes};
use harness::{NetworkMode, ServerRegistry, Service, Slow, Slowness};
use labdisk::Persister;
use labrt::sync::{Mutex, MutexGuard};
use log::info;
use std::any::Any;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;
use trace::{Incarnation, file};

/// The limit on the Raft state, as a multiple of the size at which a snapshot is due. The log grows
/// between two snapshots, and a leader may have to keep part of it for a while.
pub const RAFT_STATE_SLACK: usize = 8;

/// A group of servers in a cluster. The servers are numbered from 0. A cluster may consist of a
/// single group.
///
/// A group is a handle, and gives access to the methods of its [`Cluster`].
#[derive(Clone)]
pub struct Group {
    pub(crate) cluster: Cluster,
    place: usize,
    launch: Launch,
}

pub(crate) struct GroupState {
    pub(crate) group: file::Group,
    /// The number of the group's first server in the events, which number the servers of all groups
    /// consecutively.
    first: usize,
    /// One lock for everything about the servers. No thread waits, sends a message or calls a
    /// student's method while it holds this lock.
    state: Mutex<Roster>,
}

pub(crate) struct Roster {
    /// Which servers are up, and the term and role that each last reported.
    pub(crate) registry: ServerRegistry<Running>,
    pub(crate) slots: Vec<Slot>,
}

/// One server, through all its incarnations.
pub(crate) struct Slot {
    /// The server's disk, which survives crashes. Every incarnation gets a copy to write to.
    pub(crate) persister: Arc<Persister>,
    /// The server's current ends, one to each server of its group. A new incarnation gets new ends.
    pub(crate) ends: Vec<String>,
    /// The server's current ends to servers of other groups.
    pub(crate) ends_elsewhere: Vec<String>,
    /// The servers of the group that this server can reach, including itself.
    pub(crate) reaches: BTreeSet<usize>,
}

impl Group {
    /// Starts and connects the servers of a cluster with a single group. `launch` creates the
    /// student's server.
    pub fn alone<S: Service>(
        servers: usize,
        network_mode: NetworkMode,
        launch: impl Fn(Start<'_>) -> S + Send + Sync + 'static,
    ) -> Group {
        let cluster = Cluster::new(servers, Vec::new());
        let group = cluster.group(&cluster.shared.groups[0].group.name, launch);
        group.set_network_mode(network_mode);
        group.begin();
        group
    }

    pub fn size(&self) -> usize {
        self.state().size()
    }

    /// All servers, up or down.
    pub fn servers(&self) -> impl Iterator<Item = usize> + use<> {
        0..self.size()
    }

    /// All servers except this one, up or down.
    pub fn others(&self, server: usize) -> impl Iterator<Item = usize> + use<> {
        self.servers().filter(move |other| *other != server)
    }

    /// The server's name in logs and reports: `S1`, or `100.1` if there are several groups.
    pub fn server_name(&self, server: usize) -> String {
        self.state().server_name(server)
    }

    pub fn server_names(&self) -> Vec<String> {
        self.servers().map(|server| self.server_name(server)).collect()
    }

    /// Whether the server has been started and not shut down since.
    pub fn is_up(&self, server: usize) -> bool {
        self.lock().registry.is_up(server)
    }

    /// The student's server, if it is up and runs in this process.
    ///
    /// # Panics
    /// If the servers of this group do not have type `S`.
    pub fn running<S: Service>(&self, server: usize) -> Option<Arc<S>> {
        let Running::Here(running) = self.lock().registry.running(server)? else { return None };
        let running: Arc<dyn Any + Send + Sync> = running;
        Some(running.downcast().expect("every server of this group has this type"))
    }

    /// The size of the largest Raft state on any server's disk, without snapshots, in bytes.
    pub fn largest_raft_state(&self) -> usize {
        self.largest(|(state, _)| state)
    }

    /// Checks that every server's Raft state is small. `max_raft_state` is the size in bytes at
    /// which a snapshot is due. A simulation delays the servers, so it lets them catch up first.
    #[track_caller]
    pub fn check_raft_state(&self, max_raft_state: usize) {
        let (mut size, most) = (self.largest_raft_state(), RAFT_STATE_SLACK * max_raft_state);
        if size > most && labrt::world::simulated() {
            crate::await_shrinking(|| self.largest_raft_state().saturating_sub(most));
            size = self.largest_raft_state();
        }
        self.require(size <= most, || {
            format!(
                "snapshots keep the log short: a server's Raft state is {size} bytes (limit {most})"
            )
        });
    }

    /// The size of the largest snapshot on any server's disk, in bytes.
    pub fn largest_snapshot(&self) -> usize {
        self.largest(|(_, snapshot)| snapshot)
    }

    /// The size of all Raft states and snapshots on the servers' disks, in bytes.
    pub fn bytes_on_disks(&self) -> usize {
        let state = self.lock();
        let sizes = self.servers().map(|server| state.saved_bytes(server));
        sizes.map(|(raft_state, snapshot)| raft_state + snapshot).sum()
    }

    fn largest(&self, size: impl Fn((usize, usize)) -> usize) -> usize {
        let state = self.lock();
        self.servers().map(|server| size(state.saved_bytes(server))).max().unwrap_or(0)
    }

    pub(crate) fn shared(&self) -> &Arc<Shared> {
        &self.cluster.shared
    }

    pub(crate) fn state(&self) -> &GroupState {
        &self.cluster.shared.groups[self.place]
    }

    pub(crate) fn lock(&self) -> MutexGuard<'_, Roster> {
        self.state().lock()
    }

    /// Starts the student's server, in this process or in one of its own.
    pub(crate) fn launch(&self, start: Start<'_>) -> Running {
        if own_processes() {
            let Start { me, peers, incarnation, .. } = start;
            let (name, stream) = (self.server_name(me), self.shared().events.stream());
            let assignment = Assignment::Server { me, servers: peers.len(), incarnation };
            let kit = labrpc::Server::new();
            return Running::Hosted(Hosted::start(&name, &assignment, kit, peers, stream));
        }
        Running::Here((self.launch)(start))
    }
}

impl Cluster {
    /// Starts the servers of the group with this name, and connects them to each other. `launch`
    /// creates the student's server.
    ///
    /// # Panics
    /// If no group has this name.
    #[track_caller]
    pub fn group<S: Service>(
        &self,
        name: &str,
        launch: impl Fn(Start<'_>) -> S + Send + Sync + 'static,
    ) -> Group {
        let launch: Launch = Arc::new(move |start| Arc::new(launch(start)));
        assert!(
            Host::present().is_none(),
            "these servers cannot run in their own processes: call cluster::host first"
        );
        let group = Group { cluster: self.clone(), place: self.place_of(name), launch };
        group.start_all();
        info!(target: "cluster", "{} servers are up", group.size());
        group
    }
}

impl Deref for Group {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl Roster {
    /// The sizes of a server's Raft state and snapshot on its disk, in bytes.
    pub(crate) fn saved_bytes(&self, server: usize) -> (usize, usize) {
        match self.registry.running(server) {
            Some(Running::Hosted(process)) => process.saved_bytes(),
            _ => self.slots[server].persister.sizes(),
        }
    }
}

impl GroupState {
    pub(crate) fn new(group: file::Group, first: usize) -> GroupState {
        // Only the disks are slowed down here, because the services are part of the solution.
        let Slow { one_in, longest } = Slowness::of_world().disk;
        let slot = |_| Slot {
            persister: Arc::new(Persister::new().slow(one_in, longest)),
            ends: Vec::new(),
            ends_elsewhere: Vec::new(),
            reaches: BTreeSet::new(),
        };
        let state = Roster {
            registry: ServerRegistry::new(group.servers),
            slots: (0..group.servers).map(slot).collect(),
        };
        GroupState { group, first, state: Mutex::new(state) }
    }

    #[track_caller]
    pub(crate) fn lock(&self) -> MutexGuard<'_, Roster> {
        self.state.lock()
    }

    pub(crate) fn size(&self) -> usize {
        self.group.servers
    }

    pub(crate) fn server_name(&self, server: usize) -> String {
        self.group.server_name(server)
    }

    /// The server's number in the events.
    pub(crate) fn number(&self, server: usize) -> usize {
        self.first + server
    }

    /// The incarnation, with its server numbered as in the events.
    pub(crate) fn in_events(&self, incarnation: Incarnation) -> Incarnation {
        Incarnation { server: self.number(incarnation.server), ..incarnation }
    }
}
