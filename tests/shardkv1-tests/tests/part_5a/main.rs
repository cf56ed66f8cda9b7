//! Part 5A: groups that serve shards, and a controller that moves them.

#![forbid(unsafe_code)]

mod interruptions;

use harness::{CauseId, ScenarioResult, failure, graded};
use kvsrv1_tests::Task;
use labrt::thread::sleep;
use labrt::time::Duration;
use shardcfg::{FIRST_GROUP, SHARDS, shard_of};
use shardkv1_tests::NetworkMode::{self, Reliable, Unreliable};
use shardkv1_tests::{Deployment, SOON, Setup, key_in};

/// The size of most values, in bytes.
const SHORT: usize = 20;

fn with_groups(groups: u64) -> Deployment {
    Deployment::start(Setup { groups, ..Setup::default() })
}

/// A fix: the course asks the same controller that has stored the configuration.
#[test]
fn init_query_5a() {
    graded(|| {
        let deployment = Deployment::without_groups(Setup { groups: 1, ..Setup::default() });
        deployment.make_controller(1).expect(&Deployment::first_config());
        deployment.finish()
    });
}

#[test]
fn static_one_shard_group_5a() {
    graded(|| {
        let mut deployment = with_groups(1);
        let (keys, mut client) = deployment.fill(SHORT);
        keys.verify(&mut client);
        let group = deployment.group(FIRST_GROUP);
        group.shut_down(group.leader().unwrap_or(0));
        keys.verify(&mut client);
        deployment.finish()
    });
}

#[test]
fn join_basic_5a() {
    graded(|| {
        let mut deployment = with_groups(2);
        let (keys, mut client) = deployment.fill(SHORT);
        deployment.join(2);
        for gid in [1, 2] {
            deployment.probe(gid, &keys);
            keys.verify(&mut client);
        }
        deployment.finish()
    });
}

/// A group's snapshot must not contain the shards that it has given away. A fix: the course passes
/// if no snapshot is ever taken.
#[test]
fn delete_basic_5a() {
    const LONG: usize = 1000;
    const LIMIT: usize = 10_000;
    graded(|| {
        let mut deployment =
            Deployment::start(Setup { max_raft_state: Some(LIMIT), ..Setup::default() });
        let (keys, mut client) = deployment.fill(LONG);
        // These writes fill the log often enough for any solution to take a new snapshot.
        let mut fill_log = || {
            for _ in 0..100 {
                client.write(&key_in("filler", SHARDS - 1), &harness::random_text(LONG));
            }
        };
        fill_log();
        let before = deployment.group(FIRST_GROUP).largest_snapshot();
        deployment.join(2);
        fill_log();
        let most = before * 3 / 4;
        let group = deployment.group(FIRST_GROUP);
        clients::await_shrinking(|| group.largest_snapshot().saturating_sub(most));
        let after = group.largest_snapshot();
        deployment.ensure(after <= most, || {
            failure!(
                OldShardDeleted,
                "group 1 has given half of its shards away, but its snapshot went from {before} to \
                 {after} bytes (limit {most})"
            )
        });
        keys.verify(&mut client);
        deployment.finish()
    });
}

#[test]
fn join_leave_basic_5a() {
    graded(|| {
        let mut deployment = with_groups(2);
        let (keys, mut client) = deployment.fill(SHORT);
        deployment.join(2);
        deployment.probe(1, &keys);
        keys.verify(&mut client);
        deployment.leave(1);
        keys.verify(&mut client);
        deployment.join(1);
        keys.verify(&mut client);
        deployment.probe(2, &keys);
        deployment.finish()
    });
}

#[test]
fn many_join_leave_reliable_5a() {
    graded(|| many_join_leave(Reliable));
}

#[test]
fn many_join_leave_unreliable_5a() {
    graded(|| many_join_leave(Unreliable));
}

/// At the end, the clerk's configuration names groups that are gone.
fn many_join_leave(network_mode: NetworkMode) -> ScenarioResult {
    let mut deployment = Deployment::start(Setup { groups: 9, network_mode, ..Setup::default() });
    let (keys, mut client) = deployment.fill(SHORT);
    (2..=9).for_each(|gid| deployment.join(gid));
    deployment.probe(2, &keys);
    keys.verify(&mut client);
    (2..=9).for_each(|gid| deployment.leave(gid));
    keys.verify(&mut client);
    deployment.finish()
}

