//! The steps of 4A.

use labrpc::step_test::{Case, simulate};
use rsm::StateMachine;

use super::*;
use crate::SHARDS;
use crate::history::History;
use crate::message::{Command, Join, Move};
use crate::rebalance::rebalance;

/// Enough to commit a command, even for a Raft that sends only with its heartbeats.
const SOON: Duration = Duration::from_secs(2);

const STALE: &str = "Only the log proves that a server is up to date, so a client can get an \
    outdated configuration.";
const LOST_CHANGE: &str = "A client believes that its change is done, but it may never be applied.";
const UNSERVED: &str = "Clients cannot reach the keys of a shard whose owner is not a member.";
const WRONG_HISTORY: &str = "Groups ask for each configuration by its number, and would get stuck \
    or disagree about who owns a shard.";

fn join(sequence: u64, gids: &[u64]) -> Join {
    Join { request: request(sequence), groups: groups(gids) }
}

fn leave(sequence: u64, gid: u64) -> Command {
    Command::Leave(Leave { request: request(sequence), gids: vec![Gid(gid)] })
}

/// Returns the owners as plain numbers, which are easier to read in a failure.
fn owners(shards: [Gid; SHARDS]) -> [u64; SHARDS] {
    shards.map(|gid| gid.0)
}

fn query(history: &mut History, number: Option<u64>) -> Config {
    history.apply(Command::Query(Query { number }))
}

#[test]
fn step_1_try_query_asks_each_server_once_and_query_goes_on() {
    simulate(0..1, || {
        let mocks = Mocks::start();
        let mut clerk = mocks.clerk();
        let case = Case::new(
            "A clerk calls `try_query` while none of three controllers leads.",
            "A shorter round can miss the leader, and a longer one blocks a caller that has other \
             work.",
        );
        case.expect("the result", clerk.try_query(Some(4)), None);
        case.expect("the number of calls", mocks.calls.lock().len(), 3);
        let number = clerk.query(Some(4)).number;
        let case = Case::new(
            "A clerk calls `query` for configuration 4. The leader answers after a few refusals.",
            WRONG_HISTORY,
        );
        case.expect("the number of the result", number, 4);
    });
}

#[test]
fn step_1_a_change_is_repeated_with_its_number_until_it_is_done() {
    simulate(0..1, || {
        let mocks = Mocks::start();
        mocks.clerk().leave(&[Gid(1)]);
        let calls = mocks.calls.lock();
        let count = calls.len();
        let situation =
            format!("A clerk calls `leave`, and the controllers refuse {REFUSALS} calls.");
        let case = Case::new(&situation, LOST_CHANGE);
        let yours = format!("`leave` returns after {count} calls");
        case.require(count > REFUSALS, yours, "it retries until a controller replies Done");
        let are_equal = calls.iter().all(|call| *call == calls[0]);
        let case = Case::new(
            situation,
            "Controllers cannot recognize a retry with another number, so they may apply a change \
             twice.",
        );
        case.require(are_equal, format!("the clerk sent {calls:?}"), "all numbers are equal");
    });
}

#[test]
fn step_2_a_follower_replies_that_it_is_not_the_leader() {
    simulate(0..1, || {
        let cluster = Cluster::start();
        let follower = &cluster.ends[(cluster.leader + 1) % 3];
        let reply = follower.call_within(&join(1, &[1]), SOON);
        let case = Case::new(
            "A follower gets a Join.",
            "A follower cannot commit the change, and the clerk does not learn that it must try \
             another server.",
        );
        case.expect("the reply", reply, Some(ChangeReply::WrongLeader));
        let reply = follower.call_within(&Query { number: None }, SOON);
        let case = Case::new(
            "A follower gets a Query.",
            "The clerk waits in vain, or gets a configuration that may be outdated.",
        );
        case.expect("the reply", reply, Some(QueryReply::WrongLeader));
    });
}

