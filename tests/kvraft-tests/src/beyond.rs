//! The scenarios beyond the course that run in both parts (beyond-3A, beyond-3B).
//!
//! While their faults last, these scenarios require no answers, only that the history stays
//! linearizable. Once all servers are up and connected again, every clerk must be answered. If
//! `max_raft_state` is given, snapshots keep the servers' Raft state below that many bytes.

pub use clients::Waiting;

use crate::{Client, ClientLinks, Cluster, ELECTION_TIMEOUT, element};
use ::hunt::long_scenario;
use ::hunt::scenario::{Bytes, Servers, Step};
use harness::{NetworkMode, ScenarioResult};
use labrpc::{Cut, Faults, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::{self, sleep};
use labrt::time::Duration;
use std::ops::Range;

/// The size of the Raft state, in bytes, at which a snapshot is due.
pub const MAX_RAFT_STATE: usize = 1000;

/// How many elements each client appends while requests arrive late.
const APPENDS_PER_CLIENT: usize = 10;

/// How many clerks wait for the old leader.
const WAITING_CLERKS: usize = 4;

/// Clerks' requests arrive twice, the second time after the clerk's next request is done.
///
/// A clerk makes one request at a time, but the network may keep a copy of an earlier request. By
/// the time that copy arrives, the request and some later ones have been executed (section 8). The
/// course's network keeps no copies, so its tests pass a server that recognizes only the most
/// recent request, or only repeated appends.
///
/// With snapshots, servers also restart during the scenario.
pub fn late_duplicates(max_raft_state: Option<usize>) -> ScenarioResult {
    let (clients, cluster) = (5, Cluster::new(3, NetworkMode::Unreliable, max_raft_state));
    cluster.network().set_faults(Faults { duplication: 0.2, ..Faults::default() });
    thread::scope(|scope| {
        for number in 0..clients {
            let client = cluster.make_client(number, cluster.servers());
            let cluster = &cluster;
            scope.spawn(move || append_with_delays(cluster, client, number));
        }
        if max_raft_state.is_some() {
            for _ in 0..4 {
                thread::sleep(Duration::from_millis(random_range(300..1000)));
                let servers: Vec<_> = cluster.servers().collect();
                cluster.restart(servers[random_range(0..servers.len())]);
            }
        }
    });
    let mut checker = cluster.make_client(clients, cluster.servers());
    for number in 0..clients {
        let key = number.to_string();
        let value = checker.get(&key);
        cluster.check_appends(&key, &value, [(number, APPENDS_PER_CLIENT)]);
    }
    let mut writer = cluster.make_client(clients + 1, cluster.servers());
    ::clients::repeat_each_write(&cluster, [&mut writer, &mut checker], "k");
    cluster.finish()
}

/// Appends while every other request is delayed. The second copy of such a request is delayed even
/// longer, so that the next request overtakes it.
fn append_with_delays(cluster: &Cluster, mut client: Client, number: usize) {
    let (key, links, mut expected) = (number.to_string(), client.links(), String::new());
    for next in 0..APPENDS_PER_CLIENT {
        let millis = if next % 2 == 0 { random_range(50..1000) } else { 0 };
        let late = LinkFaults::late_requests(Duration::from_millis(millis));
        cluster.set_client_links(&links, &late);
        let element = element(number, next);
        client.append(&key, &element);
        expected += &element;
        if next % 2 == 1 {
            client.check(&key, &expected);
        }
    }
    cluster.set_client_links(&links, &LinkFaults::default());
    client.check(&key, &expected);
}

/// A leader crashes just before or after it executes a clerk's request, and the answer is lost. The
/// clerk asks the next leader and the one after that, which may have started from a snapshot.
///
/// Each new leader must know from its log and its snapshot that the request is done, although
/// another server executed it (section 8). A leader may also have the first copy in its log, not
/// yet committed. It cannot know that when the second copy arrives, but it must notice when both
/// are applied.
pub fn retries(max_raft_state: Option<usize>) -> ScenarioResult {
    let cluster = Cluster::new(3, NetworkMode::Reliable, max_raft_state);
    let mut other = cluster.make_client(1, cluster.servers());
    let mut client = cluster.make_client(0, cluster.servers());
    let mut expected = String::new();
    for round in 0..5 {
        client.check("k", &expected);
        let Some((leader, rest)) = cluster.leader_and_others() else { break };
        let links = client.links();
        match random_bool(0.5) {
            // The client's requests are executed, but it gets no answer.
            true => cluster.set_client_links(&links, &LinkFaults::cut(Cut::Replies)),
            false => delay_acknowledgements(&cluster, leader, &rest),
        }
        let element = element(0, round);
        expected += &element;
        let mut waiting = Waiting::new();
        waiting.start(client, "client 0's append", move |client| client.append("k", &element));
        sleep(Duration::from_millis(random_range(20..150)));

        cluster.restart(leader);
        sleep(random_range(Duration::ZERO..ELECTION_TIMEOUT));
        if max_raft_state.is_some() {
            // These writes exceed the limit on the Raft state, so the servers have to take
            // snapshots.
            (0..40).for_each(|next| other.put(&(next % 10).to_string(), "what takes its place"));
        }
        if random_bool(0.5) {
            cluster.servers().for_each(|server| cluster.restart(server));
        }
        cluster.fix_links();
        cluster.set_client_links(&links, &LinkFaults::default());
        client = waiting.all_done(&cluster).remove(0);
        other.check("k", &expected);
    }
    cluster.finish()
}

/// Lets the leader's entries reach the others, but delays their replies, so that the leader does
/// not learn in time that they arrived.
fn delay_acknowledgements(cluster: &Cluster, leader: usize, rest: &[usize]) {
    for other in rest {
        let reply_delay = Duration::from_millis(200);
        cluster.set_link(leader, *other, LinkFaults::late_replies(reply_delay));
    }
}

/// A leader is disconnected while clerks are waiting for it, the others elect a new leader, and
/// then all faults end.
///
/// The clerks' commands are replaced: by other clerks' commands at the same indexes, by nothing at
/// all, or by a snapshot that covers them. So a handler must not mistake the command that is
/// applied at its index for its own, and must not wait for its own forever (Lab 3's hints; section
/// 8).
///
/// The waiting clerks append to key "w", and the other clerk to key "o". All of them read both
/// keys. `others` says how many operations the other clerk does in the meantime.
pub fn old_leader(others: Range<usize>, max_raft_state: Option<usize>) -> ScenarioResult {
    let cluster = Cluster::new(5, NetworkMode::Reliable, max_raft_state);
    let mut free = cluster.make_client(WAITING_CLERKS, cluster.servers());
    let mut clients: Vec<Client> =
        (0..WAITING_CLERKS).map(|it| cluster.make_client(it, [])).collect();
    let (mut appended, mut by_free) = (0, 0);
    for _ in 0..3 {
        free.get("w");
        let Some((leader, rest)) = cluster.leader_and_others() else { continue };
        cut_off(&cluster, leader, &rest);
        let links = free.links();
        cluster.disconnect_client(&links, [leader]);
        let (waiting, caught) = start_operations_at(&cluster, leader, clients, appended);
        appended += 1;
        sleep(Duration::from_millis(random_range(0..100)));

        // Other commands are applied at the same indexes, or none are.
        if cluster.wait_for_leader(&rest).is_some() {
            for _ in 0..random_range(others.clone()) {
                match random_bool(0.3) {
                    true => drop(free.get("w")),
                    false => {
                        free.append("o", &element(WAITING_CLERKS, by_free));
                        by_free += 1;
                    }
                }
            }
        }
        cluster.fix_links();
        cluster.connect_all();
        // For a while, the clerks reach only the old leader, which must not give them wrong
        // answers.
        sleep(Duration::from_millis(random_range(0..1000)));
        cluster.connect_client(&links, cluster.servers());
        caught.iter().for_each(|links| cluster.connect_client(links, cluster.servers()));
        clients = waiting.all_done(&cluster);
    }
    let value = free.get("w");
    let appends =
        (0..WAITING_CLERKS).filter(|number| number % 2 == 0).map(|number| (number, appended));
    cluster.check_appends("w", &value, appends);
    let value = free.get("o");
    cluster.check_appends("o", &value, [(WAITING_CLERKS, by_free)]);
    cluster.finish()
}

/// Keeps the leader's messages from reaching the others. Their messages may still reach the leader.
fn cut_off(cluster: &Cluster, leader: usize, rest: &[usize]) {
    if random_bool(0.5) {
        return cluster.partition(&[leader], rest);
    }
    for other in rest {
        cluster.set_link(leader, *other, LinkFaults::cut(Cut::Requests));
        // All that the leader can still learn from the others is a later term.
        cluster.set_link(*other, leader, LinkFaults::cut(Cut::Replies));
    }
}

/// Runs an operation for each client while the client can reach only the leader. Clients with even
/// numbers append, and the others read.
fn start_operations_at(
    cluster: &Cluster,
    leader: usize,
    clients: Vec<Client>,
    next: usize,
) -> (Waiting, Vec<ClientLinks>) {
    let (mut waiting, links) = (Waiting::new(), clients.iter().map(Client::links).collect());
    for (number, client) in clients.into_iter().enumerate() {
        cluster.disconnect_client(&client.links(), cluster.servers());
        cluster.connect_client(&client.links(), [leader]);
        match number % 2 {
            0 => waiting.start(client, "an append that came to the old leader", move |client| {
                client.append("w", &element(number, next));
            }),
            _ => waiting.start(client, "a get that came to the old leader", |client| {
                client.get("o");
                client.get("w");
            }),
        }
        sleep(Duration::from_millis(random_range(0..10)));
    }
    (waiting, links)
}

/// Plays a long scenario of the hunt on five servers. Once its faults are over, every clerk must be
/// answered.
pub fn storm(max_raft_state: Option<usize>) -> ScenarioResult {
    let (servers, size) = (Servers(5), max_raft_state.map(|it| it.try_into().unwrap_or(u32::MAX)));
    crate::hunt::play(&match size.map(Bytes) {
        None => long_scenario("3A", Step::Start { servers }),
        Some(size) => long_scenario("3B", Step::StartWithSnapshots { servers, size }),
    })
}
