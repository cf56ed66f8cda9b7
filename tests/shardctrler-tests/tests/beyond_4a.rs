//! Beyond 4A: bugs that the 4A tests rarely or never catch. Requests are lost, delayed, or arrive
//! twice; leaders crash during a change; clients query a disconnected leader; histories are long;
//! requests make no sense.
//!
//! Every configuration is checked as in the graded tests, and so is
//! every operation whose result the guide defines.

#![forbid(unsafe_code)]

use clients::Cluster;
use harness::graded;
use labrpc::{Cut, Faults, LinkFaults};
use labrt::rand::{
    random_bool, random_range, rng,
    seq::{IndexedRandom, SliceRandom},
};
use labrt::thread::{self, sleep};
use labrt::time::Duration;
use shardctrler_tests::{Client, Controllers, NetworkMode, SHARDS, group};

/// How many clients change the configuration at the same time.
const CLIENTS: usize = 5;

/// Several clients make changes while messages are lost, delayed and duplicated, and servers crash.
/// Each change must make one configuration. A request may arrive again after the client's next
/// request is done: a group that has left must not come back.
#[test]
fn late_duplicates_beyond_4a() {
    graded(|| {
        let controllers = Controllers::alone(NetworkMode::Unreliable);
        controllers.network().set_faults(Faults { duplication: 0.2, ..Faults::default() });
        thread::scope(|scope| {
            for number in 0..CLIENTS {
                let (client, controllers) = (controllers.make_client(number), &controllers);
                scope.spawn(move || join_and_leave(controllers, client, number as u64 + 1));
            }
            for _ in 0..4 {
                sleep(Duration::from_millis(random_range(300..1000)));
                controllers.restart(random_range(0..controllers.size()));
            }
        });
        let mut client = controllers.make_client(CLIENTS);
        client.check([]);
        repeat_each_change(&controllers, &mut client);
        controllers.finish(&mut client)
    });
}

/// Lets a copy of each kind of change arrive after another client has undone it. The copy must make
/// no configuration.
fn repeat_each_change(controllers: &Controllers, other: &mut Client) {
    let mut client = controllers.make_client(CLIENTS + 1);
    other.join([group(1, "1.0")]);
    let join: fn(&mut Client) = |client| client.join([group(2, "2.0")]);
    let leave: fn(&mut Client) = |client| client.leave(&[2]);
    let move_there: fn(&mut Client) = |client| client.move_shard(0, 2);
    let move_back: fn(&mut Client) = |client| client.move_shard(0, 1);
    let mut repeat = |change: fn(&mut Client), undo: fn(&mut Client), other: &mut Client| {
        let copies = controllers.with_late_copies(|| change(&mut client));
        undo(other);
        copies.deliver();
        other.query(None);
    };
    repeat(join, leave, other);
    join(other);
    repeat(leave, join, other);
    repeat(move_there, move_back, other);
}

/// Lets a group join and leave while every other request is delayed. The second copy of such a
/// request is delayed even longer, so that the next request overtakes it.
fn join_and_leave(controllers: &Controllers, mut client: Client, gid: u64) {
    let links = client.links();
    for _ in 0..4 {
        let request_delay = Duration::from_millis(random_range(50..1000));
        controllers.set_client_links(&links, &LinkFaults::late_requests(request_delay));
        client.join([group(gid, format!("{gid}.0 {gid}.1"))]);
        controllers.set_client_links(&links, &LinkFaults::default());
        client.leave(&[gid]);
    }
}

/// A leader crashes just before or after a change is done. The answer is lost, and the clerk asks
/// the next leader. That leader must know whether the change is done, even if another client has
/// undone it since.
#[test]
fn leader_crashes_beyond_4a() {
    graded(|| {
        let controllers = Controllers::alone(NetworkMode::Reliable);
        let mut client = controllers.make_client(0);
        let mut other = controllers.make_client(1);
        for gid in 1..=6 {
            let joins = gid % 2 == 1;
            join_or_leave(&mut other, gid, !joins);
            let Some((leader, rest)) = controllers.leader_and_others() else { break };
            let links = client.links();
            if random_bool(0.5) {
                controllers.set_client_links(&links, &LinkFaults::cut(Cut::Replies));
            } else {
                // The leader's entries reach the others, but the leader does not learn that in
                // time.
                let reply_delay = Duration::from_millis(200);
                let late = LinkFaults::late_replies(reply_delay);
                rest.iter().for_each(|other| controllers.set_link(leader, *other, late.clone()));
            }
            thread::scope(|scope| {
                scope.spawn(|| join_or_leave(&mut client, gid, joins));
                sleep(Duration::from_millis(random_range(20..150)));
                controllers.restart(leader);
                sleep(Duration::from_millis(random_range(0..1000)));
                if random_bool(0.5) {
                    controllers.servers().for_each(|server| controllers.restart(server));
                }
                controllers.fix_links();
                join_or_leave(&mut other, gid, !joins);
                controllers.set_client_links(&links, &LinkFaults::default());
            });
        }
        controllers.finish(&mut client)
    });
}

