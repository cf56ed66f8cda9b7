//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p shardkv part_4b::step_3` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them. Most of them start
//! one or two groups on your Raft, with a mock controller and in simulated time.

mod part_4b;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread;
use std::time::{Duration, Instant};

use labrpc::step_test::Case;
use labrpc::{ClientEnd, LinkFaults, Network, Rpc, Server, ShardRecorder};
use parking_lot::Mutex;
use rsm::{ClientId, RequestId, Sequence};
use shardctrler::message::{Query, QueryReply};
use shardctrler::{Config, Gid, SHARDS};

use crate::message::{Action, Get, GetReply, PutAppend, PutAppendReply};
use crate::{MakeEnd, Persister, ServerId, Setup, ShardKv};

const A: Gid = Gid(100);
const B: Gid = Gid(101);
/// A group that is always down.
const DOWN: Gid = Gid(102);

/// Enough for several elections, with any timeouts that pass the graded tests.
const ELECTIONS: Duration = Duration::from_secs(15);

/// Enough to move a shard, even on a Raft that sends only with its heartbeats.
const SOON: Duration = Duration::from_secs(3);

/// Waits until the condition holds, and returns whether it did within the limit.
fn within(limit: Duration, mut holds: impl FnMut() -> bool) -> bool {
    let deadline = Instant::now() + limit;
    while !holds() {
        if Instant::now() >= deadline {
            return false;
        }
        thread::sleep(Duration::from_millis(100));
    }
    true
}

/// The names of a group's servers. Two are enough here, because they crash only together.
fn names(gid: Gid) -> Vec<String> {
    vec![format!("{gid}.0"), format!("{gid}.1")]
}

/// Returns a key in this shard.
fn key(shard: u8) -> String {
    char::from(b'd' + shard).to_string()
}

/// Returns an append of the one client that writes.
fn append(sequence: u64, shard: u8, value: &str) -> PutAppend {
    let request = RequestId { client: ClientId(1), sequence: Sequence(sequence) };
    PutAppend { request, action: Action::Append, key: key(shard), value: value.to_owned() }
}

/// Returns a configuration in which these groups own the first shards, and the last owns the rest.
fn config(number: u64, owners: &[Gid]) -> Config {
    let mut shards = [owners[owners.len() - 1]; SHARDS];
    shards[..owners.len()].copy_from_slice(owners);
    let members = owners.iter().filter(|gid| **gid != Gid::NONE);
    let groups = members.map(|gid| (*gid, names(*gid))).collect();
    Config { number, shards, groups }
}

/// The state of the mock controller.
#[derive(Default)]
struct Controller {
    /// The configurations from number 1 on.
    configs: Vec<Config>,
    queries: usize,
}

/// A network with a mock controller and some of your groups.
struct Service {
    network: Network,
    /// The endpoint from each party to each server.
    ends: BTreeMap<String, BTreeMap<String, ClientEnd>>,
    controller: Arc<Mutex<Controller>>,
    groups: BTreeMap<Gid, Vec<ShardKv>>,
    disks: BTreeMap<String, Arc<Persister>>,
}

impl Service {
    /// Starts the controller, and no group.
    fn new() -> Service {
        let network = Network::new();
        let mut parties = [A, B, DOWN].map(names).concat();
        parties.extend(["controller".to_owned(), "client".to_owned()]);
        let mut ends: BTreeMap<String, BTreeMap<String, ClientEnd>> = BTreeMap::new();
        for from in &parties {
            for to in &parties {
                let name = format!("{from} to {to}");
                ends.entry(from.clone()).or_default().insert(to.clone(), network.make_end(&name));
                network.connect(&name, to);
                network.enable(&name, true);
            }
        }
        let controller = Arc::new(Mutex::new(Controller::default()));
        let state = controller.clone();
        let mut handlers = Server::new();
        handlers.on(move |query: Query| {
            // Time must pass, even if a caller never pauses.
            thread::sleep(Duration::from_millis(2));
            let mut state = state.lock();
            state.queries += 1;
            let wanted = state.configs.iter().find(|config| Some(config.number) == query.number);
            let config = wanted.or(state.configs.last()).filter(|_| query.number != Some(0));
            QueryReply::Config(config.cloned().unwrap_or_default())
        });
        network.add_server("controller", handlers);
        Service { network, ends, controller, groups: BTreeMap::new(), disks: BTreeMap::new() }
    }

    /// Starts these groups without snapshots, and waits until each has a leader.
    fn with_groups(gids: &[Gid]) -> Service {
        let mut service = Service::new();
        service.start(&Vec::from_iter(gids.iter().map(|gid| (*gid, None))));
        service
    }

    /// Starts these groups, each with its `max_raft_state`, and waits until each has a leader.
    fn start(&mut self, groups: &[(Gid, Option<usize>)]) {
        for &(gid, max_raft_state) in groups {
            for (me, name) in names(gid).into_iter().enumerate() {
                let disk = self.disks.entry(name.clone());
                let persister = disk.or_insert_with(|| Arc::new(Persister::new())).clone();
                let make_end = self.make_end(&name);
                let server = ShardKv::new(Setup {
                    peers: names(gid).iter().map(|peer| make_end(peer)).collect(),
                    me: ServerId(me),
                    persister,
                    max_raft_state,
                    gid,
                    controllers: vec![make_end("controller")],
                    make_end,
                    recorder: ShardRecorder::default(),
                });
                let mut handlers = Server::new();
                server.serve(&mut handlers);
                self.network.add_server(name, handlers);
                self.groups.entry(gid).or_default().push(server);
            }
        }
        let all_lead = within(ELECTIONS, || self.groups.keys().all(|gid| self.has_leader(*gid)));
        let case = Case::new(
            format!("The two servers of a group have been connected for {ELECTIONS:?}."),
            "Without a leader, the group serves no shard.",
        );
        case.require(all_lead, "neither leads", "your Raft elects a leader: run its tests again");
    }

