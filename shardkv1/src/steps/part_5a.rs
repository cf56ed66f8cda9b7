//! The steps of docs/5a-shards.md.

use kvsrv1::{KvClerk, PutError, Store};

use super::*;
use crate::ShardCtrler;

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
    let result = restored.restore(&group.snapshot());
    result.expect("`restore` must decode the type that `snapshot` encodes");
    restored
}

#[test]
fn step_1_another_controller_reads_the_first_configuration() {
    simulate(|| {
        for fault in [Fault::None, Fault::LoseReply(0)] {
            let service = Service::default();
            let init = |controller: &mut ShardCtrler| controller.init_config(&config(1, &[]));
            service.start_controller(fault, init).finish("`init_config` must return after `Maybe`");
            assert_eq!(service.current(), config(1, &[]), "`query` must read it from the store");
        }
    });
}

#[test]
fn step_1_the_first_configuration_has_version_1() {
    simulate(|| {
        let (_, version) = Service::without_keys().stored("current");
        assert_eq!(version, 1, "the version of `CURRENT` must equal its configuration's number");
    });
}

#[test]
fn step_2_only_the_first_group_serves_at_first() {
    let mut first = Shards::new(FIRST_GROUP);
    let done = Outcome::Answered(Answer::Put(Ok(())));
    assert_eq!(put(&mut first, KEY, 0), done, "the first group must serve all shards at first");
    assert_eq!(get(&mut first, KEY), found(1), "a put must change the shard, not a copy of it");
    let mut second = Shards::new(2);
    assert_eq!(get(&mut second, KEY), Outcome::WrongGroup, "an absent shard must refuse a get");
    assert_eq!(put(&mut second, KEY, 0), Outcome::WrongGroup, "an absent shard must refuse a put");
}

#[test]
fn step_3_a_fresh_clerk_finds_the_owner() {
    simulate(|| {
        let service = Service::start();
        let task = service.start_clerk(|clerk| (clerk.put(KEY, "w", 0), clerk.get(KEY)));
        let (refused, read) = task.finish("a clerk must query, and then ask the shard's owner");
        assert_eq!(refused, Err(PutError::Version), "no call has failed, so the put is certain");
        assert_eq!(read, Some(("v".into(), 1)), "the clerk must return the owner's answer");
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
        let answer = task.finish("after WrongGroup, a clerk must query again");
        assert_eq!(answer, Err(PutError::Version), "WrongGroup must not add doubt");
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
        let answer = task.finish("after a silent round, a clerk must query again");
        assert_eq!(answer, Some(("v".into(), 1)), "the clerk must return the new owner's answer");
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
        let [first, second] = task.finish("a clerk must follow its shard to the next group");
        assert_eq!(first, Err(PutError::Maybe), "the old group did the put: doubt must last");
        assert_eq!(second, Err(PutError::Version), "the next put lost nothing, so it is certain");
    });
}

#[test]
fn step_4_a_frozen_shard_refuses_clerks_and_answers_each_freeze() {
    let mut group = group_with_key();
    put(&mut group, OTHER_KEY, 0);
    let frozen = take(&mut group, 2, Step::Freeze);
    let has_keys = matches!(&frozen, Outcome::Frozen(keys) if *keys != Store::default());
    assert!(has_keys, "a freeze must answer with the shard's keys, not with {frozen:?}");
    assert_eq!(get(&mut group, KEY), Outcome::WrongGroup, "`use_key` must refuse gets if frozen");
    assert_eq!(
        put(&mut group, KEY, 1),
        Outcome::WrongGroup,
        "`use_key` must refuse puts if frozen"
    );
    assert_eq!(get(&mut group, OTHER_KEY), found(1), "the other shards must still be served");
    let repeated = take(&mut group, 2, Step::Freeze);
    assert_eq!(repeated, frozen, "a reply may be lost, so a repeated freeze needs the keys again");
    let old = take(&mut group, 1, Step::Delete);
    assert_eq!(old, Outcome::Stale, "a freeze must raise the shard's number");
}

#[test]
fn step_4_a_deleted_shard_is_not_an_empty_shard() {
    let mut group = group_with_key();
    take(&mut group, 2, Step::Freeze);
    for _ in 0..2 {
        assert_eq!(take(&mut group, 2, Step::Delete), Outcome::Done, "a delete may be repeated");
    }
    let repeated = take(&mut group, 2, Step::Freeze);
    assert_eq!(repeated, Outcome::AlreadyMoved, "this very move has deleted the shard");
    let later = take(&mut group, 3, Step::Freeze);
    assert_eq!(later, Outcome::Stale, "a later move cannot freeze a shard that is absent");
    take(&mut group, 3, install_nothing());
    let missing = Outcome::Answered(Answer::Get(None));
    assert_eq!(
        get(&mut group, KEY),
        missing,
        "a shard that comes back has only the installed keys"
    );
}

