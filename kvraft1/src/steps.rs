//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p kvraft1 part_4b::step_1` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

use kvsrv1::PutError;
use kvsrv1::message::{Get, Put};
use rsm::StateMachine;

use crate::machine::Machine;
use crate::message::{Answer, Request};

fn put(machine: &mut Machine, key: &str, version: u64) -> Answer {
    machine.apply(Request::Put(Put { key: key.to_owned(), value: "v".to_owned(), version }))
}

fn get(machine: &mut Machine, key: &str) -> Answer {
    machine.apply(Request::Get(Get { key: key.to_owned() }))
}

mod part_4b {
    use super::*;

    #[test]
    fn step_1_a_put_that_is_in_the_log_twice_is_done_once() {
        let mut machine = Machine::default();
        assert_eq!(put(&mut machine, "k", 0), Answer::Put(Ok(())));
        assert_eq!(put(&mut machine, "k", 0), Answer::Put(Err(PutError::Version)));
        assert_eq!(get(&mut machine, "k"), Answer::Get(Some(("v".to_owned(), 1))));
    }
}

mod part_4c {
    use super::*;

    #[test]
    fn step_2_a_snapshot_replaces_all_keys_and_keeps_their_versions() {
        let mut machine = Machine::default();
        put(&mut machine, "k", 0);
        put(&mut machine, "k", 1);
        let mut restored = Machine::default();
        put(&mut restored, "old", 0);
        restored.restore(&machine.snapshot()).expect("`restore` must decode a snapshot");
        assert_eq!(get(&mut restored, "k"), Answer::Get(Some(("v".to_owned(), 2))));
        assert_eq!(get(&mut restored, "old"), Answer::Get(None));
    }
}
