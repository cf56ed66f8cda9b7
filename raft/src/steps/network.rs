//! Servers with their threads, on a network. They run in a simulation.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::thread;

use crossbeam_channel::{Receiver, bounded, unbounded};
use labdisk::Persister;
use labrpc::step_test::simulate;
use labrpc::{ClientEnd, Network, Server};

use super::*;
use crate::message::{AppendEntriesReply, ApplyMsg};
use crate::raft::Raft;

/// The time within which the course wants a new leader.
pub(super) const ELECTION: Duration = Duration::from_secs(5);

/// The requests that the mocks have received: the number of the mock, and the request's name.
pub(super) type Reports = Receiver<(usize, &'static str)>;

/// Returns the endpoints from server `me` to all servers.
fn ends(network: &Network, me: usize, servers: usize) -> Vec<ClientEnd> {
    let connect = |peer: usize| {
        let name = format!("S{me} to S{peer}");
        let end = network.make_end(name.clone());
        network.connect(&name, &format!("S{peer}"));
        network.enable(&name, true);
        end
    };
    (0..servers).map(connect).collect()
}

/// Starts server `me` of this many. Returns it, and what its service receives.
pub(super) fn start_server(
    network: &Network,
    me: usize,
    servers: usize,
    disk: Arc<Persister>,
) -> (Raft, Receiver<ApplyMsg>) {
    let (apply, applied) = bounded(0);
    let raft = Raft::new(ends(network, me, servers), ServerId(me), disk, apply);
    let mut server = Server::new();
    raft.serve(&mut server);
    network.add_server(format!("S{me}"), server);
    (raft, applied)
}

/// Starts S0 of three. S1 and S2 are mocks that report each request. They reply only to
/// RequestVote, and only if they `vote`.
pub(super) fn start_among_mocks(network: &Network, vote: bool) -> (Raft, Reports) {
    let (report, reports) = unbounded();
    for peer in 1..3 {
        let mut server = Server::new();
        let asked = report.clone();
        server.on(move |request: RequestVote| {
            let _ = asked.send((peer, "RequestVote"));
            thread::sleep(if vote { Duration::ZERO } else { LONG });
            RequestVoteReply { term: request.term, granted: true }
        });
        let told = report.clone();
        server.on(move |request: AppendEntries| {
            let _ = told.send((peer, "AppendEntries"));
            thread::sleep(LONG);
            AppendEntriesReply { term: request.term, outcome: AppendOutcome::Matched }
        });
        network.add_server(format!("S{peer}"), server);
    }
    (start_server(network, 0, 3, Arc::default()).0, reports)
}

/// Sends S0 of three a heartbeat from S1 as the leader of `term`, and waits for the reply.
pub(super) fn send_heartbeat(network: &Network, term: u64) {
    let mut leader = win_election(follower(1, term - 1));
    let heartbeat = await_message(&mut leader, ServerId(0), &mut Instant::now());
    let request = first_request_in(&heartbeat);
    let reply = ends(network, 1, 3)[0].call(&request);
    let case = Case::new(
        format!("S0 gets a heartbeat of term {term} over a reliable network."),
        "A leader that gets no replies cannot commit anything.",
    );
    case.require(reply.is_some(), "no reply", "a reply");
}

/// Returns the mocks that receive this request within the time of two elections.
pub(super) fn receivers(reports: &Reports, request: &str) -> BTreeSet<usize> {
    let deadline = Instant::now() + ELECTION * 2;
    let mut peers = BTreeSet::new();
    while let Ok((peer, name)) = reports.recv_deadline(deadline) {
        peers.extend((name == request).then_some(peer));
        if peers.len() == 2 {
            break;
        }
    }
    peers
}

/// Passes a command to the first of these servers that leads, and returns its index.
pub(super) fn start_command(servers: &[&Raft], command: &'static str) -> Index {
    for _ in 0..100 {
        if let Some((index, _)) = servers.iter().find_map(|raft| raft.start(command)) {
            return index;
        }
        thread::sleep(ELECTION / 50);
    }
    let case = Case::new(
        "The servers are connected, and a service calls `start` on them for 10 s.",
        "The cluster executes no commands, although nothing has failed.",
    );
    case.fail("`start` always returns `None`", "a leader takes the command")
}

/// Ends the test if a leader commits only with the help of a thread, such as one that saves its
/// entries. A leader that does not commit with its threads either is still tested.
pub(super) fn skip_if_a_thread_commits() {
    let mut leader = elected(State::new(ServerId(0), 2, Instant::now()));
    leader.propose("new".into());
    exchange(&mut leader, &mut State::new(ServerId(1), 2, Instant::now()), 3);
    if leader.commit_index > Index(0) {
        return;
    }
    simulate(0..1, || {
        let network = Network::new();
        let servers = [0, 1].map(|me| start_server(&network, me, 2, Arc::default()));
        let index = start_command(&[&servers[0].0, &servers[1].0], "new");
        thread::sleep(ELECTION);
        let commits = |raft: &Raft| raft.run_rule(|state, _| state.commit_index) >= index;
        let is_committed =
            servers.iter().all(|(raft, applied)| commits(raft) || applied.try_recv().is_ok());
        assert!(!is_committed, "does not apply to this design: a commit needs another thread");
    });
}
