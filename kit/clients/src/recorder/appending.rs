//! The model of a service with gets, puts and appends.
//!
//! It does not keep each value that a Get reads: nearly every value is a prefix of a later one, so
//! it stores the text only once. The course keeps a copy of each value, which takes quadratic space
//! if values keep growing.

use super::repeated::{self, RepeatedAppend};
use super::{Call, Model};
use crate::appends::describe_value;
use crate::check_verdict;
use crate::client::{Kind, Operation};
use harness::CheckFailure;
use labrt::time::Duration;
use linear::kv::{self, Action};
use linear::{Checked, Limits, Violation};
use log::info;

/// The limits of the check. The course limits its check to one second of real time, so its result
/// depends on the machine. A limit on steps gives the same result everywhere. This many steps take
/// a second or two, and the dead ends take about 45 MiB.
///
/// If a history needs more, the test is undecided. The course accepts such a history.
const CHECK_LIMITS: Limits<'static> = Limits {
    steps: 60_000_000,
    dead_ends: 1 << 20,
    report_steps: 30_000_000,
    is_time_up: None,
    is_exact: false,
    prunes: true,
};

/// The maximum amount of text in a saved history. Every value read is written in full, even if
/// values keep growing.
const MAX_SAVED_BYTES: u64 = 64 << 20;

#[derive(Default)]
pub(crate) struct Appending {
    operations: kv::History,
    count: usize,
    /// A lower limit on the steps of the check.
    pub(super) max_steps: Option<u64>,
    checked: Option<Checked>,
}

impl Model for Appending {
    type Request = Operation;
    /// The value that a Get has read.
    type Answer = str;

    fn add(&mut self, call: &Call<Operation>, end: Option<(&str, Duration)>) -> usize {
        let Operation { kind, key, value } = &call.request;
        let (read, returned) = end.unzip();
        let action = match kind {
            Kind::Get => Action::Get(read.unwrap_or_default()),
            Kind::Put => Action::Put(value),
            Kind::Append => Action::Append(value),
        };
        let client = call.client as u64;
        self.operations.record(kv::Operation { client, key, action, call: call.stamp, returned });
        self.count += 1;
        self.count - 1
    }

    fn check(&mut self, events: &[u64]) -> Result<Option<String>, CheckFailure> {
        let limits = Limits { steps: self.max_steps.unwrap_or(CHECK_LIMITS.steps), ..CHECK_LIMITS };
        let checked = self.checked.insert(self.operations.check(&limits));
        let word = checked.verdict.name();
        info!(target: "history", "{} operations, {word} after {} steps", self.count, checked.steps);
        // The search for a repetition copies every value that was read.
        let is_small = |_: &&Violation| self.operations.text_bytes() <= MAX_SAVED_BYTES;
        let violation = checked.verdict.violation().filter(is_small);
        let repeated = violation.and_then(|it| repeated::find(&self.operations, it));
        let verdict = check_verdict(checked, self.count, events, |violation| {
            unexplained(violation, repeated.as_ref())
        });
        let value = repeated.map(|append| ("repeated_append", append.text));
        verdict.map_err(|failure| failure.with_value(value))
    }

    fn files(&self) -> Option<[String; 2]> {
        if self.operations.text_bytes() > MAX_SAVED_BYTES {
            info!(target: "history", "too large to keep: {} bytes", self.operations.text_bytes());
            return None;
        }
        Some([self.operations.to_json(), self.operations.view(self.checked.as_ref()?)])
    }
}

fn unexplained(violation: &Violation, repeated: Option<&RepeatedAppend>) -> String {
    let Violation { key, operations, .. } = violation;
    let all = format!("the {operations} operations on key {key:?}");
    match repeated {
        Some(RepeatedAppend { client, text }) => {
            let text = describe_value(text);
            format!("{all}. Client {client} appended {text} once, but a get returned it twice")
        }
        None => all,
    }
}
