//! The operations of one search. They belong to one key, and are independent of all others
//! (P-compositionality).

use crate::search::Search;
use crate::search_state::SearchState;
use crate::sole_writers::{self, Decision, Writers};
use crate::timeline::Interval;

/// The operations of one key, numbered from 0. The second half of the methods is for reports.
pub(crate) trait Partition {
    type State: SearchState;

    /// Whether [`Limits::prunes`](crate::Limits::prunes) changes the search.
    const CAN_PRUNE: bool;

    /// Returns the number of operations. Pending reads do not count, since they constrain nothing.
    fn len(&self) -> usize;

    fn times(&self, operation: usize) -> Interval;

    /// Whether the operation leaves the value unchanged.
    fn is_read_only(&self, operation: usize) -> bool;

    /// Returns the state for a search among these operations, which these times constrain. None of
    /// them is placed yet. If `prunes` is true, the search skips choices that cannot lead to an
    /// order of all operations.
    fn initial_state(&self, operations: &[usize], times: &[Interval], prunes: bool) -> Self::State;

    /// Returns the key of the operations, or an empty string if there are no keys.
    fn key(&self) -> &str;

    /// Returns the operation's number in the history.
    fn index_in_history(&self, operation: usize) -> usize;

    fn client(&self, operation: usize) -> u64;

    /// Describes the call and its result in one line. `shown` lists the other operations in the
    /// report.
    fn describe(&self, operation: usize, shown: &[usize]) -> String;

    /// Returns the state after each operation of an order, shortened.
    fn describe_states(&self, order: &[usize]) -> Vec<String>;

    /// Returns the reason why the operation `stuck` cannot come after those in `order`.
    fn explain_stuck(&self, order: &[usize], stuck: usize) -> String;

    /// Formats a moment of the history.
    fn format_time(&self, nanoseconds: u64) -> String;
}

/// The question whether some operations have an order. They are numbered from 0.
pub(crate) struct OrderingProblem<S> {
    state: S,
    /// The times that constrain each operation: its own, or a wider interval.
    pub times: Vec<Interval>,
}

impl<S: SearchState> OrderingProblem<S> {
    /// Creates the question about all operations of a partition.
    pub(crate) fn for_partition<P: Partition<State = S>>(partition: &P, prunes: bool) -> Self {
        let operations = 0..partition.len();
        OrderingProblem::for_operations(
            partition,
            operations.map(|it| (it, partition.times(it))),
            prunes,
        )
    }

    /// Creates a question about some operations of a partition, each with its times.
    pub(crate) fn for_operations<P: Partition<State = S>>(
        partition: &P,
        operations: impl Iterator<Item = (usize, Interval)>,
        prunes: bool,
    ) -> Self {
        let (operations, times): (Vec<usize>, Vec<Interval>) = operations.unzip();
        OrderingProblem { state: partition.initial_state(&operations, &times, prunes), times }
    }

    /// Returns the operations that could have made each value, if the values determine them.
    pub(crate) fn writers(&self) -> Option<Writers> {
        self.state.writers(&self.times)
    }

    /// Decides without a search if every value has one writer.
    pub(crate) fn decide_without_search(&self) -> Option<Decision> {
        sole_writers::decide(&self.times, &self.writers()?)
    }

    /// Starts a search for an order. If `is_exact` is true, it remembers dead ends in full.
    pub(crate) fn search(self, is_exact: bool) -> Search<S> {
        Search::new(self.state, self.times, is_exact)
    }
}
