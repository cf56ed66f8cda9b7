//! The steps of a hunt in which clients read and write keys.

use crate::{Client, element};
use hunt::scenario::{KeyOperation, Number, Scenario, Step, Times};
use std::collections::BTreeSet;

/// Turns steps into the work of clients. Every write has its own value, so the history shows which
/// write each read has seen.
#[derive(Default)]
pub struct KeySteps {
    used_keys: BTreeSet<u32>,
    operation_count: usize,
    uses_letters: bool,
    write_count: usize,
}

impl KeySteps {
    /// Chooses the kind of values that this scenario asks for.
    pub fn of(scenario: &Scenario) -> KeySteps {
        let uses_letters = scenario.steps.contains(&Step::Letters {});
        KeySteps { uses_letters, ..KeySteps::default() }
    }

    /// Returns the work of one step, for the client with this number.
    pub fn work(
        &mut self,
        number: usize,
        operation: KeyOperation,
        Number(key): Number,
        Times(times): Times,
    ) -> impl FnOnce(&mut Client) + Send + use<> {
        self.used_keys.insert(key);
        let key = key.to_string();
        let values: Vec<String> = (0..times).map(|_| self.next_value(number, operation)).collect();
        move |client| {
            for value in values {
                match operation {
                    KeyOperation::Get => drop(client.get(&key)),
                    KeyOperation::Put => client.put(&key, &value),
                    KeyOperation::Append => client.append(&key, &value),
                }
            }
        }
    }

    fn next_value(&mut self, client: usize, operation: KeyOperation) -> String {
        let value = match self.uses_letters {
            true => letter(self.write_count),
            false => element(client, self.operation_count),
        };
        self.operation_count += 1;
        self.write_count += usize::from(operation != KeyOperation::Get);
        value
    }

    /// Returns work that reads every key that has been used, and at least one.
    pub fn read_all(&self) -> impl FnOnce(&mut Client) + Send + use<> {
        let keys = &self.used_keys | &BTreeSet::from([0]);
        move |client| keys.iter().for_each(|key| drop(client.get(&key.to_string())))
    }
}

/// Returns "a" to "z", then "A1." to "Z1.", and so on. No value contains another, so a report can
/// tell which writes a key's value consists of.
fn letter(number: usize) -> String {
    let letter = char::from(b'a' + (number % 26) as u8);
    match number / 26 {
        0 => letter.to_string(),
        round => format!("{}{round}.", letter.to_ascii_uppercase()),
    }
}

#[test]
fn only_a_scenario_that_asks_for_letters_gets_them() {
    for (uses_letters, expected) in [(true, ["a", "b"]), (false, ["x 1 1 y", "x 2 2 y"])] {
        let mut steps = KeySteps { uses_letters, ..KeySteps::default() };
        steps.next_value(1, KeyOperation::Get);
        assert_eq!([1, 2].map(|client| steps.next_value(client, KeyOperation::Put)), expected);
    }
}

#[test]
fn each_letter_occurs_once_among_all_values() {
    let all: String = (0..300).map(letter).collect();
    assert!((0..300).all(|number| all.matches(&letter(number)).count() == 1));
}
