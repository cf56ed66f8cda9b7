//! The steps in which a learner builds a part of the guided handout. The part's page has the words
//! of each step, under the same number.

use crate::{Part, edition, stored};
use serde::Deserialize;

/// A row `[[part.step]]`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct StepRow {
    /// The number, from 1.
    pub number: usize,
    /// The places of the step's tasks: `State::tick`, `Sent`, or `timing.rs` for a whole file.
    pub tasks: Vec<String>,
    /// The graded tests that must pass before the step is done.
    pub tests: Vec<String>,
    /// The step's unit tests that ask for more than a correct solution must do, without the `step_`
    /// and the number. The watch and a finish require them, but they never fail `make test`.
    pub strict: Vec<String>,
    /// In an older table: the numbers of the page's hints that help with the step.
    pub hints: Vec<usize>,
}

impl StepRow {
    /// Whether [`StepRow::strict`] lists the unit test with this path.
    pub fn is_strict(&self, test: &str) -> bool {
        self.strict.iter().any(|name| test.ends_with(&format!("::step_{}_{name}", self.number)))
    }

    /// Returns the step of a task: the first one that lists the most specific of the task's names.
    pub fn of_task<'s>(steps: &'s [StepRow], names: &[String]) -> Option<&'s StepRow> {
        names.iter().find_map(|name| steps.iter().find(|step| step.tasks.contains(name)))
    }
}

impl Part {
    /// If the table says nothing about steps, they are read from the part's page.
    pub fn steps(&self) -> Vec<StepRow> {
        self.step_rows.clone().unwrap_or_else(|| {
            let page = edition().page_of(self, "docs").map(|path| edition().read_page(&path));
            let page = page.transpose().inspect_err(|why| eprintln!("NOTICE: {why}"));
            stored::steps_on(&page.ok().flatten().unwrap_or_default())
        })
    }

    pub(crate) fn check_steps(&self) -> Result<(), String> {
        for (step, number) in self.step_rows.iter().flatten().zip(1..) {
            if step.number != number {
                return Err(format!("step {number} of {} needs `number = {number}`", self.name));
            }
            let is_unknown = |name: &&String| self.tests.iter().all(|test| test.name != **name);
            if let Some(test) = step.tests.iter().find(is_unknown) {
                return Err(format!(
                    "step {number} names {test}, but {} lacks that test",
                    self.name
                ));
            }
        }
        Ok(())
    }
}

#[test]
fn steps_are_numbered_in_order_and_name_tests_of_their_part() {
    let check = |number, test: &str| {
        let step = StepRow { number, tests: vec![test.into()], ..StepRow::default() };
        Part { step_rows: Some(vec![step]), ..crate::Course::load().first_part().clone() }
            .check_steps()
    };
    assert_eq!(check(1, "re_election_2a"), Ok(()));
    assert_eq!(check(2, "re_election_2a").unwrap_err(), "step 1 of 2A needs `number = 1`");
    assert_eq!(
        check(1, "rejoin_2b").unwrap_err(),
        "step 1 names rejoin_2b, but 2A lacks that test"
    );
}
