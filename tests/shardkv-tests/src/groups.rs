//! The groups and their controllers, and what a test can do with them.

use clients::{
    Client, Cluster, Group, Kind, NetworkMode, Operation, RAFT_STATE_SLACK, Service, Start,
    Waiting, await_shrinking,
};
use harness::{ScenarioResult, failure};
use labrpc::Server;
use labrt::time::Duration;
use shardctrler_tests::{Config, Controllers, Gid};
use shardkv::{Clerk, ServerId, Setup, ShardKv, shard_of};
use std::ops::Deref;

pub const GIDS: [u64; 3] = [100, 101, 102];

/// If no client has been answered for this long, the test assumes that no other client will be.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(2);

const GROUP_NAMES: [&str; 3] = ["100", "101", "102"];

/// How many servers each group has, and how many controllers there are.
const SERVERS: usize = 3;

/// The limit on the Raft state is calculated from at least this size, even if a snapshot is due at
/// a smaller size. A configuration alone takes a few hundred bytes, and so does a shard that moves.
/// The reference solution then needs up to 1300 bytes.
const MIN_SNAPSHOT_THRESHOLD: usize = 1000;

/// The groups of a sharded key/value service, and their controllers. They have the methods of a
/// [`Cluster`].
pub struct Groups {
    cluster: Cluster,
    controllers: Controllers,
    groups: Vec<Group>,
    max_raft_state: Option<usize>,
    /// Client 0, which changes the configuration.
    pub(crate) config_client: shardctrler_tests::Client,
    clients: usize,
}

struct ShardKvService(ShardKv);

struct ShardClerk(Clerk);

impl Groups {
    /// Starts three groups, none of which has joined. If `max_raft_state` is given, snapshots keep
    /// their Raft state below that many bytes.
    pub fn new(network_mode: NetworkMode, max_raft_state: Option<usize>) -> Groups {
        let cluster = Cluster::of_groups(&names(&["C"]));
        Groups::of(cluster, network_mode, max_raft_state)
    }

    /// Starts three groups on a reliable network, and a second set of controllers, which the groups
    /// do not know.
    pub fn with_other_controllers() -> (Groups, Controllers) {
        let cluster = Cluster::of_groups(&names(&["C", "D"]));
        let others = Controllers::of(&cluster, "D");
        (Groups::of(cluster, NetworkMode::Reliable, None), others)
    }

    fn of(cluster: Cluster, network_mode: NetworkMode, max_raft_state: Option<usize>) -> Groups {
        let controllers = Controllers::of(&cluster, "C");
        let start =
            |(gid, name)| cluster.group(name, move |start| launch(start, gid, max_raft_state));
        let groups = GIDS.into_iter().zip(GROUP_NAMES).map(start).collect();
        let config_client = controllers.make_client(0);
        cluster.set_network_mode(network_mode);
        cluster.begin();
        Groups { cluster, controllers, groups, max_raft_state, config_client, clients: 1 }
    }

    /// Creates a client that can always reach all controllers and servers.
    pub fn make_client(&mut self) -> Client {
        let controllers = self.controllers.clone();
        self.make_client_of(&controllers)
    }

    /// Creates a client that asks these controllers for the configuration.
    pub fn make_client_of(&mut self, controllers: &Controllers) -> Client {
        let number = self.clients;
        self.clients += 1;
        let (links, ends) = controllers.client_ends(number);
        controllers.connect_client(&links, controllers.servers());
        let clerk = Clerk::new(ends, self.cluster.make_end(number));
        Client::new(&self.cluster, number, links, ShardClerk(clerk))
    }

    /// Lets these groups join, all in one request.
    pub fn join(&mut self, gids: &[u64]) {
        let joining: Vec<_> =
            gids.iter().map(|gid| (*gid, self.group(*gid).server_names())).collect();
        self.config_client.join(joining);
    }

    pub fn leave(&mut self, gids: &[u64]) {
        self.config_client.leave(gids);
    }

    pub fn configuration(&mut self) -> Config {
        self.config_client.query(None)
    }

    /// Returns those of the first `keys` keys whose shards belong to this group in the newest
    /// configuration.
    pub fn keys_of(&mut self, gid: u64, keys: usize) -> Vec<usize> {
        let shards = self.configuration().shards;
        (0..keys).filter(|key| shards[shard_of(&key.to_string())] == Gid(gid)).collect()
    }

