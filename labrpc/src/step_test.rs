//! Gives the failures of all step tests one form: the situation, both values, and the harm.

mod simulated;

use std::fmt::{Debug, Display};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

pub use simulated::simulate;

/// Only the message of a failed [`Case`] contains this text.
const HARM_ROW: &str = "\nharm:  ";

const CRASHES: &str = "A server crashes when it gets into this situation.";

/// A situation that a step test has set up, and what goes wrong if a solution mishandles it.
pub struct Case {
    situation: String,
    harm: String,
    /// The lines that name a scenario, if there is one.
    scenario: String,
}

impl Case {
    /// Both arguments are whole sentences.
    pub fn new(situation: impl Display, harm: impl Display) -> Case {
        Case { situation: situation.to_string(), harm: harm.to_string(), scenario: String::new() }
    }

    /// Names the scenario of the guide that shows the harm, and the part that the scenario needs.
    #[must_use]
    pub fn shown_by(self, scenario: &str, part: &str) -> Case {
        let scenario = format!(
            "\nscenario: make picture TEST={scenario} SEED=0\n\
             when:     Once {part} passes, repeat the mistake and run this to see the harm."
        );
        Case { scenario, ..self }
    }

    /// Fails the test unless the values are equal. `what` names them, as in "the log".
    #[track_caller]
    pub fn expect<Y: Debug + PartialEq<E>, E: Debug>(&self, what: &str, yours: Y, expected: E) {
        if yours != expected {
            self.fail(format!("{what} is {yours:?}"), format!("{what} is {expected:?}"));
        }
    }

    /// Fails the test unless the condition holds. Use this if several values are right.
    #[track_caller]
    pub fn require(&self, holds: bool, yours: impl Display, expected: impl Display) {
        if !holds {
            self.fail(yours, expected);
        }
    }

    /// Fails the test.
    #[track_caller]
    pub fn fail(&self, yours: impl Display, expected: impl Display) -> ! {
        panic!("{}", self.message(yours, expected))
    }

    fn message(&self, yours: impl Display, expected: impl Display) -> String {
        let Case { situation, harm, scenario } = self;
        format!("{situation}\nyours:    {yours}\nexpected: {expected}\nharm:     {harm}{scenario}")
    }
}

/// Calls a solution. If it panics, the test fails with the situation and the panic's message.
#[track_caller]
pub fn without_panic<T>(situation: impl Display, call: impl FnOnce() -> T) -> T {
    match catch_message(call) {
        Ok(value) => value,
        // A `Case` inside the call has failed, and has already explained why.
        Err(message) if message.contains(HARM_ROW) => resume_unwind(Box::new(message)),
        Err(message) => {
            let case = Case::new(situation, CRASHES);
            case.fail(format!("a panic: {message}"), "no panic")
        }
    }
}

fn catch_message<T>(call: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(call)).map_err(|panic| {
        let literal = panic.downcast_ref::<&str>().map(ToString::to_string);
        literal.or(panic.downcast_ref::<String>().cloned()).unwrap_or_default()
    })
}

#[test]
fn a_failure_labels_both_values_and_the_harm() {
    let case = Case::new("S0 votes.", "Two lead.");
    case.expect("the term", 2, 2);
    case.require(true, "this", "that");
    let message = catch_message(|| case.expect("the term", 1, 2)).unwrap_err();
    let rows = "yours:    the term is 1\nexpected: the term is 2\nharm:     Two lead.";
    assert_eq!(message, format!("S0 votes.\n{rows}"));
    let case = case.shown_by("votes", "9Z");
    let message = catch_message(|| case.require(false, "this", "that")).unwrap_err();
    assert!(message.contains("\nscenario: make picture TEST=votes SEED=0\nwhen:     Once 9Z "));
}

#[test]
fn a_solutions_panic_keeps_its_message() {
    assert_eq!(without_panic("S0 votes.", || 7), 7);
    let message = catch_message(|| without_panic("S0 votes.", || panic!("no vote")));
    assert!(message.unwrap_err().starts_with("S0 votes.\nyours:    a panic: no vote\n"));
}

#[test]
fn a_failed_case_is_not_reported_as_a_solutions_panic() {
    let check = || Case::new("S0 votes.", "Two lead.").expect("the term", 1, 2);
    assert_eq!(catch_message(|| without_panic("S1 asks.", check)), catch_message(check));
}
