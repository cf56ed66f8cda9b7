//! Part 5B: a new controller finishes the change of one that has died.

#![forbid(unsafe_code)]

use harness::{failure, graded};
use labrt::time::Duration;
use shardkv1_tests::{Deployment, Setup, Trouble, at_each_request, key_in};

fn start() -> Deployment {
    let mut deployment = Deployment::start(Setup { has_recovery: true, ..Setup::default() });
    deployment.recover();
    deployment
}

/// A change waits for a group that is down: first the shards' old group, then their new one. A fix:
/// the course's first wait lasts two nanoseconds.
#[test]
fn join_leave_5b() {
    graded(|| {
        let mut deployment = start();
        let (keys, mut client) = deployment.fill(20);
        deployment.bring_up(2);
        for (down, toggled) in [(1, 2), (2, 1)] {
            deployment.group(down).shut_down_all();
            let new = deployment.with_toggled(toggled);
            let mut change = deployment.begin_change(&new);
            let has_ended = change.ends_within(Duration::from_secs(2));
            deployment.ensure(!has_ended, || {
                failure!(
                    ChangeWaitsForGroup,
                    "`change_config_to` has returned, although group {down} is down"
                )
            });
            deployment.bring_up(down);
            change.finish(&deployment);
            deployment.admin.expect(&new);
            keys.verify(&mut client);
        }
        deployment.finish()
    });
}

#[test]
fn recover_ctrler_5b() {
    graded(|| {
        let mut deployment = start();
        let (keys, mut client) = deployment.fill(20);
        (0..5).for_each(|_| deployment.cut_controller(&keys, &mut client, false));
        deployment.finish()
    });
}

/// A controller that moves two shards dies before each of its requests in turn. The course has no
/// such test.
#[test]
fn cut_at_each_request_5b() {
    graded(|| {
        let mut deployment = start();
        deployment.join_without_shards(2);
        let (mut keys, mut client) = deployment.fill_each_shard();
        at_each_request(|request| {
            deployment.recover();
            [0, 1].into_iter().for_each(|shard| deployment.move_shard(shard, 1));
            let mut new = deployment.admin.query();
            new.number += 1;
            new.shards[..2].fill(2);
            let was_cut = deployment.interrupt_change(&new, request, Trouble::Hold).is_some();
            deployment.complete_after_cut(&new, &keys, &mut client);
            keys.write(&mut client, &key_in("k", 0));
            was_cut
        });
        deployment.finish()
    });
}

/// A scenario that is generated from the seed (`make hunt-5B`).
#[test]
fn hunt_5b() {
    graded(|| shardkv1_tests::hunt("5B"));
}
