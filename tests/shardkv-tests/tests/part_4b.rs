//! Part 4B: a key/value service whose keys are divided among groups. Groups join and leave, crash
//! and restart, and clients notice nothing but delays.

#![forbid(unsafe_code)]

use NetworkMode::{Reliable, Unreliable};
use harness::graded;
use labrt::rand::random_range;
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use shardkv_tests::{Client, GIDS, Groups, Keys, NetworkMode, Waiting, crowd_on_any_key};

/// How many keys most tests use: one per shard. The same number of clients work at a time.
const KEYS: usize = 10;

/// How many keys tests use if a shard must have several keys.
const MANY_KEYS: usize = 30;

const SECOND: Duration = Duration::from_secs(1);

/// Each group serves its own shards, whether or not the other group is up.
#[test]
fn static_shards_4b() {
    graded(|| {
        let mut groups = Groups::new(Reliable, None);
        let keys = put_into_two_groups(&mut groups);
        groups.shut_down(&[101]);
        let mut waiting = Waiting::new();
        for key in 0..KEYS {
            let keys = keys.clone();
            waiting.start(groups.make_client(), "a get", move |it| keys.check_one(it, key));
        }
        groups.check_served(100, &mut waiting);
        groups.start(&[101]);
        // A fix: the course does not check the clients that are still waiting.
        waiting.all_done(&groups);
        keys.check(&mut groups.make_client());
        groups.finish()
    });
}

/// Clients believe that one group has all shards. It must refuse requests for shards that it does
/// not have.
#[test]
fn rejection_4b() {
    graded(|| {
        let (mut groups, others) = Groups::with_other_controllers();
        let keys = put_into_two_groups(&mut groups);
        let mut misleads = others.make_client(0);
        misleads.join([(100, groups.group(100).server_names())]);
        let mut waiting = Waiting::new();
        for key in 0..KEYS {
            let keys = keys.clone();
            let work = move |client: &mut Client| keys.check_not_refused(client, key);
            waiting.start(groups.make_client_of(&others), "a get", work);
        }
        groups.check_served(100, &mut waiting);
        // A fix: the course does not check that the clients that are still waiting are answered in
        // the end.
        misleads.join([(101, groups.group(101).server_names())]);
        for (shard, gid) in groups.configuration().shards.iter().enumerate() {
            misleads.move_shard(shard, gid.0);
        }
        waiting.all_done(&groups);
        others.check_all(&mut misleads);
        groups.finish()
    });
}

fn put_into_two_groups(groups: &mut Groups) -> Keys {
    let mut client = groups.make_client();
    groups.join(&[100]);
    groups.join(&[101]);
    let keys = Keys::put(&mut client, KEYS, 20);
    keys.check(&mut client);
    keys
}

/// A group leaves and shuts down. All its data must still be available.
#[test]
fn join_leave_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Reliable, None, KEYS, 5);
        keys.check(&mut client);
        groups.join(&[101]);
        keys.check_and_append(&mut client, 5);
        groups.leave(&[100]);
        keys.check_and_append(&mut client, 5);
        sleep(SECOND);
        groups.shut_down(&[100]);
        keys.check(&mut client);
        groups.finish()
    });
}

/// All groups restart from their snapshots. Nothing that clients wrote may be lost.
#[test]
fn snapshot_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) =
            Groups::with_keys(Reliable, Some(1000), MANY_KEYS, 20);
        keys.check(&mut client);
        groups.join(&[101]);
        groups.join(&[102]);
        groups.leave(&[100]);
        keys.check_and_append(&mut client, 20);
        groups.leave(&[101]);
        groups.join(&[100]);
        keys.check_and_append(&mut client, 20);
        sleep(SECOND);
        keys.check(&mut client);
        sleep(SECOND);
        groups.shut_down(&GIDS);
        groups.start(&GIDS);
        keys.check(&mut client);
        groups.finish()
    });
}