/// All groups restart from their snapshots. One clerk still believes that group 1 owns everything.
#[test]
fn shutdown_5a() {
    graded(|| {
        let mut deployment = with_groups(3);
        let (mut keys, mut sleeper) = deployment.fill(SHORT);
        deployment.join(2);
        deployment.join(3);
        deployment.probe(2, &keys);
        let mut client = deployment.make_client();
        keys.names().iter().for_each(|key| keys.write_padded(&mut client, key, 200));
        (1..=3).for_each(|gid| deployment.group(gid).shut_down_all());
        (1..=3).for_each(|gid| deployment.bring_up(gid));
        // After this, all groups have leaders. So the sleeper has no reason to query before it
        // asks.
        keys.verify(&mut client);
        let owners = deployment.admin.query().shards;
        keys.only(|key| owners[shard_of(key)] != FIRST_GROUP).verify(&mut sleeper);
        interruptions::late_get_after_restart(&mut deployment, &keys);
        deployment.finish()
    });
}

/// The groups that are up go on serving while others are down.
#[test]
fn progress_shutdown_5a() {
    graded(|| {
        let mut deployment = with_groups(5);
        let (keys, mut client) = deployment.fill(SHORT);
        (2..=5).for_each(|gid| deployment.join(gid));
        let owners = deployment.admin.query().shards;
        [2, 3].into_iter().for_each(|gid| deployment.group(gid).shut_down_all());
        let served = keys.only(|key| owners[shard_of(key)] >= 4);
        let gets = Task::start("reading from groups 4 and 5", move || served.verify(&mut client));
        gets.finish(&deployment, SOON, CauseId::ServesOwnShards);
        deployment.finish()
    });
}

/// The shards that stay where they are must be served during a change. A fix: the course counts
/// reads per second. Here, the change cannot end before they are answered.
#[test]
fn progress_join_5a() {
    graded(|| {
        let mut deployment = with_groups(6);
        let (keys, mut client) = deployment.fill(SHORT);
        (2..=5).for_each(|gid| deployment.join(gid));
        deployment.bring_up(6);
        for _joins_then_leaves in 0..2 {
            let old = deployment.admin.query();
            let new = deployment.with_toggled(6);
            let staying = keys.only(|key| old.shards[shard_of(key)] == new.shards[shard_of(key)]);
            deployment.group(6).shut_down_all();
            let change = deployment.begin_change(&new);
            sleep(Duration::from_millis(500));
            let gets = Task::start("reading the shards that do not move", move || {
                staying.verify(&mut client);
                client
            });
            client = gets.finish(&deployment, SOON, CauseId::ServesOwnShards);
            deployment.bring_up(6);
            change.finish(&deployment);
            deployment.admin.expect(&new);
        }
        keys.verify(&mut client);
        deployment.finish()
    });
}

#[test]
fn one_concurrent_clerk_reliable_5a() {
    graded(|| concurrent_clerks(1, Reliable));
}

#[test]
fn many_concurrent_clerk_reliable_5a() {
    graded(|| concurrent_clerks(10, Reliable));
}

#[test]
fn one_concurrent_clerk_unreliable_5a() {
    graded(|| concurrent_clerks(1, Unreliable));
}

#[test]
fn many_concurrent_clerk_unreliable_5a() {
    graded(|| concurrent_clerks(10, Unreliable));
}

/// Clients compete for keys while eight groups join, and then leave.
fn concurrent_clerks(clients: usize, network_mode: NetworkMode) -> ScenarioResult {
    const BETWEEN_CHANGES: Duration = Duration::from_millis(200);
    let mut deployment = Deployment::start(Setup { groups: 9, network_mode, ..Setup::default() });
    let racers = deployment.start_racers(clients);
    for change in [Deployment::join, Deployment::leave] {
        for gid in 2..=9 {
            change(&mut deployment, gid);
            sleep(BETWEEN_CHANGES);
        }
    }
    racers.stop(&mut deployment.make_client());
    deployment.finish()
}

#[test]
fn lost_replies_5a() {
    graded(interruptions::lost_replies);
}

#[test]
fn paused_move_5a() {
    graded(interruptions::paused_move);
}

#[test]
fn doubt_across_groups_5a() {
    graded(interruptions::doubt_across_groups);
}

/// A scenario that is generated from the seed (`make hunt-5A`).
#[test]
fn hunt_5a() {
    graded(|| shardkv1_tests::hunt("5A"));
}
