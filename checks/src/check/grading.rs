//! The steps that grade a small class as the staff do: with two workers, with the sandbox and the
//! optimizer, without them, and in jobs.
//!
//! Apart from the default policy, the tests are simulated, so the points do not depend on the
//! speed of the machine. All commands share the build of the kit that `make grade` keeps.

use super::CheckRun;
use super::compatibility::unpack_stored;
use super::programs::{empty_folder, output};
use checks::tools::answer;
use checks::tree::{read_text, write_file, write_script};
use course::{Error, Make, Result, about, root};
use handout::{build, tree};
use staff::parallel;
use staff::work_tree::remove;
use std::env;
use std::iter;
use std::path::{Path, PathBuf};
use std::process::Command;

const GRADING_RULES: &str = "parts = [\"2A\"]\nseeds = \"7000..7003\"\n";

/// With a time limit of its own, grading uses the optimizer, as it does for most parts.
pub const OPTIMIZING_RULE: &str = "time_limit = 120\n";

/// Each student hands in the reference's Raft, with another text in place of this one.
pub const MAJORITY_CONDITION: &str = "granted < quorum(self.members().count())";

/// The name of a student, and words of the feedback.
const HIDDEN_BUGS: [(&str, &str); 2] = [
    ("careless", "by counting replicas"),
    ("racy", "race: `append_entries` ran between two lines of `start`"),
];

/// The edits that plant them: a file, a text in it, and its replacement.
const HIDDEN_EDITS: [(&str, &str, &str); 3] = [
    (
        "careless/raft/src/replication.rs",
        "self.log.has(on_majority, self.term)",
        "self.is_leader()",
    ),
    (
        "racy/raft/src/replication.rs",
        "if !self.is_leader() {\n            return None;\n        }\n        let index",
        "let index",
    ),
    (
        "racy/raft/src/raft.rs",
        "let command = command.into();",
        "if !self.state().1 { return None; }\nlet command = command.into();",
    ),
];

const FIRST_SEED: &str = "616760670324920848";

/// The name of each student, the text, and the start of the row in `grades.csv`.
const SAMPLE_CLASS: [(&str, &str, &str); 3] = [
    ("broken", "granted < \"half\"", "0,100,0,it does not compile: error[E0308]: mismatched types"),
    ("correct", MAJORITY_CONDITION, "100,100,100,\n"),
    // Only the last test of 2A has more than three servers.
    ("wrong", "granted < quorum(3)", "65,100,65,\n"),
];

const MOCK_SANDBOX: &str = "#!/bin/sh\necho 'mock: bwrap makes no sandbox' >&2; exit 1\n";

const NO_SANDBOX_NOTICE: &str = "NOTICE: submissions run without a sandbox";

/// One way to grade the class.
struct Grading {
    /// The folder for the grades.
    out: &'static str,
    rules: &'static str,
    in_sandbox: bool,
    jobs: u32,
}

const OPTIMIZED_IN_SANDBOX: Grading =
    Grading { out: "with-sandbox", rules: "optimized.toml", in_sandbox: true, jobs: 1 };
const WITHOUT_SANDBOX: Grading =
    Grading { out: "without-sandbox", rules: "grade.toml", in_sandbox: false, jobs: 1 };
const WITH_TWO_WORKERS: Grading =
    Grading { out: "with-two-workers", rules: "grade.toml", in_sandbox: true, jobs: 2 };

pub fn grade_sample_class(check: &CheckRun) -> Result<()> {
    let scratch = scratch_folder()?;
    if has_sandbox(check) {
        scratch.grade_class(&OPTIMIZED_IN_SANDBOX)?;
        scratch.check_appeal(OPTIMIZED_IN_SANDBOX.out)?;
    }
    scratch.grade_class(&WITHOUT_SANDBOX)?;
    scratch.check_private_file()?;
    scratch.check_jobs()?;
    scratch.check_default(check)?;
    remove(&scratch.path)
}

/// The second worker has a copied build, and each submission must still get its own points.
pub fn grade_with_two_workers(check: &CheckRun) -> Result<()> {
    let scratch = scratch_folder()?;
    scratch.grade_class(&Grading { in_sandbox: has_sandbox(check), ..WITH_TWO_WORKERS })?;
    scratch.check_appeal(WITH_TWO_WORKERS.out)?;
    check_stored_appeal("39d43d2", "12", "basic_agree_2b", 7000)?;
    check_stored_appeal("eeaa706", "15", "rpc_bytes_2b", 132_057_812)?;
    remove(&scratch.path)
}

/// A run that failed in a release's grading fails again, on the sources that were stored with it.
fn check_stored_appeal(commit: &str, student: &str, test: &str, seed: u64) -> Result<()> {
    let stored = unpack_stored(commit, "workers")?;
    let mut make = make(&["appeal", &format!("STUDENT={student}"), &format!("TEST={test}")]);
    let said = run_and_echo(make.arg(format!("OUT={}", stored.join("term/grades").display())))?;
    require_text("the appeal", &said, &format!("Replaying {test} with seed {seed}"))?;
    require_text("the appeal", &said, "The run failed as it did in grading.")?;
    // `make clean` would keep a folder with grades.
    remove(&stored)
}

