//! Grades submissions one by one, or several at a time: compiles each in a clean handout, runs the
//! tests there and saves the grade.

use crate::grade::class::Student;
use crate::grade::compile_errors::{SUBMISSION_COMPILE_LIMITS, explain_compile_error, first_error};
use crate::grade::formats::format_points;
use crate::grade::rules::GradingRules;
use crate::grade::sanitize::escape_control_characters;
use crate::grade::sheet::{self, Grade, PartResults};
use crate::grade::submission::{Submission, SubmissionError};
use crate::grade::{forbidden_code, saved_grades};
use crate::handout::tree::{Tree, with_crates};
use crate::parallel;
use crate::results::Results;
use crate::work_tree::{CompileLimits, WorkTree, target_directory};
use course::{Course, Part, STUDENT_CRATES, VERSION, without_values};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::iter;
use std::path::Path;
use std::sync::Once;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

/// The limits for compiling the kit, which happens once.
const KIT_COMPILE_LIMITS: CompileLimits = CompileLimits {
    time: Duration::from_secs(3600),
    cpu_time: Duration::from_secs(3600),
    memory_mib: SUBMISSION_COMPILE_LIMITS.memory_mib,
};

/// Everything that is the same for all submissions.
pub struct Grader<'g> {
    pub course: &'g Course,
    pub rules: &'g GradingRules,
    /// The tree that submissions are compiled in.
    pub handout: &'g Tree,
    pub output_folder: &'g Path,
    /// How many submissions could not be graded, through no fault of theirs.
    pub ungraded_count: AtomicUsize,
    /// Announces the first build once, because it takes minutes.
    pub build_announcement: Once,
}

