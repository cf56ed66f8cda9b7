//! The report of a failure as a grade contains it: without the seed, the files and the commands,
//! which belong to the grader's machine, and without the events, which list a test's steps.

use super::lines::Form;
use super::{Explanation, Failure, own_protocol};
use explain::Kind;

/// No line is wrapped, so that the grader finds each seed and path in one piece.
const WIDTH: usize = 4000;

/// A solution may have any number of threads, and a panic any number of lines.
const MAX_LINES: usize = 60;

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
        let form = Form { width: WIDTH, is_screen: false };
        let whole = self.conclusion(&explanation, form).whole();
        let mut report: String = whole.split_inclusive('\n').take(MAX_LINES).collect();
        report.extend(own_protocol::row(&self.run.failure_cause(), form));
        report
    }
}