fn join_or_leave(client: &mut Client, gid: u64, joins: bool) {
    if joins { client.join([group(gid, "a b c")]) } else { client.leave(&[gid]) }
}

/// A leader is disconnected while the configuration changes. It must not answer a query with a
/// configuration that is no longer the newest.
#[test]
fn stale_queries_beyond_4a() {
    graded(|| {
        let controllers = Controllers::alone(NetworkMode::Reliable);
        let mut client = controllers.make_client(0);
        let mut reader = controllers.make_client(1);
        for gid in 1..=5 {
            client.query(None);
            let Some((leader, rest)) = controllers.leader_and_others() else { break };
            controllers.disconnect(leader, rest.iter().copied());
            controllers.disconnect_client(&client.links(), [leader]);
            controllers.wait_for_leader(&rest);
            client.join([group(gid, "a b c")]);

            let links = reader.links();
            controllers.disconnect_client(&links, rest.iter().copied());
            thread::scope(|scope| {
                scope.spawn(|| reader.query(None));
                sleep(Duration::from_millis(random_range(0..500)));
                controllers.connect_all();
                controllers.connect_client(&links, controllers.servers());
            });
            controllers.connect_client(&client.links(), controllers.servers());
        }
        controllers.finish(&mut client)
    });
}

/// Groups keep joining and leaving, several at a time, and shards keep moving. Each time, as few
/// shards as possible must move, and the same shards on all servers.
#[test]
fn long_history_beyond_4a() {
    graded(|| {
        let controllers = Controllers::alone(NetworkMode::Reliable);
        let mut client = controllers.make_client(0);
        let mut present: Vec<u64> = Vec::new();
        for _ in 0..100 {
            let absent: Vec<u64> = (1..=14).filter(|gid| !present.contains(gid)).collect();
            match random_range(0..5) {
                0..2 if !absent.is_empty() => {
                    let joining = some(&absent);
                    client.join(joining.iter().map(|gid| group(*gid, format!("{gid}.0 {gid}.1"))));
                    present.extend(joining);
                }
                2..4 if !present.is_empty() => {
                    let leaving = some(&present);
                    client.leave(&leaving);
                    present.retain(|gid| !leaving.contains(gid));
                }
                _ => {
                    if let Some(gid) = present.choose(&mut rng()) {
                        client.move_shard(random_range(0..SHARDS), *gid);
                    }
                }
            }
        }
        // The next check restarts each server, which could repair the leader's configurations.
        client.query_all();
        controllers.check_on_all_servers(&mut client);
        controllers.finish(&mut client)
    });
}

/// One to four of these groups, chosen at random.
fn some(gids: &[u64]) -> Vec<u64> {
    let mut gids = gids.to_vec();
    gids.shuffle(&mut rng());
    gids.truncate(random_range(1..=4));
    gids
}

/// The guide leaves the result of an odd request open, so the test does not check the history,
/// which would prescribe one. The request must not crash a server, which would crash again each
/// time it applies its log. Every configuration must follow the usual rules, and survive a restart.
#[test]
fn odd_requests_beyond_4a() {
    graded(|| {
        let controllers = Controllers::alone(NetworkMode::Reliable);
        let mut client = controllers.make_client(0);
        let odd: [fn(&mut Client); 9] = [
            |client| client.join([]),
            |client| client.join([group(0, "a b c")]),
            // This group has no servers.
            |client| client.join([group(3, "")]),
            // This group exists already.
            |client| client.join([group(1, "a b c")]),
            |client| client.leave(&[]),
            |client| client.leave(&[0, 3]),
            |client| client.move_shard(0, 3),
            |client| client.move_shard(0, 0),
            |client| client.move_shard(SHARDS, 1),
        ];
        client.join([group(1, "x y z"), group(2, "u v w")]);
        // After these Moves, a Join or a Leave that keeps the groups may rebalance, but need not.
        (0..SHARDS).for_each(|shard| client.move_shard(shard, 1));
        for request in odd {
            request(&mut client);
            client.query(None);
        }
        client.query_all();
        let newest = client.query(None);
        controllers.servers().for_each(|server| controllers.restart(server));
        client.query_all();
        client.check_shards(newest.shards);
        client.check(newest.groups.into_iter().map(|(gid, servers)| (gid.0, servers)));
        Cluster::finish(&controllers)
    });
}
