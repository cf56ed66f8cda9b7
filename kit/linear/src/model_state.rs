//! Checks a history against any [`Model`]. The search state consists of the model's states after
//! each placed operation.

use crate::check::check_partitions;
use crate::limits::Limits;
use crate::model::{Effect, Model, Timed};
use crate::partition::Partition;
use crate::search_state::{Placement, SearchState};
use crate::sole_writers::{Writer, Writers, starts_with_isolated_write};
use crate::timeline::Interval;
use crate::verdict::Checked;
use std::collections::BTreeMap;
use std::fmt::Display;

/// Checks whether a history is linearizable with respect to a model.
pub fn check<M: Model>(model: &M, history: &[Timed<M::Operation>], limits: &Limits<'_>) -> Checked {
    let key = |number: usize| model.key(&history[number].operation);
    check_partitions(&partitions(model, history, key, |timed| timed.returned.is_some()), limits)
}

/// Divides a history by its keys. Leaves out reads for which `is_known` is false, because they
/// constrain nothing.
pub(crate) fn partitions<'a, M: Model, Key: Ord + Display>(
    model: &'a M,
    history: &'a [Timed<M::Operation>],
    key: impl Fn(usize) -> Key,
    is_known: impl Fn(&Timed<M::Operation>) -> bool,
) -> Vec<ModelHistory<'a, M>> {
    let mut keys: BTreeMap<Key, Vec<usize>> = BTreeMap::new();
    for (number, timed) in history.iter().enumerate() {
        if is_known(timed) || !model.is_read_only(&timed.operation, false) {
            keys.entry(key(number)).or_default().push(number);
        }
    }
    let partition = |(key, numbers): (Key, _)| {
        let key = key.to_string();
        ModelHistory { model, history, numbers, key }
    };
    keys.into_iter().map(partition).collect()
}

/// The operations of one key in a history of a model.
pub(crate) struct ModelHistory<'a, M: Model> {
    model: &'a M,
    history: &'a [Timed<M::Operation>],
    /// The numbers of these operations in the history.
    numbers: Vec<usize>,
    /// The name of the key, for reports.
    key: String,
}

impl<'a, M: Model> ModelHistory<'a, M> {
    fn timed_operation(&self, operation: usize) -> &'a Timed<M::Operation> {
        &self.history[self.numbers[operation]]
    }

    /// Returns the state after an operation that is possible in `state`.
    fn state_after(&self, state: &M::State, operation: usize) -> M::State {
        let timed = self.timed_operation(operation);
        let next = match timed.returned {
            Some(_) => self.model.apply(state, &timed.operation),
            None => self.model.apply_pending(state, &timed.operation),
        };
        next.unwrap_or_else(|| state.clone())
    }
}

impl<'a, M: Model> Partition for ModelHistory<'a, M> {
    type State = ModelState<'a, M>;

    const CAN_PRUNE: bool = false;

    fn len(&self) -> usize {
        self.numbers.len()
    }

    fn times(&self, operation: usize) -> Interval {
        let timed = self.timed_operation(operation);
        Interval::new(timed.call, timed.returned)
    }

    fn is_read_only(&self, operation: usize) -> bool {
        let timed = self.timed_operation(operation);
        self.model.is_read_only(&timed.operation, timed.returned.is_some())
    }

    fn initial_state(
        &self,
        operations: &[usize],
        times: &[Interval],
        _: bool,
    ) -> ModelState<'a, M> {
        let operations = operations.iter().zip(times).map(|(&operation, times)| {
            let timed = self.timed_operation(operation);
            (&timed.operation, times.is_pending())
        });
        let states = vec![self.model.initial()];
        ModelState { model: self.model, operations: operations.collect(), states, placed: None }
    }

    fn key(&self) -> &str {
        &self.key
    }

    fn index_in_history(&self, operation: usize) -> usize {
        self.numbers[operation]
    }

    fn client(&self, operation: usize) -> u64 {
        self.timed_operation(operation).client
    }

    fn describe(&self, operation: usize, _: &[usize]) -> String {
        let timed = self.timed_operation(operation);
        self.model.describe(&timed.operation, timed.returned.is_some())
    }

    fn format_time(&self, nanoseconds: u64) -> String {
        self.model.moment(nanoseconds)
    }

    fn describe_states(&self, order: &[usize]) -> Vec<String> {
        let mut state = self.model.initial();
        let mut after = |&operation: &usize| {
            state = self.state_after(&state, operation);
            self.model.describe_state(&state)
        };
        order.iter().map(&mut after).collect()
    }

    fn explain_stuck(&self, order: &[usize], stuck: usize) -> String {
        let start = self.model.initial();
        let state =
            order.iter().fold(start, |state, &operation| self.state_after(&state, operation));
        let state = self.model.describe_state(&state);
        // Overlapping writes may allow other states too.
        let operation = self.describe(stuck, &[]);
        format!("{operation}, where the state was {state} in the longest order found")
    }
}

