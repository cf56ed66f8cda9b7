//! The steps of 4A.

use labrpc::Simulation;
use rsm::StateMachine;

use super::*;
use crate::SHARDS;
use crate::history::History;
use crate::message::{Command, Join, Move};
use crate::rebalance::rebalance;

/// Enough to commit a command, even for a Raft that sends only with its heartbeats.
const SOON: Duration = Duration::from_secs(2);

fn join(sequence: u64, gids: &[u64]) -> Join {
    Join { request: request(sequence), groups: groups(gids) }
}

fn leave(sequence: u64, gid: u64) -> Command {
    Command::Leave(Leave { request: request(sequence), gids: vec![Gid(gid)] })
}

fn query(history: &mut History, number: Option<u64>) -> Config {
    history.apply(Command::Query(Query { number }))
}

#[test]
fn step_1_try_query_asks_each_server_once_and_query_goes_on() {
    Simulation::new().run(0..1, || {
        let mocks = Mocks::start();
        let mut clerk = mocks.clerk();
        assert_eq!(clerk.try_query(Some(4)), None, "no server leads yet, so `try_query` gives up");
        assert_eq!(mocks.calls.lock().len(), 3, "`try_query` calls each of the 3 servers once");
        let number = clerk.query(Some(4)).number;
        assert_eq!(number, 4, "`query` retries until the leader sends the configuration it wants");
    });
}

#[test]
fn step_1_a_change_is_repeated_with_its_number_until_it_is_done() {
    Simulation::new().run(0..1, || {
        let mocks = Mocks::start();
        mocks.clerk().leave(&[Gid(1)]);
        let calls = mocks.calls.lock();
        let count = calls.len();
        assert!(count > REFUSALS, "`leave` returned after {count} refusals, but must retry");
        let are_equal = calls.iter().all(|call| *call == calls[0]);
        assert!(are_equal, "a retry keeps its request's number, but the clerk sent {calls:?}");
    });
}

#[test]
fn step_2_a_follower_replies_that_it_is_not_the_leader() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start();
        let follower = &cluster.ends[(cluster.leader + 1) % 3];
        let reply = follower.call_within(&join(1, &[1]), SOON);
        assert_eq!(reply, Some(ChangeReply::WrongLeader), "a follower cannot submit a change");
        let reply = follower.call_within(&Query { number: None }, SOON);
        assert_eq!(reply, Some(QueryReply::WrongLeader), "a follower may have a stale history");
    });
}

#[test]
fn step_2_a_leader_without_a_majority_answers_nothing() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start();
        cluster.isolate_leader();
        let leader = &cluster.ends[cluster.leader];
        let patience = Duration::from_millis(200);
        let reply = leader.call_within(&Query { number: None }, patience);
        assert!(
            !matches!(reply, Some(QueryReply::Config(_))),
            "a disconnected leader answered a query. Another leader may have a newer \
             configuration, so a query must go through the log"
        );
        let reply = leader.call_within(&join(1, &[1]), patience);
        assert_ne!(reply, Some(ChangeReply::Done), "a disconnected leader cannot commit a change");
    });
}

#[test]
fn step_3_the_shards_are_divided_evenly_and_as_few_as_possible_move() {
    let changes: [(&[u64], usize); 6] = [
        (&[1], 10),
        (&[1, 2], 5),
        (&[1, 2, 3], 3),
        (&[1, 2, 3, 4], 2),
        (&[1, 2, 3, 4, 5], 2),
        (&[2, 3, 4, 5], 2),
    ];
    let mut before = [Gid::NONE; SHARDS];
    for (gids, fewest) in changes {
        let after = rebalance(before, &groups(gids));
        let what = format!("for the groups {gids:?}, {before:?} became {after:?}");
        let are_owned = after.iter().all(|owner| gids.contains(&owner.0));
        assert!(are_owned, "{what}, but each shard must belong to one of these groups");
        let even = SHARDS / gids.len()..=SHARDS.div_ceil(gids.len());
        let count = |gid: &u64| after.iter().filter(|owner| owner.0 == *gid).count();
        let is_even = gids.iter().all(|gid| even.contains(&count(gid)));
        assert!(is_even, "{what}, but the groups may differ by at most one shard");
        let moved = before.iter().zip(&after).filter(|(from, to)| from != to).count();
        assert_eq!(moved, fewest, "{what}, but it is enough to move {fewest} shards");
        assert_eq!(rebalance(before, &groups(gids)), after, "each server must get the same result");
        before = after;
    }
}

