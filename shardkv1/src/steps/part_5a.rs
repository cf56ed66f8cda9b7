//! The steps of docs/5a-shards.md.

use kvsrv1::{KvClerk, PutError, Store};
use labrpc::step_test::Case;

use super::service::expect_config;
use super::*;
use crate::ShardCtrler;

const WRONG_VERSION: &str = "A controller that puts with the configuration's number is refused, \
    so its change is never published.";
const NEEDLESS_DOUBT: &str = "The caller of a refused put does not learn that it wrote nothing.";
const WRONG_READ: &str = "A client cannot read a value that was written.";
const LATE_REQUEST: &str = "A delayed request of an earlier move can undo a later move.";
const UNFINISHED: &str = "The controller does not learn that this phase of its move is done.";
const STALE_READ: &str = "Clients that ask the old group miss the puts at the shard's new group.";

/// Returns the first group, after one write of `KEY`.
fn group_with_key() -> Shards {
    let mut group = Shards::new(FIRST_GROUP);
    put(&mut group, KEY, 0);
    group
}

fn install_nothing() -> Step {
    Step::Install(Store::default())
}

/// Returns a first group that has just restored this group's snapshot.
fn restored(group: &Shards) -> Shards {
    let mut restored = Shards::new(FIRST_GROUP);
    if let Err(error) = restored.restore(&group.snapshot()) {
        let case = Case::new(
            "`restore` gets the bytes that `snapshot` has returned.",
            "No server can restart from a snapshot, or catch up with one.",
        );
        case.fail(format!("it fails: {error}"), "it decodes the type that `snapshot` encodes");
    }
    restored
}

#[test]
fn step_1_another_controller_reads_the_first_configuration() {
    simulate(|| {
        for fault in [Fault::None, Fault::LoseReply(0)] {
            let service = Service::default();
            let init = |controller: &mut ShardCtrler| controller.init_config(&config(1, &[]));
            let lost = if fault == Fault::None { "nothing" } else { "its first reply" };
            let situation = format!("A controller calls `init_config`, and {lost} is lost.");
            service.start_controller(fault, init).finish(&situation);
            let case = Case::new(
                format!("{situation} Then another controller calls `query`."),
                "Clerks and other controllers share only the store, so they cannot find the \
                 groups.",
            );
            expect_config("`query` returns", &service.current(), &config(1, &[]), &case);
        }
    });
}

#[test]
fn step_1_the_first_configuration_has_version_1() {
    simulate(|| {
        let (_, version) = Service::without_keys().stored("current");
        let case = Case::new("`init_config` has stored configuration 1.", WRONG_VERSION);
        case.expect("the version of `CURRENT`", version, 1);
    });
}

#[test]
fn step_2_only_the_first_group_serves_at_first() {
    let mut first = Shards::new(FIRST_GROUP);
    let done = Outcome::Answered(Answer::Put(Ok(())));
    let case = Case::new(
        "The first group starts with all shards. It gets a put with version 0, and then a get.",
        "Clients cannot write, or their puts change only a copy of the shard and are lost.",
    );
    case.expect("the put's outcome", put(&mut first, KEY, 0), done);
    case.expect("the get's outcome", get(&mut first, KEY), found(1));
    let mut second = Shards::new(2);
    let case = Case::new(
        "Group 2 has no shard yet, and a clerk asks it for a key.",
        "Two groups answer for one key, and neither sees the other's puts.",
    );
    case.expect("the get's outcome", get(&mut second, KEY), Outcome::WrongGroup);
    case.expect("the put's outcome", put(&mut second, KEY, 0), Outcome::WrongGroup);
}

#[test]
fn step_3_a_fresh_clerk_finds_the_owner() {
    simulate(|| {
        let service = Service::start();
        let task = service.start_clerk(|clerk| (clerk.put(KEY, "w", 0), clerk.get(KEY)));
        let situation = "A key has version 1. A fresh clerk must find its owner, put with version \
            0, and get the key. No call fails.";
        let (refused, read) = task.finish(situation);
        let case = Case::new(situation, NEEDLESS_DOUBT);
        case.expect("the put's result", refused, Err(PutError::Version));
        let case = Case::new(situation, WRONG_READ);
        case.expect("the get's result", read, Some(("v".into(), 1)));
    });
}

