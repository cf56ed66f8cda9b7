//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p shardctrler part_4a::step_4` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_4a;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use labrpc::step_test::Case;
use labrpc::{ClientEnd, Network, Server};
use parking_lot::Mutex;
use rsm::{ClientId, RequestId, Sequence};

use crate::message::{ChangeReply, Leave, Query, QueryReply};
use crate::{Clerk, Config, Gid, Persister, ServerId, ShardCtrler};

/// How many calls the mock controllers refuse, as if they were electing a leader.
const REFUSALS: usize = 10;

fn request(sequence: u64) -> RequestId {
    RequestId { client: ClientId(1), sequence: Sequence(sequence) }
}

fn groups(gids: &[u64]) -> BTreeMap<Gid, Vec<String>> {
    gids.iter().map(|gid| (Gid(*gid), vec![format!("{gid}.0")])).collect()
}

/// Returns a working endpoint for each of the three controllers.
fn ends_of(network: &Network, from: &str) -> Vec<ClientEnd> {
    let connect = |to: usize| {
        let name = format!("{from} to C{to}");
        let end = network.make_end(&name);
        network.connect(&name, &format!("C{to}"));
        network.enable(&name, true);
        end
    };
    (0..3).map(connect).collect()
}

/// Three mock controllers, of which C1 leads after `REFUSALS` calls.
struct Mocks {
    network: Network,
    /// Each call, with the request's number if it is a change.
    calls: Arc<Mutex<Vec<Option<RequestId>>>>,
}

impl Mocks {
    fn start() -> Mocks {
        let network = Network::new();
        let calls = Arc::new(Mutex::new(Vec::new()));
        for me in 0..3 {
            let calls = calls.clone();
            let leads = move |call: Option<RequestId>| {
                let mut calls = calls.lock();
                calls.push(call);
                let case = Case::new(
                    format!(
                        "Three controllers refuse a clerk's first {REFUSALS} calls, and then only \
                         C1 answers."
                    ),
                    "The client hangs, although the controllers have a leader.",
                );
                case.require(
                    calls.len() < 100,
                    "the clerk has made 100 calls",
                    "it tries each controller, and returns the answer of C1",
                );
                me == 1 && calls.len() > REFUSALS
            };
            let mut handlers = Server::new();
            let accepts = leads.clone();
            handlers.on(move |leave: Leave| {
                if accepts(Some(leave.request)) {
                    ChangeReply::Done
                } else {
                    ChangeReply::WrongLeader
                }
            });
            handlers.on(move |query: Query| {
                let config = Config { number: query.number.unwrap_or(9), ..Config::default() };
                if leads(None) { QueryReply::Config(config) } else { QueryReply::WrongLeader }
            });
            network.add_server(format!("C{me}"), handlers);
        }
        Mocks { network, calls }
    }

    fn clerk(&self) -> Clerk {
        Clerk::new(ends_of(&self.network, "clerk"))
    }
}

/// Three of your controllers.
struct Cluster {
    network: Network,
    /// A client's endpoint for each controller.
    ends: Vec<ClientEnd>,
    leader: usize,
}

impl Cluster {
    /// Returns when all controllers are in the same term, and one of them leads it.
    fn start() -> Cluster {
        let network = Network::new();
        let mut servers = Vec::new();
        for me in 0..3 {
            let name = format!("C{me}");
            let disk = Arc::new(Persister::new());
            let server = ShardCtrler::new(ends_of(&network, &name), ServerId(me), disk);
            let mut handlers = Server::new();
            server.serve(&mut handlers);
            network.add_server(name, handlers);
            servers.push(server);
        }
        let ends = ends_of(&network, "client");
        for _ in 0..300 {
            thread::sleep(Duration::from_millis(50));
            let states: Vec<_> = servers.iter().map(|server| server.raft().state()).collect();
            let all_agree = states.iter().all(|state| state.0 == states[0].0);
            if let Some(leader) = states.iter().position(|state| all_agree && state.1) {
                return Cluster { network, ends, leader };
            }
        }
        let case = Case::new(
            "Three controllers have been connected for 15 s.",
            "Without a leader, nobody can read or change the configuration.",
        );
        case.fail("they agree on no leader", "your Raft elects one: run its tests again")
    }

    /// Disconnects the leader from the other controllers, but not from the client.
    fn isolate_leader(&self) {
        for other in 0..3 {
            self.network.enable(&format!("C{} to C{other}", self.leader), false);
            self.network.enable(&format!("C{other} to C{}", self.leader), false);
        }
    }
}
