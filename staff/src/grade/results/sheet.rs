//! The grade of a submission: points for the parts and their tests, and the reasons for lost
//! points.

mod merge;
mod unknown;

use crate::grade::policy::Policy;
use crate::grade::rules::{GradingRules, ScoringUnit};
use crate::grade::sanitize::{self, escape_control_characters, mask_seeds};
use crate::grade::students::people::Person;
use crate::grade::uploads::origin::Origin;
use crate::results::{Results, has_passed};
use course::{Course, Part, Test};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use unknown::why_unknown;

/// The reason of a part that has points only because of a correction.
pub(crate) const NO_UPLOAD: &str = "no upload";

#[derive(Debug, Default, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Grade {
    /// The name of the row, and of its folder.
    pub name: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub student: Option<Person>,
    /// The key of the parts that were graded last.
    pub key: String,
    /// `None` if the points of a part are unknown.
    pub score: Option<f64>,
    /// The points of a perfect solution.
    pub possible: f64,
    /// Why the submission was not run, if it was not.
    pub reason: Option<String>,
    pub parts: Vec<PartGrade>,
    /// Whether the submission could not be graded only because of the form of the upload.
    #[serde(skip)]
    pub needs_review: bool,
    /// How many of this command's runs a busy machine has disturbed.
    #[serde(skip)]
    pub disturbed_runs: usize,
}

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct PartGrade {
    pub part: String,
    pub title: String,
    /// A hash of everything that the points depend on. The same key means the same points.
    #[serde(default)]
    pub key: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub policy: Option<Policy>,
    /// `None` if the part could not be graded.
    pub score: Option<f64>,
    /// The points that this part had before it was graded with another key.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub earlier_score: Option<f64>,
    /// The points of a perfect solution.
    pub possible: f64,
    pub reason: Option<String>,
    /// The compiler's errors, if they are the reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub compiler_output: Option<String>,
    pub tests: Vec<TestGrade>,
    /// `None` in the grades of releases before 2026.8.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub upload: Option<Origin>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaced: Option<Replaced>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub corrected: Option<Corrected>,
}

/// The result of a punctual upload that a late one has replaced, or the reverse.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Replaced {
    pub upload: Origin,
    pub score: Option<f64>,
}

/// Marks a score that the staff have changed.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct Corrected {
    /// The points that the tests gave.
    pub from: Option<f64>,
}

/// The grade for a test. If the part counts as a whole, this is 0 of 0 points.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct TestGrade {
    pub test: String,
    pub title: String,
    pub score: f64,
    /// The points of a perfect solution.
    pub possible: f64,
    pub passed: usize,
    pub runs: usize,
    /// The failure that the report describes, or else the first one.
    pub what: Option<String>,
    /// The runner's report of a failure.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub report: Option<String>,
    /// The record of a failure on real threads, in the student's folder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub record: Option<String>,
}

/// The results of a part's tests on real threads, in simulation or both, or the reason why the
/// tests were not run.
pub(crate) type PartResults = Result<Vec<Results>, NoResults>;

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum NoResults {
    /// The submission is at fault, and gets 0 points.
    Refused(String),
    /// Like `Refused`, with the compiler's errors.
    NotCompiled { reason: String, output: String },
    /// Nothing shows that the submission is at fault, so its points are unknown.
    NotGraded(String),
    /// Like `NotGraded`, but the cause is the form of the upload, which the student can correct.
    NeedsReview(String),
}

impl Grade {
    /// Whether the points are unknown, because the saved grade cannot be read.
    pub(crate) fn is_unreadable(&self) -> bool {
        self.parts.is_empty() && self.reason.is_some()
    }

