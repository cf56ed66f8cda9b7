//! Grades submissions one by one, or several at a time: has each tested, unless its saved grade is
//! still valid, and saves the grade.

use crate::grade::class::Student;
use crate::grade::formats::format_points;
use crate::grade::records;
use crate::grade::saved_grades;
use crate::grade::sheet::{Grade, NoResults, PartGrade};
use crate::grade::submission::{Submission, SubmissionError};
use crate::grade::tester::{Setup, Tester, results_key};
use crate::parallel;
use crate::work_tree::target_directory;
use course::{Part, version};
use handout::tree::Tree;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

struct Grader<'g> {
    setup: Setup<'g>,
    output_folder: &'g Path,
    /// The tester of worker 0, which compiles the kit for all workers when a submission needs it.
    /// If the kit does not build, it is not tried again.
    first_tester: OnceLock<Result<Tester<'g>, String>>,
}

/// Tests one submission after the other, in its own folder.
struct Worker<'g> {
    number: usize,
    /// `None` for worker 0, and until a submission needs it.
    tester: Option<Result<Tester<'g>, String>>,
}

/// What became of one student's submission.
pub struct Graded {
    /// The grade, including the parts that earlier commands graded.
    pub grade: Grade,
    /// Whether each part of this command has points, and the grade was saved.
    pub is_done: bool,
    /// The copies of files that were in the way.
    pub copies: Vec<PathBuf>,
}

/// Grades all submissions, `jobs` at a time.
pub fn grade_all(
    setup: Setup,
    output_folder: &Path,
    all: Vec<Student>,
    jobs: usize,
) -> Vec<Graded> {
    let grader = Grader { setup, output_folder, first_tester: OnceLock::new() };
    let workers = (0..jobs).map(|number| Worker { number, tester: None });
    parallel::map_with(all, workers, |worker, student| grader.grade_and_save(&student, worker))
}

impl<'g> Grader<'g> {
    fn grade_and_save(&self, student: &Student, worker: &mut Worker<'g>) -> Graded {
        let place = self.output_folder.join(&student.name);
        let earlier = saved_grades::load_grade(&place).ok();
        let latest = self.grade_student(student, earlier.as_ref(), worker);
        let grade = latest.merged_with(earlier.as_ref(), self.setup.course);
        println!("{}", summary_line(&latest, &grade));
        let saved = saved_grades::save_grade(&place, &latest, &grade);
        if let Err(problem) = &saved {
            eprintln!("error: {problem}");
        }
        let is_done = latest.score.is_some() && saved.is_ok();
        Graded { grade, is_done, copies: saved.unwrap_or_default() }
    }

    /// Returns the grade for the parts of this command.
    fn grade_student(
        &self,
        Student { name, submission }: &Student,
        earlier: Option<&Grade>,
        worker: &mut Worker<'g>,
    ) -> Grade {
        let Setup { course, rules, .. } = self.setup;
        let not_run = |reason| Grade::not_run(name, course, rules, reason);
        let submission: &Submission = match submission {
            Ok(submission) => submission,
            Err(SubmissionError::NoSolution(why)) => {
                return not_run(NoResults::Refused(why.clone()));
            }
            Err(SubmissionError::NeedsReview(why)) => {
                return Grade { needs_review: true, ..not_run(NoResults::NotGraded(why.clone())) };
            }
        };
        let key = input_hash(&self.setup, &submission.sources);
        let parts = rules.graded_parts(course);
        let is_unusable = |part: &&Part| submission.unusable.contains_key(part.student_crate());
        let is_incomplete = submission.unread.is_some() || parts.iter().any(is_unusable);
        let valid = earlier.and_then(|grade| grade.valid_for(&key, &parts));
        if let Some(grade) = valid.filter(|_| !is_incomplete) {
            return Grade { name: name.clone(), ..grade };
        }
        match self.tester_of(worker).and_then(|tester| tester.test(submission)) {
            Ok(found) => {
                let of_part = |part: &Part| &found[results_key(part)];
                let mut grade = Grade::new(name, course, rules, of_part).with_key(&key);
                records::save(&mut grade, &found, self.output_folder, rules.records);
                Grade { needs_review: grade.score.is_none() && is_incomplete, ..grade }
            }
            Err(why) => not_run(NoResults::NotGraded(why)),
        }
    }

    fn tester_of<'w>(&'w self, worker: &'w mut Worker<'g>) -> Result<&'w Tester<'g>, String> {
        let folder = |number| target_directory().join(format!("course/grade-{number}"));
        let first = self.first_tester.get_or_init(|| {
            eprintln!(
                "Compiling the kit. This may take a few minutes. After that, each submission gets \
                 one line."
            );
            Tester::new(self.setup, &folder(0), None)
        });
        let first = first.as_ref().map_err(String::clone)?;
        if worker.number == 0 {
            return Ok(first);
        }
        let new = || Tester::new(self.setup, &folder(worker.number), Some(first));
        worker.tester.get_or_insert_with(new).as_ref().map_err(String::clone)
    }
}

/// Returns a hash of everything that a grade depends on.
fn input_hash(setup: &Setup, sources: &Tree) -> String {
    let mut hasher = DefaultHasher::new();
    let rules = format!("{:?}", setup.rules);
    (sources, setup.handout, version(), rules, &setup.limits.variables).hash(&mut hasher);
    format!("{:016x}", hasher.finish())
}

/// Describes the parts of this command, and then those of `whole` that it keeps.
fn summary_line(latest: &Grade, whole: &Grade) -> String {
    let Grade { name, score, possible, parts, reason, .. } = latest;
    let is_latest = |part: &&PartGrade| parts.iter().any(|latest| latest.part == part.part);
    let (graded, kept): (Vec<&PartGrade>, _) = whole.parts.iter().partition(is_latest);
    let list = |parts: &[&PartGrade]| {
        parts.iter().map(|part| part_summary(part)).collect::<Vec<_>>().join(", ")
    };
    let mut line = format!("{name}  ");
    if let Some(score) = score {
        line += &format!("{} of {}  ", format_points(*score), format_points(*possible));
    }
    line += &reason.clone().or_else(|| latest.common_reason()).unwrap_or_else(|| list(&graded));
    if !kept.is_empty() {
        line += &format!("; kept from before: {}", list(&kept));
    }
    line
}

fn part_summary(part: &PartGrade) -> String {
    let mut text = part.part.clone();
    if let Some(score) = part.score {
        text += &format!(" {}", format_points(score));
    }
    if let Some(reason) = &part.reason {
        text += &format!(" ({reason})");
    } else if let Some(earlier) = part.earlier_score.filter(|score| Some(*score) != part.score) {
        text += &format!(" (was {})", format_points(earlier));
    }
    text
}

#[test]
fn the_limits_are_part_of_the_key() {
    use crate::grade::{limits::TestLimits, rules::GradingRules};
    let course = crate::sample::course();
    let rules = GradingRules::default();
    let tree = Tree::new();
    let key = |memory: &str| {
        let variable = |name: &str| (name == "LAB_MEMORY_MIB").then(|| memory.into());
        let limits = TestLimits::read(&rules, variable).expect("valid limits");
        input_hash(
            &Setup { course: &course, rules: &rules, limits: &limits, handout: &tree },
            &tree,
        )
    };
    assert_eq!(key("1"), key("1"));
    assert!(key("1") != key("2") && key("1") != key(""));
}
