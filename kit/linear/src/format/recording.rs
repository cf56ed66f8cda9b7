//! The content of a file: a history, and other events that the file contains.

use super::{FailedCas, Format, Malformed, NotRepresentable, event_maps, jepsen, json, read};
use crate::kv::{self, PlainOperation};
use crate::limits::Limits;
use crate::model::Timed;
use crate::register::{self, INTEGER_SEMANTICS, ValueSemantics};
use crate::report::Unit;
use crate::verdict::{Checked, Violation};
use std::time::Duration;

/// A history of a key/value service or of registers.
pub enum AnyHistory {
    /// The history of a key/value service.
    KeyValue(kv::History),
    /// The history of registers.
    Register(register::History),
}

/// A history, and the other content of its file.
pub struct Recording {
    /// The operations of the clients.
    pub history: AnyHistory,
    /// The writes that were recorded as failed. They do not belong to the history.
    pub failed: Vec<FailedWrite>,
    /// The events of processes other than clients, such as Jepsen's nemesis.
    pub events: Vec<Event>,
}

/// A write that was recorded as failed, and so counts as not done.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FailedWrite {
    /// The key of the write. Empty if there are no keys.
    pub key: String,
    /// The call in one line.
    pub says: String,
    /// The time of the call.
    pub call: Duration,
    /// The value that it would have written.
    pub written: Written,
}

/// The value of a write.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Written {
    /// A value for a register.
    Number(i64),
    /// A string for a key.
    Text(String),
}

/// An event that is not an operation of a client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The time of the event.
    pub at: Duration,
    /// A description of the event.
    pub says: String,
}

/// An operation with its key or register.
pub(super) enum KeyedOperation {
    Register(String, register::Operation),
    Key(PlainOperation),
}

/// The history of a file that is being read.
#[derive(Default)]
pub(super) struct MixedHistory {
    keys: kv::History,
    registers: register::History,
}

impl MixedHistory {
    /// Records the operation that this line describes.
    #[inline]
    pub(super) fn record(
        &mut self,
        line: u64,
        timed: Timed<KeyedOperation>,
    ) -> Result<(), Malformed> {
        let Timed { client, call, returned, operation } = timed;
        match operation {
            KeyedOperation::Register(key, operation) => {
                self.registers.record(&key, Timed { client, call, returned, operation });
            }
            KeyedOperation::Key(operation) => {
                self.keys.record((&Timed { client, call, returned, operation }).into());
            }
        }
        if self.keys.is_empty() || self.registers.operations.is_empty() {
            return Ok(());
        }
        let problem = "operations on keys (get, put, append) and on a register (read, write, cas) \
                       cannot be mixed in one history";
        Err(Malformed::at(line, problem))
    }

    #[inline]
    pub(super) fn into_history(mut self, unit: Unit) -> AnyHistory {
        (self.keys.unit, self.registers.unit) = (unit, unit);
        match self.registers.operations.is_empty() {
            true => AnyHistory::KeyValue(self.keys),
            false => AnyHistory::Register(self.registers),
        }
    }
}

impl From<AnyHistory> for Recording {
    #[inline]
    fn from(history: AnyHistory) -> Recording {
        Recording { history, failed: Vec::new(), events: Vec::new() }
    }
}

/// The number of failed writes that a remark names. If there are more, it names the last ones.
const MAX_FAILED_WRITES_SHOWN: usize = 3;

/// The limits for checking whether another initial value makes a history linearizable.
const INITIAL_VALUE_LIMITS: Limits<'static> =
    Limits { steps: 1_000_000, report_steps: 0, ..Limits::DEFAULT };

impl Recording {
    /// Returns possible explanations of a violation other than a bug in the service, one sentence
    /// each. Either failed writes took effect after all, or the registers had an initial value.
    #[inline]
    pub fn remarks(&self, violation: &Violation) -> Vec<String> {
        self.remarks_with(&INTEGER_SEMANTICS, violation)
    }

    #[inline]
    pub(crate) fn remarks_with(
        &self,
        values: &ValueSemantics,
        violation: &Violation,
    ) -> Vec<String> {
        let is_read = |failed: &&FailedWrite| {
            failed.key == violation.key
                && self.history.observed_failed_write(violation.stuck, failed)
        };
        let mut named: Vec<&FailedWrite> = self.failed.iter().filter(is_read).collect();
        named.sort_by_key(|failed| failed.call);
        let sentence = |failed: &&FailedWrite| {
            let at = self.history.unit().format_time(failed.call.as_nanos() as u64);
            format!("{} ({at}) is recorded as failed, so it counts as not done", failed.says)
        };
        let failed =
            named[named.len().saturating_sub(MAX_FAILED_WRITES_SHOWN)..].iter().map(sentence);
        let initial = || self.history.suggest_initial_value(values, violation);
        failed.chain(named.is_empty().then(initial).flatten()).collect()
    }
}