#[test]
fn step_3_a_clerk_follows_its_shard_after_wrong_group() {
    simulate(|| {
        let service = Service::start();
        service.lock().hand_over();
        let task = service.start_clerk(|clerk| clerk.put(KEY, "w", 0));
        thread::sleep(A_WHILE / 4);
        service.publish(&config_of(2, [2; SHARDS]));
        let situation = "A put with an old version gets `WrongGroup`, so the clerk must query \
            until it finds the new owner. No call fails.";
        let answer = task.finish(situation);
        Case::new(situation, NEEDLESS_DOUBT).expect("the result", answer, Err(PutError::Version));
    });
}

#[test]
fn step_3_a_clerk_leaves_a_group_that_is_gone() {
    simulate(|| {
        let service = Service::start();
        service.lock().down.insert(1);
        let task = service.start_clerk(|clerk| clerk.get(KEY));
        thread::sleep(A_WHILE);
        service.lock().hand_over();
        service.publish(&config_of(2, [2; SHARDS]));
        let situation = "Group 1 is down, and its shards go to group 2. Nobody answers a get with \
            `WrongGroup`, but the clerk must query again.";
        let answer = task.finish(situation);
        Case::new(situation, WRONG_READ).expect("the result", answer, Some(("v".into(), 1)));
    });
}

#[test]
fn step_3_doubt_follows_a_put_to_the_next_group() {
    simulate(|| {
        let service = Service::start();
        service.lock().mute.insert(1);
        let task = service.start_clerk(|clerk| [clerk.put(KEY, "w", 1), clerk.put(KEY, "x", 1)]);
        thread::sleep(A_WHILE);
        service.lock().hand_over();
        service.lock().mute.clear();
        thread::sleep(A_WHILE / 8);
        service.publish(&config_of(2, [2; SHARDS]));
        let situation = "Group 1 applies a put, but its replies are lost. The shard moves to \
            group 2, which answers a retry with `Version`.";
        let [first, second] = task.finish(situation);
        let case = Case::new(
            situation,
            "Without `Maybe`, the caller may believe that a put wrote nothing, and repeat it.",
        )
        .shown_by("lesson-shard-doubt", "5A");
        case.expect("the result", first, Err(PutError::Maybe));
        let case = Case::new(
            "After a put that returned `Maybe`, the same clerk puts with an old version. This \
             time, no call fails.",
            NEEDLESS_DOUBT,
        );
        case.expect("the result", second, Err(PutError::Version));
    });
}

#[test]
fn step_4_a_frozen_shard_refuses_clerks_and_answers_each_freeze() {
    let mut group = group_with_key();
    put(&mut group, OTHER_KEY, 0);
    let frozen = take(&mut group, 2, Step::Freeze);
    let has_keys = matches!(&frozen, Outcome::Frozen(keys) if *keys != Store::default());
    let case = Case::new("A group serves a shard with one key, and gets a freeze.", LOST_KEYS);
    case.require(has_keys, format!("the outcome is {frozen:?}"), "it is Frozen, with that key");
    let case = Case::new("A get arrives for a frozen shard (`use_key`).", STALE_READ)
        .shown_by("lesson-shard-frozen-read", "5A");
    case.expect("the outcome", get(&mut group, KEY), Outcome::WrongGroup);
    let case = Case::new(
        "A put arrives for a frozen shard (`use_key`).",
        "The controller has already copied the keys, so the put is lost in the move.",
    );
    case.expect("the outcome", put(&mut group, KEY, 1), Outcome::WrongGroup);
    let case = Case::new(
        "One shard is frozen, and a get arrives for another.",
        "A move disturbs the clients of shards that stay where they are.",
    );
    case.expect("the outcome", get(&mut group, OTHER_KEY), found(1));
    let repeated = take(&mut group, 2, Step::Freeze);
    let case =
        Case::new("The answer to a freeze is lost, so the same freeze arrives again.", LOST_KEYS)
            .shown_by("lesson-shard-dead-controller", "5B");
    case.expect("the outcome", repeated, frozen);
    let old = take(&mut group, 1, Step::Delete);
    let case =
        Case::new("After a freeze with number 2, a delete with number 1 arrives.", LATE_REQUEST);
    case.expect("the outcome", old, Outcome::Stale);
}

