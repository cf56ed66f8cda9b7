//! Compares the check with a search that tries every order, on small random histories.

use crate::{get, operation, pending, put};
use linear::versioned::{Action, Fault, Operation, Status, Violation, check};
use proptest::prelude::Rng;
use proptest::test_runner::{RngAlgorithm, TestRng};
use std::collections::BTreeMap;

/// The number of histories with each fault, and of legal ones.
type Counts = BTreeMap<String, usize>;

/// The value and the version of the key, if it is present.
type State<'a> = Option<(&'a str, u64)>;

/// Returns the answer of a single server to a put, and its next state.
fn apply<'a>(state: State<'a>, value: &'a str, version: u64) -> (Status, State<'a>) {
    match state {
        None if version == 0 => (Status::Ok, Some((value, 1))),
        None => (Status::NoKey, state),
        Some((_, current)) if current == version => (Status::Ok, Some((value, version + 1))),
        Some(_) => (Status::Version, state),
    }
}

fn is_optional(operation: &Operation) -> bool {
    operation.returned.is_none()
        || matches!(operation.action, Action::Put { status: Status::Maybe, .. })
}

/// Returns the state after the operation, unless its answer does not fit. An optional operation
/// without an effect never fits, because an order can leave it out.
fn after<'a>(state: State<'a>, operation: &'a Operation) -> Option<State<'a>> {
    match &operation.action {
        Action::Get { read } => {
            let read = read.as_ref().map(|(value, version)| (value.as_str(), *version));
            (read == state && !is_optional(operation)).then_some(state)
        }
        Action::Put { value, version, status } => {
            let expected = if is_optional(operation) { Status::Ok } else { *status };
            let (answer, next) = apply(state, value, *version);
            (answer == expected).then_some(next)
        }
    }
}

fn has_order<'a>(left: &[&'a Operation], state: State<'a>) -> bool {
    let required = left.iter().filter(|operation| !is_optional(operation));
    let Some(deadline) = required.filter_map(|operation| operation.returned).min() else {
        return true;
    };
    (0..left.len()).filter(|&index| left[index].call <= deadline).any(|index| {
        after(state, left[index])
            .is_some_and(|next| has_order(&[&left[..index], &left[index + 1..]].concat(), next))
    })
}

fn is_linearizable(history: &[Operation]) -> bool {
    has_order(&history.iter().collect::<Vec<_>>(), None)
}

/// Returns the operations of the violation, and all other possible writers as pending puts.
fn with_others_relaxed(history: &[Operation], violation: &Violation) -> Vec<Operation> {
    let relax = |(index, operation): (usize, &Operation)| {
        if violation.operations.contains(&index) {
            return Some(operation.clone());
        }
        let is_done = matches!(operation.action, Action::Put { status: Status::Ok, .. });
        (is_done || is_optional(operation)).then(|| pending(operation.clone()))
    };
    history.iter().enumerate().filter_map(relax).collect()
}

struct Generator(TestRng);

impl Generator {
    fn new() -> Generator {
        Generator(TestRng::from_seed(RngAlgorithm::ChaCha, &[1; 32]))
    }

