//! Part 4A: the shard controller. Groups join and leave, shards move, and clients can ask for every
//! configuration since the beginning.
//!
//! The course's two long tests are divided into sections, each with its own passed line. The
//! course's shard checks mostly check nothing, because they look at groups that do not exist. Here,
//! every configuration that a client sees is checked: no more shards may move than necessary.

#![forbid(unsafe_code)]

use harness::{ScenarioResult, graded};
use labrt::thread;
use shardctrler_tests::{Client, Controllers, Gid, Group, NetworkMode, SHARDS, group};

/// How many clients change the configuration at the same time.
const CLIENTS: usize = 10;

/// The groups that join when there are already as many groups as shards.
const MORE: [u64; 5] = [11, 12, 13, 14, 15];

/// One section of a test. All sections use the same client.
type Section = fn(&Controllers, &mut Client);

/// Runs these sections, each of which has a passed line.
fn play(sections: &[Section]) -> ScenarioResult {
    let controllers = Controllers::alone(NetworkMode::Reliable);
    let mut client = controllers.make_client(0);
    let play = |section: &Section| {
        controllers.begin();
        section(&controllers, &mut client);
        controllers.figures()
    };
    let figures = sections.iter().map(play).collect();
    controllers.finish_with(&mut client, figures)
}

/// Groups join and leave one at a time. As few shards as possible must move.
#[test]
fn basic_4a() {
    graded(|| {
        play(&[
            leave_and_join,
            Controllers::check_on_all_servers,
            moves,
            concurrent_leave_and_join,
            transfers_after_joins,
            transfers_after_leaves,
        ])
    });
}

/// Several groups join and leave in one request. As few shards as possible must move.
#[test]
fn multi_4a() {
    graded(|| {
        play(&[
            multi_leave_and_join,
            concurrent_multi_leave_and_join,
            transfers_after_multijoins,
            transfers_after_multileaves,
            // A fix: the course asks only for the newest configuration, and only while the leader
            // is down.
            Controllers::check_on_all_servers,
        ])
    });
}

/// A third group joins, and the first leaves. As few shards as possible must move.
#[test]
fn minimal_again_4a() {
    graded(|| {
        play(&[|_, client| {
            client.join([group(1, "x y z")]);
            client.join([group(2, "a b c")]);
            client.join([group(3, "d e f")]);
            client.check([group(1, "x y z"), group(2, "a b c"), group(3, "d e f")]);
            client.leave(&[1]);
            client.check([group(2, "a b c"), group(3, "d e f")]);
        }])
    });
}

fn leave_and_join(_: &Controllers, client: &mut Client) {
    client.check([]);
    client.join([group(1, "x y z")]);
    client.check([group(1, "x y z")]);
    client.join([group(2, "a b c")]);
    client.check([group(1, "x y z"), group(2, "a b c")]);
    client.leave(&[1]);
    client.check([group(2, "a b c")]);
    client.leave(&[2]);
    client.check([]);
}

/// A fix: in the course, each shard moves to one group only, which may already have it.
fn moves(_: &Controllers, client: &mut Client) {
    client.join([group(503, "3a 3b 3c")]);
    client.join([group(504, "4a 4b 4c")]);
    for [first_half, second_half] in [[503, 504], [504, 503]] {
        let target = |shard| Gid(if shard < SHARDS / 2 { first_half } else { second_half });
        let targets = std::array::from_fn(target);
        for (shard, gid) in targets.iter().enumerate() {
            client.move_shard(shard, gid.0);
            client.query(None);
        }
        client.check_shards(targets);
    }
    client.leave(&[503]);
    client.leave(&[504]);
}

/// Each client adds two groups and removes one of them. That leaves as many groups as there are
/// shards.
fn concurrent_leave_and_join(controllers: &Controllers, client: &mut Client) {
    let gids = (0..CLIENTS as u64).map(|number| 100 + 10 * number);
    let groups: Vec<Group> = gids.map(|gid| group(gid, format!("s{gid}a"))).collect();
    at_the_same_time(controllers, &groups, |client, (gid, servers)| {
        client.join([group(gid + 1000, format!("s{gid}a"))]);
        client.join([(gid, servers)]);
        client.leave(&[gid + 1000]);
    });
    client.check(groups);
}

/// There are already as many groups as shards, so no shard may move.
///
/// A fix, here and in the next three functions: the course compares the shards of groups that do
/// not exist, and so compares nothing.
fn transfers_after_joins(_: &Controllers, client: &mut Client) {
    let before = client.query(None).shards;
    for gid in MORE {
        client.join([group(gid, format!("{gid}a {gid}b {gid}b"))]);
    }
    client.check_shards(before);
}

fn transfers_after_leaves(_: &Controllers, client: &mut Client) {
    let before = client.query(None).shards;
    MORE.iter().for_each(|gid| client.leave(&[*gid]));
    client.check_shards(before);
}

fn multi_leave_and_join(_: &Controllers, client: &mut Client) {
    client.check([]);
    client.join([group(1, "x y z"), group(2, "a b c")]);
    client.check([group(1, "x y z"), group(2, "a b c")]);
    client.join([group(3, "j k l")]);
    client.check([group(1, "x y z"), group(2, "a b c"), group(3, "j k l")]);
    client.leave(&[1, 3]);
    client.check([group(2, "a b c")]);
    client.leave(&[2]);
    client.check([]);
}

fn concurrent_multi_leave_and_join(controllers: &Controllers, client: &mut Client) {
    let gids = (0..CLIENTS as u64).map(|number| 1000 + number);
    let groups: Vec<Group> = gids.map(|gid| group(gid, format!("{gid}a {gid}b {gid}c"))).collect();
    at_the_same_time(controllers, &groups, |client, (gid, servers)| {
        let [one, other] = [gid + 1000, gid + 2000];
        let more = [one, other].map(|gid| group(gid, format!("{gid}a")));
        client.join([(gid, servers)].into_iter().chain(more));
        client.leave(&[one, other]);
    });
    client.check(groups);
}

fn transfers_after_multijoins(_: &Controllers, client: &mut Client) {
    let before = client.query(None).shards;
    client.join(MORE.map(|gid| group(gid, format!("{gid}a {gid}b"))));
    client.check_shards(before);
}

fn transfers_after_multileaves(_: &Controllers, client: &mut Client) {
    let before = client.query(None).shards;
    client.leave(&MORE);
    client.check_shards(before);
}

/// Runs `work` for each group, each time with its own client and thread.
fn at_the_same_time(
    controllers: &Controllers,
    groups: &[Group],
    work: impl Fn(&mut Client, Group) + Sync,
) {
    let clients = (1..).map(|number| controllers.make_client(number));
    thread::scope(|scope| {
        for (mut client, group) in clients.zip(groups.iter().cloned()) {
            let work = &work;
            scope.spawn(move || work(&mut client, group));
        }
    });
}

/// A scenario that is generated from the seed (`make hunt-4A`).
#[test]
fn hunt_4a() {
    graded(shardctrler_tests::hunt);
}
