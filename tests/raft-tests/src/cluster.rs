//! The cluster: a group of Raft servers on the testbed, and how a scenario begins and ends.

use crate::services::{Service, Services};
use crate::{applier, host};
use harness::checks::leave;
use harness::process::Host;
use harness::{BrokenInvariant, CheckFailure, Figures, NetworkMode, ServerGroup, Testbed, Work};
use labrpc::Network;
use labrt::time::Duration;
use raft::ServerId;
use std::sync::Arc;
use trace::EventKind;

/// A cluster of Raft servers, the network between them, and a service on top of each.
///
/// The cluster ends when it is dropped, so that nothing keeps running after a failed scenario.
pub struct Cluster {
    pub(crate) group: ServerGroup,
    pub(crate) services: Arc<Services>,
}

impl Cluster {
    /// Starts the servers and connects them all. Calls to unreachable servers take up to 7 s to
    /// fail.
    pub fn new(servers: usize, network_mode: NetworkMode, service: Service) -> Cluster {
        Cluster::with_prepared_disks(servers, network_mode, service, |_| {})
    }

    /// Like [`Cluster::new`], but calls `prepare` before the first server starts.
    pub(crate) fn with_prepared_disks(
        servers: usize,
        network_mode: NetworkMode,
        service: Service,
        prepare: impl FnOnce(&Cluster),
    ) -> Cluster {
        if let Some(process) = Host::present() {
            host::run(&process);
        }
        let testbed = Testbed::new(servers, Vec::new());
        testbed.network().set_reliable(network_mode == NetworkMode::Reliable);
        testbed.network().set_long_delays(true);
        let services = Arc::new(Services::new(servers, service));
        let shared = services.clone();
        let group =
            ServerGroup::new(&testbed, 0, move |group, boot| applier::launch(group, &shared, boot));
        let cluster = Cluster { group, services };
        prepare(&cluster);
        cluster.servers().for_each(|server| cluster.start(server));
        cluster.servers().for_each(|server| cluster.connect(server));
        testbed.watch(|| {});
        testbed.begin();
        network_mode.log_step(format_args!("{servers} servers are up, {network_mode:?}"));
        cluster
    }

    /// Starts `servers` servers with a plain service on a reliable network.
    pub fn reliable(servers: usize) -> Cluster {
        Cluster::new(servers, NetworkMode::Reliable, Service::Plain)
    }

    /// Starts `servers` servers with a plain service on an unreliable network.
    pub fn unreliable(servers: usize) -> Cluster {
        Cluster::new(servers, NetworkMode::Unreliable, Service::Plain)
    }

    /// Starts three servers with a service that takes snapshots.
    pub fn snapshotting(network_mode: NetworkMode) -> Cluster {
        Cluster::new(3, network_mode, Service::Snapshotting)
    }

    /// The network, for scenarios that change it or count its messages.
    pub fn network(&self) -> &Network {
        self.testbed().network()
    }

    /// Returns the testbed's group, which can cause every fault, such as a partition.
    pub fn server_group(&self) -> &ServerGroup {
        &self.group
    }

    pub fn size(&self) -> usize {
        self.group.size()
    }

    /// All servers, up or down.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + use<> {
        (0..self.size()).map(ServerId)
    }

    /// All servers except this one, up or down.
    pub fn others(&self, server: ServerId) -> impl Iterator<Item = ServerId> + use<> {
        self.servers().filter(move |other| *other != server)
    }

    /// The server `steps` places after `server`, wrapping around.
    pub fn after(&self, server: ServerId, steps: usize) -> ServerId {
        ServerId((server.0 + steps) % self.size())
    }

    pub fn random_server(&self) -> ServerId {
        ServerId(labrt::rand::random_range(0..self.size()))
    }

    pub fn is_up(&self, server: ServerId) -> bool {
        self.group.is_up(server.0)
    }

    /// Whether the server can reach the others that are connected.
    pub fn is_connected(&self, server: ServerId) -> bool {
        self.group.is_connected(server.0)
    }

    /// Ends the test and the calling thread. `what` says what is wrong.
    #[track_caller]
    pub fn fail(&self, what: impl Into<CheckFailure>) -> ! {
        self.testbed().report(what);
        leave()
    }

    /// Ends the test because something has not happened since `since`, and says what made no
    /// progress in that time.
    #[track_caller]
    pub(crate) fn fail_since(&self, since: Duration, failure: CheckFailure) -> ! {
        self.fail(failure.with_details(&self.group.standstill(since)))
    }

    /// Fails the test unless the condition held. [`harness::failure!`] creates the failure.
    #[track_caller]
    pub fn ensure(&self, held: bool, otherwise: impl FnOnce() -> CheckFailure) {
        if !held {
            self.fail(otherwise());
        }
    }

    /// Runs the final checks and ends the cluster. Returns the figures for the passed line.
    #[track_caller]
    pub fn finish(self) -> Figures {
        self.testbed().check(self.check_applied());
        self.testbed().end_checks();
        let agreements = self.services.commands.lock().highest();
        let figures = self.testbed().figures(|bytes| Work::Agreement { bytes, agreements });
        self.testbed().finish(figures);
        figures
    }

    fn check_applied(&self) -> Result<(), BrokenInvariant> {
        let (commands, group) = (self.services.commands.lock(), &self.group);
        let live = group.servers().filter(|server| group.is_up(*server));
        commands.check_all_present(live).map_err(|violation| {
            let disks = group.servers().map(|server| group.disk_at_restart(server));
            disks.fold(violation, |violation, disk| violation.and(&disk))
        })?;
        commands.check_all_placed()
    }

    pub(crate) fn testbed(&self) -> &Testbed {
        self.group.testbed()
    }

    pub(crate) fn record(&self, event: EventKind) {
        self.testbed().events().record(event);
    }
}

/// Ends the servers of a scenario that failed halfway.
impl Drop for Cluster {
    fn drop(&mut self) {
        self.testbed().shut_down();
    }
}