/// Each step says for itself whether it expects the sandbox.
fn make(words: &[&str]) -> Command {
    let mut make = Command::new("make");
    make.args(words).arg("SANDBOX=optional").current_dir(root());
    make
}

fn scratch_folder() -> Result<GradingFolder> {
    // The mocks must be executable, and the system's temporary folder may forbid that.
    GradingFolder::new(empty_folder("tmp/check-grading")?)
}

/// Asks bubblewrap directly, so that a mistake in our own sandbox fails the step.
fn has_sandbox(check: &CheckRun) -> bool {
    let options = "--unshare-all --ro-bind / / --proc /proc --dev /dev true";
    let works = answer(Command::new("bwrap").args(options.split(' '))).is_some();
    if !works {
        check.skip("grading in a sandbox", "install bubblewrap, and allow user namespaces");
    }
    works
}

/// A temporary folder with the class, the rules and the mocks. It remains if the step fails.
pub struct GradingFolder {
    pub path: PathBuf,
}

impl GradingFolder {
    pub fn new(path: PathBuf) -> Result<GradingFolder> {
        write_file(&path.join("grade.toml"), GRADING_RULES)?;
        write_file(&path.join("optimized.toml"), [GRADING_RULES, OPTIMIZING_RULE].concat())?;
        write_script(&path.join("mocks/bwrap"), MOCK_SANDBOX)?;
        let scratch = GradingFolder { path };
        for (name, text, _) in SAMPLE_CLASS {
            scratch.write_submission(&format!("class/{name}"), text)?;
        }
        // Grading accepts an immutable static.
        let library = "class/correct/raft/src/lib.rs";
        let export =
            "pub static PAUSE: std::time::Duration = std::time::Duration::from_millis(5);\n";
        write_file(&scratch.path.join(library), scratch.read(library)? + export)?;
        Ok(scratch)
    }

    /// Writes the reference's Raft into a folder, with this text in place of
    /// [`MAJORITY_CONDITION`].
    pub fn write_submission(&self, folder: &str, text: &str) -> Result<()> {
        let mut files = tree::files(root())?;
        files.retain(|path, _| path.starts_with("raft"));
        build::write(&self.path.join(folder), &files)?;
        let file = format!("{folder}/raft/src/election.rs");
        let election = self.read(&file)?;
        require_text(&file, &election, MAJORITY_CONDITION)?;
        write_file(&self.path.join(&file), election.replace(MAJORITY_CONDITION, text))
    }

    fn grade_class(&self, grading: &Grading) -> Result<()> {
        let Grading { out, rules, in_sandbox, jobs } = *grading;
        println!("make grade, {}", out.replace('-', " "));
        let mut make = self.grade([("DIRS", "class"), ("RULES", rules), ("OUT", out)]);
        make.arg(format!("JOBS={jobs}"));
        if !in_sandbox {
            self.put_mocks_on_path(&mut make)?;
        }
        if run_and_echo(&mut make)?.contains(NO_SANDBOX_NOTICE) == in_sandbox {
            let verb = if in_sandbox { "prints" } else { "does not print" };
            return Err(Error::found(format!("{out}: `make grade` {verb} {NO_SANDBOX_NOTICE:?}")));
        }
        self.check_explanations(out)?;
        let file = format!("{out}/grades.csv");
        let table = self.read(&file)?;
        SAMPLE_CLASS
            .iter()
            .try_for_each(|(name, _, row)| require_text(&file, &table, &format!("\n{name},{row}")))
    }

    /// Returns `make grade` with settings that name paths in this folder.
    fn grade<const N: usize>(&self, paths: [(&str, &str); N]) -> Command {
        let mut make = make(&["grade"]);
        make.args(paths.map(|(name, path)| format!("{name}={}", self.path.join(path).display())));
        make
    }

    /// Without a sandbox, the compiler reads the file, and puts it into its first line.
    fn check_private_file(&self) -> Result<()> {
        let file = self.path.join("notes.txt");
        write_file(&file, "PRIVATE")?;
        let text = format!("const {{ panic!(\"{{}}\", include_str!({file:?})) }}");
        self.write_submission("curious", &text)?;
        let mut make =
            self.grade([("DIRS", "curious"), ("RULES", "grade.toml"), ("OUT", "private")]);
        self.put_mocks_on_path(&mut make)?;
        run_and_echo(&mut make)?;
        let grade = self.read("private/curious/grade.json")?;
        require_text("grade.json", &grade, "`include_str` in raft/src/election.rs")?;
        Error::of(&Vec::from_iter(grade.contains("PRIVATE").then_some(grade)))
    }

