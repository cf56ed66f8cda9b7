//! Checks histories of a key/value store in which every key has a version.
//!
//! A key is absent at first, which counts as version 0. A get returns the value and the version.
//! A put names a version, and ends with a [`Status`]:
//!
//! | the key       | the put names   | effect                            | status    |
//! |---------------|-----------------|-----------------------------------|-----------|
//! | is absent     | 0               | creates the key with version 1    | `Ok`      |
//! | is absent     | another version | none                              | `NoKey`   |
//! | has version v | v               | replaces the value, version v + 1 | `Ok`      |
//! | has version v | another version | none                              | `Version` |
//!
//! The [rules](crate#rules) of the crate apply. In particular, equal times are concurrent.
//!
//! ```
//! use linear::versioned::{Action, Fault, Operation, Status, check};
//! use std::time::Duration;
//!
//! let operation = |action, call, returned| Operation {
//!     client: 1,
//!     key: "k".into(),
//!     action,
//!     call: Duration::from_millis(call),
//!     returned: Some(Duration::from_millis(returned)),
//! };
//! let history = [
//!     operation(Action::Put { value: "x".into(), version: 0, status: Status::Version }, 0, 10),
//!     operation(Action::Get { read: Some(("x".into(), 1)) }, 20, 30),
//! ];
//! let violation = check(&history).unwrap_err();
//! assert_eq!(violation.fault, Fault::RefusedButDone { version: 1 });
//! println!("{}", violation.report(&history));
//! ```
//!
//! # The algorithm
//!
//! Versions order the writes, so no search is needed. For one key, let T(k) be the moment of the
//! write that makes version k, or infinity if there is none. T never decreases with k.
//!
//! 1. The *writer* of k is the put at k - 1 that said `Ok`; there can be only one. Otherwise it is
//!    the first-called `Maybe` or pending put at k - 1 whose value fits the reads of k. Such a put
//!    has no deadline, so it can stand in for any later one. Without a writer, T(k) is infinite.
//! 2. T(k) is at least the call of its writer, and the call of every read of k - 1. A `NoKey` is a
//!    read of version 0.
//! 3. T(k) is at most the return of its `Ok` writer, and the return of every read of k.
//! 4. A put at v that said `Version` came *after* v, so that T(v + 1) is at most its return. Or it
//!    came *before* v: then v is at least 2, T(1) is at most its return, and T(v) is at least its
//!    call.
//!
//! The check computes the earliest T that the lower bounds allow. If this T(v + 1) is later than
//! the return of a refused put at v, the put came before v, and its call is a further lower bound.
//! That bound can force refused puts at v - 1 in turn. It may also force some at v or above, but
//! those returned before the bound, so their calls add nothing. One pass from the highest version
//! down therefore reaches the fixpoint.
//!
//! *Soundness:* every linearization obeys all bounds that the check derives, so there is none if a
//! lower bound exceeds an upper one. *Completeness:* otherwise, put each write at its earliest T,
//! and each other answer at a moment of its interval at which a fitting version holds. Order equal
//! moments by version. The result is a linearization.
//!
//! Apart from grouping the operations by key, the check takes linear time.

mod json;
mod report;
mod schedule;
mod versions;

pub use crate::view::versioned_view as view;
pub use json::to_json;
#[cfg(feature = "files")]
pub(crate) use json::{FORMAT_NAME, FORMAT_VERSION, STATUS_NAMES};
pub(crate) use report::describe_action;

use std::collections::BTreeMap;
use std::time::Duration;

/// The answer to a put.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    /// The put took effect.
    Ok,
    /// The key was absent, and the put named a version other than 0.
    NoKey,
    /// The key was present with another version.
    Version,
    /// The put may take effect at any moment after its call, even after its return, or never.
    Maybe,
}