    fn below(&mut self, limit: u64) -> u64 {
        self.0.next_u64() % limit
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u64) as usize]
    }

    /// Returns a version that is often the current one, and otherwise behind or ahead.
    fn version_near(&mut self, current: u64) -> u64 {
        let behind = current.saturating_sub(1);
        let any = self.pick(&[0, 1, current + 2, u64::MAX]);
        self.pick(&[current, current, current, current, behind, current + 1, current + 1, any])
    }

    /// Performs a random request. If `is_faulty`, its answer is random as well.
    fn action(&mut self, state: &mut State<'static>, is_faulty: bool) -> Action {
        let value = self.pick(&["a", "b"]);
        let version = self.version_near(state.map_or(0, |(_, version)| version));
        if self.below(4) == 0 {
            let read = if is_faulty { self.pick(&[None, Some((value, version))]) } else { *state };
            return Action::Get { read: read.map(|(value, version)| (value.into(), version)) };
        }
        let (answer, next) = apply(*state, value, version);
        let status = match is_faulty {
            true => self.pick(&[Status::Ok, Status::NoKey, Status::Version, Status::Version]),
            false => self.pick(&[answer, answer, Status::Maybe]),
        };
        if status == answer || self.below(3) > 0 {
            *state = next;
        }
        Action::Put { value: value.into(), version, status }
    }

    /// Returns an execution in which a few answers or times are wrong, in random order.
    fn history(&mut self) -> Vec<Operation> {
        let mut history = Vec::new();
        let mut state = None;
        let mut now = 4;
        for _ in 0..2 + self.below(9) {
            now += self.below(3);
            let is_faulty = self.below(8) == 0;
            let action = self.action(&mut state, is_faulty);
            let moment = if self.below(6) == 0 { 4 + self.below(now) } else { now };
            let call = moment - self.pick(&[0, 0, 1, 4]);
            let mut next = operation(action, call..=moment + self.pick(&[0, 0, 1, 4]));
            if self.below(10) == 0 {
                next = pending(next);
            }
            history.insert(self.below(history.len() as u64 + 1) as usize, next);
        }
        history
    }

    /// Returns uncertain writes, refusals and a read, so that refusals often depend on each other.
    fn refusals(&mut self) -> Vec<Operation> {
        let mut history = Vec::new();
        for version in 0..4 {
            let call = self.below(2);
            history.push(put("a", version, Status::Maybe, call..=call));
        }
        for _ in 0..4 {
            let version = 2 + self.below(3);
            let call = 2 * version - 3 + self.below(4);
            let returned = call + self.below(2);
            history.push(put("b", version, Status::Version, call..=returned));
        }
        let call = self.below(3);
        history.push(get("a", 2 + self.below(2), call..=call + 1));
        history
    }
}

/// Returns the name of the history's fault, `legal`, or `chain` if the proof has several refusals.
/// Asserts that the search agrees.
fn compare(history: &[Operation]) -> String {
    let result = check(history);
    assert_eq!(result.is_ok(), is_linearizable(history), "{result:?} for {history:#?}");
    let Err(violation) = result else { return "legal".into() };
    let relaxed = with_others_relaxed(history, &violation);
    assert!(!is_linearizable(&relaxed), "{violation:?} proves nothing in {history:#?}");
    assert!(violation.operations.is_sorted_by_key(|&index| history[index].call));
    let actions = violation.operations.iter().map(|&index| &history[index].action);
    let refusals = actions.filter(|it| matches!(it, Action::Put { status: Status::Version, .. }));
    if matches!(violation.fault, Fault::FalseVersion { .. }) && refusals.count() > 1 {
        return "chain".into();
    }
    format!("{:?}", violation.fault).chars().take_while(char::is_ascii_alphabetic).collect()
}

/// Compares many histories, and returns how often each outcome occurred.
fn compare_many(count: usize, history: fn(&mut Generator) -> Vec<Operation>) -> Counts {
    let mut generator = Generator::new();
    let mut counts = Counts::new();
    for _ in 0..count {
        *counts.entry(compare(&history(&mut generator))).or_default() += 1;
    }
    println!("{counts:?}");
    assert!((count / 4..count * 3 / 4).contains(&counts["legal"]), "{counts:?}");
    counts
}

#[test]
fn the_check_agrees_with_a_search_of_every_order() {
    let counts = compare_many(15_000, Generator::history);
    let faults = counts.keys().filter(|name| name.starts_with(char::is_uppercase));
    assert_eq!(faults.count(), 9, "every fault occurs: {counts:?}");
}

#[test]
fn the_check_agrees_with_the_search_on_refusals_that_depend_on_each_other() {
    let counts = compare_many(3_000, Generator::refusals);
    assert!(counts["chain"] > 300, "{counts:?}");
}
