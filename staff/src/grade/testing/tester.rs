//! Compiles a submission in a clean handout and runs the tests there. A failure counts against the
//! submission only if there is evidence that its code is the cause.

mod replay;

use crate::grade::results::sheet::{self, NoResults, PartResults};
use crate::grade::rules::GradingRules;
use crate::grade::sanitize::{escape_control_characters, one_line};
use crate::grade::testing::compile_errors::{
    self, Blame, SUBMISSION_COMPILE_LIMITS, explain_compile_error,
};
use crate::grade::testing::compiler_output;
use crate::grade::testing::forbidden_code::find_forbidden_code;
use crate::grade::testing::limits::TestLimits;
use crate::grade::testing::machine_paths::MachinePaths;
use crate::grade::uploads::submission::{Submission, SubmissionError};
use crate::isolation::Confinement;
use crate::results::Results;
use crate::work_tree::{CompileLimits, Profile, WorkTree, target_directory};
use course::{
    Course, Error, Part, Result, RunShare, RunVerdict, full_disk_message, student_crates,
    without_values,
};
use handout::tree::{Tree, with_crates};
use sources::with_proofs_for_statics;
use std::collections::BTreeMap;
use std::iter;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The limits for compiling the kit, which happens once.
const KIT_COMPILE_LIMITS: CompileLimits = CompileLimits {
    time: Duration::from_secs(3600),
    cpu_time: Duration::from_secs(3600),
    memory_mib: SUBMISSION_COMPILE_LIMITS.memory_mib,
};

/// Everything that is the same for all submissions.
#[derive(Clone, Copy)]
pub(crate) struct Setup<'s> {
    pub course: &'s Course,
    pub rules: &'s GradingRules,
    pub limits: &'s TestLimits,
    /// The tree that submissions are compiled in.
    pub handout: &'s Tree,
    pub kit_hash: &'s str,
    pub profile: Profile,
    pub confinement: Confinement,
}

/// A work tree in which the kit has been compiled. An error of its methods is never the
/// submission's fault.
pub(crate) struct Tester<'s> {
    setup: Setup<'s>,
    work_tree: WorkTree,
    paths: MachinePaths,
}

