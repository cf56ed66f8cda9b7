//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p rsm part_3r::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them. Most of them start
//! a few servers on your Raft, in simulated time.

mod part_3r;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use labgob::DecodeError;
use labrpc::step_test::Case;
use labrpc::{ClientEnd, Network, Server};

use crate::{Persister, Rsm, ServerId, StateMachine};

/// Enough for several elections, with any timeouts that pass the graded tests.
const ELECTIONS: Duration = Duration::from_secs(15);

/// Enough to commit a command, even for a Raft that sends only with its heartbeats.
const SOON: Duration = Duration::from_secs(2);

/// Commands are padded to this length, so that a few of them fill the log.
const COMMAND_BYTES: usize = 1000;

/// Waits until the condition holds, and returns whether it did within the limit.
fn within(limit: Duration, mut holds: impl FnMut() -> bool) -> bool {
    let deadline = Instant::now() + limit;
    while !holds() {
        if Instant::now() >= deadline {
            return false;
        }
        thread::sleep(Duration::from_millis(20));
    }
    true
}

/// Returns a working endpoint for the server with this number.
fn connect(network: &Network, from: &str, to: usize) -> ClientEnd {
    let name = format!("{from} to S{to}");
    let end = network.make_end(&name);
    network.connect(&name, &format!("S{to}"));
    network.enable(&name, true);
    end
}

/// A service that lists its commands, and answers each command with the command itself.
#[derive(Default)]
struct Journal {
    /// The first command is that of index 1.
    commands: Vec<String>,
    /// When this server applied each index. An index that came in a snapshot is missing.
    applied_at: BTreeMap<usize, Instant>,
}

impl StateMachine for Journal {
    type Command = String;
    type Answer = String;

    fn apply(&mut self, padded: String) -> String {
        let command = padded.trim_end().to_owned();
        self.commands.push(command.clone());
        self.applied_at.insert(self.commands.len(), Instant::now());
        command
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(&self.commands)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        self.commands = labgob::decode(snapshot)?;
        Ok(())
    }
}

/// A call of `Rsm::submit`, on its own thread.
struct Submit {
    command: String,
    server: usize,
    /// The index that a leader gives to the command.
    index: usize,
    started: Instant,
    thread: JoinHandle<Option<String>>,
}

struct Cluster {
    network: Network,
    servers: Vec<Rsm<Journal>>,
    disks: Vec<Arc<Persister>>,
}

impl Cluster {
    fn start(servers: usize, max_raft_state: Option<usize>) -> Cluster {
        let disks = (0..servers).map(|_| Arc::new(Persister::new())).collect();
        Cluster::start_from(disks, max_raft_state)
    }

    fn start_from(disks: Vec<Arc<Persister>>, max_raft_state: Option<usize>) -> Cluster {
        let network = Network::new();
        let mut servers = Vec::new();
        for (me, disk) in disks.iter().enumerate() {
            let name = format!("S{me}");
            let ends = (0..disks.len()).map(|to| connect(&network, &name, to)).collect();
            let rsm =
                Rsm::new(ends, ServerId(me), disk.clone(), max_raft_state, Journal::default());
            let mut handlers = Server::new();
            rsm.serve(&mut handlers);
            network.add_server(name, handlers);
            servers.push(rsm);
        }
        Cluster { network, servers, disks }
    }

    /// Kills all servers, and returns copies of their disks.
    fn crash(self) -> Vec<Arc<Persister>> {
        self.servers.iter().for_each(Rsm::kill);
        self.disks.iter().map(|disk| Arc::new(disk.copy())).collect()
    }

    fn others(&self, server: usize) -> Vec<usize> {
        (0..self.servers.len()).filter(|other| *other != server).collect()
    }

    fn disconnect(&self, server: usize) {
        for other in self.others(server) {
            self.network.enable(&format!("S{server} to S{other}"), false);
            self.network.enable(&format!("S{other} to S{server}"), false);
        }
    }

    /// Lets the others call this server again. Its own calls still fail, so it learns of a later
    /// term only from a leader's message.
    fn let_others_call(&self, server: usize) {
        for other in self.others(server) {
            self.network.enable(&format!("S{other} to S{server}"), true);
        }
    }

