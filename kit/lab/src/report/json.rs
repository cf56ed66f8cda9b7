//! Writes the results as a JSON document for other programs.

use crate::commands::second_look::TakenLook;
use crate::learner::grading::WarningJson;
use crate::learner::look::{Finding, UnclearRun};
use crate::report::facts::missing_facts;
use crate::report::reached::PartCoverage;
use crate::run::results::{Results, Score, TestResults, group_by_cause};
use course::{Exit, ReferenceCoverage, Run, RunVerdict, sorted, version};
use serde::Serialize;
use std::cmp::{Ordering, Reverse};
use std::collections::BTreeSet;

/// Increases when a field is renamed, removed or changes its meaning. New fields do not change it.
const FORMAT_VERSION: u32 = 1;

#[derive(Debug, Serialize)]
pub(crate) struct TestReportJson<'r> {
    version: u32,
    kit_version: String,
    exit_code: u8,
    ended: &'static str,
    jobs: usize,
    mode: String,
    runs: u32,
    wall_seconds: f64,
    cpu_seconds: f64,
    peak_memory_bytes: u64,
    total: Score,
    /// What grading would refuse or ignore. It is empty outside a class's handout.
    grading_warnings: Vec<WarningJson>,
    /// The facts without which some rules were not checked.
    missing_facts: BTreeSet<String>,
    parts: Vec<PartJson<'r>>,
    tests: Vec<TestJson<'r>>,
    /// One per part that has had a look. Only the last one can have failed.
    second_look: Vec<LookJson<'r>>,
}

#[derive(Debug, Serialize)]
struct LookJson<'r> {
    part: &'r str,
    ended: &'static str,
    finding: Option<&'r Finding>,
    without_result: &'r [UnclearRun],
}

#[derive(Debug, Serialize)]
struct PartJson<'r> {
    part: &'r str,
    title: &'r str,
    #[serde(flatten)]
    score: Score,
    /// Present only for many simulated seeds.
    #[serde(skip_serializing_if = "Option::is_none")]
    reached: Option<PartCoverage>,
}

#[derive(Debug, Serialize)]
struct TestJson<'r> {
    name: &'r str,
    part: &'r str,
    title: &'r str,
    verdict: &'static str,
    points: u32,
    points_possible: u32,
    /// Present only for a simulated test.
    #[serde(skip_serializing_if = "Option::is_none")]
    simulated: Option<SimulationJson<'r>>,
    /// Present only for the grader.
    #[serde(skip_serializing_if = "Option::is_none")]
    report: Option<String>,
    /// The position in `runs` of the run that the report describes.
    #[serde(skip_serializing_if = "Option::is_none")]
    reported_run: Option<usize>,
    runs: &'r [Run],
}

#[derive(Debug, Serialize)]
struct SimulationJson<'r> {
    virtual_seconds: Option<f64>,
    /// The median of the scheduling points of these runs. course.toml records this number for each
    /// test.
    scheduling_points: Option<u64>,
    cpu_seconds: f64,
    failures: Vec<FailureGroupJson<'r>>,
}

#[derive(Debug, Serialize)]
struct FailureGroupJson<'r> {
    verdict: RunVerdict,
    what: Option<&'r str>,
    count: usize,
    first_seed: u64,
}

impl<'r> TestReportJson<'r> {
    /// Describes an invocation that ends with `exit`.
    pub(crate) fn new(results: &'r Results, jobs: usize, exit: Exit) -> TestReportJson<'r> {
        let tests = results.tests.iter();
        TestReportJson {
            version: FORMAT_VERSION,
            kit_version: version(),
            exit_code: exit.code(),
            ended: exit.name(),
            jobs,
            mode: results.modes()[0].to_string(),
            runs: results.runs_per_test(),
            wall_seconds: results.began.elapsed().as_secs_f64(),
            cpu_seconds: results.cpu().as_secs_f64(),
            peak_memory_bytes: results.peak_memory().map_or(0, |(_, bytes)| bytes),
            total: results.total_score(),
            grading_warnings: Vec::new(),
            missing_facts: missing_facts(results).iter().map(ToString::to_string).collect(),
            parts: PartJson::all(results),
            tests: tests.map(|test| TestJson::new(test, results.runs_per_test())).collect(),
            second_look: Vec::new(),
        }
    }

    pub(crate) fn with_warnings(self, findings: &[sources::Finding]) -> TestReportJson<'r> {
        TestReportJson {
            grading_warnings: findings.iter().map(WarningJson::from).collect(),
            ..self
        }
    }

