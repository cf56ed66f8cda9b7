//! Identifies the code and the scenario that a kept run is of, so that an older run is never shown
//! as a current one.

use crate::learner::own_code::code_of;
use crate::run::select::SelectedTest;
use course::{Course, MAKE, SortedMap, Test};
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::Path;

/// Its lines are the name of the test, and the hashes of its code and of its scenario.
pub(crate) const FILE: &str = "origin.txt";

/// How a kept run relates to the tree as it is now.
pub(crate) struct Origin<'c> {
    pub test: &'c Test,
    pub has_same_code: bool,
    pub has_same_scenario: bool,
}

impl<'c> Origin<'c> {
    /// Returns `None` for a run of an earlier release, or of a test that is gone.
    pub(crate) fn read(course: &'c Course, folder: &Path) -> Option<Origin<'c>> {
        let text = fs::read_to_string(folder.join(FILE)).ok()?;
        let mut lines = text.lines();
        let (part, test) = course.test(lines.next()?)?;
        let has_same_code = lines.next()? == code_of(part);
        Some(Origin { test, has_same_code, has_same_scenario: lines.next()? == scenario_of(test) })
    }

    pub(crate) fn current(test: &'c Test) -> Origin<'c> {
        Origin { test, has_same_code: true, has_same_scenario: true }
    }

    /// Says what has changed since the run, if anything has.
    pub(crate) fn warning(&self) -> Option<String> {
        let what = match (self.has_same_code, self.has_same_scenario) {
            (true, true) => return None,
            (true, false) => "an older version of the scenario",
            (false, _) => "older code",
        };
        let again = format!("{MAKE} replay TEST={}{}", self.test.name, course::edition().setting());
        Some(format!("This run is from {what}; {again} runs it again"))
    }
}

/// Returns the text of the file for each of these tests.
pub(crate) fn texts(tests: &[SelectedTest]) -> SortedMap<String, String> {
    let mut texts = SortedMap::new();
    for of_package in tests.chunk_by(|one, next| one.part.package == next.part.package) {
        let code = code_of(of_package[0].part);
        for SelectedTest { test, .. } in of_package {
            let text = format!("{}\n{code}\n{}\n", test.name, scenario_of(test));
            texts.insert(test.name.clone(), text);
        }
    }
    texts
}

fn scenario_of(test: &Test) -> String {
    let mut hasher = DefaultHasher::new();
    test.scenario.as_ref().and_then(|file| fs::read(file).ok()).hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}
