//! The crashes at a reply and at a save also work under a service, in a cluster of several groups.

#![forbid(unsafe_code)]

use harness::{Promise, ServerGroup, simulated};
use shardkv_tests::{Groups, NetworkMode};

/// Prepares the crash of a follower, and checks that it happens and that no write is lost.
fn assert_survives(prepare_crash: fn(&ServerGroup, usize)) {
    let ended = simulated(1, move || {
        let (mut groups, mut client, mut keys) =
            Groups::with_keys(NetworkMode::Reliable, Some(1000), 10, 5);
        let group = groups.group(100).clone();
        let (_, followers) = group.leader_and_others().expect("a server leads");
        prepare_crash(group.server_group(), followers[0]);
        (0..3).for_each(|_| keys.check_and_append(&mut client, 5));
        assert!(group.server_group().has_crashed(followers[0]));
        group.restart(followers[0]);
        // The group now needs the server that crashed.
        group.shut_down(followers[1]);
        keys.check(&mut client);
        group.restart(followers[1]);
        groups.finish()
    });
    ended.result.expect("the scenario passes");
}

#[test]
fn a_server_crashes_at_a_reply() {
    assert_survives(|group, server| group.crash_at_reply(server, Promise::Entries));
}

#[test]
fn a_server_crashes_at_a_save() {
    assert_survives(|group, server| group.crash_after_saves(server, 7));
    assert_survives(|group, server| group.crash_at_smaller_save(server));
}

#[test]
fn a_reply_to_a_clerk_or_another_group_is_not_a_promise() {
    let ended = simulated(1, || {
        let (mut groups, mut client, mut keys) =
            Groups::with_keys(NetworkMode::Reliable, None, 10, 5);
        let group = groups.group(101).clone();
        let (leader, _) = group.leader_and_others().expect("a server leads");
        group.server_group().crash_at_reply(leader, Promise::Vote);
        groups.join(&[101]);
        keys.check_and_append(&mut client, 5);
        assert!(!group.server_group().has_crashed(leader));
        groups.finish()
    });
    ended.result.expect("the scenario passes");
}
