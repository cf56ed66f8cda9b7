//! The steps of 3R.

use labrpc::Rpc;
use labrpc::step_test::{Case, simulate};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::*;
use crate::Servers;

/// The size of the Raft state at which snapshots are due, as in the graded tests.
const MAX_RAFT_STATE: usize = 1000;

const MISSED_LEADER: &str = "A client can miss the leader's answer, although the cluster works.";
const WRONG_ROUND: &str = "A shorter round can miss the leader, and a longer one keeps the caller \
    from pausing or trying another group.";
const DIVERGES: &str = "This server's state is wrong, and so are its answers whenever it leads.";
const NO_RETRY: &str = "Without `None`, the server never tells the client to try another one.";

/// Asks for the server with this number. Each server replies with its own number.
#[derive(Clone, Debug, Serialize, Deserialize)]
struct Wanted(usize);

impl Rpc for Wanted {
    const NAME: &'static str = "Mock.Wanted";
    type Reply = usize;
}

/// A client of three mock servers, which list the calls that reach them.
struct Client {
    network: Network,
    servers: Servers,
    calls: Arc<Mutex<Vec<usize>>>,
}

impl Client {
    fn start() -> Client {
        let network = Network::new();
        let calls = Arc::new(Mutex::new(Vec::new()));
        for me in 0..3 {
            let calls = calls.clone();
            let mut handlers = Server::new();
            handlers.on(move |_: Wanted| {
                let mut calls = calls.lock();
                let case = Case::new("A client asks three servers, with one `ask`.", WRONG_ROUND);
                let yours = format!("`ask` goes on after calling {calls:?}");
                case.require(calls.len() < 20, yours, "it calls each server at most once");
                calls.push(me);
                me
            });
            network.add_server(format!("S{me}"), handlers);
        }
        let servers = Servers::new((0..3).map(|to| connect(&network, "client", to)).collect());
        Client { network, servers, calls }
    }

    /// Accepts only the reply of this server. Returns the answer, and the servers that were called.
    fn ask_for(&mut self, wanted: usize) -> (Option<usize>, Vec<usize>) {
        let found = self.servers.ask(&Wanted(wanted), |from| (from == wanted).then_some(from));
        (found, std::mem::take(&mut self.calls.lock()))
    }
}

#[test]
fn step_1_a_client_finds_the_server_with_the_answer_and_asks_it_first_next_time() {
    simulate(0..1, || {
        let mut client = Client::start();
        for wanted in [2, 1, 0] {
            let (found, called) = client.ask_for(wanted);
            let case = Case::new(
                format!("Only S{wanted} has an answer, and `ask` calls the servers {called:?}."),
                MISSED_LEADER,
            );
            case.expect("the result", found, Some(wanted));
            let (_, called) = client.ask_for(wanted);
            let case = Case::new(
                format!("S{wanted} has answered the last `ask`, and can answer the next one."),
                "Each request wastes time on followers, or on servers that are down.",
            );
            case.expect("the list of called servers", called, [wanted]);
        }
    });
}

#[test]
fn step_1_a_client_calls_each_server_once_and_passes_over_a_silent_one() {
    simulate(0..1, || {
        let mut client = Client::start();
        let (found, mut called) = client.ask_for(7);
        let situation = "A client asks three servers, and none of them has an answer.";
        let case = Case::new(situation, "The client mistakes a refusal for an answer.");
        case.expect("the result", found, None);
        called.sort_unstable();
        let case = Case::new(situation, WRONG_ROUND);
        case.expect("the sorted list of called servers", called, [0, 1, 2]);
        client.ask_for(0);
        client.network.delete_server("S0");
        let case = Case::new("S0 answered last, but is down. S1 has the answer.", MISSED_LEADER);
        case.expect("the result of `ask`", client.ask_for(1).0, Some(1));
    });
}

#[test]
fn step_2_a_follower_refuses_a_submit() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        let follower = cluster.others(cluster.leader())[0];
        let submit = cluster.submit(follower, 1, "mine");
        let has_returned = within(SOON, || submit.thread.is_finished());
        let case =
            Case::new("A follower gets a submit, so `Raft::start` returns `None`.", NO_RETRY);
        case.require(has_returned, format!("it still waits after {SOON:?}"), "it returns None");
        let returned = submit.thread.join().expect("a submit must not panic");
        case.expect("the result", returned, None);
    });
}

