//! The interface between the search and a service. The search places operations one after another,
//! and undoes them in reverse order.

use crate::sole_writers::Writers;
use crate::timeline::Interval;
use std::hash::Hash;

/// Whether an operation can be placed next in the order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Placement {
    /// The operation cannot come next, or no order of all operations begins this way.
    No,
    /// The operation may come next, and so may others. The search undoes this choice if it leads to
    /// a dead end.
    Yes,
    /// The operation may come next, and placing it cannot rule out an order. If the remaining
    /// operations have an order, they have one that begins with this operation.
    Greedily,
}

/// The state of one partition after the operations placed so far.
pub(crate) trait SearchState {
    /// The value of the service. Together with the set of placed operations, it determines what may
    /// follow.
    type Value: Clone + Ord + Hash;

    /// Returns the operations that could have made each value, given the times of all operations.
    /// Returns `None` if the values do not determine them.
    fn writers(&self, times: &[Interval]) -> Option<Writers>;

    /// Prepares for a search among operations with these times. Called once, before all methods
    /// below.
    fn begin(&mut self, times: &[Interval]);

    /// Prepares for a frugal search ([`crate::frugal`]), and returns the groups of pending
    /// operations that have the same effect. Returns `None` if the state has rules of its own.
    fn become_frugal(&mut self) -> Option<Vec<Vec<usize>>> {
        None
    }

    /// Whether a pending operation can be omitted: if there is an order, there is one in which the
    /// operation never takes effect.
    fn is_droppable(&self, operation: usize) -> bool;

    /// Decides whether an operation can come next, without placing it.
    fn can_place(&self, operation: usize) -> Placement;

    /// Places an operation for which [`SearchState::can_place`] returned `Yes` or `Greedily`.
    /// Returns `false`, and changes nothing, if the operation cannot come next after all. This
    /// never happens after `Greedily`.
    fn place(&mut self, operation: usize) -> bool;

    /// Undoes the last placed operation.
    fn undo(&mut self, operation: usize);

    fn value(&self) -> &Self::Value;
}
