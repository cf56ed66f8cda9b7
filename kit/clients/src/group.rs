//! A group of a service's servers. It forwards to the testbed's [`ServerGroup`].

use crate::SOON;
use crate::cluster::Cluster;
use crate::service::Start;
use harness::process::{Host, own_processes};
use harness::{Boot, NetworkMode, Running, ServerGroup, Service, failure, step};
use labrpc::Server;
use labrt::thread::{for_server, sleep};
use labrt::time::{Duration, Instant};
use std::any::Any;
use std::ops::Deref;
use std::sync::Arc;

/// The limit on the Raft state, as a multiple of the size at which a snapshot is due. The log grows
/// between two snapshots, and a leader may have to keep part of it for a while.
pub const RAFT_STATE_SLACK: usize = 8;

const LEADER_POLL: Duration = Duration::from_millis(10);

/// A group of servers in a cluster. The servers are numbered from 0. A cluster may consist of a
/// single group.
///
/// A group is a handle, and gives access to the methods of its [`Cluster`].
#[derive(Clone)]
pub struct Group {
    pub(crate) cluster: Cluster,
    pub(crate) group: ServerGroup,
}

impl Group {
    /// Starts and connects the servers of a cluster with a single group. `launch` creates the
    /// student's server.
    pub fn alone<S: Service>(
        servers: usize,
        network_mode: NetworkMode,
        launch: impl Fn(Start<'_>) -> S + Send + Sync + 'static,
    ) -> Group {
        let group = Cluster::new(servers, Vec::new()).start_group(0, launch);
        group.set_network_mode(network_mode);
        group.begin();
        group
    }

    /// Returns the testbed's group, which can cause every fault, such as a crash at a save.
    pub fn server_group(&self) -> &ServerGroup {
        &self.group
    }

    pub fn size(&self) -> usize {
        self.group.size()
    }

    /// All servers, up or down.
    pub fn servers(&self) -> impl Iterator<Item = usize> + use<> {
        self.group.servers()
    }

    /// All servers except this one, up or down.
    pub fn others(&self, server: usize) -> impl Iterator<Item = usize> + use<> {
        self.group.others(server)
    }

    /// The server's name in logs and reports: `S1`, or `100.1` if there are several groups.
    pub fn server_name(&self, server: usize) -> String {
        self.group.server_name(server)
    }

    pub fn server_names(&self) -> Vec<String> {
        self.servers().map(|server| self.server_name(server)).collect()
    }

    /// Whether the server has been started and not shut down since.
    pub fn is_up(&self, server: usize) -> bool {
        self.group.is_up(server)
    }

    /// The student's server, if it is up and runs in this process.
    ///
    /// # Panics
    /// If the servers of this group do not have type `S`.
    pub fn running<S: Service>(&self, server: usize) -> Option<Arc<S>> {
        let Running::Here(running) = self.group.running(server)? else { return None };
        let running: Arc<dyn Any + Send + Sync> = running;
        Some(running.downcast().expect("every server of this group has this type"))
    }

    /// Starts a new incarnation of the server, which must be down, from its disk. The new
    /// incarnation is not connected yet.
    pub fn start(&self, server: usize) {
        assert!(!self.is_up(server), "{} must be shut down first", self.server_name(server));
        self.group.forget_link_faults(server);
        self.group.start(server);
    }

    /// Ends the server's current incarnation. Everything that it has saved so far stays on its
    /// disk. Saves that it makes while it is ending are lost.
    pub fn shut_down(&self, server: usize) {
        self.group.crash(server);
        // The others may have lost their majority.
        self.disconnect(server, self.servers());
    }

    /// Starts all servers, which must be down, and connects them.
    pub fn start_all(&self) {
        self.servers().for_each(|server| self.start(server));
        self.connect_all();
    }

    pub fn shut_down_all(&self) {
        self.servers().for_each(|server| self.shut_down(server));
    }

    /// Crashes the server, starts it again, and connects it to all others.
    pub fn restart(&self, server: usize) {
        self.group.forget_link_faults(server);
        self.group.restart(server);
        self.connect(server, self.servers());
    }

    /// The first server that claims to lead, whether it is reachable or not.
    pub fn leader(&self) -> Option<usize> {
        self.servers().find(|server| self.leads(*server))
    }

    /// Whether the server claims to lead. Always false for a server that is down.
    pub fn leads(&self, server: usize) -> bool {
        self.group.observe(server).is_some_and(|seen| seen.leads)
    }

    /// Waits until one of these servers leads, and returns it. Returns `None` if no server leads in
    /// time.
    pub fn wait_for_leader(&self, among: &[usize]) -> Option<usize> {
        let deadline = Instant::now() + SOON;
        while Instant::now() < deadline {
            if let Some(leader) = among.iter().find(|server| self.leads(**server)) {
                return Some(*leader);
            }
            sleep(LEADER_POLL);
        }
        None
    }

    /// Waits for a leader, and returns it with the other servers. Returns `None` if no server leads
    /// in time.
    pub fn leader_and_others(&self) -> Option<(usize, Vec<usize>)> {
        let servers: Vec<usize> = self.servers().collect();
        let leader = self.wait_for_leader(&servers)?;
        Some((leader, self.others(leader).collect()))
    }

    /// The size of the largest Raft state on any server's disk, without snapshots, in bytes.
    pub fn largest_raft_state(&self) -> usize {
        self.group.disk_sizes().into_iter().map(|(state, _)| state).max().unwrap_or(0)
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
        self.ensure(size <= most, || {
            failure!(LogTooLong, "a server's Raft state is {size} bytes (limit {most})")
        });
    }

    /// The size of the largest snapshot on any server's disk, in bytes.
    pub fn largest_snapshot(&self) -> usize {
        self.group.disk_sizes().into_iter().map(|(_, snapshot)| snapshot).max().unwrap_or(0)
    }

    /// The size of all Raft states and snapshots on the servers' disks, in bytes.
    pub fn bytes_on_disks(&self) -> usize {
        self.group.disk_sizes().into_iter().map(|(state, snapshot)| state + snapshot).sum()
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
        self.start_group(self.shared.testbed.group_index(name), launch)
    }

    fn start_group<S: Service>(
        &self,
        index: usize,
        launch: impl Fn(Start<'_>) -> S + Send + Sync + 'static,
    ) -> Group {
        assert!(
            Host::present().is_none(),
            "these servers cannot run in their own processes: call clients::host first"
        );
        let shared = self.shared.clone();
        let group = ServerGroup::new(&self.shared.testbed, index, move |group, boot: Boot| {
            if own_processes() {
                return Running::Hosted(group.spawn_server(boot, Server::new()));
            }
            let name = group.server_name(boot.me);
            let start = Start::new(boot, group.testbed().events().stream(), Some((group, &shared)));
            Running::Here(Arc::new(for_server(name, || launch(start))))
        });
        let group = Group { cluster: self.clone(), group };
        group.start_all();
        step!("{} servers are up", group.size());
        group
    }
}

impl Deref for Group {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}