    pub(crate) fn with_looks(self, looks: &'r [TakenLook]) -> TestReportJson<'r> {
        let describe = |taken: &'r TakenLook| {
            let look = taken.result.as_ref().ok();
            LookJson {
                part: &taken.part.name,
                ended: taken.exit().name(),
                finding: look.and_then(|look| look.finding.as_ref()),
                without_result: look.map_or(&[], |look| &look.without_result),
            }
        };
        TestReportJson { second_look: looks.iter().map(describe).collect(), ..self }
    }

    /// Adds the reports of failures, which are in the order of the tests.
    pub(crate) fn with_reports(
        mut self,
        reports: Vec<Option<(String, usize)>>,
    ) -> TestReportJson<'r> {
        for (test, report) in self.tests.iter_mut().zip(reports) {
            (test.report, test.reported_run) = report.unzip();
        }
        self
    }
}

impl<'r> PartJson<'r> {
    fn all(results: &'r Results) -> Vec<PartJson<'r>> {
        let reference = results.has_many_seeds().then(ReferenceCoverage::load);
        let parts = results.parts().map(|(part, tests)| PartJson {
            part: &part.name,
            title: &part.title,
            score: results.score_of(tests),
            reached: reference.as_ref().and_then(|it| PartCoverage::of(tests, it)),
        });
        parts.collect()
    }
}

impl<'r> TestJson<'r> {
    fn new(results: &'r TestResults, expected: u32) -> TestJson<'r> {
        let selected = results.selected();
        let (verdict, points_possible) = (results.verdict(expected), selected.test.points);
        TestJson {
            name: &selected.test.name,
            part: &selected.part.name,
            title: &selected.test.title,
            // The results use other words for the verdicts on single runs.
            verdict: match verdict {
                RunVerdict::Pass => "passed",
                RunVerdict::Fail => "failed",
                RunVerdict::Stopped => "unfinished",
                other => other.as_str(),
            },
            points: if verdict == RunVerdict::Pass { points_possible } else { 0 },
            points_possible,
            simulated: results.runs.iter().any(|run| run.simulated.is_some()).then(|| {
                let passed = results.runs.iter().filter(|run| run.verdict == RunVerdict::Pass);
                let passed: Vec<_> = passed.filter_map(|run| run.simulated.as_ref()).collect();
                let seconds = passed.iter().filter_map(|it| it.virtual_seconds).collect();
                let points = passed.iter().filter_map(|it| it.points).collect();
                SimulationJson {
                    virtual_seconds: median(seconds, f64::total_cmp),
                    scheduling_points: median(points, u64::cmp),
                    cpu_seconds: results.cpu().as_secs_f64(),
                    failures: FailureGroupJson::of(results),
                }
            }),
            report: None,
            reported_run: None,
            runs: &results.runs,
        }
    }
}

impl<'r> FailureGroupJson<'r> {
    /// Returns the failures of a test, the most frequent kind first.
    fn of(test: &'r TestResults) -> Vec<FailureGroupJson<'r>> {
        let has_passed = |run: &Run| matches!(run.verdict, RunVerdict::Pass | RunVerdict::Stopped);
        let failed = test.runs.iter().filter(|run| !has_passed(run));
        let of_kind = |kind: Vec<&'r Run>| {
            let first = kind.iter().min_by_key(|run| run.seed).expect("a kind has a run");
            let (verdict, what, first_seed) = (first.verdict, first.what.as_deref(), first.seed);
            FailureGroupJson { verdict, what, count: kind.len(), first_seed }
        };
        let mut kinds: Vec<FailureGroupJson> =
            group_by_cause(failed, |run| run).into_iter().map(of_kind).collect();
        sorted::sort_by_key(&mut kinds, |failures| (Reverse(failures.count), failures.first_seed));
        kinds
    }
}

/// Returns `None` if there are no values.
fn median<T: Copy>(mut values: Vec<T>, order: impl Fn(&T, &T) -> Ordering) -> Option<T> {
    sorted::sort_by(&mut values, order);
    values.get(values.len() / 2).copied()
}
