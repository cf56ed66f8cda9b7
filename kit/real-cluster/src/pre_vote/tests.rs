//! Simulated clusters whose servers are disconnected for a while.

use super::PreVoteGuard;
use crate::admin::{Admin, Status};
use crate::server::build_server;
use crate::service;
use kvraft::{KvServer, ServerId};
use labdisk::Persister;
use labrpc::{Answer, ClientEnd, Fact, Request, Rpc, Server, Transport};
use labrt::sim::{Schedule, simulate};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::Options;
use std::sync::{Arc, OnceLock};

const SERVERS: usize = 3;

#[derive(Default)]
struct SimulatedCluster {
    servers: [OnceLock<Server>; SERVERS],
    away: [AtomicBool; SERVERS],
}

/// Carries calls from one server to another.
struct Way {
    cluster: Arc<SimulatedCluster>,
    ends: [usize; 2],
}

impl Transport for Way {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        let SimulatedCluster { servers, away } = &*self.cluster;
        let is_cut = || self.ends.iter().any(|end| away[*end].load(Ordering::SeqCst));
        thread::sleep(Duration::from_millis(if is_cut() { 100 } else { 1 }));
        let server = servers[self.ends[1]].get().filter(|_| !is_cut())?;
        let request = Request { rpc: rpc.into(), bytes: request.to_vec(), fact: fact.cloned() };
        server.answer(request).unwrap().filter(|_| !is_cut())
    }
}

impl SimulatedCluster {
    fn start() -> Arc<SimulatedCluster> {
        let cluster = Arc::new(SimulatedCluster::default());
        for id in 0..SERVERS {
            let way = |to| ClientEnd::over(Way { cluster: cluster.clone(), ends: [id, to] });
            let ends = (0..SERVERS).map(way).collect();
            let server =
                build_server(service::ALL[0], ends, id, Arc::new(Persister::new()), 1 << 20, None);
            let server = Server::elsewhere(server);
            assert!(cluster.servers[id].set(server).is_ok());
        }
        cluster
    }

    fn status(&self, id: usize) -> Status {
        let bytes = labgob::encode(&Admin::Status);
        let request = Request { rpc: Admin::NAME.into(), bytes, fact: None };
        let answer = self.servers[id].get().unwrap().answer(request).unwrap().unwrap();
        labgob::decode::<Option<Status>>(&answer.reply).unwrap().unwrap()
    }

    /// Returns the leader after `seconds` seconds, and its term.
    fn leader_after(&self, seconds: u64) -> (usize, u64) {
        thread::sleep(Duration::from_secs(seconds));
        let is_here = |id: &usize| !self.away[*id].load(Ordering::SeqCst);
        let leader = (0..SERVERS).filter(is_here).find(|id| self.status(*id).leads);
        let leader = leader.expect("a server leads");
        (leader, self.status(leader).term)
    }

    fn set_away(&self, id: usize, away: bool) {
        self.away[id].store(away, Ordering::SeqCst);
    }
}

fn simulated(story: impl Fn(&SimulatedCluster) + Send + Sync + Copy + 'static) {
    for seed in 0..20 {
        let time_limit = Duration::from_secs(100);
        let options = Options { name: "pre-vote".into(), seed, time_limit };
        let ended =
            simulate(options, Schedule::default(), move || story(&SimulatedCluster::start()));
        assert!(ended.result.is_ok(), "seed {seed}: {:?}", ended.result.err());
    }
}

#[test]
fn a_follower_that_was_away_does_not_unseat_the_leader() {
    simulated(|cluster| {
        let before = cluster.leader_after(3);
        let follower = (before.0 + 1) % SERVERS;
        cluster.set_away(follower, true);
        assert_eq!(cluster.leader_after(20), before);
        cluster.set_away(follower, false);
        assert_eq!(cluster.leader_after(3), before);
        assert_eq!(cluster.status(follower).term, before.1);
    });
}

#[test]
fn a_leader_that_is_gone_is_replaced_as_soon_as_ever() {
    simulated(|cluster| {
        let (first, term) = cluster.leader_after(3);
        cluster.set_away(first, true);
        // This is two election timeouts of the reference solution. Split votes are rare, but
        // possible.
        let (second, later) = cluster.leader_after(2);
        assert!(second != first && later > term);
    });
}

/// This test uses `PreVoteGuard` directly, because a leader may step down by itself when no
/// majority answers.
#[test]
fn a_heartbeat_is_repeated_only_while_the_leader_may_have_a_majority() {
    simulated(|_| {
        for (servers, others_miss_it, repeats) in [
            (2, 0, false),
            (3, 0, true),
            (3, 1, false),
            (4, 0, true),
            (4, 1, false),
            (5, 1, true),
            (5, 2, false),
        ] {
            // These ends lead to a server that has not started.
            let way = || Way { cluster: Arc::default(), ends: [0, 1] };
            let ends = (0..servers).map(|_| ClientEnd::over(way())).collect();
            let service = KvServer::new(ends, ServerId(0), Arc::new(Persister::new()), None);
            let heard = PreVoteGuard::new(service.raft().clone(), servers, &mut Server::new());
            let heartbeat = Request { rpc: "Raft.AppendEntries".into(), bytes: vec![], fact: None };
            heard.leader.lock().heartbeat = Some(heartbeat);
            thread::sleep(Duration::from_millis(250));
            heard.peers_missed_leader_at.lock()[1..=others_miss_it].fill(Some(Instant::now()));
            let case = format!("{} of {servers} miss the leader", others_miss_it + 1);
            assert_eq!(heard.heartbeat_to_repeat().is_some(), repeats, "{case}");
        }
    });
}
