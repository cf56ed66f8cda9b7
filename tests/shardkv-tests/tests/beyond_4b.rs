//! Beyond 4B: bugs that the 4B tests rarely or never catch. Leaders are disconnected while shards
//! move; controllers fail during a change; a minority of every group is down; messages between
//! groups are delayed, duplicated, or outlive their receiver; clients ask a shard's previous group;
//! a deletion arrives after the shard has come back; a test runs for a long time; there is no group
//! for a while; many changes follow each other quickly.
//!
//! Everything is checked as in the graded tests.

#![forbid(unsafe_code)]

use NetworkMode::{Reliable, Unreliable};
use harness::graded;
use labrpc::{Cut, Faults, LinkFaults};
use labrt::rand::{random_bool, random_range};
use labrt::thread::{self, sleep};
use labrt::time::{Duration, Instant};
use shardkv_tests::beyond::{a_while, disturbed, storm};
use shardkv_tests::{Client, GIDS, Groups, Keys, NetworkMode, Waiting};

const SECOND: Duration = Duration::from_secs(1);

/// A leader is disconnected from its group, in both directions or in one, while shards move. Other
/// groups and clients still reach it. No append may be lost.
#[test]
fn leaders_cut_off_beyond_4b() {
    graded(|| {
        disturbed(Reliable, |groups| {
            for _ in 0..6 {
                let group = groups.any();
                let Some((leader, others)) = group.leader_and_others() else { break };
                groups.change();
                a_while(150);
                if random_bool(0.5) {
                    group.disconnect(leader, others);
                } else {
                    let lost = || LinkFaults::cut(Cut::Requests);
                    others.iter().for_each(|other| group.set_link(leader, *other, lost()));
                }
                a_while(1500);
                groups.change();
                a_while(1500);
                group.fix_links();
                group.connect_all();
            }
        })
    });
}

/// The leader of the controllers crashes, or is disconnected, during a change. No append may be
/// lost.
#[test]
fn controllers_fail_beyond_4b() {
    graded(|| {
        disturbed(Reliable, |groups| {
            for _ in 0..6 {
                let controllers = groups.controllers().clone();
                let Some((leader, others)) = controllers.leader_and_others() else { break };
                thread::scope(|scope| {
                    scope.spawn(|| groups.change());
                    a_while(20);
                    if random_bool(0.5) {
                        controllers.restart(leader);
                    } else {
                        controllers.disconnect(leader, others);
                    }
                    // The change may wait for the old leader, which need not step down before
                    // it hears of the new one.
                    a_while(1000);
                    controllers.connect_all();
                });
            }
        })
    });
}

/// One server in each group and one controller are down, different ones each time. No append may be
/// lost.
#[test]
fn minorities_down_beyond_4b() {
    graded(|| {
        disturbed(Reliable, |groups| {
            for _ in 0..6 {
                let all = groups.with_controllers();
                let down: Vec<usize> = all.iter().map(|it| random_range(0..it.size())).collect();
                all.iter().zip(&down).for_each(|(group, server)| group.shut_down(*server));
                groups.change();
                a_while(1000);
                groups.change();
                a_while(1000);
                groups.mend();
            }
        })
    });
}

/// Messages between groups are delayed, reordered, arrive twice, or arrive after their receiver has
/// restarted. No append may be lost or done twice.
#[test]
fn late_messages_beyond_4b() {
    graded(|| {
        disturbed(Unreliable, |groups| {
            groups.network().set_faults(Faults { duplication: 0.2, ..Faults::default() });
            groups.network().set_requests_outlive(true);
            for _ in 0..12 {
                let request_delay = Duration::from_millis(random_range(0..1000));
                let reply_delay = Duration::from_millis(random_range(0..200));
                let late = LinkFaults { request_delay, reply_delay, ..LinkFaults::default() };
                groups.set_links_between_groups(&late);
                groups.change();
                a_while(500);
                if random_bool(0.5) {
                    let group = groups.any();
                    group.restart(random_range(0..group.size()));
                }
            }
        })
    });
}

/// A clerk's put or append arrives again after a later write. It must change nothing.
#[test]
fn late_duplicates_beyond_4b() {
    graded(|| {
        let mut groups = Groups::new(Reliable, None);
        let mut writer = groups.make_client();
        let mut other = groups.make_client();
        groups.join(&[100]);
        clients::repeat_each_write(&groups, [&mut writer, &mut other], "0");
        groups.finish()
    });
}

/// A group has given shards up, but still has their contents, because it has not yet heard that the
/// next group has them. Clients that have missed the change ask it for values that others have
/// written since. It must refuse.
#[test]
fn old_owners_beyond_4b() {
    graded(|| {
        let (mut groups, others) = Groups::with_other_controllers();
        let mut client = groups.make_client();
        groups.join(&[100]);
        let mut keys = Keys::put(&mut client, 10, 5);
        let mut misleads = others.make_client(0);
        misleads.join([(100, groups.group(100).server_names())]);

        let delay = Duration::from_millis(random_range(200..800));
        let late = LinkFaults { request_delay: delay, reply_delay: delay, ..LinkFaults::default() };
        groups.set_links_between_groups(&late);
        groups.join(&[101]);
        let mut waiting = Waiting::new();
        for key in groups.keys_of(101, 10) {
            keys.put_one(&mut client, key, "new");
            let keys = keys.clone();
            let work = move |client: &mut Client| keys.check_not_refused(client, key);
            waiting.start(groups.make_client_of(&others), "a get", work);
        }
        sleep(2 * SECOND);
        groups.set_links_between_groups(&LinkFaults::default());
        misleads.join([(101, groups.group(101).server_names())]);
        for (shard, gid) in groups.configuration().shards.iter().enumerate() {
            misleads.move_shard(shard, gid.0);
        }
        waiting.all_done(&groups);
        others.check_all(&mut misleads);
        groups.finish()
    });
}

