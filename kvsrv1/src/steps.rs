//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvsrv1 part_2a::step_1` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_2a;
mod part_2b;

use crate::message::{Get, GetAnswer, Put, PutAnswer};
use crate::{KvClerk, PutError, Store};

/// Runs a test in simulated time, in which pauses cost nothing.
fn simulate(test: fn()) {
    labrpc::step_test::simulate([0], test);
}

fn get(store: &Store, key: &str) -> GetAnswer {
    store.get(&Get { key: key.into() })
}

fn put(store: &mut Store, key: &str, value: &str, version: u64) -> PutAnswer {
    store.put(Put { key: key.into(), value: value.into(), version })
}

/// The answer of a get that finds this value and version.
fn found(value: &str, version: u64) -> GetAnswer {
    Some((value.into(), version))
}