    /// Jobs that run at once give the same files as one command, and an appeal works afterwards.
    fn check_jobs(&self) -> Result<()> {
        let grade = || self.grade([("DIRS", "class"), ("RULES", "grade.toml"), ("OUT", "in-jobs")]);
        let jobs =
            parallel::map(["SHARD=1/2", "SHARD=2/2"], 2, |share| run_and_echo(grade().arg(share)));
        jobs.into_iter().try_for_each(|job| job.map(drop))?;
        run_and_echo(&mut grade())?;
        for file in ["grades.csv", "broken/grade.md", "wrong/grade.md"] {
            let whole = self.read(&format!("{}/{file}", WITHOUT_SANDBOX.out))?;
            require_text(file, &self.read(&format!("in-jobs/{file}"))?, &whole)?;
        }
        self.check_appeal("in-jobs")
    }

    /// Each bug passes the graded tests of 2B, but not the rest of the default policy.
    fn check_default(&self, check: &CheckRun) -> Result<()> {
        for (name, _) in HIDDEN_BUGS {
            self.write_submission(&format!("hidden/{name}"), MAJORITY_CONDITION)?;
        }
        for (file, right, wrong) in HIDDEN_EDITS {
            let file = format!("hidden/{file}");
            let source = self.read(&file)?;
            require_text(&file, &source, right)?;
            write_file(&self.path.join(file), source.replace(right, wrong))?;
        }
        write_file(&self.path.join("default/.seeds.toml"), format!("2B = {FIRST_SEED}\n"))?;
        let graded =
            run_and_echo(self.grade([("DIRS", "hidden"), ("OUT", "default")]).arg("PARTS=2B"));
        if self.read("default/grades.csv")?.contains("the machine was busy when") {
            check.skip("the default policy", "run this step on an idle machine");
            return Ok(());
        }
        graded?;
        for (name, diagnosis) in HIDDEN_BUGS {
            let page = self.read(&format!("default/{name}/grade.md"))?;
            require_text("grade.md", &page, diagnosis)?;
            if page.contains("100 of 100") || page.contains(&FIRST_SEED[..8]) {
                return Err(Error::found(format!("full points, or a seed, in grade.md:\n{page}")));
            }
            let out = format!("OUT={}", self.path.join("default").display());
            let said = run_and_echo(&mut make(&["appeal", &format!("STUDENT={name}"), &out]))?;
            require_text("the appeal", &said, "failed as it did")?;
        }
        Ok(())
    }

    /// An appeal needs only the grades. It shows the seed, and the same failure.
    fn check_appeal(&self, out: &str) -> Result<()> {
        let mut make = make(&["appeal", "STUDENT=wrong"]);
        let said = run_and_echo(make.arg(format!("OUT={}", self.path.join(out).display())))?;
        let expected = [
            "many_elections_2a failed with seed 700",
            "guess, in `lead_if_elected`",
            "failed as it did",
        ];
        expected.iter().try_for_each(|text| require_text("the appeal", &said, text))
    }

    /// A grade has the compiler's message or the wrong step, and nothing of this machine.
    fn check_explanations(&self, out: &str) -> Result<()> {
        for (name, expected) in
            [("broken", "granted < \"half\""), ("wrong", "guess, in `lead_if_elected`")]
        {
            let file = format!("{out}/{name}/grade.md");
            let page = self.read(&file)?;
            require_text(&file, &page, expected)?;
            let secrets = [&root().display().to_string(), "seed 700", "SEED="];
            if let Some(secret) = secrets.iter().find(|secret| page.contains(**secret)) {
                return Err(Error::found(format!("{file} reveals {secret:?}:\n{page}")));
            }
        }
        Ok(())
    }

    /// Puts the mocks first on the path of a command.
    pub fn put_mocks_on_path(&self, command: &mut Command) -> Result<()> {
        let (mocks, path) = (self.path.join("mocks"), env::var_os("PATH").unwrap_or_default());
        let folders = iter::once(mocks.clone()).chain(env::split_paths(&path));
        command.env("PATH", env::join_paths(folders).map_err(about(&mocks))?);
        Ok(())
    }

    pub fn read(&self, name: &str) -> Result<String> {
        read_text(&self.path.join(name))
    }
}

/// Runs a program, which must succeed. Shows its output, and returns it.
pub fn run_and_echo(command: &mut Command) -> Result<String> {
    Make::clear(command);
    let output = output(command)?;
    let text = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
    text.lines().for_each(|line| println!("    {line}"));
    let program = Path::new(command.get_program()).display();
    let failed = || Error::found(format!("{program} failed (see above)"));
    output.status.success().then_some(text).ok_or_else(failed)
}

pub fn require_text(name: &str, text: &str, expected: &str) -> Result<()> {
    let missing = || Error::found(format!("{name} does not contain {expected:?}:\n{text}"));
    text.contains(expected).then_some(()).ok_or_else(missing)
}