    /// Returns the grade for the results of each part, without a key. If the tests ran both on real
    /// threads and in simulation, the lower share of passing runs counts.
    pub(crate) fn new<'f>(
        name: &str,
        course: &Course,
        rules: &GradingRules,
        found: impl Fn(&Part) -> &'f PartResults,
    ) -> Grade {
        let graded = rules.graded_parts(course);
        let of_part = |&part| {
            let pieces = rules.pieces(course, part).into_iter();
            let pieces = pieces.map(|(piece, rules)| PartGrade::new(piece, &rules, found(piece)));
            pieces.reduce(PartGrade::joined_with)
        };
        let grade = Grade::of_parts(name, graded.iter().filter_map(of_part).collect());
        let mut unknown = graded.iter().zip(&grade.parts).filter(|(_, it)| it.score.is_none());
        let needs_review = grade.score.is_none()
            && unknown.all(|(part, _)| matches!(found(part), Err(NoResults::NeedsReview(_))));
        let reason = grade.common_reason().filter(|_| grade.score.is_none());
        Grade { reason, needs_review, ..grade }
    }

    /// Returns the grade that is the sum of these parts, without a key or a reason.
    pub(crate) fn of_parts(name: &str, parts: Vec<PartGrade>) -> Grade {
        Grade {
            name: name.to_owned(),
            score: parts.iter().map(|part| part.score).sum(),
            possible: parts.iter().map(|part| part.possible).sum(),
            parts,
            ..Grade::default()
        }
    }

    /// Returns the grade of a submission that was not run, with the reason.
    pub(crate) fn not_run(
        name: &str,
        course: &Course,
        rules: &GradingRules,
        reason: NoResults,
    ) -> Grade {
        let found = Err(reason);
        let grade = Grade::new(name, course, rules, |_| &found);
        Grade { reason: grade.common_reason(), ..grade }
    }

    /// Returns the reason why no part was run, if it is the same for all of them.
    pub(crate) fn common_reason(&self) -> Option<String> {
        let first = &self.parts.first()?.reason;
        first.clone().filter(|_| self.parts.iter().all(|part| part.reason == *first))
    }

    /// Says in one line why something was not run. The line names the parts, unless the reason is
    /// the same for all.
    pub(crate) fn why_not_run(&self) -> Option<String> {
        let mut reasons: Vec<(&str, Vec<&str>)> = Vec::new();
        for part in &self.parts {
            let Some(reason) = part.reason.as_deref() else { continue };
            match reasons.last_mut().filter(|(last, _)| *last == reason) {
                Some((_, parts)) => parts.push(&part.part),
                None => reasons.push((reason, vec![&part.part])),
            }
        }
        let in_parts = |(reason, parts): &(&str, Vec<&str>)| match parts.len() == self.parts.len() {
            true => (*reason).to_owned(),
            false => format!("{}: {reason}", parts.join(" ")),
        };
        let of_parts = reasons.iter().map(in_parts).collect::<Vec<_>>().join("; ");
        self.reason.clone().or(Some(of_parts).filter(|reason| !reason.is_empty()))
    }
}

/// Returns the tests of a part that can still earn points after these results.
pub(crate) fn tests_that_can_score(
    part: &Part,
    rules: &GradingRules,
    found: &[Results],
) -> Vec<String> {
    if why_unknown(part, rules, found).is_some() {
        return Vec::new();
    }
    let score = rules.scoring_for(part);
    let is_open = |test: &&Test| {
        let share = |results: &Results| match score.each {
            ScoringUnit::Test => pass_rate(&passed_by_run(results, test), results),
            ScoringUnit::Part => part_pass_rate(part, results),
        };
        found.is_empty() || score.share_of_points(lowest_rate(found.iter().map(share))) > 0.0
    };
    part.tests.iter().filter(is_open).map(|test| test.name.clone()).collect()
}

impl PartGrade {
    /// Whether all tests ran and passed, whatever the points are.
    pub(crate) fn has_passed(&self) -> bool {
        self.reason.is_none() && self.tests.iter().all(TestGrade::has_passed)
    }

    fn new(part: &Part, rules: &GradingRules, found: &PartResults) -> PartGrade {
        let compiler_output = match found {
            Err(NoResults::NotCompiled { output, .. }) if !output.is_empty() => {
                Some(sanitize::block(output))
            }
            _ => None,
        };
        let (found, reason) = match found {
            Ok(found) => match why_unknown(part, rules, found) {
                Some(why) => return PartGrade::not_graded(part, rules, &mask_seeds(&why)),
                None => (found.as_slice(), None),
            },
            Err(NoResults::Refused(reason) | NoResults::NotCompiled { reason, .. }) => {
                (&[][..], Some(escape_control_characters(reason)))
            }
            Err(NoResults::NotGraded(why) | NoResults::NeedsReview(why)) => {
                return PartGrade::not_graded(part, rules, why);
            }
        };
        let score = rules.scoring_for(part);
        let possible = rules.points_for(part);
        let mut tests: Vec<TestGrade> =
            part.tests.iter().map(|test| TestGrade::new(part, test, rules, found)).collect();
        if score.each == ScoringUnit::Test {
            for (grade, test) in tests.iter_mut().zip(&part.tests) {
                let share = |results: &Results| pass_rate(&passed_by_run(results, test), results);
                grade.possible = possible * part.share_of(test);
                grade.score =
                    grade.possible * score.share_of_points(lowest_rate(found.iter().map(share)));
            }
        }
        let of_whole = || lowest_rate(found.iter().map(|results| part_pass_rate(part, results)));
        let sum = match score.each {
            ScoringUnit::Test => tests.iter().map(|test| test.score).sum(),
            ScoringUnit::Part => possible * score.share_of_points(of_whole()),
        };
        PartGrade {
            score: Some(sum),
            reason,
            compiler_output,
            tests,
            ..PartGrade::blank(part, rules)
        }
    }

