//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvraft1 part_4b::step_1` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_4b;
mod part_4c;

use kvsrv1::message::{Get, Put};
use rsm::StateMachine;

use crate::machine::Machine;
use crate::message::{Answer, Request};

fn put(key: &str, version: u64) -> Request {
    Request::Put(Put { key: key.into(), value: "v".into(), version })
}

fn get(key: &str) -> Request {
    Request::Get(Get { key: key.into() })
}

/// The answer of a get that finds this version.
fn found(version: u64) -> Answer {
    Answer::Get(Some(("v".into(), version)))
}
