//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p shardkv1 part_5a::step_2` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_5a;
mod part_5b;
mod part_5c;
mod service;

use std::thread;
use std::time::Duration;

use kvraft1::message::{Answer, Request};
use kvsrv1::message::{Get, Put};
use labrpc::step_test::Case;
use rsm::StateMachine;
use shardcfg::{Config, FIRST_GROUP, Gid, SHARDS, shard_of};

use self::service::{Fault, Service};
use crate::message::{Command, MoveShard, Outcome, Step};
use crate::shards::Shards;

/// Two keys in different shards.
const KEY: &str = "k0";
const OTHER_KEY: &str = "k2";

/// How long a test lets a client wait for something that cannot happen yet.
const A_WHILE: Duration = Duration::from_secs(2);

const BROKEN_CHANGE: &str = "The change is lost or half done, so clerks may not find their keys.";
const LOST_KEYS: &str = "The controller cannot pass the shard's keys on to its new group.";

/// Runs a test in simulated time, in which pauses cost nothing.
fn simulate(test: fn()) {
    labrpc::step_test::simulate([0], test);
}

fn put(group: &mut Shards, key: &str, version: u64) -> Outcome {
    group.apply(Command::UseKey(Request::Put(Put { key: key.into(), value: "v".into(), version })))
}

fn get(group: &mut Shards, key: &str) -> Outcome {
    group.apply(Command::UseKey(Request::Get(Get { key: key.into() })))
}

/// The outcome of a get that finds this version.
fn found(version: u64) -> Outcome {
    Outcome::Answered(Answer::Get(Some(("v".into(), version))))
}

/// Performs a phase in the move of the shard of `KEY`.
fn take(group: &mut Shards, number: u64, step: Step) -> Outcome {
    group.apply(Command::MoveShard(MoveShard { shard: shard_of(KEY), number, step }))
}

/// Freezes the shard of `KEY` at a group that serves it, and returns its keys.
#[track_caller]
fn freeze(group: &mut Shards, number: u64) -> kvsrv1::Store {
    let case = Case::new(
        format!("A group serves a shard, and gets a freeze with the later number {number}."),
        LOST_KEYS,
    );
    match take(group, number, Step::Freeze) {
        Outcome::Frozen(keys) => keys,
        other => case.fail(format!("the outcome is {other:?}"), "it is Frozen, with the keys"),
    }
}

/// Returns a configuration with these owners, and with no other group.
fn config_of(number: u64, shards: [Gid; SHARDS]) -> Config {
    let groups = shards.iter().map(|gid| (*gid, vec![gid.to_string()])).collect();
    Config { number, shards, groups }
}

/// Returns a configuration in which these groups own the shards of these keys, and the first group
/// owns all other shards.
fn config(number: u64, owners: &[(&str, Gid)]) -> Config {
    let mut shards = [FIRST_GROUP; SHARDS];
    for (key, gid) in owners {
        shards[shard_of(key)] = *gid;
    }
    config_of(number, shards)
}

/// Runs a story with a fault at request 0, then at request 1, and so on. The story returns whether
/// its controller got as far as that request.
fn at_each_request(story: impl Fn(usize) -> bool) {
    let mut request = 0;
    while story(request) {
        request += 1;
    }
}

/// Loses each request of a change in turn, and each reply. Every part must pass this.
fn check_change_with_lost_messages() {
    for (fault, lost) in [Fault::LoseRequest, Fault::LoseReply].iter().zip(["request", "reply"]) {
        at_each_request(|request| {
            let service = Service::start();
            let new = config(2, &[(KEY, 2)]);
            let change = service.start_change(&new, fault(request));
            let has_met_fault = change.meets_fault();
            let call = request + 1;
            let situation = format!(
                "A controller without a rival moves a shard from group 1 to group 2. The {lost} \
                 of its call {call} is lost."
            );
            change.finish(&situation);
            service.check(&new, &Case::new(situation, BROKEN_CHANGE));
            has_met_fault
        });
    }
}

/// Lets a change meet its old group while that is down, and then its new one. Every part must pass
/// this.
fn check_change_with_a_group_down() {
    for gid in [1, 2] {
        let service = Service::start();
        service.lock().down.insert(gid);
        let new = config(2, &[(KEY, 2)]);
        let change = service.start_change(&new, Fault::None);
        thread::sleep(A_WHILE);
        let situation = format!("A shard is to move from group 1 to 2, but group {gid} is down.");
        let case = Case::new(
            &situation,
            "Clerks and later changes look for the shard at a group that does not have it.",
        );
        case.expect("the number of the current configuration", service.current().number, 1);
        let has_deleted = service.moves().iter().any(|(_, request)| request.step == Step::Delete);
        let case = Case::new(&situation, "If the controller dies now, the shard's keys are lost.");
        case.require(!has_deleted, "a delete was sent", "the delete waits for the install");
        service.lock().down.clear();
        let situation = format!("{situation} After {A_WHILE:?}, that group is back.");
        change.finish(&situation);
        service.check(&new, &Case::new(situation, BROKEN_CHANGE));
    }
}
