//! Part 5C: several controllers at a time, some of them late.

#![forbid(unsafe_code)]

use harness::{CauseId, ScenarioResult, failure, graded};
use kvsrv1_tests::Task;
use labrt::thread::sleep;
use labrt::time::{Duration, Instant};
use shardkv1_tests::NetworkMode::{self, Reliable, Unreliable};
use shardkv1_tests::{Deployment, Setup, Trouble, at_each_request, key_in, toggled};

/// The shard that a late controller moves from group 1 to group 2, and another one.
const SHARD: usize = 0;
const OTHER_SHARD: usize = 1;

fn start(groups: u64, network_mode: NetworkMode) -> Deployment {
    let setup = Setup { groups, network_mode, has_recovery: true, ..Setup::default() };
    let mut deployment = Deployment::start(setup);
    deployment.recover();
    deployment
}

#[test]
fn concurrent_reliable_5c() {
    graded(|| rivals(Reliable));
}

#[test]
fn acquire_lock_concurrent_unreliable_5c() {
    graded(|| rivals(Unreliable));
}

/// Four clients keep making new controllers, with which each adds or removes its own group. Any of
/// these changes may fail. A fix: in the course, no clerk is at work meanwhile.
fn rivals(network_mode: NetworkMode) -> ScenarioResult {
    const RIVALRY: Duration = Duration::from_secs(2);
    const PAUSE: Duration = Duration::from_millis(50);
    const LIMIT: Duration = Duration::from_secs(60);
    let mut deployment = start(5, network_mode);
    let (keys, mut client) = deployment.fill_each_shard();
    (2..=5).for_each(|gid| deployment.bring_up(gid));
    let racers = deployment.start_racers(2);
    let start_rival = |gid| {
        let number = deployment.new_client_number();
        let make_controller = deployment.controller_maker(number);
        Task::start(format!("the work of client {number}, a controller,"), move || {
            let began = Instant::now();
            while began.elapsed() < RIVALRY {
                let mut controller = make_controller();
                controller.recover();
                let new = toggled(&controller.query(), gid);
                controller.change_to(&new);
                sleep(PAUSE);
            }
        })
    };
    for rival in (2..=5).map(start_rival).collect::<Vec<_>>() {
        rival.finish(&deployment, LIMIT, CauseId::ControllerReturns);
    }
    deployment.recover();
    let new = deployment.with_toggled(2);
    deployment.change_to(&new);
    racers.stop(&mut client);
    keys.verify(&mut client);
    deployment.finish()
}

/// A controller waits for a joining group that is down, and is cut off. Another finishes its
/// change.
#[test]
fn partition_controller_join_5c() {
    graded(|| {
        let mut deployment = start(2, Reliable);
        let (keys, mut client) = deployment.fill(20);
        let new = deployment.with_toggled(2);
        let mut change = deployment.begin_change(&new);
        let has_ended = change.ends_within(Duration::from_secs(1));
        deployment.ensure(!has_ended, || {
            failure!(
                ChangeWaitsForGroup,
                "`change_config_to` has returned, although group 2 is down"
            )
        });
        change.cut_off(&deployment);
        deployment.bring_up(2);
        deployment.recover();
        deployment.admin.expect(&new);
        change.finish(&deployment);
        deployment.admin.expect(&new);
        keys.verify(&mut client);
        deployment.finish()
    });
}

#[test]
fn partition_recovery_reliable_no_clerk_5c() {
    graded(|| partition_recovery(Reliable, 0));
}

#[test]
fn partition_recovery_unreliable_no_clerk_5c() {
    graded(|| partition_recovery(Unreliable, 0));
}

#[test]
fn partition_recovery_reliable_clerks_5c() {
    graded(|| partition_recovery(Reliable, 5));
}

#[test]
fn partition_recovery_unreliable_clerks_5c() {
    graded(|| partition_recovery(Unreliable, 5));
}

/// Controllers are cut off in the middle of a change, and come back when it is finished.
fn partition_recovery(network_mode: NetworkMode, clients: usize) -> ScenarioResult {
    let mut deployment = start(2, network_mode);
    let (keys, mut client) = deployment.fill_each_shard();
    let racers = deployment.start_racers(clients);
    for _ in 0..if network_mode == Reliable { 5 } else { 3 } {
        deployment.cut_controller(&keys, &mut client, true);
    }
    racers.stop(&mut client);
    deployment.finish()
}

/// The late requests meet a shard that has been written to, and perhaps moved back.
#[test]
fn late_requests_5c() {
    graded(|| {
        let stays = |it: &mut Deployment| it.move_shard(SHARD, 2);
        let returns =
            |it: &mut Deployment| [2, 1].into_iter().for_each(|gid| it.move_shard(SHARD, gid));
        late_controller(Trouble::Hold, &[stays, returns])
    });
}

/// What the late controller has read so far is two configurations old, and the shard's new group
/// has restarted.
#[test]
fn late_recovery_5c() {
    graded(|| {
        late_controller(
            Trouble::Hold,
            &[|it| {
                it.move_shard(SHARD, 2);
                it.move_shard(OTHER_SHARD, 2);
                it.restart_from_snapshot(SHARD);
            }],
        )
    });
}

/// The late controller is in doubt, and a rival has given its number to another configuration.
#[test]
fn lost_claim_5c() {
    graded(|| late_controller(Trouble::LoseThenHold, &[|it| it.move_shard(OTHER_SHARD, 2)]));
}

/// The group that the late controller is calling has left, and is down.
#[test]
fn retired_group_5c() {
    graded(|| late_controller(Trouble::Hold, &[|it| it.leave(2)]));
}

/// Stops a controller at each of its requests in turn. A rival recovers, and makes at least one
/// change (`meanwhile`). Then the first controller goes on: it must return, and change nothing. The
/// course has no such tests.
fn late_controller(trouble: Trouble, rivals: &[fn(&mut Deployment)]) -> ScenarioResult {
    let mut deployment = start(2, Reliable);
    deployment.network().set_requests_outlive(true);
    let (keys, mut client) = deployment.fill_each_shard();
    let moving = [SHARD, OTHER_SHARD].map(|shard| key_in("k", shard));
    let mut keys = keys.only(|key| moving.iter().any(|it| it == key));
    for meanwhile in rivals {
        at_each_request(|request| {
            deployment.recover();
            if !deployment.admin.query().groups.contains_key(&2) {
                deployment.join_without_shards(2);
            }
            [SHARD, OTHER_SHARD].into_iter().for_each(|shard| deployment.move_shard(shard, 1));
            let new = deployment.admin.query().move_shard(SHARD, 2).expect("group 1 has the shard");
            let Some(late) = deployment.interrupt_change(&new, request, trouble) else {
                return false;
            };
            deployment.recover();
            meanwhile(&mut deployment);
            moving.iter().for_each(|key| keys.write(&mut client, key));
            let latest = deployment.admin.query();
            late.finish(&deployment);
            deployment.admin.expect(&latest);
            keys.verify(&mut client);
            true
        });
    }
    deployment.finish()
}

/// A scenario that is generated from the seed (`make hunt-5C`).
#[test]
fn hunt_5c() {
    graded(|| shardkv1_tests::hunt("5C"));
}
