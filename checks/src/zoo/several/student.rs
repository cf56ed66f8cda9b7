//! Works as a student does: runs the tests until one fails, fixes the bug behind that failure, and
//! goes on. Experiments decide which bug that is, so no report has a part in it.

use super::Design;
use crate::zoo::explain::RUN_FOLDER;
use crate::zoo::run::run;
use course::{Error, Result, Run};
use serde::{Deserialize, Serialize};
use staff::results::has_passed;
use staff::work_tree::WorkTree;
use staff::zoo::firing::Firing;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::ops::Range;
use std::path::Path;

/// The seeds of a part's tests, those of its hunt, and those that try a bug by itself.
const SEEDS: u64 = 5;
const SCENARIOS: u64 = 150;
const SEEDS_ALONE: u64 = 20;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Failure {
    /// The name of its folder: the number of the set, and its own.
    pub name: String,
    pub test: String,
    /// The id of the check that has failed.
    pub id: String,
    /// The bugs and the habits that were on.
    pub switches: Vec<String>,
    pub causes: Vec<String>,
}

pub(super) struct Student<'s> {
    pub work_tree: &'s WorkTree,
    pub design: &'s Design,
    pub folder: &'s Path,
}

impl Student<'_> {
    pub fn fix_one_by_one(&self, set: u32, mut bugs: Vec<String>) -> Result<Vec<Failure>> {
        let parts = self.design.tests.iter();
        let hunts = parts.clone().map(|part| (format!("hunt-{part}"), SCENARIOS));
        let mut failures = Vec::new();
        for (tests, seeds) in parts.map(|part| (part.clone(), SEEDS)).chain(hunts) {
            while !bugs.is_empty()
                && let Some((test, failed)) =
                    self.failures(&bugs, &tests, 0..seeds, &["FIRST=1", "REPORTS=0"])?.first()
            {
                let name = format!("{set}.{}", failures.len() + 1);
                let folder = self.folder.join(&name).join(RUN_FOLDER);
                let logged = self.failures(&bugs, test, failed.seed..failed.seed + 1, &[])?;
                let files = logged.first().and_then(|(_, run)| run.files.as_ref());
                self.work_tree
                    .copy_out(files.ok_or(format!("{test} has kept no run"))?, &folder)?;
                let causes = self.causes(&bugs, test, failed, &folder)?;
                let switches = self.switches(&bugs);
                let Some(fixed) = causes.first() else {
                    return Err(Error::found(format!("{test} fails, but no bug has fired")));
                };
                bugs.retain(|bug| bug != fixed);
                let id = failed.failure_cause().id;
                failures.push(Failure { name, test: test.clone(), id, switches, causes });
            }
        }
        Ok(failures)
    }

    /// Returns those of the bugs that have fired which fail the test in the same way by themselves.
    /// If none does, returns those without which the seed does not fail in that way.
    fn causes(
        &self,
        bugs: &[String],
        test: &str,
        failed: &Run,
        folder: &Path,
    ) -> Result<Vec<String>> {
        let mut fired = bugs.to_vec();
        fired.retain(|bug| !Firing::of_switch(folder, bug).is_empty());
        if fired.len() <= 1 {
            return Ok(fired);
        }
        let fails_alike = |bugs: &[String], count: u64| -> Result<bool> {
            let runs =
                self.failures(bugs, test, failed.seed..failed.seed + count, &["REPORTS=0"])?;
            Ok(runs.iter().any(|(_, run)| run.cause() == failed.cause()))
        };
        let mut sufficient = Vec::new();
        let mut necessary = Vec::new();
        for bug in &fired {
            let (alone, others): (Vec<_>, Vec<_>) = bugs.iter().cloned().partition(|it| it == bug);
            if fails_alike(&alone, SEEDS_ALONE)? {
                sufficient.push(bug.clone());
            } else if !fails_alike(&others, 1)? {
                necessary.push(bug.clone());
            }
        }
        Ok([sufficient, necessary].into_iter().find(|found| !found.is_empty()).unwrap_or(fired))
    }

    /// Plays the last part's hunt without bugs, and counts the failures and departures by kind.
    pub fn alarms(&self, scenarios: u32) -> Result<BTreeMap<String, usize>> {
        let hunt = Vec::from_iter(self.design.tests.last().map(|part| format!("hunt-{part}")));
        let arguments = ["sim", &format!("SEEDS={scenarios}"), "OPTIMIZED=1", "REPORTS=0"];
        let variables = [self.variable(&[]), ("LAB_VIEWS", "required".into())];
        let results = run(self.work_tree, &arguments, &hunt, &variables)?;
        let mut counts = BTreeMap::new();
        for (_, run) in results.all().filter(|(_, run)| !has_passed(run)) {
            *counts.entry(run.what.clone().unwrap_or_default()).or_default() += 1;
        }
        Ok(counts)
    }

    fn failures(
        &self,
        bugs: &[String],
        tests: &str,
        seeds: Range<u64>,
        settings: &[&str],
    ) -> Result<Vec<(String, Run)>> {
        let seeds = format!("SEEDS={}..{}", seeds.start, seeds.end);
        let arguments = [&["sim", &seeds, "JOBS=1", "OPTIMIZED=1"], settings].concat();
        let results = run(self.work_tree, &arguments, &[tests.to_owned()], &[self.variable(bugs)])?;
        let failed = results.all().filter(|(_, run)| run.verdict.is_failure());
        Ok(failed.map(|(test, run)| (test.to_owned(), run.clone())).collect())
    }

    fn switches(&self, bugs: &[String]) -> Vec<String> {
        bugs.iter().chain(self.design.habits.keys()).cloned().collect()
    }

    fn variable(&self, bugs: &[String]) -> (&'static str, OsString) {
        ("ZOO_SWITCHES", self.switches(bugs).join(",").into())
    }
}