#[test]
fn step_4_repeated_and_old_requests_change_nothing() {
    let Outcome::Frozen(keys) = take(&mut group_with_key(), 4, Step::Freeze) else {
        panic!("a freeze must answer with the shard's keys")
    };
    let mut group = Shards::new(2);
    let install = Step::Install(keys);
    assert_eq!(take(&mut group, 4, install.clone()), Outcome::Done, "4 is a later number than 0");
    assert_eq!(get(&mut group, KEY), found(1), "the group must serve the installed keys");
    put(&mut group, KEY, 1);
    assert_eq!(take(&mut group, 4, install), Outcome::Done, "an install may be repeated");
    assert_eq!(get(&mut group, KEY), found(2), "a repeated install must not undo a put");
    for step in [Step::Freeze, install_nothing(), Step::Delete] {
        let why = format!("the shard has number 4, so {step:?} with number 3 is too old");
        assert_eq!(take(&mut group, 3, step), Outcome::Stale, "{why}");
        assert_eq!(get(&mut group, KEY), found(2), "{why} to change anything");
    }
}

#[test]
fn step_5_a_change_moves_the_shards_whose_owner_changes() {
    simulate(|| {
        let service = Service::start();
        let new = config(2, &[(KEY, 2)]);
        service.change(&new);
        service.check(&new, "after a change");
        let has_moved_others = service.moves().iter().any(|(_, sent)| sent.shard != shard_of(KEY));
        assert!(!has_moved_others, "a shard that keeps its owner must get no request");
        let repeated = take(service.lock().group(1), 2, Step::Freeze);
        assert_eq!(repeated, Outcome::AlreadyMoved, "delete at the old group, with the new number");
    });
}

#[test]
fn step_5_each_change_raises_the_version_by_1() {
    simulate(|| {
        let service = Service::start();
        for new in [config(2, &[(KEY, 2), (OTHER_KEY, 3)]), config(3, &[]), config(4, &[])] {
            service.change(&new);
            service.check(&new, "a change may move any shards, or none");
        }
        let (_, version) = service.stored("current");
        assert_eq!(version, 4, "the version of `CURRENT` must equal its configuration's number");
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
        service.check(&new, "after `AlreadyMoved`, a change must go on with the next shard");
    });
}

#[test]
fn step_5_a_change_returns_after_stale() {
    simulate(|| {
        let service = Service::start();
        let change = service.start_change(&config(2, &[(KEY, 2)]), Fault::HoldAtGroups);
        assert!(change.meets_fault(), "a change must call the groups whose shards move");
        service.lock().move_shard(1, 2, 2);
        service.publish(&config(2, &[(KEY, 2)]));
        service.lock().move_shard(2, 1, 3);
        service.publish(&config(3, &[]));
        change.finish("a change must return if a group answers `Stale`");
        service.check(&config(3, &[]), "after `Stale`, a change must not publish");
    });
}

#[test]
fn step_6_a_snapshot_has_the_state_and_the_number_of_each_shard() {
    let mut group = group_with_key();
    put(&mut group, OTHER_KEY, 0);
    let frozen = take(&mut group, 3, Step::Freeze);
    let mut group = restored(&group);
    assert_eq!(get(&mut group, OTHER_KEY), found(1), "a served shard must keep its keys");
    assert_eq!(get(&mut group, KEY), Outcome::WrongGroup, "a frozen shard must stay frozen");
    assert_eq!(take(&mut group, 3, Step::Freeze), frozen, "a frozen shard must keep its keys");
}

#[test]
fn step_6_a_snapshot_has_the_number_of_an_absent_shard() {
    let mut group = group_with_key();
    take(&mut group, 3, Step::Freeze);
    take(&mut group, 3, Step::Delete);
    let mut group = restored(&group);
    assert_eq!(get(&mut group, KEY), Outcome::WrongGroup, "a deleted shard must stay absent");
    let old = take(&mut group, 2, install_nothing());
    assert_eq!(old, Outcome::Stale, "an absent shard must keep its number, to refuse old requests");
}
