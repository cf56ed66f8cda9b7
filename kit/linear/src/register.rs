//! The model of a register with read, write and compare-and-set, as in Jepsen's logs of etcd. A
//! register holds integers. Strings are replaced by integers (`StringTable`).

use crate::check::check_partitions;
use crate::limits::Limits;
use crate::model::{Effect, Model, Timed};
use crate::model_state::{self, ModelHistory};
use crate::report::Unit;
use crate::verdict::Checked;

mod string_table;

pub(crate) use string_table::StringTable;

/// An operation on a register, with its answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    /// Read this value. `None` if the register was empty.
    Read(Option<i64>),
    /// Wrote this value.
    Write(i64),
    /// Wrote `to` if the register contained `from`.
    CompareAndSet {
        /// The value to compare with. `None` for an empty register.
        from: Option<i64>,
        /// The value to set.
        to: i64,
        /// Whether the register contained `from`. Ignored if the operation is pending.
        succeeded: bool,
    },
}

/// The operations of all clients on one or several registers.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct History {
    /// The operations in the order in which they were recorded.
    pub operations: Vec<Timed<Operation>>,
    /// The name of each operation's register. Empty if there is only one register.
    pub keys: Vec<String>,
    /// The unit of the operations' times.
    pub unit: Unit,
}

impl History {
    /// Records an operation on the register `key`. If there is only one register, use the name
    /// `""`.
    #[inline]
    pub fn record(&mut self, key: &str, operation: Timed<Operation>) {
        if !key.is_empty() || !self.keys.is_empty() {
            self.keys.resize(self.operations.len(), String::new());
            self.keys.push(key.to_owned());
        }
        self.operations.push(operation);
    }

    /// Returns the name of an operation's register, or `""` if there is only one.
    #[inline]
    pub fn key(&self, operation: usize) -> &str {
        self.keys.get(operation).map_or("", String::as_str)
    }

    /// Checks whether the history is linearizable.
    #[inline]
    pub fn check(&self, limits: &Limits<'_>) -> Checked {
        self.check_with(&INTEGER_SEMANTICS, limits)
    }

    /// Checks whether the history is linearizable, for registers with these values.
    #[inline]
    pub(crate) fn check_with(&self, values: &ValueSemantics, limits: &Limits<'_>) -> Checked {
        check_partitions(&self.partitions(&self.model(values)), limits)
    }

    /// Returns the model of registers with these values.
    #[inline]
    pub(crate) fn model<'a>(&self, values: &'a ValueSemantics) -> RegisterModel<'a> {
        RegisterModel { unit: self.unit, values }
    }

    /// Returns the operations by register, without reads whose value is unknown.
    #[inline]
    pub(crate) fn partitions<'a>(
        &'a self,
        model: &'a RegisterModel<'a>,
    ) -> Vec<ModelHistory<'a, RegisterModel<'a>>> {
        let is_known = |timed: &Timed<Operation>| {
            timed.returned.is_some() && !model.values.is_read_without_value(timed)
        };
        model_state::partitions(model, &self.operations, |number| self.key(number), is_known)
    }
}

/// How to interpret the values in the operations of a history, if it comes from a file.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub(crate) struct ValueSemantics {
    /// The initial value of every register. `None` if registers start out empty.
    pub initial: Option<i64>,
    /// The strings that are replaced by integers.
    pub texts: StringTable,
    /// Whether a read of `None` means that its value is unknown, not that the register was empty.
    pub none_is_unknown: bool,
}

/// The values of registers that contain only integers and start out empty.
pub(crate) static INTEGER_SEMANTICS: ValueSemantics =
    ValueSemantics { initial: None, texts: StringTable::EMPTY, none_is_unknown: false };

impl ValueSemantics {
    /// Whether an operation is a read that returned without reporting its value.
    #[inline]
    pub(crate) fn is_read_without_value(&self, timed: &Timed<Operation>) -> bool {
        self.none_is_unknown && timed.returned.is_some() && timed.operation == Operation::Read(None)
    }
}

/// The register as a [`Model`].
#[derive(Debug, Default, Clone, Copy)]
pub struct Register {
    /// The unit of the times in its history.
    pub unit: Unit,
}

/// The model of registers with these values.
#[derive(Clone, Copy)]
pub(crate) struct RegisterModel<'a> {
    unit: Unit,
    values: &'a ValueSemantics,
}

