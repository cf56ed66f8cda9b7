//! The sequential specification of a service (a [`Model`]).

use std::fmt::{Debug, Display};
use std::hash::Hash;
use std::time::Duration;

/// A sequential specification: the effect of each operation on a state, and its possible answers.
pub trait Model {
    /// The type of keys. Operations with different keys are independent of each other.
    type Key: Ord + Display;

    /// The type of an operation together with its answer.
    type Operation: Debug;

    /// The type of the state of one key.
    type State: Clone + Ord + Hash + Debug;

    /// Returns the key of an operation.
    fn key(&self, operation: &Self::Operation) -> Self::Key;

    /// Returns the initial state of every key.
    fn initial(&self) -> Self::State;

    /// Returns the state after the operation, or `None` if the operation cannot give its answer in
    /// `state`.
    fn apply(&self, state: &Self::State, operation: &Self::Operation) -> Option<Self::State>;

    /// Returns the state after a pending operation, whose answer is unknown. Returns `None` if the
    /// operation changes nothing.
    fn apply_pending(
        &self,
        state: &Self::State,
        operation: &Self::Operation,
    ) -> Option<Self::State>;

    /// Whether the operation changes no state. `has_returned` is `false` if its answer is unknown.
    fn is_read_only(&self, operation: &Self::Operation, has_returned: bool) -> bool;

    /// Returns the effect of the operation, if it reads or writes the whole state. A history in
    /// which every state has one writer is then decided immediately, however many operations are
    /// pending.
    #[expect(unused_variables, reason = "implementations may need it")]
    fn effect(&self, operation: &Self::Operation, has_returned: bool) -> Effect<Self::State> {
        Effect::Other
    }

    /// Describes the operation and its answer for reports. `has_returned` is `false` if its answer
    /// is unknown.
    #[expect(unused_variables, reason = "implementations may need it")]
    fn describe(&self, operation: &Self::Operation, has_returned: bool) -> String {
        format!("{operation:?}")
    }

    /// Describes a state for reports.
    fn describe_state(&self, state: &Self::State) -> String {
        format!("{state:?}")
    }

    /// Formats a time for reports.
    fn moment(&self, nanoseconds: u64) -> String {
        crate::report::Unit::Time.format_time(nanoseconds)
    }
}

/// The effect of an operation on the state of its key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Effect<State> {
    /// Returned this state and changed nothing.
    Read(State),
    /// Changes any state to this one.
    Write(State),
    /// Changes the state `from` to `to`, and is impossible in any other state.
    Change {
        /// The required state.
        from: State,
        /// The resulting state.
        to: State,
    },
    /// Any other effect.
    Other,
}

/// An operation with its client and its times.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Timed<Operation> {
    /// The client that called.
    pub client: u64,
    /// The time of the call.
    pub call: Duration,
    /// The time of the return. `None` if the operation is pending.
    pub returned: Option<Duration>,
    /// The operation and its answer.
    pub operation: Operation,
}