#[test]
fn step_4_a_deleted_shard_is_not_an_empty_shard() {
    let mut group = group_with_key();
    take(&mut group, 2, Step::Freeze);
    let case = Case::new("After a freeze with number 2, its delete arrives twice.", UNFINISHED);
    for what in ["the first outcome", "the second outcome"] {
        case.expect(what, take(&mut group, 2, Step::Delete), Outcome::Done);
    }
    let repeated = take(&mut group, 2, Step::Freeze);
    let case = Case::new(
        "The move with number 2 has deleted a shard. Then its freeze arrives again.",
        "A controller that repeats the move takes the shard for empty, or abandons the change.",
    );
    case.expect("the outcome", repeated, Outcome::AlreadyMoved);
    let later = take(&mut group, 3, Step::Freeze);
    let case = Case::new(
        "The move with number 2 has deleted a shard. Then a freeze with number 3 arrives.",
        "The controller goes on with a move, although the shard's keys are at another group.",
    );
    case.expect("the outcome", later, Outcome::Stale);
    take(&mut group, 3, install_nothing());
    let missing = Outcome::Answered(Answer::Get(None));
    let case = Case::new(
        "A deleted shard comes back, in an install with number 3 and no keys. A get asks for an \
         old key.",
        "Clients do not see the shard as its last owner has left it.",
    );
    case.expect("the outcome", get(&mut group, KEY), missing);
}

#[test]
fn step_4_repeated_and_old_requests_change_nothing() {
    let keys = freeze(&mut group_with_key(), 4);
    let mut group = Shards::new(2);
    let install = Step::Install(keys);
    let case = Case::new(
        "A group without shards gets an install with number 4 and one key, and then a get.",
        "The move fails, so clients cannot reach the shard's keys.",
    );
    case.expect("the install's outcome", take(&mut group, 4, install.clone()), Outcome::Done);
    case.expect("the get's outcome", get(&mut group, KEY), found(1));
    put(&mut group, KEY, 1);
    let situation = "A group installs a shard, and a put raises its key to version 2. Then the \
        same install arrives again.";
    let case = Case::new(situation, UNFINISHED);
    case.expect("the install's outcome", take(&mut group, 4, install), Outcome::Done);
    let case = Case::new(situation, "The second install erases a put that was reported as done.")
        .shown_by("lesson-shard-repeated-install", "5A");
    case.expect("the outcome of a get", get(&mut group, KEY), found(2));
    for step in [Step::Freeze, install_nothing(), Step::Delete] {
        let case = Case::new(
            format!("A group serves a shard with number 4, and gets {step:?} with number 3."),
            LATE_REQUEST,
        );
        case.expect("the outcome", take(&mut group, 3, step), Outcome::Stale);
        case.expect("the outcome of the next get", get(&mut group, KEY), found(2));
    }
}

#[test]
fn step_5_a_change_moves_the_shards_whose_owner_changes() {
    simulate(|| {
        let service = Service::start();
        let new = config(2, &[(KEY, 2)]);
        service.change(&new);
        let shard = shard_of(KEY);
        let situation = format!("Configuration 2 moves only shard {shard}, from group 1 to 2.");
        service.check(&new, &Case::new(&situation, BROKEN_CHANGE));
        if let Some((gid, sent)) = service.moves().iter().find(|(_, sent)| sent.shard != shard) {
            let case = Case::new(&situation, "A shard that keeps its owner can be frozen or lost.");
            case.fail(format!("group {gid} gets {sent:?}"), "the other shards get no request");
        }
        let repeated = take(service.lock().group(1), 2, Step::Freeze);
        let case = Case::new(
            format!("{situation} The change must delete it at group 1, with number 2."),
            "Without that delete, the old group keeps a copy of each shard that it gives away.",
        );
        case.expect("the outcome of another freeze there", repeated, Outcome::AlreadyMoved);
    });
}

