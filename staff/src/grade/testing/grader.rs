//! Grades submissions one by one, or several at a time: has each tested, unless its saved grade is
//! still valid, and saves the grade.

use crate::grade::copies::fingerprint::hash_of;
use crate::grade::policy::Policy;
use crate::grade::print_notice;
use crate::grade::results::corrections::Corrections;
use crate::grade::results::saved_grades;
use crate::grade::results::sheet::{Grade, NoResults, PartGrade, Replaced};
use crate::grade::rules::GradingRules;
use crate::grade::students::rows::{Row, Work};
use crate::grade::testing::evidence::Evidence;
use crate::grade::testing::records;
use crate::grade::testing::tester::{Setup, Tester, folder_of_worker};
use crate::grade::uploads::class::Student;
use crate::grade::uploads::origin::Origin;
use crate::grade::uploads::submission::SubmissionError;
use crate::parallel;
use crate::results::Results;
use crate::work_tree::WorkTree;
use course::{Part, Result, Run, RunShare, RunVerdict, format_points};
use handout::tree::Tree;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

pub(crate) struct Grader<'g> {
    setup: Setup<'g>,
    output_folder: &'g Path,
    corrections: &'g Corrections,
    /// Whether a submission is tested even if its saved grade is valid.
    is_forced: bool,
    /// Set if this is one of several jobs, which may share the clone.
    share: Option<RunShare>,
    /// The tester of worker 0, which compiles the kit for all workers when a submission needs it.
    /// If the kit does not build, it is not tried again.
    first_tester: OnceLock<Result<Tester<'g>>>,
}

/// Tests one submission after the other, in its own folder.
struct Worker<'g> {
    number: usize,
    /// `None` for worker 0, and until a submission needs it.
    tester: Option<Result<Tester<'g>>>,
}

/// What became of one student's submission.
pub(crate) struct Graded {
    /// The grade, including the parts that earlier commands graded.
    pub grade: Grade,
    /// Whether each part of this command has points, and the grade was saved.
    pub is_done: bool,
    /// The copies of files that were in the way.
    pub copies: Vec<PathBuf>,
    /// How many runs a busy machine has disturbed. Those of a team count for its first member.
    pub disturbed_runs: usize,
}

