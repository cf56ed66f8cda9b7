//! The report of a violation: one sentence, and one line for each operation.

use super::{Action, Fault, Operation, Status, Violation};
use crate::excerpt::excerpt;
use crate::report::Unit;
use crate::trie::common_prefix;
use std::time::Duration;

impl Violation {
    /// Returns a sentence that says what is wrong, and then an indented line for each operation.
    /// Every line ends with a newline.
    ///
    /// # Panics
    /// If `history` is shorter than the history that was checked.
    pub fn report(&self, history: &[Operation]) -> String {
        let operations = self.operations.iter().map(|&index| &history[index]);
        let point = first_difference(operations.clone().filter_map(value).collect());
        let mut report = self.sentence() + "\n";
        for operation in operations {
            let times = describe_times(operation);
            let action = describe_action(operation, point);
            report += &format!("  client {}, {times}: {action}\n", operation.client);
        }
        report
    }

    pub(crate) fn sentence(&self) -> String {
        format!("On key {}, {}.", excerpt(self.key.as_bytes(), 0), describe_fault(self.fault))
    }
}

fn describe_fault(fault: Fault) -> String {
    match fault {
        Fault::RefusedButDone { version } => {
            format!("a put said Version, but no other put can have made version {version}")
        }
        Fault::TwoWriters { version } => {
            format!("two puts said Ok, but only one can have made version {version}")
        }
        Fault::TwoValues { version } => {
            format!("two gets returned different values with version {version}")
        }
        Fault::UnwrittenVersion { version: 0 } => {
            "a get returned a value with version 0, which means that the key is absent".into()
        }
        Fault::UnwrittenVersion { version } => {
            format!("version {version} must have existed, but no put can have made it")
        }
        Fault::WrongValue { version } => {
            format!("a get returned version {version} with a value that its put did not write")
        }
        Fault::SeenBeforeWritten { version } => {
            format!("version {version} existed before the put that makes it was called")
        }
        Fault::StaleRead { version: 0, newer } => {
            format!("a get found no key, although version {newer} already existed")
        }
        Fault::StaleRead { version, newer } => {
            format!("a get returned version {version}, although version {newer} already existed")
        }
        Fault::FalseNoKey { version: 0 } => {
            "a put at version 0 said NoKey, although such a put creates an absent key".into()
        }
        Fault::FalseNoKey { version } => {
            format!("a put at version {version} said NoKey, although the key already existed")
        }
        Fault::FalseVersion { version } => format!(
            "a put at version {version} said Version, but the key was not present with another \
             version at any moment of that put"
        ),
    }
}

fn describe_times(operation: &Operation) -> String {
    let format =
        |time: Duration| Unit::Time.format_time(u64::try_from(time.as_nanos()).unwrap_or(u64::MAX));
    match operation.returned {
        Some(returned) => format!("{} to {}", format(operation.call), format(returned)),
        None => format!("since {}", format(operation.call)),
    }
}

/// Describes the request and its answer. A long value is shown around the byte at `point`.
pub(crate) fn describe_action(operation: &Operation, point: usize) -> String {
    let quote = |value: &str| excerpt(value.as_bytes(), point);
    let request = match &operation.action {
        Action::Get { .. } => "get".into(),
        Action::Put { value, version, .. } => format!("put {} at version {version}", quote(value)),
    };
    let answer = match &operation.action {
        _ if operation.returned.is_none() => "pending".into(),
        Action::Get { read: None } => "no key".into(),
        Action::Get { read: Some((value, version)) } => {
            format!("{} with version {version}", quote(value))
        }
        Action::Put { status: Status::Ok, .. } => "Ok".into(),
        Action::Put { status: Status::NoKey, .. } => "NoKey".into(),
        Action::Put { status: Status::Version, .. } => "Version".into(),
        Action::Put { status: Status::Maybe, .. } => "Maybe".into(),
    };
    format!("{request} -> {answer}")
}

fn value(operation: &Operation) -> Option<&str> {
    match &operation.action {
        Action::Get { read } => read.as_ref().map(|(value, _)| value.as_str()),
        Action::Put { value, .. } => Some(value),
    }
}

/// Returns the first byte at which some of the values differ, or 0 if all are equal.
fn first_difference(values: Vec<&str>) -> usize {
    let common = |pair: &[&str]| common_prefix(pair[0].as_bytes(), pair[1].as_bytes());
    values.windows(2).filter(|pair| pair[0] != pair[1]).map(common).min().unwrap_or(0)
}