#[test]
fn step_3_without_groups_no_shard_has_a_group() {
    let after = rebalance([Gid(1); SHARDS], &groups(&[]));
    assert_eq!(after, [Gid::NONE; SHARDS], "the last group has left, so it owns nothing");
}

#[test]
fn step_4_the_first_configuration_has_no_groups() {
    for number in [Some(0), None, Some(u64::MAX)] {
        let found = query(&mut History::new(), number);
        assert_eq!(found, Config::default(), "before any change, query {number:?} gets number 0");
    }
}

#[test]
fn step_4_each_change_makes_a_configuration_and_all_are_kept() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    let shard = query(&mut history, None).shards.iter().position(|gid| *gid == Gid(1));
    let shard = shard.expect("group 1 has joined and has no shard: a Join must call `rebalance`");
    history.apply(Command::Move(Move { request: request(2), shard, gid: Gid(2) }));
    history.apply(leave(3, 2));
    let [joined, moved, left] = [1, 2, 3].map(|number| query(&mut history, Some(number)));
    let numbers = [joined.number, moved.number, left.number];
    assert_eq!(numbers, [1, 2, 3], "each of three changes makes the next configuration");
    assert_eq!(joined.groups, groups(&[1, 2]), "configuration 1 keeps the groups of its Join");
    let mut expected = joined.shards;
    expected[shard] = Gid(2);
    assert_eq!(moved.shards, expected, "a Move changes only shard {shard}, without rebalancing");
    assert_eq!(left.groups, groups(&[1]), "a Leave removes group 2");
    assert_eq!(left.shards, [Gid(1); SHARDS], "a Leave gives the shards to the group that stays");
}

#[test]
fn step_4_a_leader_replies_with_what_it_has_applied() {
    Simulation::new().run(0..1, || {
        let cluster = Cluster::start();
        let leader = &cluster.ends[cluster.leader];
        let reply = leader.call_within(&join(1, &[1]), SOON);
        assert_eq!(reply, Some(ChangeReply::Done), "`change` must report an applied Join as done");
        let reply = leader.call_within(&Query { number: None }, SOON);
        let has_joined =
            matches!(&reply, Some(QueryReply::Config(config)) if config.groups == groups(&[1]));
        assert!(has_joined, "`query` must reply with group 1, which has joined, but got {reply:?}");
    });
}

#[test]
fn step_5_a_late_retry_changes_nothing() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    history.apply(leave(2, 1));
    history.apply(Command::Join(join(3, &[1])));
    history.apply(leave(2, 1));
    assert_eq!(
        query(&mut history, None).groups,
        groups(&[1, 2]),
        "group 1 left and joined again, and then a late copy of its Leave must change nothing"
    );
}

#[test]
fn step_5_a_retry_is_recognized_by_its_clerk_and_its_number() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    let another = RequestId { client: ClientId(2), sequence: Sequence(1) };
    history.apply(Command::Leave(Leave { request: another, gids: vec![Gid(2)] }));
    let left = query(&mut history, None);
    assert_eq!(left.groups, groups(&[1]), "the first request of another clerk is not a retry");
    history.apply(Command::Join(join(1, &[1, 2])));
    assert_eq!(query(&mut history, None), left, "a retried Join must make no configuration");
}