impl AnyHistory {
    /// Reads a file in any of the formats.
    #[inline]
    pub fn read(text: &str) -> Result<AnyHistory, Malformed> {
        read(text.as_bytes(), FailedCas::default()).map(|recording| recording.history)
    }

    /// Writes the history in the given format.
    #[inline]
    pub fn write(&self, format: Format) -> Result<String, NotRepresentable> {
        self.write_with(&INTEGER_SEMANTICS, format)
    }

    #[inline]
    pub(super) fn write_with(
        &self,
        values: &ValueSemantics,
        format: Format,
    ) -> Result<String, NotRepresentable> {
        let refuse = |problem: &str| Err(NotRepresentable(problem.to_owned()));
        match (self, format) {
            (AnyHistory::KeyValue(history), Format::Json) => Ok(history.to_json()),
            (AnyHistory::Register(history), Format::Json) => Ok(json::write(history, values)),
            (AnyHistory::KeyValue(history), Format::Porcupine) => Ok(event_maps::write(history)),
            (AnyHistory::KeyValue(_), Format::Jepsen) => {
                refuse("a Jepsen log contains registers, but this history has keys")
            }
            // Porcupine reads such logs, but only for a single register.
            (AnyHistory::Register(history), Format::Porcupine) if !history.keys.is_empty() => {
                refuse("Porcupine reads logs of one register, but this history has several")
            }
            (AnyHistory::Register(history), _) => Ok(jepsen::write(history, values)),
        }
    }

    /// Returns the number of operations.
    #[inline]
    pub fn len(&self) -> usize {
        match self {
            AnyHistory::KeyValue(history) => history.len(),
            AnyHistory::Register(history) => history.operations.len(),
        }
    }

    /// Whether the history has no operations.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Checks whether the history is linearizable.
    #[inline]
    pub fn check(&self, limits: &Limits<'_>) -> Checked {
        self.check_with(&INTEGER_SEMANTICS, limits)
    }

    #[inline]
    pub(super) fn check_with(&self, values: &ValueSemantics, limits: &Limits<'_>) -> Checked {
        match self {
            AnyHistory::KeyValue(history) => history.check(limits),
            AnyHistory::Register(history) => history.check_with(values, limits),
        }
    }

    /// Returns a remark if another initial value would make the history linearizable: the value
    /// that the impossible operation found.
    #[inline]
    fn suggest_initial_value(
        &self,
        values: &ValueSemantics,
        violation: &Violation,
    ) -> Option<String> {
        let AnyHistory::Register(history) = self else { return None };
        let initial = history.operations[violation.stuck].operation.observed_value();
        if initial.is_none() || values.initial.is_some() {
            return None;
        }
        let values = ValueSemantics { initial, ..values.clone() };
        let value = values.texts.format_value(initial);
        let says = format!(
            "the history is linearizable if registers begin with {value}: --initial {value}"
        );
        history.check_with(&values, &INITIAL_VALUE_LIMITS).verdict.is_ok().then_some(says)
    }

    /// Returns the unit of the operations' times.
    #[inline]
    pub(crate) fn unit(&self) -> Unit {
        match self {
            AnyHistory::KeyValue(history) => history.unit,
            AnyHistory::Register(history) => history.unit,
        }
    }

    /// Whether an operation read the value of this failed write, and did not return before the
    /// write was called.
    #[inline]
    fn observed_failed_write(&self, operation: usize, failed: &FailedWrite) -> bool {
        match (self, &failed.written) {
            (AnyHistory::Register(history), Written::Number(written)) => {
                let timed = &history.operations[operation];
                timed.operation.observed_value() == Some(*written)
                    && timed.returned.is_none_or(|end| end >= failed.call)
            }
            (AnyHistory::KeyValue(history), Written::Text(written)) => {
                let mut is_read = false;
                history.with_operation(operation, |found| {
                    is_read = matches!(found.action, kv::Action::Get(value)
                        if !written.is_empty() && value.contains(written.as_str()))
                        && found.returned.is_none_or(|end| end >= failed.call);
                });
                is_read
            }
            _ => false,
        }
    }
}