impl<'g> Grader<'g> {
    pub(crate) fn new(
        setup: Setup<'g>,
        output_folder: &'g Path,
        corrections: &'g Corrections,
        is_forced: bool,
        share: Option<RunShare>,
    ) -> Grader<'g> {
        Grader {
            setup,
            output_folder,
            corrections,
            is_forced,
            share,
            first_tester: OnceLock::new(),
        }
    }

    /// Grades all submissions of this command's share, `jobs` at a time.
    pub(crate) fn grade_all(&self, works: &[Work], jobs: usize) -> Vec<Graded> {
        let mut all = Vec::from_iter(works);
        if let Some(RunShare { number, of }) = self.share {
            // Each job must see the same order, however its shell has sorted the uploads.
            all.sort_by_key(|work| &work.handed_in.name);
            all = all.into_iter().skip(number as usize - 1).step_by(of as usize).collect();
        }
        let workers = (0..jobs).map(|number| Worker { number, tester: None });
        let graded = parallel::map_with(all, workers, |worker, work| {
            let tested = self.grade_work(work, worker);
            let latest = self.with_uploads_and_policy(tested, &work.handed_in);
            let mut graded = Vec::from_iter(work.rows.iter().map(|row| self.save(row, &latest)));
            if let Some(first) = graded.first_mut() {
                first.disturbed_runs = latest.disturbed_runs;
            }
            graded
        });
        // Otherwise, each job would leave gigabytes behind.
        for number in (0..jobs).filter(|_| self.share.is_some()) {
            remove_builds(&folder_of_worker(self.share, number));
        }
        graded.into_iter().flatten().collect()
    }

    fn earlier_grade(&self, row: &Row) -> Option<Grade> {
        Some(saved_grades::load_grade(&self.output_folder.join(&row.name)).ok()?.as_tested())
    }

    fn with_uploads_and_policy(&self, mut grade: Grade, student: &Student) -> Grade {
        let Setup { course, rules, .. } = self.setup;
        for (graded, part) in grade.parts.iter_mut().zip(rules.graded_parts(course)) {
            let mut upload = Origin::of_part(part, &student.deliveries);
            if let Some(time) = student.time {
                upload.time = Some(time.format("%F %T %:z").to_string());
                upload.late = rules.deadline.map(|it| time.timestamp() > it.timestamp());
            }
            graded.upload = Some(upload);
            graded.policy = Some(Policy::of(rules, part));
        }
        grade
    }

    fn save(&self, row: &Row, latest: &Grade) -> Graded {
        let Row { name, student } = row.clone();
        let latest = Grade { name, student, ..latest.clone() };
        let grade = latest.merged_with(self.earlier_grade(row).as_ref(), self.setup.course);
        let grade = self.corrections.apply(&grade);
        let latest = self.corrections.apply(&latest);
        println!("{}", summary_line(&latest, &grade));
        let saved = saved_grades::save_grade(&self.output_folder.join(&row.name), &latest, &grade);
        if let Err(problem) = &saved {
            eprintln!("error: {problem}");
        }
        let is_done = latest.score.is_some() && saved.is_ok();
        Graded { grade, is_done, copies: saved.unwrap_or_default(), disturbed_runs: 0 }
    }

    /// Returns the grade for the parts of this command. A team is tested once.
    fn grade_work(&self, Work { handed_in, rows }: &Work, worker: &mut Worker<'g>) -> Grade {
        let Setup { course, rules, .. } = self.setup;
        let not_run = |reason| Grade::not_run(&handed_in.name, course, rules, reason);
        let submission = match handed_in.submission() {
            Ok(submission) => submission,
            Err(SubmissionError::NoSolution(why)) => return not_run(NoResults::Refused(why)),
            Err(SubmissionError::NeedsReview(why)) => return not_run(NoResults::NeedsReview(why)),
        };
        let key = input_hash(&self.setup, &submission.sources);
        let parts = rules.graded_parts(course);
        let is_unusable = |part: &&Part| submission.unusable.contains_key(part.student_crate());
        let is_incomplete = submission.unread.is_some() || parts.iter().any(is_unusable);
        let valid = rows.iter().map(|row| self.earlier_grade(row)?.valid_for(&key, &parts));
        let valid = valid.reduce(Option::and).flatten();
        if let Some(grade) = valid.filter(|_| !is_incomplete && !self.is_forced) {
            return grade;
        }
        let found = match self.tester_of(worker).and_then(|tester| tester.test(&submission)) {
            Ok(found) => found,
            Err(why) => return not_run(NoResults::NotGraded(why.message)),
        };
        let of_part = |part: &Part| &found[rules.results_key(part)];
        let mut grade = Grade::new(&handed_in.name, course, rules, of_part).with_key(&key);
        let evidence = Evidence::new(&self.setup, &submission.sources, &found);
        for Row { name, .. } in rows {
            grade.name.clone_from(name);
            records::save(&mut grade, &found, self.output_folder, rules.records);
            if let Err(why) = evidence.save(self.output_folder, &grade) {
                let what = format!("the failed runs of {name} could not be saved for an appeal");
                print_notice(format!("{what}: {why}"));
            }
        }
        let runs = found.values().flatten().flatten().flat_map(Results::all);
        let is_doubtful =
            |run: &Run| run.verdict == RunVerdict::Undecided && run.lateness.is_some();
        let disturbed_runs = runs.filter(|(_, run)| run.again || is_doubtful(run)).count();
        Grade { disturbed_runs, ..grade }
    }

    fn tester_of<'w>(&'w self, worker: &'w mut Worker<'g>) -> Result<&'w Tester<'g>> {
        let first = self.first_tester.get_or_init(|| {
            eprintln!(
                "Compiling the kit. This takes a few minutes, but only the first time. After that, \
                 each submission gets one line."
            );
            let kit = Tester::new(self.setup, &folder_of_worker(None, 0), None)?;
            if self.share.is_none() {
                return Ok(kit);
            }
            // The next job is waiting for the folder of the kit.
            Tester::new(self.setup, &folder_of_worker(self.share, 0), Some(&kit))?.with_own_kit()
        });
        let first = first.as_ref().map_err(Clone::clone)?;
        if worker.number == 0 {
            return Ok(first);
        }
        let folder = folder_of_worker(self.share, worker.number);
        let new = || Tester::new(self.setup, &folder, Some(first));
        worker.tester.get_or_insert_with(new).as_ref().map_err(Clone::clone)
    }
}