pub(crate) struct ModelState<'a, M: Model> {
    model: &'a M,
    /// Each operation, and whether it is pending.
    operations: Vec<(&'a M::Operation, bool)>,
    /// The initial state and the state after each placed operation. The last one is the current
    /// state.
    states: Vec<M::State>,
    /// The placed operations. Only a frugal search needs them.
    placed: Option<Vec<usize>>,
}

impl<M: Model> ModelState<'_, M> {
    fn next_state(&self, operation: usize) -> Option<M::State> {
        self.apply(self.value(), operation)
    }

    fn apply(&self, state: &M::State, operation: usize) -> Option<M::State> {
        match self.operations[operation] {
            (operation, true) => self.model.apply_pending(state, operation),
            (operation, false) => self.model.apply(state, operation),
        }
    }

    /// Whether the last placed operation is pending, and `operation` would lead to the state `next`
    /// without it too. Always `false` unless the search is frugal.
    fn wastes_pending(&self, operation: usize, next: &M::State) -> bool {
        let Some([.., last]) = self.placed.as_deref() else { return false };
        let (_, is_pending) = self.operations[*last];
        let before_last = &self.states[self.states.len() - 2];
        is_pending && self.apply(before_last, operation).as_ref() == Some(next)
    }
}

impl<M: Model> SearchState for ModelState<'_, M> {
    type Value = M::State;

    fn writers(&self, times: &[Interval]) -> Option<Writers> {
        let effect = |&(operation, is_pending): &(&M::Operation, bool)| {
            self.model.effect(operation, !is_pending)
        };
        let effects: Vec<Effect<M::State>> = self.operations.iter().map(effect).collect();
        writers(self.model.initial(), &effects, times)
    }

    fn begin(&mut self, _: &[Interval]) {}

    fn become_frugal(&mut self) -> Option<Vec<Vec<usize>>> {
        self.placed = Some(Vec::new());
        let mut twins: BTreeMap<_, Vec<usize>> = BTreeMap::new();
        for (number, &(operation, is_pending)) in self.operations.iter().enumerate() {
            if !is_pending || self.is_droppable(number) {
                continue;
            }
            let change = match self.model.effect(operation, false) {
                Effect::Write(to) => (None, to),
                Effect::Change { from, to } => (Some(from), to),
                Effect::Read(_) | Effect::Other => continue,
            };
            twins.entry(change).or_default().push(number);
        }
        Some(twins.into_values().collect())
    }

    fn is_droppable(&self, operation: usize) -> bool {
        let (operation, is_pending) = self.operations[operation];
        self.model.is_read_only(operation, !is_pending)
    }

    fn can_place(&self, operation: usize) -> Placement {
        match self.next_state(operation) {
            None => Placement::No,
            Some(_) if self.is_droppable(operation) => Placement::Greedily,
            Some(next) if self.wastes_pending(operation, &next) => Placement::No,
            Some(_) => Placement::Yes,
        }
    }

    fn place(&mut self, operation: usize) -> bool {
        let Some(next) = self.next_state(operation) else { return false };
        self.states.push(next);
        if let Some(placed) = &mut self.placed {
            placed.push(operation);
        }
        true
    }

    fn undo(&mut self, _: usize) {
        self.states.pop();
        if let Some(placed) = &mut self.placed {
            placed.pop();
        }
    }

    fn value(&self) -> &M::State {
        self.states.last().expect("the initial state is always present")
    }
}

/// Returns the operations that could have made each state, or `None` if an operation does anything
/// but read and write.
fn writers<State: Ord>(
    start: State,
    effects: &[Effect<State>],
    times: &[Interval],
) -> Option<Writers> {
    let mut states = vec![&start];
    for effect in effects {
        match effect {
            Effect::Read(state) | Effect::Write(state) => states.push(state),
            Effect::Change { from, to } => states.extend([from, to]),
            Effect::Other => return None,
        }
    }
    states.sort_unstable();
    states.dedup();
    let number = |state| states.binary_search(&state).expect("a listed state") as u32;
    let is_write = |operation: usize| matches!(effects[operation], Effect::Write(_));
    let start = (!starts_with_isolated_write(times, is_write)).then(|| number(&start));
    let mut writers = Writers::new(states.len(), start, effects.len());
    for (operation, effect) in (0..).zip(effects) {
        let writer = Writer::single(operation);
        let is_pending = times[operation as usize].is_pending();
        match effect {
            Effect::Read(state) => {
                writers.observed_values[operation as usize] = Some(number(state))
            }
            Effect::Write(state) => writers.by_value[number(state) as usize].add(writer),
            Effect::Change { from, to } => {
                let to = number(to);
                writers.by_value[to as usize].add(writer.requiring(number(from)));
                writers.observed_values[operation as usize] = (!is_pending).then_some(to);
            }
            Effect::Other => return None,
        }
    }
    Some(writers)
}