    fn has_leader(&self, gid: Gid) -> bool {
        self.groups[&gid].iter().any(|server| server.raft().state().1)
    }

    /// Kills all servers. Returns a service with their disks, in which no group runs yet.
    fn crash(self) -> Service {
        self.groups.values().flatten().for_each(ShardKv::kill);
        let mut next = Service::new();
        next.controller.lock().configs = self.controller.lock().configs.clone();
        for (name, disk) in &self.disks {
            next.disks.insert(name.clone(), Arc::new(disk.copy()));
        }
        next
    }

    fn make_end(&self, from: &str) -> MakeEnd {
        let ends = self.ends[from].clone();
        Arc::new(move |to| ends[to].clone())
    }

    /// Sets the faults of the calls from one group to another.
    fn set_links(&self, from: Gid, to: Gid, faults: &LinkFaults) {
        for caller in names(from) {
            for server in names(to) {
                self.network.set_link(&format!("{caller} to {server}"), faults.clone());
            }
        }
    }

    /// Adds the next configuration. These groups own the first shards, and the last owns the rest.
    fn publish(&self, owners: &[Gid]) {
        let configs = &mut self.controller.lock().configs;
        configs.push(config(configs.len() as u64 + 1, owners));
    }

    /// Lists the configurations, and the `status` of each server.
    fn report(&self) -> String {
        let mut lines = Vec::new();
        for config in &self.controller.lock().configs {
            let owners = config.shards.map(|gid| gid.0);
            lines.push(format!("  configuration {} has the owners {owners:?}", config.number));
        }
        for (gid, servers) in &self.groups {
            for (name, server) in names(*gid).iter().zip(servers) {
                lines.push(format!("  {name}: {}", server.status()));
            }
        }
        lines.join("\n")
    }

    /// Prints the state of the service, and fails the test.
    #[track_caller]
    fn fail(&self, case: &Case, yours: &str, expected: &str) -> ! {
        eprintln!("{}", self.report());
        case.fail(yours, expected)
    }

    /// Fails unless all servers of the group soon are in this configuration.
    #[track_caller]
    fn expect_configuration(&self, gid: Gid, number: u64, case: &Case) {
        let servers = &self.groups[&gid];
        let number_of = |server: &ShardKv| server.rsm.look(|group| group.config.number);
        if !within(SOON, || servers.iter().all(|server| number_of(server) == number)) {
            let numbers = Vec::from_iter(servers.iter().map(number_of));
            let yours = format!("the servers of group {gid} are in the configurations {numbers:?}");
            self.fail(case, &yours, &format!("both reach configuration {number} within {SOON:?}"));
        }
    }

    /// Sends the request to the group's leader, and returns the reply if one comes in time.
    fn call<R: Rpc>(&self, gid: Gid, request: &R) -> Option<R::Reply> {
        let leader = self.groups[&gid].iter().position(|server| server.raft().state().1)?;
        self.ends["client"][&names(gid)[leader]].call_within(request, Duration::from_secs(1))
    }

    /// Repeats the request until it gets the expected reply. Fails if it never does.
    #[track_caller]
    fn expect<R>(&self, gid: Gid, request: &R, expected: &R::Reply, case: &Case)
    where
        R: Rpc<Reply: PartialEq + std::fmt::Debug> + Describe,
    {
        let mut reply = None;
        let has_come = within(SOON, || {
            reply = self.call(gid, request);
            reply.as_ref() == Some(expected)
        });
        if !has_come {
            let found = reply.map_or("nothing".to_owned(), |reply| format!("{reply:?}"));
            let yours = format!("group {gid} replies {found} to {}", request.describe());
            self.fail(case, &yours, &format!("group {gid} replies {expected:?}"));
        }
    }

    #[track_caller]
    fn expect_done(&self, gid: Gid, write: &PutAppend, case: &Case) {
        self.expect(gid, write, &PutAppendReply::Done, case);
    }

    #[track_caller]
    fn expect_value(&self, gid: Gid, shard: u8, value: &str, case: &Case) {
        self.expect(gid, &get(shard), &GetReply::Value(value.to_owned()), case);
    }
}

/// Returns a get of a client that makes no other request.
fn get(shard: u8) -> Get {
    let request = RequestId { client: ClientId(rand::random()), sequence: Sequence(1) };
    Get { request, key: key(shard) }
}

/// Names a request in the message of a failure.
trait Describe {
    fn describe(&self) -> String;
}

impl Describe for Get {
    fn describe(&self) -> String {
        format!("a get in shard {}", crate::shard_of(&self.key))
    }
}

impl Describe for PutAppend {
    fn describe(&self) -> String {
        format!("an append of {:?} in shard {}", self.value, crate::shard_of(&self.key))
    }
}
