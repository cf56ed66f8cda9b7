//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p shardkv1 part_5a::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use kvraft1::message::{Answer, Request};
use kvsrv1::Store;
use kvsrv1::message::{Get, Put};
use rsm::StateMachine;
use shardcfg::{FIRST_GROUP, shard_of};

use crate::message::{Command, MoveShard, Outcome, Step};
use crate::shards::Shards;

const KEY: &str = "k";

fn put(group: &mut Shards, version: u64) -> Outcome {
    let put = Put { key: KEY.to_owned(), value: "v".to_owned(), version };
    group.apply(Command::UseKey(Request::Put(put)))
}

fn get(group: &mut Shards) -> Outcome {
    group.apply(Command::UseKey(Request::Get(Get { key: KEY.to_owned() })))
}

/// The outcome of a get that finds this version.
fn found(version: u64) -> Outcome {
    Outcome::Answered(Answer::Get(Some(("v".to_owned(), version))))
}

fn take(group: &mut Shards, number: u64, step: Step) -> Outcome {
    group.apply(Command::MoveShard(MoveShard { shard: shard_of(KEY), number, step }))
}

mod part_5a {
    use super::*;

    #[test]
    fn step_2_only_the_first_group_serves_at_first() {
        let mut first = Shards::new(FIRST_GROUP);
        assert_eq!(put(&mut first, 0), Outcome::Answered(Answer::Put(Ok(()))));
        assert_eq!(get(&mut first), found(1));
        assert_eq!(get(&mut Shards::new(2)), Outcome::WrongGroup);
    }

    #[test]
    fn step_4_a_frozen_shard_refuses_clerks_and_answers_each_freeze() {
        let mut group = Shards::new(FIRST_GROUP);
        put(&mut group, 0);
        let frozen = take(&mut group, 2, Step::Freeze);
        assert!(matches!(&frozen, Outcome::Frozen(keys) if *keys != Store::default()));
        assert_eq!([get(&mut group), put(&mut group, 1)], [const { Outcome::WrongGroup }; 2]);
        assert_eq!(take(&mut group, 2, Step::Freeze), frozen);
        assert_eq!(take(&mut group, 2, Step::Delete), Outcome::Done);
        assert_eq!(take(&mut group, 2, Step::Freeze), Outcome::AlreadyMoved);
        assert_eq!(take(&mut group, 3, Step::Freeze), Outcome::Stale);
    }

    #[test]
    fn step_4_repeated_and_old_requests_change_nothing() {
        let mut group = Shards::new(2);
        assert_eq!(take(&mut group, 4, Step::Install(Store::default())), Outcome::Done);
        put(&mut group, 0);
        assert_eq!(take(&mut group, 4, Step::Install(Store::default())), Outcome::Done);
        for step in [Step::Freeze, Step::Install(Store::default()), Step::Delete] {
            assert_eq!(take(&mut group, 3, step), Outcome::Stale);
        }
        assert_eq!(get(&mut group), found(1));
    }

    #[test]
    fn step_6_a_snapshot_has_the_state_and_the_number_of_each_shard() {
        let mut group = Shards::new(FIRST_GROUP);
        take(&mut group, 3, Step::Freeze);
        let mut restored = Shards::new(FIRST_GROUP);
        restored.restore(&group.snapshot()).expect("`restore` must decode a snapshot");
        assert_eq!(get(&mut restored), Outcome::WrongGroup);
        assert_eq!(take(&mut restored, 2, Step::Delete), Outcome::Stale);
    }
}
