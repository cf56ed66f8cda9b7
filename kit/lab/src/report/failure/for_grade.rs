//! The report of a failure as a grade contains it: without the seed, the files and the commands,
//! which belong to the grader's machine, and without the events, which list a test's steps.

use super::{Explanation, Failure};
use crate::report::screen::Screen;
use explain::Kind;

/// No line is wrapped, so that the grader finds each seed and path in one piece.
const WIDTH: usize = 4000;

impl Failure<'_> {
    pub fn report_for_grade(&self) -> String {
        let mut explanation = Explanation::of(self.run, WIDTH);
        // These rows would retell the steps of a scenario, which are as secret as its seed.
        if self.selected.part.is_hunt() || self.selected.test.scenario.is_some() {
            let findings = explanation.findings.iter_mut();
            for finding in findings.filter(|finding| finding.kind != Kind::Wrong) {
                finding.details.clear();
            }
        }
        self.conclusion(&explanation, WIDTH).fitted(Screen::new(WIDTH, None))
    }
}