/// A server that was down while the configuration changed catches up. Then it can serve requests
/// with only one other server.
#[test]
fn miss_change_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Reliable, Some(1000), KEYS, 20);
        keys.check(&mut client);
        groups.join(&[101]);

        groups.shut_down_one_each(0);
        groups.join(&[102]);
        groups.leave(&[101]);
        groups.leave(&[100]);
        keys.check_and_append(&mut client, 20);
        groups.join(&[101]);
        keys.check_and_append(&mut client, 20);
        groups.start_one_each(0);
        keys.check_and_append(&mut client, 20);
        sleep(2 * SECOND);

        groups.shut_down_one_each(1);
        groups.join(&[100]);
        groups.leave(&[102]);
        keys.check_and_append(&mut client, 20);
        groups.start_one_each(1);
        keys.check(&mut client);
        groups.finish()
    });
}

/// Clients append while groups join, leave, and are down. No append may be lost.
#[test]
fn concurrent1_4b() {
    graded(|| {
        let (mut groups, mut client, keys) = Groups::with_keys(Reliable, Some(100), KEYS, 5);
        let crowd = keys.append_all_the_time(&mut groups, 5, milliseconds(10));
        sleep(milliseconds(150));
        groups.join(&[101]);
        sleep(milliseconds(500));
        groups.join(&[102]);
        sleep(milliseconds(500));
        groups.leave(&[100]);
        // The group may not have handed over its shards yet.
        groups.shut_down(&[100]);
        sleep(milliseconds(100));
        groups.shut_down(&[101]);
        sleep(milliseconds(100));
        groups.shut_down(&[102]);
        groups.leave(&[102]);
        sleep(milliseconds(100));
        groups.start(&GIDS);
        sleep(milliseconds(100));
        groups.join(&[100]);
        groups.leave(&[101]);
        sleep(milliseconds(500));
        groups.join(&[101]);
        sleep(SECOND);
        Keys::stop_appending(crowd).check(&mut client);
        groups.finish()
    });
}

/// Groups that restart need shards from groups that have changed. No append may be lost.
#[test]
fn concurrent2_4b() {
    graded(|| {
        let mut groups = Groups::new(Reliable, None);
        let mut client = groups.make_client();
        groups.join(&[101]);
        groups.join(&[100]);
        groups.join(&[102]);
        let keys = Keys::put(&mut client, KEYS, 1);
        let crowd = keys.append_all_the_time(&mut groups, 1, milliseconds(50));
        groups.leave(&[100]);
        groups.leave(&[102]);
        sleep(3 * SECOND);
        groups.join(&[100]);
        groups.join(&[102]);
        groups.leave(&[101]);
        sleep(3 * SECOND);
        groups.join(&[101]);
        groups.leave(&[100]);
        groups.leave(&[102]);
        sleep(3 * SECOND);
        groups.shut_down(&[101, 102]);
        sleep(SECOND);
        groups.start(&[101, 102]);
        sleep(2 * SECOND);
        Keys::stop_appending(crowd).check(&mut client);
        groups.finish()
    });
}

/// All groups keep crashing while the configuration changes. No append may be lost.
#[test]
fn concurrent3_4b() {
    graded(|| {
        let (mut groups, mut client, keys) = Groups::with_keys(Reliable, Some(300), KEYS, 1);
        let crowd = keys.append_all_the_time(&mut groups, 1, Duration::ZERO);
        let begin = Instant::now();
        while begin.elapsed() < 12 * SECOND {
            groups.join(&[102]);
            groups.join(&[101]);
            sleep(milliseconds(random_range(0..900)));
            groups.shut_down(&GIDS);
            groups.start(&GIDS);
            sleep(milliseconds(random_range(0..900)));
            groups.leave(&[101]);
            groups.leave(&[102]);
            sleep(milliseconds(random_range(0..900)));
        }
        sleep(2 * SECOND);
        Keys::stop_appending(crowd).check(&mut client);
        groups.finish()
    });
}

/// One client reads and writes while messages are delayed and lost. It must read what it wrote.
#[test]
fn unreliable1_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Unreliable, Some(100), KEYS, 5);
        groups.join(&[101]);
        groups.join(&[102]);
        groups.leave(&[100]);
        (0..2).for_each(|_| keys.check_and_append(&mut client, 5));
        groups.join(&[100]);
        groups.leave(&[101]);
        (0..2).for_each(|_| keys.check(&mut client));
        groups.finish()
    });
}