/// Whatever stays is replaced by the next job with this share.
fn remove_builds(folder: &Path) {
    if let Ok(work_tree) = WorkTree::in_folder(folder) {
        let _ = work_tree.remove_builds();
    }
}

/// Returns a hash of everything that a grade depends on.
fn input_hash(setup: &Setup, sources: &Tree) -> String {
    let rules = format!("{:?}", GradingRules { deadline: None, ..setup.rules.clone() });
    format!("{:016x}", hash_of((sources, setup.kit_hash, rules, &setup.limits.variables)))
}

/// Describes the parts of this command, and then those of `whole` that it keeps.
fn summary_line(latest: &Grade, whole: &Grade) -> String {
    let Grade { name, score, possible, parts, reason, .. } = latest;
    let is_latest = |part: &&PartGrade| parts.iter().any(|latest| latest.part == part.part);
    let (graded, kept): (Vec<&PartGrade>, _) = whole.parts.iter().partition(is_latest);
    let with_reason = |part: &&PartGrade| match &part.reason {
        Some(reason) => format!("{} ({reason})", part_summary(part)),
        None => part_summary(part),
    };
    let list = |parts: &[&PartGrade]| Vec::from_iter(parts.iter().map(with_reason)).join(", ");
    let mut line = format!("{name}  ");
    if let Some(score) = score {
        line += &format!("{} of {}  ", format_points(*score), format_points(*possible));
    }
    let common = reason.clone().or_else(|| latest.common_reason());
    let has_history = |part: &&PartGrade| {
        part.upload.as_ref().is_some_and(Origin::is_late) || earlier_points(part).is_some()
    };
    line += &match common {
        Some(reason) if graded.iter().any(has_history) => {
            let parts = Vec::from_iter(graded.iter().map(|part| part_summary(part)));
            format!("{}: {reason}", parts.join(", "))
        }
        Some(reason) => reason,
        None => list(&graded),
    };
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
    if part.upload.as_ref().is_some_and(Origin::is_late) {
        text += " late";
    }
    if let Some(Replaced { upload, .. }) = &part.replaced
        && upload.is_late()
        && part.upload.as_ref().is_some_and(|it| !it.is_late())
    {
        text += " instead of the late upload";
    }
    if let Some(tested) = part.corrected.and_then(|corrected| corrected.from) {
        text += &format!(" corrected from {}", format_points(tested));
    }
    if let Some(earlier) = earlier_points(part) {
        text += &format!(" (was {})", format_points(earlier));
    }
    text
}

fn earlier_points(part: &PartGrade) -> Option<f64> {
    part.earlier_score.filter(|score| Some(*score) != part.score)
}

#[test]
fn the_limits_are_part_of_the_key() {
    use crate::grade::testing::limits::TestLimits;
    use crate::work_tree::Profile;
    let course = crate::sample::course();
    let rules = GradingRules::default();
    let tree = Tree::new();
    let key = |memory: &str| {
        let variable = |name: &str| (name == "LAB_MEMORY_MIB").then(|| memory.into());
        let limits = TestLimits::read(&rules, variable).expect("valid limits");
        input_hash(
            &Setup {
                course: &course,
                rules: &rules,
                limits: &limits,
                handout: &tree,
                kit_hash: "",
                profile: Profile::Optimized,
                confinement: crate::isolation::Confinement::None,
            },
            &tree,
        )
    };
    assert_eq!(key("1"), key("1"));
    assert!(key("1") != key("2") && key("1") != key(""));
}