#[test]
fn step_2_a_submit_starts_its_command_and_waits_without_the_lock() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        let rsm = cluster.servers[submit.server].clone();
        let (term, _) = rsm.raft().state();
        let looking = thread::spawn(move || rsm.look(|_| ()));
        thread::sleep(Duration::from_millis(80));
        let situation = "A leader got a submit 80 ms ago, and has not committed the command yet.";
        let case =
            Case::new(situation, "The applier needs the lock, so it cannot answer the submit.");
        case.require(looking.is_finished(), "the lock is held", "the submit waits without it");
        let has_returned = submit.thread.is_finished();
        let still_leads = cluster.servers[submit.server].raft().state() == (term, true);
        let case = Case::new(
            situation,
            "The client gets a reply before anyone knows whether its command will be committed.",
        );
        if has_returned && still_leads {
            let yours = format!("it has returned: {}", cluster.story(&submit));
            case.fail(yours, "the submit waits while its server leads");
        }
    });
}

/// The test holds the lock for a while, as another thread might. If the submit starts its command
/// meanwhile, then the submit and the applier race for the lock.
#[test]
fn step_2_a_submit_is_registered_before_its_command_can_be_applied() {
    simulate(0..6, || {
        let cluster = Cluster::start(3, None);
        let leader = cluster.leader();
        let saved = cluster.disks[leader].state_size();
        let racing = cluster.servers[leader].look(|_| {
            let submit = cluster.submit(leader, 1, "mine");
            thread::sleep(Duration::from_millis(300));
            if cluster.disks[leader].state_size() > saved {
                return Some(submit);
            }
            // There is no race. Commit nothing, because applying is the next step.
            cluster.disconnect(leader);
            None
        });
        if let Some(submit) = racing {
            let case = Case::new(
                "A submit calls `Raft::start` without the lock, so the command can be applied \
                 first. Hold the lock from before `Raft::start` until the submit is registered.",
                "The applier finds nobody waiting, so the client never gets that answer.",
            );
            cluster.expect(submit, Some("mine"), &case);
        }
    });
}

#[test]
fn step_3_a_submit_gets_its_answer_and_every_server_applies_the_command() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        cluster.commit(cluster.leader(), 1..=3);
        for server in 0..3 {
            let case = Case::new(
                "Three commands are committed. Every server must apply each once, whether or not \
                 a submit waits there.",
                DIVERGES,
            );
            cluster.expect_journal(server, 3, &case);
        }
    });
}

#[test]
fn step_3_a_submit_never_gets_the_answer_to_another_command() {
    simulate(0..2, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.commit(cluster.leader_among(&cluster.others(submit.server)), 1..=1);
        cluster.let_others_call(submit.server);
        let case = Case::new(
            "A deposed leader has \"mine\" at index 1, and learns that \"c1\" is committed there.",
            DIVERGES,
        );
        cluster.expect_journal(submit.server, 1, &case);
        // Step 4 checks that the submit returns at all.
        if within(Duration::from_millis(200), || submit.thread.is_finished()) {
            let case = Case::new(
                "Another leader has replaced the command of a submit. Compare the `Submission` \
                 that was applied with the one that waits.",
                "A client gets another client's answer, and believes that its lost command was \
                 done.",
            );
            cluster.expect(submit, None, &case);
        }
    });
}

#[test]
fn step_4_a_submit_gives_up_when_its_server_no_longer_leads() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.leader_among(&cluster.others(submit.server));
        cluster.let_others_call(submit.server);
        let case = Case::new(
            "A leader is deposed while a submit waits, and no command takes that index. A submit \
             must check `Raft::state` about every 100 ms.",
            NO_RETRY,
        );
        cluster.expect(submit, None, &case);
    });
}