    /// Adds further tests that count for this part. If their points are unknown, so are the part's.
    fn joined_with(mut self, other: PartGrade) -> PartGrade {
        self.possible += other.possible;
        if self.score.is_some() && other.score.is_none() {
            self.reason = other.reason;
        }
        self.score = self.score.zip(other.score).map(|(own, further)| own + further);
        self.tests.extend(other.tests);
        if self.score.is_none() {
            self.tests.clear();
        }
        self
    }

    /// The key keeps this part out of the results of another assignment.
    pub(crate) fn without_upload(part: &Part, possible: f64) -> PartGrade {
        let blank = PartGrade::blank(part, &GradingRules::default());
        PartGrade {
            key: NO_UPLOAD.to_owned(),
            possible,
            reason: Some(NO_UPLOAD.to_owned()),
            ..blank
        }
    }

    fn not_graded(part: &Part, rules: &GradingRules, why: &str) -> PartGrade {
        let reason = Some(format!("it could not be graded: {}", escape_control_characters(why)));
        PartGrade { reason, ..PartGrade::blank(part, rules) }
    }

    fn blank(part: &Part, rules: &GradingRules) -> PartGrade {
        PartGrade {
            part: part.name.clone(),
            title: part.title.clone(),
            key: String::new(),
            policy: None,
            score: None,
            earlier_score: None,
            possible: rules.points_for(part),
            reason: None,
            compiler_output: None,
            tests: Vec::new(),
            upload: None,
            replaced: None,
            corrected: None,
        }
    }
}

impl TestGrade {
    pub(crate) fn has_passed(&self) -> bool {
        self.runs > 0 && self.passed == self.runs
    }

    fn new(part: &Part, test: &Test, rules: &GradingRules, found: &[Results]) -> TestGrade {
        let mut runs = found.iter().flat_map(|results| results.runs(&test.name));
        let reported = found.iter().find_map(|results| results.report(&test.name));
        let failed = reported.map(|(_, run)| run).or_else(|| runs.find(|run| !has_passed(run)));
        let what = failed.and_then(|run| run.what.clone());
        let all: Vec<bool> =
            found.iter().flat_map(|results| passed_by_run(results, test).into_values()).collect();
        TestGrade {
            test: test.name.clone(),
            title: part.full_title(test),
            score: 0.0,
            possible: 0.0,
            passed: all.iter().filter(|passed| **passed).count(),
            runs: all.len(),
            report: reported.map(|(report, _)| sanitize::report(report)),
            record: None,
            what: what.map(|what| match rules.seeds {
                Some(_) => escape_control_characters(&mask_seeds(&what)),
                None => escape_control_characters(&what),
            }),
        }
    }
}

/// Returns whether each run of a test passed, by its number.
fn passed_by_run(results: &Results, test: &Test) -> BTreeMap<u32, bool> {
    let runs = results.runs(&test.name).iter().filter(|run| !run.again);
    runs.map(|run| (run.number, has_passed(run))).collect()
}

/// Returns the share of runs in which all tests of a part passed.
fn part_pass_rate(part: &Part, results: &Results) -> f64 {
    let each: Vec<_> = part.tests.iter().map(|test| passed_by_run(results, test)).collect();
    let passed = |run: &u32| each.iter().all(|test| test.get(run) == Some(&true));
    pass_rate(
        &each.iter().flat_map(BTreeMap::keys).map(|run| (*run, passed(run))).collect(),
        results,
    )
}

/// Returns the share of all planned runs that passed.
fn pass_rate(passes: &BTreeMap<u32, bool>, results: &Results) -> f64 {
    let passed = passes.values().filter(|passed| **passed).count();
    passed as f64 / passes.len().max(results.runs as usize).max(1) as f64
}

/// Returns the lowest share, or 0 if there are none.
fn lowest_rate(shares: impl Iterator<Item = f64>) -> f64 {
    shares.reduce(f64::min).unwrap_or(0.0)
}

#[cfg(test)]
mod tests;