impl Grader<'_> {
    /// Grades all submissions, `jobs` at a time. Each worker reuses its own tree. Also returns how
    /// many submissions could not be graded.
    pub fn grade_all(self, all: Vec<Student>, jobs: usize) -> (Vec<Grade>, usize) {
        let workers = (0..jobs).map(|number| (number, None));
        let mut grades = parallel::map_with(all, workers, |(number, work_tree), student| {
            let grade = self.grade_student(&student, *number, work_tree);
            println!("{}", summary_line(&grade));
            grade
        });
        grades.sort_by(|one, other| one.name.cmp(&other.name));
        (grades, self.ungraded_count.into_inner())
    }

    /// Grades a submission, or returns its saved grade if nothing has changed.
    fn grade_student(
        &self,
        student: &Student,
        number: usize,
        work_tree: &mut Option<WorkTree>,
    ) -> Grade {
        let Student { name, submission } = student;
        let place = self.output_folder.join(name);
        let nothing = |reason| Grade::not_run(name, self.course, self.rules, reason);
        let cannot = |why: &str| {
            self.ungraded_count.fetch_add(1, Ordering::Relaxed);
            nothing(format!("it could not be graded: {why}"))
        };
        let grade = match submission {
            Err(SubmissionError::NoSolution(reason)) => nothing(reason.clone()),
            Err(SubmissionError::NeedsReview(why)) => cannot(why),
            Ok(submission) => {
                let key = self.input_hash(&submission.sources);
                if let Some(kept) =
                    saved_grades::load_complete_grade(&place).filter(|kept| kept.key == key)
                {
                    return kept;
                }
                let work_tree = self.worker_tree(number, work_tree);
                match work_tree.and_then(|work_tree| self.test_submission(submission, work_tree)) {
                    Ok(found) => {
                        let found = |part: &Part| &found[results_key(part)];
                        Grade { key, ..Grade::new(name, self.course, self.rules, found) }
                    }
                    Err(why) => cannot(&why),
                }
            }
        };
        if let Err(problem) = saved_grades::save_grade(&place, &grade) {
            self.ungraded_count.fetch_add(1, Ordering::Relaxed);
            eprintln!("error: {problem}");
        }
        grade
    }

    /// Returns a hash of everything that a grade depends on.
    fn input_hash(&self, sources: &Tree) -> String {
        let mut hasher = DefaultHasher::new();
        (sources, self.handout, VERSION, format!("{:?}", self.rules)).hash(&mut hasher);
        format!("{:016x}", hasher.finish())
    }

    /// Returns the tree of a worker. The first call makes the tree and compiles the kit in it.
    fn worker_tree<'t>(
        &self,
        number: usize,
        made: &'t mut Option<WorkTree>,
    ) -> Result<&'t WorkTree, String> {
        if made.is_none() {
            self.build_announcement.call_once(|| {
                eprintln!(
                    "Compiling the kit. This may take a few minutes. After that, each submission \
                     gets one line."
                );
            });
            let folder = target_directory().join(format!("course/grade-{number}"));
            let mut work_tree = WorkTree::in_folder(&folder)?;
            work_tree.reset_build()?;
            work_tree.make(self.handout)?;
            if let Some(why) = work_tree.isolate()? {
                eprintln!(
                    "NOTICE: submissions run without a sandbox: {why}. Only the restricted \
                     crates keep them away from your files and your network."
                );
            }
            self.compile_kit(&work_tree)?;
            *made = Some(work_tree);
        }
        Ok(made.as_ref().expect("the work tree was just made"))
    }

    /// Compiles what all submissions share, so that each of them starts from the same build.
    fn compile_kit(&self, work_tree: &WorkTree) -> Result<(), String> {
        let packages = self.parts_by_package();
        for parts in &packages {
            // Without this check, every submission would be reported as not compiling.
            work_tree.compile_tests(parts, &KIT_COMPILE_LIMITS)?.map_err(|said| {
                format!("the handout does not compile on this machine: {}", first_error(&said))
            })?;
        }
        work_tree.build_runner()?;
        let of_tests = packages.iter().map(|parts| parts[0].package.as_str());
        work_tree.keep_build(STUDENT_CRATES.into_iter().chain(of_tests))
    }

    /// Returns the graded parts in course order, grouped by the package of their tests.
    fn parts_by_package(&self) -> Vec<Vec<&Part>> {
        let mut packages: Vec<Vec<&Part>> = Vec::new();
        for part in self.rules.graded_parts(self.course) {
            match packages.iter_mut().find(|parts| parts[0].package == part.package) {
                Some(parts) => parts.push(part),
                None => packages.push(vec![part]),
            }
        }
        packages
    }

    /// Runs the tests of each package separately, so that one unfinished lab costs only its own
    /// points. This function returns an error only if the submission is not at fault.
    fn test_submission(
        &self,
        submission: &Submission,
        work_tree: &WorkTree,
    ) -> Result<BTreeMap<String, PartResults>, String> {
        work_tree.replace(&with_crates(self.handout, &submission.sources))?;
        work_tree.reset_build()?;
        work_tree.upgrade()?;
        let mut found = BTreeMap::new();
        for parts in self.parts_by_package() {
            let reason = self.compile_and_vet(&parts, submission, work_tree)?;
            // The hunts come after the other parts.
            for parts in parts.chunk_by(|one, next| results_key(one) == results_key(next)) {
                let found_here = match &reason {
                    Some(reason) => Err(reason.clone()),
                    None => Ok(self.run_tests(parts, work_tree)?),
                };
                found.insert(results_key(parts[0]).to_owned(), found_here);
            }
        }
        Ok(found)
    }

    /// Returns the students' crates that a package depends on. The package is a test package or a
    /// student's crate.
    fn student_dependencies(&self, package: &str) -> Vec<&'static str> {
        let manifest = [package, &format!("tests/{package}")]
            .iter()
            .find_map(|folder| self.handout.get(&Path::new(folder).join("Cargo.toml")));
        let manifest = String::from_utf8_lossy(manifest.map_or(&[], |text| text.as_slice()));
        let manifest: toml::Table = manifest.parse().unwrap_or_default();
        let is_needed =
            |name: &&str| manifest.get("dependencies").is_some_and(|it| it.get(name).is_some());
        let direct = STUDENT_CRATES.into_iter().filter(is_needed);
        direct.flat_map(|name| iter::once(name).chain(self.student_dependencies(name))).collect()
    }

    /// Returns the reason if the tests of these parts cannot be run. All parts must belong to the
    /// same package.
    fn compile_and_vet(
        &self,
        parts: &[&Part],
        submission: &Submission,
        work_tree: &WorkTree,
    ) -> Result<Option<String>, String> {
        let Submission { sources, manifests } = submission;
        if let Err(said) = work_tree.compile_tests(parts, &SUBMISSION_COMPILE_LIMITS)? {
            return Ok(Some(explain_compile_error(&said, manifests)));
        }
        for name in self.student_dependencies(&parts[0].package) {
            let is_handed_in = sources.contains_key(&Path::new(name).join("src/lib.rs"));
            if is_handed_in
                && let Some(reason) = forbidden_code::find_forbidden_code(
                    &work_tree.files_compiled_for(name)?,
                    sources,
                )
            {
                return Ok(Some(reason));
            }
        }
        Ok(None)
    }

    /// Runs the tests of some parts in batches. A test that can no longer earn points is left out
    /// of the next batch, because it may take a long time to fail.
    fn run_tests(&self, parts: &[&Part], work_tree: &WorkTree) -> Result<Vec<Results>, String> {
        let limit = self.rules.time_limit.map(|limit| ("LAB_TIME_LIMIT", limit.to_string().into()));
        let variables: Vec<(&str, OsString)> = limit.into_iter().collect();
        let mut found = Vec::new();
        for batch in self.rules.run_batches(parts) {
            let open: Vec<String> = parts
                .iter()
                .flat_map(|part| sheet::tests_that_can_score(part, self.rules, &found))
                .collect();
            if open.is_empty() {
                break;
            }
            let arguments: Vec<&str> =
                ["test", "OPTIMIZED=1"].into_iter().chain(batch.split(' ')).collect();
            let made = work_tree.run_make_tests(&arguments, &open, &variables);
            let (results, said) = made.map_err(|said| self.redact_for_student(said))?;
            match results.ended.as_str() {
                "passed" | "failed" | "undecided" => found.push(results),
                _ => return Err(self.redact_for_student(said)),
            }
        }
        Ok(found)
    }

    /// Returns the output of a runner that stopped, as a grade may contain it. The runner prints
    /// seeds in many forms, so only the staff see its numbers.
    fn redact_for_student(&self, said: String) -> String {
        if self.rules.seeds.is_none() {
            return said;
        }
        eprintln!("{}", escape_control_characters(&said));
        without_values(&said)
    }
}

/// Parts with the same key run together. A hunt runs alone, because it has its own seeds.
fn results_key(part: &Part) -> &str {
    if part.is_hunt() { &part.name } else { &part.package }
}

fn summary_line(grade: &Grade) -> String {
    let Grade { name, score, possible, parts, reason, .. } = grade;
    let first = parts.first().and_then(|part| part.reason.clone());
    let of_all = first.filter(|_| parts.iter().all(|part| part.reason == parts[0].reason));
    let parts = parts.iter().map(|part| match &part.reason {
        None => format!("{} {}", part.part, format_points(part.score)),
        Some(reason) => format!("{} 0 ({reason})", part.part),
    });
    let reason = reason.clone().or(of_all);
    let rest = reason.unwrap_or_else(|| parts.collect::<Vec<_>>().join(", "));
    format!("{name}  {} of {}  {rest}", format_points(*score), format_points(*possible))
}
