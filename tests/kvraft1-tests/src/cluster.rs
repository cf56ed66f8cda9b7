//! The cluster: servers of the student's key/value service, and clients with the student's clerk.

use clients::{ClientLinks, Group, NetworkMode, Service, Start};
use harness::ScenarioResult;
use hunt::scenario::{Part, Scenario};
use kvraft1::{Clerk, KvServer, ServerId};
use kvsrv1_tests::{Client, History, KeyClients, hold_instead_of_copying};
use labrpc::Server;
use std::ops::Deref;

/// A cluster of key/value servers. It has the methods of a [`Group`].
pub struct Cluster {
    group: Group,
    pub history: History,
}

struct KvService(KvServer);

impl Cluster {
    /// Starts the servers and connects them all. If `max_raft_state` is given, snapshots keep their
    /// Raft state below that many bytes.
    pub fn new(
        servers: usize,
        network_mode: NetworkMode,
        max_raft_state: Option<usize>,
    ) -> Cluster {
        let group = Group::alone(servers, network_mode, move |start: Start<'_>| {
            let Start { peers, me, persister, .. } = start;
            KvService(KvServer::new(peers, ServerId(me), persister, max_raft_state))
        });
        network_mode.log_step(format_args!("the network is {network_mode:?}"));
        Cluster { history: History::new(&group, group.server_group()), group }
    }

    /// Creates client `number`, which can reach all servers.
    pub fn make_client(&self, number: usize) -> Client {
        self.make_client_of(number, self.servers()).0
    }

    /// Creates client `number`, which can reach these servers. The links change that.
    pub fn make_client_of(
        &self,
        number: usize,
        servers: impl IntoIterator<Item = usize>,
    ) -> (Client, ClientLinks) {
        let (links, ends) = self.client_ends(number);
        self.connect_client(&links, servers);
        (self.history.client(number, Clerk::new(ends)), links)
    }
}

/// Plays a scenario of this part, which the seed or a file provides.
pub fn hunt(part: &str) -> ScenarioResult {
    let scenario = hunt::scenario_from(part, &generate);
    let cluster =
        Cluster::new(scenario.servers(), NetworkMode::Reliable, scenario.max_raft_state());
    let mut clients = KeyClients::start(cluster.server_group(), |it| cluster.make_client(it));
    hunt::play(&scenario, &mut clients);
    cluster.history.finish()
}

fn generate(part: Part) -> Scenario {
    let mut scenario = hunt::usual_scenario(part);
    scenario.steps.iter_mut().for_each(hold_instead_of_copying);
    hunt::with_background_faults(scenario)
}

impl Deref for Cluster {
    type Target = Group;

    fn deref(&self) -> &Group {
        &self.group
    }
}

impl Service for KvService {
    fn serve(&self, server: &mut Server) {
        self.0.serve(server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        let (term, leads) = self.0.raft().state();
        (term.0, leads)
    }

    fn kill(&self) {
        self.0.kill();
    }
}
