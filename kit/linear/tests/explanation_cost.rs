//! An explanation must be cheap even if many writes have the same few values, as in Jepsen's tests.
//! The test counts the calls of the model, so its result is the same on every machine.

#![forbid(unsafe_code)]

use linear::format::{self, AnyHistory, FailedCas};
use linear::register::{Operation, Register};
use linear::{Effect, Limits, Model, check};
use std::cell::Cell;

/// A register that counts how often an operation is applied to it.
#[derive(Default)]
struct Counting {
    register: Register,
    calls: Cell<u64>,
}

impl Model for Counting {
    type Key = &'static str;
    type Operation = Operation;
    type State = Option<i64>;

    fn key(&self, operation: &Operation) -> &'static str {
        self.register.key(operation)
    }

    fn initial(&self) -> Option<i64> {
        self.register.initial()
    }

    fn apply(&self, state: &Option<i64>, operation: &Operation) -> Option<Option<i64>> {
        self.calls.set(self.calls.get() + 1);
        self.register.apply(state, operation)
    }

    fn apply_pending(&self, state: &Option<i64>, operation: &Operation) -> Option<Option<i64>> {
        self.calls.set(self.calls.get() + 1);
        self.register.apply_pending(state, operation)
    }

    fn is_read_only(&self, operation: &Operation, has_returned: bool) -> bool {
        self.register.is_read_only(operation, has_returned)
    }

    fn effect(&self, operation: &Operation, has_returned: bool) -> Effect<Option<i64>> {
        self.register.effect(operation, has_returned)
    }
}

#[test]
fn a_stale_read_among_few_values_is_explained_briefly_and_cheaply() {
    let log = include_bytes!("histories/few-values.log");
    let recording = format::read(log, FailedCas::default()).unwrap();
    let AnyHistory::Register(mut history) = recording.history else { panic!("not a register") };
    // The limits below are for Knossos's meaning, in which a read of `nil` reports nothing.
    let reads_of_nil =
        history.operations.iter_mut().filter(|it| it.operation == Operation::Read(None));
    reads_of_nil.for_each(|read| read.returned = None);
    let model = Counting::default();
    let checked = check(&model, &history.operations, &Limits::default());
    let violation = checked.verdict.violation().expect("a read is stale");
    // The explanation needs about 170,000 calls. Plain searches in its trials need millions.
    assert!(model.calls.get() < 300_000, "{} calls", model.calls.get());
    assert!(violation.is_confirmed && violation.witness.len() <= 5, "{violation}");
}