#[test]
fn step_5_each_change_raises_the_version_by_1() {
    simulate(|| {
        let service = Service::start();
        for new in [config(2, &[(KEY, 2), (OTHER_KEY, 3)]), config(3, &[]), config(4, &[])] {
            service.change(&new);
            let case = Case::new(
                "Configuration 2 moves two shards, 3 moves them back, and 4 moves none.",
                BROKEN_CHANGE,
            );
            service.check(&new, &case);
        }
        let (_, version) = service.stored("current");
        let case = Case::new("After three changes, configuration 4 is current.", WRONG_VERSION);
        case.expect("the version of `CURRENT`", version, 4);
    });
}

#[test]
fn step_5_a_change_survives_lost_messages() {
    simulate(check_change_with_lost_messages);
}

#[test]
fn step_5_a_change_waits_for_a_group_that_is_down() {
    simulate(check_change_with_a_group_down);
}

#[test]
fn step_5_a_change_goes_on_after_already_moved() {
    simulate(|| {
        let service = Service::start();
        service.lock().move_shard(1, 2, 2);
        let new = config(2, &[(KEY, 2), (OTHER_KEY, 2)]);
        service.change(&new);
        let case = Case::new(
            "A change moves two shards. The freeze of one gets `AlreadyMoved`, so only the other \
             is left to move.",
            BROKEN_CHANGE,
        );
        service.check(&new, &case);
    });
}

#[test]
fn step_5_a_change_returns_after_stale() {
    simulate(|| {
        let service = Service::start();
        let change = service.start_change(&config(2, &[(KEY, 2)]), Fault::HoldAtGroups);
        let case = Case::new("A change moves a shard from group 1 to group 2.", BROKEN_CHANGE);
        case.require(change.meets_fault(), "it returns without calling a group", "it calls both");
        service.lock().move_shard(1, 2, 2);
        service.publish(&config(2, &[(KEY, 2)]));
        service.lock().move_shard(2, 1, 3);
        service.publish(&config(3, &[]));
        let situation = "A change to configuration 2 is delayed until 3 is current, so its freeze \
            gets `Stale`.";
        change.finish(situation);
        let case = Case::new(
            situation,
            "An outdated configuration sends clerks to a group that no longer has their shard.",
        );
        service.check(&config(3, &[]), &case);
    });
}

#[test]
fn step_6_a_snapshot_has_the_state_and_the_number_of_each_shard() {
    let mut group = group_with_key();
    put(&mut group, OTHER_KEY, 0);
    let frozen = take(&mut group, 3, Step::Freeze);
    let mut group = restored(&group);
    let situation = "A server restores a snapshot with one frozen shard. The others are served.";
    let case = Case::new(situation, WRONG_READ);
    case.expect("the outcome of a get in a served shard", get(&mut group, OTHER_KEY), found(1));
    let case = Case::new(situation, STALE_READ);
    case.expect(
        "the outcome of a get in the frozen one",
        get(&mut group, KEY),
        Outcome::WrongGroup,
    );
    let case = Case::new(situation, LOST_KEYS);
    case.expect("the outcome of a repeated freeze", take(&mut group, 3, Step::Freeze), frozen);
}

#[test]
fn step_6_a_snapshot_has_the_number_of_an_absent_shard() {
    let mut group = group_with_key();
    take(&mut group, 3, Step::Freeze);
    take(&mut group, 3, Step::Delete);
    let mut group = restored(&group);
    let situation = "A server restores a snapshot from after a delete with number 3.";
    let case = Case::new(situation, STALE_READ);
    case.expect("the outcome of a get in that shard", get(&mut group, KEY), Outcome::WrongGroup);
    let old = take(&mut group, 2, install_nothing());
    let case = Case::new(situation, LATE_REQUEST);
    case.expect("the outcome of an install with number 2", old, Outcome::Stale);
}