    pub fn group(&self, gid: u64) -> &Group {
        let place = GIDS.iter().position(|it| *it == gid);
        &self.groups[place.expect("a group has this number")]
    }

    pub fn controllers(&self) -> &Controllers {
        &self.controllers
    }

    pub fn shut_down(&self, gids: &[u64]) {
        gids.iter().for_each(|gid| self.group(*gid).shut_down_all());
    }

    pub fn start(&self, gids: &[u64]) {
        gids.iter().for_each(|gid| self.group(*gid).start_all());
    }

    pub fn shut_down_one_each(&self, server: usize) {
        self.groups.iter().for_each(|group| group.shut_down(server));
    }

    /// Starts this server in each group, and connects it.
    pub fn start_one_each(&self, server: usize) {
        for group in &self.groups {
            group.start(server);
            group.connect_all();
        }
    }

    /// Checks which clients are answered: only those whose key belongs to this group. Each client
    /// waits for one key, from key 0 on.
    #[track_caller]
    pub fn check_served(&mut self, gid: u64, waiting: &mut Waiting) {
        let answered = waiting.until_silent(SILENCE_TIMEOUT);
        let served = self.keys_of(gid, waiting.begun());
        self.ensure(answered == served, || {
            failure!(
                ServesOwnShards,
                "group {gid} has the keys {served:?}, but answered requests for {answered:?}"
            )
        });
    }

    /// Checks that the disks of all servers in all groups hold at most `most` bytes in total.
    #[track_caller]
    pub fn check_deleted(&self, most: usize) {
        let bytes = || self.groups.iter().map(Group::bytes_on_disks).sum::<usize>();
        await_shrinking(|| bytes().saturating_sub(most));
        let bytes = bytes();
        self.ensure(bytes <= most, || {
            failure!(
                OldShardDeleted,
                "after the moves of shards, the disks hold {bytes} bytes (limit {most})"
            )
        });
    }

    /// If there are snapshots, checks that logs stay short. Otherwise, checks that no server has
    /// taken a snapshot.
    #[track_caller]
    fn check_sizes(&self) {
        if let Some(size) = self.max_raft_state {
            let (size, groups) = (size.max(MIN_SNAPSHOT_THRESHOLD), &self.groups);
            let most = RAFT_STATE_SLACK * size;
            let excess = |group: &Group| group.largest_raft_state().saturating_sub(most);
            await_shrinking(|| groups.iter().map(excess).sum());
            groups.iter().for_each(|group| group.check_raft_state(size));
            return;
        }
        for (group, gid) in self.groups.iter().zip(GIDS) {
            let size = group.largest_snapshot();
            self.ensure(size == 0, || {
                failure!(
                    UnwantedSnapshot,
                    "a server of group {gid} has a snapshot of {size} bytes, but must take none"
                )
            });
        }
    }

    /// Makes the final checks, and ends all servers.
    #[track_caller]
    pub fn finish(&mut self) -> ScenarioResult {
        self.check_sizes();
        self.controllers.finish(&mut self.config_client)
    }
}

/// The names of these controllers and of all groups, each with its number of servers.
fn names(controllers: &[&'static str]) -> Vec<(&'static str, usize)> {
    controllers.iter().chain(&GROUP_NAMES).map(|name| (*name, SERVERS)).collect()
}

fn launch(start: Start<'_>, gid: u64, max_raft_state: Option<usize>) -> ShardKvService {
    ShardKvService(ShardKv::new(Setup {
        controllers: start.ends_to("C"),
        make_end: start.make_end(),
        recorder: start.shard_recorder(),
        peers: start.peers,
        me: ServerId(start.me),
        persister: start.persister,
        max_raft_state,
        gid: Gid(gid),
    }))
}

impl Deref for Groups {
    type Target = Cluster;

    fn deref(&self) -> &Cluster {
        &self.cluster
    }
}

impl Service for ShardKvService {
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

    fn status(&self) -> Option<String> {
        Some(self.0.status())
    }
}

impl clients::Clerk for ShardClerk {
    fn perform(&mut self, Operation { kind, key, value }: &Operation) -> String {
        match kind {
            Kind::Get => return self.0.get(key),
            Kind::Put => self.0.put(key, value),
            Kind::Append => self.0.append(key, value),
        }
        String::new()
    }
}