#[test]
fn step_4_a_submit_gives_up_when_its_server_is_killed() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.servers[submit.server].kill();
        let case = Case::new(
            "A server is killed while a submit waits, so it will apply nothing more.",
            "A submit that keeps waiting never frees its thread or the server's memory.",
        );
        cluster.expect(submit, None, &case);
    });
}

#[test]
fn step_4_a_submit_waits_for_a_slow_majority() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, None);
        let leader = cluster.leader();
        let before = cluster.servers[leader].raft().state();
        for other in cluster.others(leader) {
            let slow = labrpc::LinkFaults::late_replies(Duration::from_millis(150));
            cluster.network.set_link(&format!("S{leader} to S{other}"), slow);
        }
        let submit = cluster.submit(leader, 1, "mine");
        within(SOON, || submit.thread.is_finished());
        // Some Rafts cannot work with replies that are this late.
        let is_applied = within(SOON, || !cluster.journal(leader).is_empty());
        if is_applied && cluster.servers[leader].raft().state() == before {
            let case = Case::new(
                "A submit waits at a server that leads the same term all the time. The followers' \
                 replies take 150 ms.",
                "On a slow network, clients keep retrying commands that are already committed.",
            );
            cluster.expect(submit, Some("mine"), &case);
        }
    });
}

// The tests of step 5 have two servers. Neither can fall behind and need a snapshot (step 6).

#[test]
fn step_5_snapshots_keep_the_raft_state_small() {
    simulate(0..1, || {
        let cluster = Cluster::start(2, Some(MAX_RAFT_STATE));
        cluster.commit(cluster.leader(), 1..=12);
        for (server, disk) in cluster.disks.iter().enumerate() {
            within(SOON, || disk.state_size() <= 8 * MAX_RAFT_STATE);
            let size = disk.state_size();
            let case = Case::new(
                format!(
                    "12 commands of {COMMAND_BYTES} bytes are committed. Every server must take a \
                     snapshot when its Raft state exceeds {MAX_RAFT_STATE} bytes."
                ),
                "The log keeps growing, so it fills the disk and slows down each restart.",
            );
            let limit = 8 * MAX_RAFT_STATE;
            let yours = format!("S{server} has {size} bytes of Raft state");
            case.require(size <= limit, yours, format!("it has at most {limit}"));
        }
    });
}

#[test]
fn step_5_a_restarted_server_starts_from_its_snapshot() {
    simulate(0..1, || {
        let cluster = Cluster::start(2, Some(MAX_RAFT_STATE));
        cluster.commit(cluster.leader(), 1..=12);
        let cluster = Cluster::start_from(cluster.crash(), Some(MAX_RAFT_STATE));
        cluster.submit(cluster.leader(), 13, "c13");
        for server in 0..2 {
            let case = Case::new(
                "All servers restart after index 12, and get \"c13\". `Rsm::new` must restore the \
                 saved snapshot, which must contain exactly the commands up to its index.",
                "After a restart, committed commands are lost or applied twice.",
            );
            cluster.expect_journal(server, 13, &case);
        }
    });
}

#[test]
fn step_6_a_lagging_server_takes_its_state_from_a_snapshot() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, Some(MAX_RAFT_STATE));
        let lagging = cluster.leader();
        cluster.disconnect(lagging);
        cluster.commit(cluster.leader_among(&cluster.others(lagging)), 1..=12);
        cluster.let_others_call(lagging);
        let case = Case::new(
            "A server has missed 12 commands. It gets a snapshot, which `install` must restore.",
            DIVERGES,
        );
        cluster.expect_journal(lagging, 12, &case);
    });
}

#[test]
fn step_6_a_submit_gives_up_when_a_snapshot_covers_its_index() {
    simulate(0..1, || {
        let cluster = Cluster::start(3, Some(MAX_RAFT_STATE));
        let submit = cluster.stranded_submit();
        cluster.commit(cluster.leader_among(&cluster.others(submit.server)), 1..=12);
        cluster.let_others_call(submit.server);
        let case = Case::new(
            "A snapshot covers the index at which a submit waits. The applier never comes to that \
             index, so `install` must cancel the submit.",
            NO_RETRY,
        );
        cluster.expect(submit, None, &case);
    });
}