/// A model of registers: [`Register`], or [`RegisterModel`] for those of a file.
pub(crate) trait AsRegisterModel {
    fn register_model(&self) -> RegisterModel<'_>;
}

impl AsRegisterModel for Register {
    #[inline]
    fn register_model(&self) -> RegisterModel<'_> {
        RegisterModel { unit: self.unit, values: &INTEGER_SEMANTICS }
    }
}

impl AsRegisterModel for RegisterModel<'_> {
    #[inline]
    fn register_model(&self) -> RegisterModel<'_> {
        *self
    }
}

impl<R: AsRegisterModel> Model for R {
    type Key = &'static str;
    type Operation = Operation;
    type State = Option<i64>;

    #[inline]
    fn key(&self, _: &Operation) -> &'static str {
        ""
    }

    #[inline]
    fn initial(&self) -> Option<i64> {
        self.register_model().values.initial
    }

    #[inline]
    fn apply(&self, state: &Option<i64>, operation: &Operation) -> Option<Option<i64>> {
        match *operation {
            Operation::Read(value) => (value == *state).then_some(*state),
            Operation::Write(value) => Some(Some(value)),
            Operation::CompareAndSet { from, to, succeeded } => {
                let holds = *state == from;
                (holds == succeeded).then_some(if holds { Some(to) } else { *state })
            }
        }
    }

    #[inline]
    fn apply_pending(&self, state: &Option<i64>, operation: &Operation) -> Option<Option<i64>> {
        let next = match *operation {
            Operation::Read(_) => None,
            Operation::Write(value) => Some(Some(value)),
            Operation::CompareAndSet { from, to, .. } => (*state == from).then_some(Some(to)),
        };
        next.filter(|next| next != state)
    }

    #[inline]
    fn is_read_only(&self, operation: &Operation, has_returned: bool) -> bool {
        match *operation {
            Operation::Read(_) => true,
            Operation::Write(_) => false,
            Operation::CompareAndSet { succeeded, .. } => has_returned && !succeeded,
        }
    }

    #[inline]
    fn effect(&self, operation: &Operation, has_returned: bool) -> Effect<Option<i64>> {
        match *operation {
            Operation::Read(value) => Effect::Read(value),
            Operation::Write(value) => Effect::Write(Some(value)),
            Operation::CompareAndSet { from, to, succeeded } if succeeded || !has_returned => {
                Effect::Change { from, to: Some(to) }
            }
            Operation::CompareAndSet { .. } => Effect::Other,
        }
    }

    #[inline]
    fn describe(&self, operation: &Operation, has_returned: bool) -> String {
        operation.describe(has_returned, &self.register_model().values.texts)
    }

    #[inline]
    fn describe_state(&self, state: &Option<i64>) -> String {
        self.register_model().values.texts.format_value(*state)
    }

    #[inline]
    fn moment(&self, nanoseconds: u64) -> String {
        self.register_model().unit.format_time(nanoseconds)
    }
}

impl Operation {
    /// Returns the value that the register must have contained for this answer. `None` if it was
    /// empty, or if any value would do.
    #[inline]
    pub(crate) fn observed_value(self) -> Option<i64> {
        match self {
            Operation::Read(value) => value,
            Operation::CompareAndSet { from, .. } => from,
            Operation::Write(_) => None,
        }
    }

    /// Returns the values in the operation.
    #[inline]
    pub(crate) fn values_mut(&mut self) -> impl Iterator<Item = &mut i64> {
        let (one, other) = match self {
            Operation::Read(value) => (value.as_mut(), None),
            Operation::Write(value) => (Some(value), None),
            Operation::CompareAndSet { from, to, .. } => (from.as_mut(), Some(to)),
        };
        one.into_iter().chain(other)
    }

    /// Describes the operation and its answer for reports.
    #[inline]
    pub(crate) fn describe(self, has_returned: bool, texts: &StringTable) -> String {
        let shown = |value: Option<i64>| texts.format_value(value);
        match self {
            Operation::Read(_) if !has_returned => String::from("read"),
            Operation::Read(value) => format!("read -> {}", shown(value)),
            Operation::Write(value) => format!("write {}", shown(Some(value))),
            Operation::CompareAndSet { from, to, succeeded } => {
                let outcome = match (has_returned, succeeded) {
                    (false, _) => "",
                    (true, true) => " -> done",
                    (true, false) => " -> not done",
                };
                format!("compare and set {} to {}{outcome}", shown(from), shown(Some(to)))
            }
        }
    }
}