/// A clerk's controllers are behind, and name a group that has left and is down. Then they catch up
/// with the real ones. So even a clerk that queries before each operation has to query again.
#[test]
fn silent_owner_beyond_4b() {
    graded(|| {
        let (mut groups, others) = Groups::with_other_controllers();
        groups.join(&[100]);
        groups.join(&[101]);
        groups.leave(&[100]);
        let keys = Keys::put(&mut groups.make_client(), 10, 5);
        sleep(SECOND);
        groups.shut_down(&[100]);

        let mut behind = others.make_client(0);
        behind.join([(100, groups.group(100).server_names())]);
        let mut waiting = Waiting::new();
        let work = move |client: &mut Client| keys.check_one(client, 0);
        waiting.start(groups.make_client_of(&others), "a get", work);
        sleep(SECOND);
        behind.join([(101, groups.group(101).server_names())]);
        behind.leave(&[100]);
        waiting.all_done(&groups);
        others.check_all(&mut behind);
        groups.finish()
    });
}

/// A leader learns seconds late that a shard has arrived at its new group, and then wants to delete
/// the old copy. In the meantime, another leader has deleted that copy, the shard has come back,
/// and it has to move to a group that is down. No other group has its contents, so they must not be
/// deleted.
#[test]
fn late_deletion_beyond_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Reliable, None, 10, 5);
        let group = groups.group(100).clone();
        let Some((leader, others)) = group.leader_and_others() else { return groups.finish() };
        let late = LinkFaults::late_replies(10 * SECOND);
        groups.set_links_between_groups(&late);
        let begin = Instant::now();
        groups.join(&[101]);
        sleep(SECOND / 2);
        groups.set_links_between_groups(&LinkFaults::default());
        group.disconnect(leader, others);
        sleep(2 * SECOND);
        groups.leave(&[101]);
        sleep(SECOND);
        group.connect_all();
        while begin.elapsed() < 8 * SECOND && !group.leads(leader) {
            let Some((other, its_others)) = group.leader_and_others() else { break };
            group.disconnect(other, its_others);
            sleep(SECOND);
            group.connect_all();
            sleep(SECOND / 5);
        }
        groups.shut_down(&[102]);
        groups.join(&[102]);
        sleep((12 * SECOND).saturating_sub(begin.elapsed()));
        groups.start(&[102]);
        keys.check_and_append(&mut client, 5);
        groups.finish()
    });
}

/// All groups keep crashing while the configuration changes, for a hundred seconds. No group may
/// get stuck.
#[test]
fn long_beyond_4b() {
    graded(|| {
        disturbed(Reliable, |groups| {
            let begin = Instant::now();
            while begin.elapsed() < 85 * SECOND {
                for _ in 0..6 {
                    groups.change();
                    a_while(900);
                    groups.shut_down(&GIDS);
                    groups.start(&GIDS);
                    a_while(900);
                    groups.change();
                    a_while(900);
                }
                // Elections may take longer than the groups have been up so far.
                sleep(10 * SECOND);
            }
        })
    });
}

/// Shards must move even if no client asks for them, and even if all groups crash in the meantime.
/// After a while, groups that have left can shut down.
#[test]
fn unasked_beyond_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Reliable, Some(300), 10, 5);
        for _ in 0..5 {
            for _ in 0..6 {
                groups.change();
                a_while(500);
                groups.shut_down(&GIDS);
                groups.start(&GIDS);
            }
            // Enough time for an election and then six changes, half a second each, doubled to be
            // safe.
            sleep(10 * SECOND);
            let present = groups.configuration().groups;
            let left: Vec<u64> =
                GIDS.into_iter().filter(|gid| !present.keys().any(|it| it.0 == *gid)).collect();
            groups.shut_down(&left);
            keys.check_and_append(&mut client, 5);
            groups.start(&left);
        }
        groups.finish()
    });
}

/// For a while, there is no group. The groups that join next must get the last group's data. If
/// several groups join at the same time, a group may have to send shards while it is waiting for
/// others.
#[test]
fn no_groups_beyond_4b() {
    graded(|| {
        let (mut groups, mut client, mut keys) = Groups::with_keys(Reliable, Some(1000), 10, 5);
        groups.join(&[101]);
        let next: [&[u64]; 6] = [&[102], &[100, 101], &GIDS, &[101, 102], &GIDS, &[101]];
        for gids in next {
            groups.change();
            groups.leave(&GIDS);
            a_while(500);
            if random_bool(0.5) {
                groups.shut_down(&GIDS);
                groups.start(&GIDS);
            }
            groups.join(gids);
            keys.check_and_append(&mut client, 5);
        }
        groups.finish()
    });
}

/// Changes follow each other without a pause. No append may be lost.
#[test]
fn rush_beyond_4b() {
    graded(|| {
        disturbed(Reliable, |groups| {
            for _ in 0..4 {
                (0..10).for_each(|_| groups.change());
                a_while(1000);
            }
            sleep(SECOND);
        })
    });
}

/// All these faults at once, in a long scenario of the hunt.
#[test]
fn storm_beyond_4b() {
    graded(storm);
}