    fn leader(&self) -> usize {
        self.leader_among(&Vec::from_iter(0..self.servers.len()))
    }

    /// Waits until these servers are in the same term, and one of them leads it.
    fn leader_among(&self, servers: &[usize]) -> usize {
        let state_of = |server: usize| self.servers[server].raft().state();
        let mut leader = None;
        within(ELECTIONS, || {
            let term = state_of(servers[0]).0;
            let all_agree = servers.iter().all(|server| state_of(*server).0 == term);
            leader = servers.iter().copied().find(|server| all_agree && state_of(*server).1);
            leader.is_some()
        });
        leader.unwrap_or_else(|| {
            let case = Case::new(
                format!("The servers {servers:?} have been connected for {ELECTIONS:?}."),
                "Without a leader, the service answers no client.",
            );
            case.fail("they agree on no leader", "your Raft elects one: run its tests again")
        })
    }

    fn journal(&self, server: usize) -> Vec<String> {
        self.servers[server].look(|journal| journal.commands.clone())
    }

    fn submit(&self, server: usize, index: usize, command: &str) -> Submit {
        let rsm = self.servers[server].clone();
        let padded = format!("{command:COMMAND_BYTES$}");
        let started = Instant::now();
        let thread = thread::spawn(move || rsm.submit(padded));
        Submit { command: command.to_owned(), server, index, started, thread }
    }

    /// Says where a submit started, what was applied there, and when.
    fn story(&self, submit: &Submit) -> String {
        let Submit { command, server, index, started, .. } = submit;
        let there = self.servers[*server].look(|journal| {
            match (journal.commands.get(index - 1), journal.applied_at.get(index)) {
                (Some(applied), Some(at)) => {
                    let later = at.saturating_duration_since(*started).as_millis();
                    format!("applied {applied:?} at that index {later} ms later")
                }
                (Some(covered), None) => format!("got a snapshot with {covered:?} at that index"),
                (None, _) => "has applied nothing at that index".to_owned(),
            }
        });
        format!("submit({command:?}) started at index {index} of S{server}, and S{server} {there}")
    }

    /// Fails with the submit's story, unless the submit soon returns `expected`.
    #[track_caller]
    fn expect(&self, submit: Submit, expected: Option<&str>, case: &Case) {
        let has_returned = within(SOON, || submit.thread.is_finished());
        let story = self.story(&submit);
        let waited = submit.started.elapsed().as_millis();
        let right = format!("the submit returns {expected:?}");
        case.require(has_returned, format!("it still waits after {waited} ms: {story}"), &right);
        let returned = submit.thread.join().expect("a submit must not panic");
        let yours = format!("it returns {returned:?}: {story}");
        case.require(returned.as_deref() == expected, yours, right);
    }

    /// Has the leader commit a command at each of these indexes.
    #[track_caller]
    fn commit(&self, leader: usize, indexes: impl Iterator<Item = usize>) {
        for index in indexes {
            let command = format!("c{index}");
            let case = Case::new(
                "A leader with a majority gets a submit. The applier must answer it \
                 (`Pending::complete`).",
                "The client does not get the answer to its command, although the cluster works.",
            );
            self.expect(self.submit(leader, index, &command), Some(&command), &case);
        }
    }

    /// Fails unless the server soon has the first `count` commands of `commit`.
    #[track_caller]
    fn expect_journal(&self, server: usize, count: usize, case: &Case) {
        let expected: Vec<String> = (1..=count).map(|index| format!("c{index}")).collect();
        within(SOON, || self.journal(server) == expected);
        case.expect(&format!("the state of S{server}"), self.journal(server), expected);
    }

    /// Starts a submit at index 1 of a disconnected leader, and waits until it is in that log.
    fn stranded_submit(&self) -> Submit {
        let leader = self.leader();
        self.disconnect(leader);
        let saved = self.disks[leader].state_size();
        let submit = self.submit(leader, 1, "mine");
        let has_grown = within(SOON, || self.disks[leader].state_size() > saved);
        let case = Case::new(
            format!("S{leader} leads, and gets a submit."),
            "The command is never committed, so no server applies it.",
        );
        case.require(has_grown, "the saved log does not grow", "the submit calls `Raft::start`");
        submit
    }
}
