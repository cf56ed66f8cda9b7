//! Repeats one failed run of a submission, with the whole report that grading leaves out.

use super::Tester;
use crate::grade::testing::evidence::FailedRun;
use course::{Mode, Result, Run, about};
use handout::tree::Tree;
use std::fs;
use std::path::Path;
use std::slice;

impl Tester<'_> {
    /// Returns the new run, and the runner's report.
    pub(crate) fn replay(
        &self,
        sources: &Tree,
        run: &FailedRun,
        record: Option<&Path>,
    ) -> Result<(Run, String)> {
        self.install(sources)?;
        let seed = format!("SEED={}", run.seed);
        let mut words = match (record, run.mode) {
            (Some(record), _) => {
                // The sandbox does not see the folder of the grades.
                let copy = self.work_tree.build.join("appeal.bin");
                fs::copy(record, &copy).map_err(about(record))?;
                vec!["replay".into(), format!("RECORD={}", copy.display())]
            }
            (None, Mode::Sim) => vec!["replay".into(), seed],
            (None, Mode::Os) => vec!["test".into(), seed],
            (None, Mode::Process) => vec!["test".into(), seed, "MODE=process".into()],
        };
        words.push(self.build_setting());
        let is_hunt = self.setup.rules.graded_parts(self.setup.course)[0].is_hunt();
        if is_hunt && !self.setup.rules.lone_servers {
            words.push("ALONE=off".into());
        }
        words.extend(self.setup.rules.facts.word().map(|word| format!("RULES={word}")));
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let mut variables = vec![("LAB_GRADING", "appeal".into())];
        variables.extend(self.setup.limits.variables.clone());
        let tests = slice::from_ref(&run.test);
        let (mut results, output) = self.work_tree.make_tests_output(&words, tests, &variables)?;
        results.edit_texts(|text| self.paths.hide(text));
        let text = |bytes| String::from_utf8_lossy(bytes).trim_end().to_owned();
        match results.runs(&run.test).first() {
            Some(again) => Ok((again.clone(), text(&output.stdout))),
            None => Err(format!("the run could not be repeated:\n{}", text(&output.stderr)).into()),
        }
    }
}