/// Clients append while messages are delayed and lost. Each append must appear exactly once.
#[test]
fn unreliable2_4b() {
    graded(|| {
        let (mut groups, mut client, keys) = Groups::with_keys(Unreliable, Some(100), KEYS, 5);
        let crowd = keys.append_all_the_time(&mut groups, 5, Duration::ZERO);
        join_and_leave(&mut groups);
        groups.set_network_mode(Reliable);
        Keys::stop_appending(crowd).check(&mut client);
        groups.finish()
    });
}

/// Clients read and write each other's keys while messages are delayed and lost. The history must
/// be linearizable.
#[test]
fn unreliable3_4b() {
    graded(|| {
        let (mut groups, _client, _) = Groups::with_keys(Unreliable, Some(100), KEYS, 5);
        let crowd = crowd_on_any_key(&mut groups, KEYS, 5);
        join_and_leave(&mut groups);
        groups.set_network_mode(Reliable);
        crowd.stop();
        groups.finish()
    });
}

fn join_and_leave(groups: &mut Groups) {
    sleep(milliseconds(150));
    groups.join(&[101]);
    sleep(milliseconds(500));
    groups.join(&[102]);
    sleep(milliseconds(500));
    groups.leave(&[100]);
    sleep(milliseconds(500));
    groups.leave(&[101]);
    sleep(milliseconds(500));
    groups.join(&[101]);
    groups.join(&[100]);
    sleep(2 * SECOND);
}

/// Challenge 1: a group deletes the shards that it has handed over.
#[test]
fn challenge1_delete_4b() {
    graded(|| {
        let (mut groups, mut client, keys) = Groups::with_keys(Reliable, Some(1), MANY_KEYS, VALUE);
        let read = |client: &mut _| (0..READ).for_each(|key| keys.check_one(client, key));
        read(&mut client);
        for _ in 0..2 {
            groups.join(&[101]);
            groups.leave(&[100]);
            groups.join(&[102]);
            sleep(3 * SECOND);
            read(&mut client);
            groups.leave(&[101]);
            groups.join(&[100]);
            groups.leave(&[102]);
            sleep(3 * SECOND);
            read(&mut client);
        }
        groups.join(&[101]);
        groups.join(&[102]);
        for _ in 0..3 {
            sleep(SECOND);
            read(&mut client);
        }
        groups.check_deleted(MOST_BYTES);
        keys.check(&mut client);
        groups.finish()
    });
}

/// For the deletion test: the length of a value, and how many keys are read repeatedly.
const VALUE: usize = 1000;
const READ: usize = 3;

/// The most bytes on all disks at the end, for the three servers of one group. The values that are
/// read count twice, because a server may keep its answers. Each server may use 6000 more bytes for
/// everything else.
const MOST_BYTES: usize = 3 * ((MANY_KEYS - READ) * VALUE + 2 * READ * VALUE + 6000);

/// Challenge 2: shards that stay in their group are served, even if others cannot arrive because
/// their group is down.
#[test]
fn challenge2_unaffected_4b() {
    graded(|| {
        let mut groups = Groups::new(Unreliable, Some(100));
        let mut client = groups.make_client();
        groups.join(&[100]);
        let mut keys = Keys::put_all(&mut client, KEYS, "100");
        groups.join(&[101]);
        let stay = groups.keys_of(101, KEYS);
        sleep(SECOND);
        stay.iter().for_each(|key| keys.put_one(&mut client, *key, "101"));
        groups.shut_down(&[100]);
        groups.leave(&[100]);
        sleep(SECOND);
        keys.check_and_put(&mut client, &stay, "-1");
        groups.finish()
    });
}

/// Challenge 2: shards that have arrived are served, even if others cannot arrive.
#[test]
fn challenge2_partial_4b() {
    graded(|| {
        let mut groups = Groups::new(Unreliable, Some(100));
        let mut client = groups.make_client();
        groups.join(&GIDS);
        sleep(SECOND);
        let mut keys = Keys::put_all(&mut client, KEYS, "100");
        let come = groups.keys_of(102, KEYS);
        groups.shut_down(&[100]);
        groups.leave(&[100, 102]);
        sleep(SECOND);
        keys.check_and_put(&mut client, &come, "-2");
        groups.finish()
    });
}

fn milliseconds(milliseconds: u64) -> Duration {
    Duration::from_millis(milliseconds)
}

/// A scenario that is generated from the seed (`make hunt-4B`).
#[test]
fn hunt_4b() {
    graded(shardkv_tests::hunt);
}
