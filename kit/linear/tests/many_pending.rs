//! Histories that a search could not solve, but in which every value that was read has one writer.
//! The checker decides them immediately, in one step per operation.

#![forbid(unsafe_code)]

use linear::kv::{self, Action};
use linear::register::{self, Operation};
use linear::{Checked, Limits, Timed};
use std::time::Duration;

const MANY: u64 = 2_000;

fn time(nanoseconds: u64) -> Duration {
    Duration::from_nanos(nanoseconds)
}

/// Checks a history of writes that never return, whose values a client then reads in this order.
fn register(order: impl Iterator<Item = u64>) -> Checked {
    let timed = |client, call, returned: Option<u64>, operation| Timed {
        client,
        call: time(call),
        returned: returned.map(time),
        operation,
    };
    let writes = (0..MANY).map(|write| timed(write, write, None, Operation::Write(write as i64)));
    let reads = order.zip(0..).map(|(value, read)| {
        let call = MANY + 2 * read;
        timed(MANY, call, Some(call + 1), Operation::Read(Some(value as i64)))
    });
    let operations = writes.chain(reads).collect();
    register::History { operations, ..register::History::default() }.check(&Limits::default())
}

#[test]
fn pending_writes_are_read_back_in_any_order() {
    for checked in [register(0..MANY), register((0..MANY).rev())] {
        assert!(checked.verdict.is_ok());
        assert_eq!(checked.steps, 2 * MANY);
    }
    let and_again = (0..MANY).chain([7]);
    let checked = register(and_again);
    let violation = checked.verdict.violation().expect("7 was overwritten");
    assert_eq!(violation.stuck as u64, 2 * MANY);
    assert!(violation.witness.len() <= 4, "{violation}");
}

/// Each key's value is put once and then grows by appends. None of these writes returns.
#[test]
fn pending_appends_are_read_back_in_any_order() {
    let mut history = kv::History::new();
    let mut record = |action: Action<'_>, client, returned: Option<u64>| {
        let (call, returned) = (time(client), returned.map(time));
        history.record(kv::Operation { client, key: "k", action, call, returned });
    };
    let mut values = Vec::new();
    for chain in 0..MANY / 10 {
        let texts: Vec<String> = (0..10).map(|link| format!("<{chain} {link}>")).collect();
        record(Action::Put(&texts[0]), chain, None);
        texts[1..].iter().for_each(|text| record(Action::Append(text), chain, None));
        values.push(texts.concat());
    }
    for (value, number) in values.iter().rev().zip(0..) {
        let call = MANY + 2 * number;
        record(Action::Get(value), call, Some(call + 1));
    }
    let checked = history.check(&Limits::default());
    assert!(checked.verdict.is_ok());
    assert_eq!(checked.steps, history.len() as u64);
}