#[test]
fn step_2_a_leader_without_a_majority_answers_nothing() {
    simulate(0..1, || {
        let cluster = Cluster::start();
        cluster.isolate_leader();
        let leader = &cluster.ends[cluster.leader];
        let patience = Duration::from_millis(200);
        let reply = leader.call_within(&Query { number: None }, patience);
        let refusal = "there is no reply, or WrongLeader";
        let case =
            Case::new("A leader is disconnected from its followers, and gets a Query.", STALE);
        let has_answered = matches!(reply, Some(QueryReply::Config(_)));
        case.require(!has_answered, "the reply is a configuration", refusal);
        let reply = leader.call_within(&join(1, &[1]), patience);
        let case =
            Case::new("A leader is disconnected from its followers, and gets a Join.", LOST_CHANGE);
        case.require(reply != Some(ChangeReply::Done), "the reply is Done", refusal);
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
        let situation =
            format!("`rebalance` gets the owners {:?} and the groups {gids:?}.", owners(before));
        let case = |harm| Case::new(&situation, harm);
        let yours = format!("the owners become {:?}", owners(after));
        let are_owned = after.iter().all(|owner| gids.contains(&owner.0));
        case(UNSERVED).require(are_owned, &yours, "each shard belongs to one of these groups");
        let even = SHARDS / gids.len()..=SHARDS.div_ceil(gids.len());
        let count = |gid: &u64| after.iter().filter(|owner| owner.0 == *gid).count();
        let is_even = gids.iter().all(|gid| even.contains(&count(gid)));
        let uneven = case("One group carries more than its share of the load.");
        uneven.require(is_even, &yours, "the groups differ by at most one shard");
        let moved = before.iter().zip(&after).filter(|(from, to)| from != to).count();
        let wasteful = case("Each needless move copies a shard, and makes its clients wait.");
        let yours = format!("{moved} shards move: {yours}");
        wasteful.require(moved == fewest, yours, format!("{fewest} shards move"));
        let random = case("Controllers compute different owners, so two groups can serve a shard.");
        let again = rebalance(before, &groups(gids));
        random.expect("the result of a second, equal call", owners(again), owners(after));
        before = after;
    }
}

#[test]
fn step_3_without_groups_no_shard_has_a_group() {
    let after = rebalance([Gid(1); SHARDS], &groups(&[]));
    let case = Case::new(
        "Group 1 owns all shards, and `rebalance` gets no groups.",
        "The configuration sends clients to a group that has left.",
    );
    case.expect("the list of owners", owners(after), owners([Gid::NONE; SHARDS]));
}

#[test]
fn step_4_the_first_configuration_has_no_groups() {
    for number in [Some(0), None, Some(u64::MAX)] {
        let found = query(&mut History::new(), number);
        let case =
            Case::new(format!("Before any change, a Query asks for {number:?}."), WRONG_HISTORY);
        case.expect("the answer", found, Config::default());
    }
}

#[test]
fn step_4_each_change_makes_a_configuration_and_all_are_kept() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    let shard = query(&mut history, None).shards.iter().position(|gid| *gid == Gid(1));
    let Some(shard) = shard else {
        let case = Case::new(
            "Groups 1 and 2 join an empty history.",
            "A group that joins takes none of the load.",
        );
        case.fail("group 1 has no shard", "a Join calls `rebalance`, which gives it half of them")
    };
    history.apply(Command::Move(Move { request: request(2), shard, gid: Gid(2) }));
    history.apply(leave(3, 2));
    let [joined, moved, left] = [1, 2, 3].map(|number| query(&mut history, Some(number)));
    let numbers = [joined.number, moved.number, left.number];
    let case = Case::new(
        "After a Join of groups 1 and 2, a Move and a Leave, a client queries configurations 1, 2 \
         and 3.",
        WRONG_HISTORY,
    );
    case.expect("the list of their numbers", numbers, [1, 2, 3]);
    case.expect("`groups` of configuration 1", joined.groups, groups(&[1, 2]));
    let mut expected = joined.shards;
    expected[shard] = Gid(2);
    let case = Case::new(
        format!("A Move gives shard {shard} to group 2. It must not rebalance."),
        "The shard does not go where the client wants it, or other shards move needlessly.",
    );
    case.expect("the list of owners", owners(moved.shards), owners(expected));
    let case = Case::new(
        "Group 2 leaves, and only group 1 stays.",
        "Once group 2 is shut down, clients cannot reach a shard that is assigned to it or to \
         nobody.",
    );
    case.expect("`groups`", left.groups, groups(&[1]));
    case.expect("the list of owners", owners(left.shards), [1; SHARDS]);
}

#[test]
fn step_4_a_leader_replies_with_what_it_has_applied() {
    simulate(0..1, || {
        let cluster = Cluster::start();
        let leader = &cluster.ends[cluster.leader];
        let reply = leader.call_within(&join(1, &[1]), SOON);
        let case = Case::new(
            "A leader with a majority gets a Join (`change`).",
            "The clerk retries forever, although the controllers work.",
        );
        case.expect("the reply", reply, Some(ChangeReply::Done));
        let reply = leader.call_within(&Query { number: None }, SOON);
        let has_joined =
            matches!(&reply, Some(QueryReply::Config(config)) if config.groups == groups(&[1]));
        let case = Case::new(
            "A leader has applied a Join of group 1, and gets a Query for the latest \
             configuration.",
            "Clients and groups do not learn of a change that is done.",
        );
        let yours = format!("the reply is {reply:?}");
        case.require(has_joined, yours, "the reply is a configuration with only group 1");
    });
}

#[test]
fn step_5_a_late_retry_changes_nothing() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    history.apply(leave(2, 1));
    history.apply(Command::Join(join(3, &[1])));
    history.apply(leave(2, 1));
    let case = Case::new(
        "Groups 1 and 2 join. Group 1 leaves, and joins again. Then a late copy of its Leave \
         arrives.",
        "A delayed message undoes a Join that was reported as done.",
    )
    .shown_by("lesson-late-leave", "4A");
    case.expect("`groups`", query(&mut history, None).groups, groups(&[1, 2]));
}

#[test]
fn step_5_a_retry_is_recognized_by_its_clerk_and_its_number() {
    let mut history = History::new();
    history.apply(Command::Join(join(1, &[1, 2])));
    let another = RequestId { client: ClientId(2), sequence: Sequence(1) };
    history.apply(Command::Leave(Leave { request: another, gids: vec![Gid(2)] }));
    let left = query(&mut history, None);
    let case = Case::new(
        "Clerk 1 adds groups 1 and 2 with its request 1. Clerk 2 removes group 2 with its own \
         request 1.",
        LOST_CHANGE,
    );
    case.expect("`groups`", &left.groups, &groups(&[1]));
    history.apply(Command::Join(join(1, &[1, 2])));
    let case = Case::new(
        "Clerk 1 adds groups 1 and 2, and clerk 2 removes group 2. Then clerk 1 retries its Join.",
        "One request makes two configurations, and can bring back a group that has left.",
    );
    case.expect("the latest configuration", query(&mut history, None), left);
}
