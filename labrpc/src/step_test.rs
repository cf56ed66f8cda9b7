//! Gives the failures of all step tests one form: the situation, both values, and the harm.

use std::fmt::{Debug, Display};

/// A situation that a step test has set up, and what goes wrong if a solution mishandles it.
pub struct Case {
    situation: String,
    harm: String,
}

impl Case {
    /// Both arguments are whole sentences.
    pub fn new(situation: impl Display, harm: impl Display) -> Case {
        Case { situation: situation.to_string(), harm: harm.to_string() }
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
        let Case { situation, harm } = self;
        panic!("{situation}\nyours:    {yours}\nexpected: {expected}\nharm:     {harm}")
    }
}
