//! Tests the check of versioned histories, and their files.

#![forbid(unsafe_code)]

mod faults;
#[cfg(feature = "files")]
mod files;
mod oracle;

use linear::versioned::{Action, Operation, Status};
use std::ops::RangeInclusive;
use std::time::Duration;

/// Returns an operation on the key `k`, with times in milliseconds.
fn operation(action: Action, times: RangeInclusive<u64>) -> Operation {
    let call = Duration::from_millis(*times.start());
    let returned = Some(Duration::from_millis(*times.end()));
    Operation { client: 1, key: "k".into(), action, call, returned }
}

fn put(value: &str, version: u64, status: Status, times: RangeInclusive<u64>) -> Operation {
    operation(Action::Put { value: value.into(), version, status }, times)
}

fn get(value: &str, version: u64, times: RangeInclusive<u64>) -> Operation {
    operation(Action::Get { read: Some((value.into(), version)) }, times)
}

fn get_nothing(times: RangeInclusive<u64>) -> Operation {
    operation(Action::Get { read: None }, times)
}

fn pending(operation: Operation) -> Operation {
    Operation { returned: None, ..operation }
}
