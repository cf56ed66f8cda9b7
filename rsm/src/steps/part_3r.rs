//! The steps of 3R.

use labrpc::{Rpc, Simulation};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use super::*;
use crate::Servers;

/// The size of the Raft state at which snapshots are due, as in the graded tests.
const MAX_RAFT_STATE: usize = 1000;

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
                assert!(calls.len() < 20, "`ask` must give up, but has called {calls:?} so far");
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
    Simulation::new().run(0..1, || {
        let mut client = Client::start();
        for wanted in [2, 1, 0] {
            let (found, called) = client.ask_for(wanted);
            let what = format!("only S{wanted} has an answer, and `ask` called servers {called:?}");
            assert_eq!(found, Some(wanted), "{what}: it must try each server in turn");
            let (_, called) = client.ask_for(wanted);
            assert_eq!(called, [wanted], "S{wanted} answered last, so `ask` must call it first");
        }
    });
}

#[test]
fn step_1_a_client_calls_each_server_once_and_passes_over_a_silent_one() {
    Simulation::new().run(0..1, || {
        let mut client = Client::start();
        let (found, mut called) = client.ask_for(7);
        assert_eq!(found, None, "no server has an answer, so `ask` has none either");
        called.sort_unstable();
        assert_eq!(called, [0, 1, 2], "without an answer, `ask` calls each server exactly once");
        client.ask_for(0);
        client.network.delete_server("S0");
        assert_eq!(client.ask_for(1).0, Some(1), "S0 is down, so `ask` must go on to S1");
    });
}

#[test]
fn step_2_a_follower_refuses_a_submit() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, None);
        let follower = cluster.others(cluster.leader())[0];
        let submit = cluster.submit(follower, 1, "mine");
        let has_returned = within(SOON, || submit.thread.is_finished());
        assert!(has_returned, "a submit waits at a follower, where `Raft::start` returns `None`");
        let returned = submit.thread.join().expect("a submit must not panic");
        assert_eq!(returned, None, "a follower cannot start a command, so it has no answer");
    });
}

#[test]
fn step_2_a_submit_starts_its_command_and_waits_without_the_lock() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        let rsm = cluster.servers[submit.server].clone();
        let (term, _) = rsm.raft().state();
        let looking = thread::spawn(move || rsm.look(|_| ()));
        thread::sleep(Duration::from_millis(80));
        assert!(
            looking.is_finished(),
            "a submit waits at index 1 with the lock held, so the applier can never answer it"
        );
        let has_returned = submit.thread.is_finished();
        let still_leads = cluster.servers[submit.server].raft().state() == (term, true);
        assert!(
            !(has_returned && still_leads),
            "{}.\nIt has returned already, but must wait while its server leads.",
            cluster.story(&submit)
        );
    });
}

/// The test holds the lock for a while, as another thread might. If the submit starts its command
/// meanwhile, then the submit and the applier race for the lock.
#[test]
fn step_2_a_submit_is_registered_before_its_command_can_be_applied() {
    Simulation::new().run(0..6, || {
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
            let why = "The command was started without the lock, and applied before the submit \
                was registered. Hold the lock from before `Raft::start` until it is registered.";
            cluster.expect(submit, Some("mine"), why);
        }
    });
}

#[test]
fn step_3_a_submit_gets_its_answer_and_every_server_applies_the_command() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, None);
        cluster.commit(cluster.leader(), 1..=3);
        for server in 0..3 {
            let why = "Every server applies each command once, whether or not a submit waits.";
            cluster.expect_journal(server, 3, why);
        }
    });
}

#[test]
fn step_3_a_submit_never_gets_the_answer_to_another_command() {
    Simulation::new().run(0..2, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.commit(cluster.leader_among(&cluster.others(submit.server)), 1..=1);
        cluster.let_others_call(submit.server);
        let why = "A deposed leader applies the command that has replaced its own.";
        cluster.expect_journal(submit.server, 1, why);
        // Step 4 checks that the submit returns at all.
        if within(Duration::from_millis(200), || submit.thread.is_finished()) {
            let why = "Another leader has replaced the command, so this is not its answer. \
                Compare the `Submission` that was applied with the one that waits.";
            cluster.expect(submit, None, why);
        }
    });
}

#[test]
fn step_4_a_submit_gives_up_when_its_server_no_longer_leads() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.leader_among(&cluster.others(submit.server));
        cluster.let_others_call(submit.server);
        let why = "Another server leads a later term, and no command may ever take that index. \
            While a submit waits, it must check `Raft::state` about every 100 ms.";
        cluster.expect(submit, None, why);
    });
}

#[test]
fn step_4_a_submit_gives_up_when_its_server_is_killed() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, None);
        let submit = cluster.stranded_submit();
        cluster.servers[submit.server].kill();
        cluster.expect(submit, None, "The server was killed, so it will apply nothing any more.");
    });
}

#[test]
fn step_4_a_submit_waits_for_a_slow_majority() {
    Simulation::new().run(0..1, || {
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
            let why = "Replies took 150 ms, but the server has led the same term all the time. \
                A submit must keep waiting in that case.";
            cluster.expect(submit, Some("mine"), why);
        }
    });
}

// The tests of step 5 have two servers. Neither can fall behind and need a snapshot (step 6).

#[test]
fn step_5_snapshots_keep_the_raft_state_small() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(2, Some(MAX_RAFT_STATE));
        cluster.commit(cluster.leader(), 1..=12);
        for (server, disk) in cluster.disks.iter().enumerate() {
            within(SOON, || disk.state_size() <= 8 * MAX_RAFT_STATE);
            let size = disk.state_size();
            assert!(
                size <= 8 * MAX_RAFT_STATE,
                "S{server} has {size} bytes of Raft state after 12 commands, but every server \
                 must take a snapshot when that exceeds {MAX_RAFT_STATE}"
            );
        }
    });
}

#[test]
fn step_5_a_restarted_server_starts_from_its_snapshot() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(2, Some(MAX_RAFT_STATE));
        cluster.commit(cluster.leader(), 1..=12);
        let cluster = Cluster::start_from(cluster.crash(), Some(MAX_RAFT_STATE));
        cluster.submit(cluster.leader(), 13, "c13");
        for server in 0..2 {
            let why = "All servers restarted after index 12. `Rsm::new` must restore the saved \
                snapshot, and a snapshot must contain exactly the commands up to its index.";
            cluster.expect_journal(server, 13, why);
        }
    });
}

#[test]
fn step_6_a_lagging_server_takes_its_state_from_a_snapshot() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, Some(MAX_RAFT_STATE));
        let lagging = cluster.leader();
        cluster.disconnect(lagging);
        cluster.commit(cluster.leader_among(&cluster.others(lagging)), 1..=12);
        cluster.let_others_call(lagging);
        let why = "It missed these commands and got a snapshot, which `install` must restore.";
        cluster.expect_journal(lagging, 12, why);
    });
}

#[test]
fn step_6_a_submit_gives_up_when_a_snapshot_covers_its_index() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start(3, Some(MAX_RAFT_STATE));
        let submit = cluster.stranded_submit();
        cluster.commit(cluster.leader_among(&cluster.others(submit.server)), 1..=12);
        cluster.let_others_call(submit.server);
        let why = "The applier never comes to an index that a snapshot covers, so `install` must \
            cancel the submits that wait for it.";
        cluster.expect(submit, None, why);
    });
}