/// A request and its answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Reads a key.
    Get {
        /// The value and its version, or `None` if the key was absent.
        read: Option<(String, u64)>,
    },
    /// Writes a key if it has the given version.
    Put {
        /// The new value.
        value: String,
        /// The version that the key must have. The new value gets the next one.
        version: u64,
        /// The answer.
        status: Status,
    },
}

/// One operation of a history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Operation {
    /// The client that called it. Only reports use this.
    pub client: u64,
    /// The key that it reads or writes.
    pub key: String,
    /// The request and its answer.
    pub action: Action,
    /// The time of the call.
    pub call: Duration,
    /// The time of the return. If `None`, the operation is pending and its answer is ignored.
    pub returned: Option<Duration>,
}

/// The reason why a history is not linearizable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    /// The key whose operations cannot be ordered.
    pub key: String,
    /// What is wrong.
    pub fault: Fault,
    /// The indices in the history of a few operations that prove it, in the order of their calls.
    /// They cannot be ordered, even if every other put that was not refused may take effect at any
    /// time after its call, or never.
    pub operations: Vec<usize>,
}

/// What is wrong with the history of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fault {
    /// A version certainly exists, and no put that said `Ok` or `Maybe` or is pending can have made
    /// it. But a put that said `Version` can: it names the version before, was called in time, and
    /// has the value that was read, if any.
    RefusedButDone {
        /// The version that the refused put seems to have made.
        version: u64,
    },
    /// Two puts that name the same version both said `Ok`.
    TwoWriters {
        /// The version that both claim to have made.
        version: u64,
    },
    /// Two gets returned different values with the same version.
    TwoValues {
        /// The version that both returned.
        version: u64,
    },
    /// A version certainly exists, but no put can have made it.
    UnwrittenVersion {
        /// The first version without a writer, or 0 if a get returned a value with version 0.
        version: u64,
    },
    /// A get returned a value that the writer of its version did not write.
    WrongValue {
        /// The version that the get returned.
        version: u64,
    },
    /// A version certainly existed before its writer was called.
    SeenBeforeWritten {
        /// The version that existed too early.
        version: u64,
    },
    /// A get returned an old version after a newer one certainly existed.
    StaleRead {
        /// The version that the get returned, or 0 if it found no key.
        version: u64,
        /// The version that existed before the get was called.
        newer: u64,
    },
    /// A put said `NoKey`, although it names version 0 or the key certainly existed.
    FalseNoKey {
        /// The version that the put names.
        version: u64,
    },
    /// A put said `Version`, but at no moment of it was the key present with another version.
    FalseVersion {
        /// The version that the put names.
        version: u64,
    },
}

/// Checks whether a history is linearizable. The operations may be in any order.
///
/// # Errors
/// If it is not. The violation belongs to the first such key in sorted order.
///
/// # Panics
/// If an operation returns before it is called.
pub fn check(history: &[Operation]) -> Result<(), Violation> {
    let mut keys: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for (index, operation) in history.iter().enumerate() {
        let is_in_order = operation.returned.is_none_or(|returned| operation.call <= returned);
        assert!(is_in_order, "operation {index} returns before it is called");
        keys.entry(&operation.key).or_default().push(index);
    }
    for (key, indices) in keys {
        if let Err(Finding { fault, mut operations }) = check_key(history, &indices) {
            operations.sort_by_key(|&index| (history[index].call, index));
            operations.dedup();
            return Err(Violation { key: key.to_owned(), fault, operations });
        }
    }
    Ok(())
}

fn check_key(history: &[Operation], indices: &[usize]) -> Result<(), Finding> {
    schedule::check(history, &versions::group(history, indices)?)
}

/// A fault and its operations, in any order and possibly repeated.
struct Finding {
    fault: Fault,
    operations: Vec<usize>,
}

impl Finding {
    fn new(fault: Fault, operations: impl IntoIterator<Item = usize>) -> Finding {
        Finding { fault, operations: operations.into_iter().collect() }
    }
}
