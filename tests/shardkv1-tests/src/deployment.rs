//! The store, the groups, and the makers of clerks and controllers.

use crate::controller::{Configurations, Controller};
use crate::gates::Gates;
use clients::{Cluster, Group, NetworkMode, RAFT_STATE_SLACK, Service, Start, await_shrinking};
use harness::ScenarioResult;
use kvsrv1::KvServer;
use kvsrv1_tests::{Client, History, StoreService};
use labrpc::Server;
use shardcfg::{Config, FIRST_GROUP, Gid};
use shardkv1::{Clerk, ServerId, ShardCtrler, ShardServer};
use std::collections::BTreeMap;
use std::ops::Deref;

/// The size of the Raft state at which most tests want a snapshot, in bytes. A fix: the course has
/// snapshots in only one test.
pub const MAX_RAFT_STATE: usize = 1000;

/// The name of the store's group, whose only server is `C0`.
const STORE: &str = "C";

/// The number of that server in the network's calls.
pub(crate) const STORE_SERVER: usize = 0;

/// How many servers each group has.
const SERVERS: usize = 3;

#[derive(Debug, Clone, Copy)]
pub struct Setup {
    /// The groups have the numbers from 1 to this.
    pub groups: Gid,
    pub network_mode: NetworkMode,
    pub max_raft_state: Option<usize>,
    /// Whether new controllers call `init_controller` before they change anything: from 5B on.
    pub has_recovery: bool,
}

impl Default for Setup {
    fn default() -> Setup {
        Setup {
            groups: 2,
            network_mode: NetworkMode::Reliable,
            max_raft_state: Some(MAX_RAFT_STATE),
            has_recovery: false,
        }
    }
}

/// The whole system. It has the methods of a [`Cluster`].
pub struct Deployment {
    pub history: History,
    /// The controller that the test itself uses.
    pub admin: Controller,
    pub(crate) setup: Setup,
    pub(crate) gates: Gates,
    cluster: Cluster,
    /// The groups that have been started.
    groups: BTreeMap<Gid, Group>,
    configurations: Configurations,
    last_client: usize,
}

struct ShardService(ShardServer);

impl Deployment {
    /// Starts the store and the first group, which owns all shards.
    pub fn start(setup: Setup) -> Deployment {
        let mut deployment = Deployment::without_groups(setup);
        deployment.bring_up(FIRST_GROUP);
        deployment
    }

    /// Starts only the store, and stores the first configuration.
    pub fn without_groups(setup: Setup) -> Deployment {
        let names: Vec<String> = (1..=setup.groups).map(group_name).collect();
        let mut sizes = vec![(STORE, 1)];
        sizes.extend(names.iter().map(|name| (name.as_str(), SERVERS)));
        let cluster = Cluster::of_groups(&sizes);
        let store = cluster.group(STORE, |_| StoreService(KvServer::new()));
        cluster.set_network_mode(setup.network_mode);
        setup.network_mode.log_step(format_args!("{setup:?}"));
        cluster.begin();
        let configurations = Configurations::default();
        let mut admin = make_controller(&cluster, &configurations, 0);
        admin.init_config(&Deployment::first_config());
        Deployment {
            history: History::with_store(&cluster, store.server_group(), Some(STORE_SERVER)),
            gates: Gates::install(cluster.network()),
            groups: BTreeMap::new(),
            last_client: 0,
            admin,
            setup,
            cluster,
            configurations,
        }
    }

    pub fn first_config() -> Config {
        Config::default().join([Deployment::member(FIRST_GROUP)]).expect("no group is present")
    }

    /// A group with the names of its servers, as configurations list it.
    pub fn member(gid: Gid) -> (Gid, Vec<String>) {
        (gid, (0..SERVERS).map(|server| format!("{}.{server}", group_name(gid))).collect())
    }

    /// Starts the servers of a group that are down, from their disks.
    pub fn bring_up(&mut self, gid: Gid) {
        let Some(group) = self.groups.get(&gid) else {
            let max_raft_state = self.setup.max_raft_state;
            let group = self.cluster.group(&group_name(gid), move |start: Start<'_>| {
                let Start { peers, me, persister, .. } = start;
                ShardService(ShardServer::new(gid, peers, ServerId(me), persister, max_raft_state))
            });
            self.groups.insert(gid, group);
            return;
        };
        group.servers().filter(|it| !group.is_up(*it)).for_each(|it| group.start(it));
        group.connect_all();
    }

    /// Returns a group that has been started.
    pub fn group(&self, gid: Gid) -> &Group {
        &self.groups[&gid]
    }

    /// Creates a client with a new clerk.
    pub fn make_client(&mut self) -> Client {
        let number = self.new_client_number();
        let controller = self.make_controller(number).students;
        self.history.client(number, Clerk::new(controller, self.make_end(number)))
    }

    /// Returns a number that no client has had. The first is 1.
    pub fn new_client_number(&mut self) -> usize {
        self.last_client += 1;
        self.last_client
    }

    /// Creates a controller that counts as the client with this number.
    pub fn make_controller(&self, number: usize) -> Controller {
        make_controller(&self.cluster, &self.configurations, number)
    }

    /// Returns a function that does the same on another thread.
    pub fn controller_maker(&self, number: usize) -> impl Fn() -> Controller + Send + use<> {
        let cluster = self.cluster.clone();
        let configurations = self.configurations.clone();
        move || make_controller(&cluster, &configurations, number)
    }

    /// Makes the final checks, and ends all servers.
    #[track_caller]
    pub fn finish(&self) -> ScenarioResult {
        if let Some(limit) = self.setup.max_raft_state {
            let is_up = |group: &&Group| group.servers().all(|server| group.is_up(server));
            for group in self.groups.values().filter(is_up) {
                await_shrinking(|| {
                    group.largest_raft_state().saturating_sub(RAFT_STATE_SLACK * limit)
                });
                group.check_raft_state(limit);
            }
        }
        self.history.finish()
    }
}

/// Its servers are `G2.0`, `G2.1` and `G2.2`. The kit would expect a group whose name is a number
/// to report what it does with its shards.
fn group_name(gid: Gid) -> String {
    format!("G{gid}")
}

fn make_controller(
    cluster: &Cluster,
    configurations: &Configurations,
    number: usize,
) -> Controller {
    Controller {
        students: students_controller(cluster.make_end(number)),
        cluster: cluster.clone(),
        configurations: configurations.clone(),
        number,
        may_be_cut_off: false,
    }
}

pub(crate) fn students_controller(make_end: clients::MakeEnd) -> ShardCtrler {
    ShardCtrler::new(make_end(&store_name()), make_end)
}

pub(crate) fn store_name() -> String {
    format!("{STORE}0")
}

impl Deref for Deployment {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl Service for ShardService {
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