impl<'s> Tester<'s> {
    /// Compiles the kit in a folder, or uses the build of `first`.
    pub(crate) fn new(
        setup: Setup<'s>,
        folder: &Path,
        first: Option<&Tester>,
    ) -> Result<Tester<'s>> {
        let work_tree =
            WorkTree::in_folder(folder).map_err(|why| describe_fault(&why.message, folder))?;
        let first = first.map(|first| &first.work_tree);
        // A copied build names the folders in which it was compiled.
        let paths = MachinePaths::of(&[folder, &folder_of_worker(None, 0)]);
        let mut tester = Tester { setup, work_tree, paths };
        let prepared = match first {
            None => tester.compile_kit(),
            Some(first) => tester.adopt_kit(first),
        };
        match prepared {
            Ok(()) => Ok(tester),
            Err(why) => {
                let why = tester.paths.hide(&describe_fault(&why.message, folder));
                Err(format!("the kit does not build: {why}").into())
            }
        }
    }

    fn adopt_kit(&mut self, first: &WorkTree) -> Result<()> {
        self.work_tree.adopt_build(first, self.setup.handout)?;
        self.work_tree.isolate(self.setup.confinement)
    }

    /// Makes this tester independent of the one whose build it uses.
    pub(crate) fn with_own_kit(mut self) -> Result<Tester<'s>> {
        self.work_tree.copy_kept_build().map_err(|why| self.paths.hide(&why.message))?;
        Ok(self)
    }

    /// Compiles what all submissions share, so that each of them starts from the same build.
    fn compile_kit(&mut self) -> Result<()> {
        self.work_tree.begin_kit()?;
        let compiled = self.compile_packages();
        // After a failure, the next command starts afresh, in case the build is damaged.
        self.work_tree.end_kit()?;
        compiled?;
        let packages = self.parts_by_package();
        let of_tests = packages.iter().map(|parts| parts[0].package.as_str());
        self.work_tree.keep_build(student_crates().iter().copied().chain(of_tests))
    }

    fn compile_packages(&mut self) -> Result<()> {
        self.work_tree.make(self.setup.handout)?;
        self.work_tree.isolate(self.setup.confinement)?;
        let packages = self.parts_by_package();
        let of_stubs = if self.setup.profile == Profile::Optimized {
            Profile::OptimizedKit
        } else {
            self.setup.profile
        };
        for parts in &packages {
            eprintln!("  compiling {}", parts[0].package);
            let build = || self.work_tree.compile_tests(parts, of_stubs, &KIT_COMPILE_LIMITS);
            let built = self.work_tree.with_progress(&parts[0].package, parts.len(), build)?;
            built.map_err(|failure| compile_errors::describe(&failure))?;
        }
        eprintln!("  compiling the runner");
        let build = || self.work_tree.compile_runner(&KIT_COMPILE_LIMITS);
        let built = self.work_tree.with_progress("lab", 0, build)?;
        built.map_err(|failure| compile_errors::describe(&failure))?;
        self.work_tree.build_runner()
    }

    /// Returns the tested parts, grouped by the package of their tests.
    fn parts_by_package(&self) -> Vec<Vec<&'s Part>> {
        let mut packages: Vec<Vec<&Part>> = Vec::new();
        for (part, _) in self.setup.rules.all_pieces(self.setup.course) {
            match packages.iter_mut().find(|parts| parts[0].package == part.package) {
                Some(parts) => parts.push(part),
                None => packages.push(vec![part]),
            }
        }
        packages
    }

    /// Returns the results by [`GradingRules::results_key`]. The tests of each package run
    /// separately, so that a problem in one lab leaves the points of the others alone.
    pub(crate) fn test(&self, submission: &Submission) -> Result<BTreeMap<String, PartResults>> {
        let describe =
            |why: Error| self.paths.hide(&describe_fault(&why.message, &self.work_tree.build));
        let not_graded = |why| NoResults::NotGraded(describe(why));
        self.install(&submission.sources).map_err(describe)?;
        let rules = self.setup.rules;
        let pieces = rules.all_pieces(self.setup.course);
        let rules_of = |part: &Part| {
            pieces.iter().find(|(piece, _)| piece.name == part.name).map_or(rules, |it| &it.1)
        };
        let mut found = BTreeMap::new();
        for parts in self.parts_by_package() {
            let vetted = match self.compile_and_vet(&parts, submission) {
                Ok(None) => Ok(()),
                Ok(Some(refusal)) => Err(refusal),
                Err(why) => Err(not_graded(why)),
            };
            // The hunts come after the other parts.
            let is_together =
                |one: &&Part, next: &&Part| rules.results_key(one) == rules.results_key(next);
            for parts in parts.chunk_by(is_together) {
                let run = |()| self.run_tests(parts, rules_of(parts[0])).map_err(not_graded);
                found.insert(rules.results_key(parts[0]).to_owned(), vetted.clone().and_then(run));
            }
        }
        Ok(found)
    }

    /// Puts sources into the handout. The build contains nothing of an earlier submission, so the
    /// times of the files do not matter.
    fn install(&self, sources: &Tree) -> Result<()> {
        let prove =
            |(path, text): (&PathBuf, &Vec<u8>)| (path.clone(), with_proofs_for_statics(text));
        let sources = sources.iter().map(prove).collect();
        self.work_tree.replace(&with_crates(self.setup.handout, &sources))?;
        self.work_tree.reset_build()?;
        self.work_tree.hand_over()
    }

    /// Returns the students' crates that a package depends on. The package is a test package or a
    /// student's crate.
    fn student_dependencies(&self, package: &str) -> Vec<&'static str> {
        let manifest = [package, &format!("tests/{package}")]
            .iter()
            .find_map(|folder| self.setup.handout.get(&Path::new(folder).join("Cargo.toml")));
        let manifest = String::from_utf8_lossy(manifest.map_or(&[], |text| text.as_slice()));
        let manifest: toml::Table = manifest.parse().unwrap_or_default();
        let dependencies = manifest.get("dependencies");
        let is_needed = |name: &&str| dependencies.is_some_and(|table| table.get(name).is_some());
        let direct = student_crates().iter().copied().filter(is_needed);
        direct.flat_map(|name| iter::once(name).chain(self.student_dependencies(name))).collect()
    }

    /// Returns the reason if the submission is refused for these parts. All parts must belong to
    /// the same package.
    fn compile_and_vet(
        &self,
        parts: &[&Part],
        submission: &Submission,
    ) -> Result<Option<NoResults>> {
        match submission.unusable.get(parts[0].student_crate()) {
            Some(SubmissionError::NoSolution(why)) => {
                return Ok(Some(NoResults::Refused(why.clone())));
            }
            Some(SubmissionError::NeedsReview(why)) => {
                return Ok(Some(NoResults::NeedsReview(one_line(why))));
            }
            None => {}
        }
        let sources = &submission.sources;
        let is_handed_in = |name: &&str| sources.contains_key(&Path::new(name).join("src/lib.rs"));
        let (handed_in, missing): (Vec<&str>, _) =
            self.student_dependencies(&parts[0].package).into_iter().partition(is_handed_in);
        if let (Some(name), Some(unread)) = (missing.first(), &submission.unread) {
            let why = one_line(&format!("it has no {name}, and {unread}"));
            return Ok(Some(NoResults::NeedsReview(why)));
        }
        if let Some(reason) = self.compile(parts, submission)? {
            return Ok(Some(reason));
        }
        for name in handed_in {
            let read = self.work_tree.files_compiled_for(name)?;
            if let Some(reason) = find_forbidden_code(&read, sources) {
                return Ok(Some(NoResults::Refused(self.paths.hide(&reason))));
            }
        }
        Ok(None)
    }

    /// Returns the reason if the build fails because of the submission.
    fn compile(&self, parts: &[&Part], submission: &Submission) -> Result<Option<NoResults>> {
        let build =
            || self.work_tree.compile_tests(parts, self.setup.profile, &SUBMISSION_COMPILE_LIMITS);
        let Err(mut failure) = build()? else { return Ok(None) };
        // If a file of the build disappears, the compiler reports that at a line of the student's.
        // Cargo makes such a file again, so only an error that repeats counts.
        if matches!(compile_errors::blame(&failure), Some(Blame::Error(_))) {
            let Err(again) = build()? else { return Ok(None) };
            failure = again;
        }
        let withheld = compiler_output::why_withheld(&submission.sources);
        match (compile_errors::blame(&failure), withheld) {
            (None, None) => Err(compile_errors::describe(&failure).into()),
            (None, Some(why)) => {
                eprintln!("{}", escape_control_characters(&compile_errors::describe(&failure)));
                Err(format!("the build has failed; {why}").into())
            }
            (Some(Blame::Error(_)), Some(why)) => {
                Ok(Some(NoResults::Refused(format!("it does not compile; {why}"))))
            }
            (Some(Blame::Error(error)), None) => {
                let reason = explain_compile_error(&error, &submission.manifests);
                let reason = self.paths.hide(&reason);
                let output = compiler_output::for_student(&failure.errors);
                Ok(Some(NoResults::NotCompiled { reason, output: self.paths.hide(&output) }))
            }
            (Some(Blame::TooExpensive(reason)), _) => {
                // On a slow machine, the tests exceed the limit with any solution.
                self.install(&Tree::new())?;
                let of_handout = build()?;
                self.install(&submission.sources)?;
                let also = "the handout fails to build within the same limits";
                of_handout
                    .map_err(|failure| format!("{also}: {}", compile_errors::describe(&failure)))?;
                Ok(Some(NoResults::Refused(reason)))
            }
        }
    }

    /// Runs the tests of some parts in batches. A test that can no longer earn points is left out
    /// of the next batch, because it may take a long time to fail.
    fn run_tests(&self, parts: &[&Part], rules: &GradingRules) -> Result<Vec<Results>> {
        let limits = self.setup.limits;
        let optimized = self.build_setting();
        let mut found = Vec::new();
        for batch in rules.run_batches(parts) {
            let so_far = Results::with_chance_excused(&found);
            let open: Vec<String> = parts
                .iter()
                .flat_map(|part| sheet::tests_that_can_score(part, rules, &so_far))
                .collect();
            if open.is_empty() {
                break;
            }
            let words = ["test", &optimized].into_iter().chain(batch.split(' '));
            let (seeds, arguments): (Vec<&str>, _) = words.partition(|it| it.starts_with("SEEDS="));
            // The runner then puts its reports into the results.
            let mut variables = vec![("LAB_GRADING", "1".into())];
            // A grade counts the runs that pass, so no seed of a batch may be skipped.
            variables.push(("LAB_EVERY_SEED", "1".into()));
            // Every user of the machine can read a command line.
            variables.extend(seeds.iter().map(|it| ("SEEDS", it["SEEDS=".len()..].into())));
            variables.extend(limits.variables.clone());
            let made = self.work_tree.run_make_tests(&arguments, &open, &variables);
            let (mut results, said) =
                made.map_err(|said| self.redact_for_student(&said.message))?;
            results.edit_texts(|text| self.paths.hide(text));
            // If the runs show which tests the machine has spoiled, the other parts still count.
            let names_fault = results.all().any(|(_, run)| run.verdict == RunVerdict::Kit);
            match results.ended.as_str() {
                "passed" | "failed" | "undecided" => found.push(results),
                _ if results.is_kit_fault() && names_fault => found.push(results),
                _ => return Err(self.redact_for_student(&said).into()),
            }
        }
        Ok(Results::with_chance_excused(&found))
    }

    fn build_setting(&self) -> String {
        format!("OPTIMIZED={}", u8::from(self.setup.profile == Profile::Optimized))
    }

    /// Returns why the runner stopped, as a grade may contain it. The runner prints seeds in many
    /// forms, so only the staff see its numbers.
    fn redact_for_student(&self, said: &str) -> String {
        let line = format!("the runner stopped: {}", one_line(said));
        if self.setup.rules.seeds.is_none() && self.setup.rules.recommended.is_none() {
            return line;
        }
        let redacted = without_values(&line);
        if redacted != line {
            eprintln!("{}", escape_control_characters(&line));
        }
        redacted
    }
}

pub(crate) fn folder_of_worker(share: Option<RunShare>, number: usize) -> PathBuf {
    let job = share.map(|share| format!("-of-job-{}", share.number)).unwrap_or_default();
    target_directory().join(format!("course/grade-{number}{job}"))
}

/// Describes a fault of the kit or the machine in one line, without the path of the staff's tree.
/// `folder` is on the disk that the builds use.
fn describe_fault(why: &str, folder: &Path) -> String {
    let why =
        folder.ancestors().find_map(existing).and_then(full_disk_message).unwrap_or(why.into());
    one_line(&why.replace(&target_directory().display().to_string(), "target"))
}

fn existing(path: &Path) -> Option<&Path> {
    path.exists().then_some(path)
}
