//! The steps that grade a small class as the staff do: with two workers, with the sandbox and the
//! optimizer, without them, and through the two scripts for Gradescope in `docs/grading.md`.
//!
//! Apart from the recommended policy, the tests are simulated, so the points do not depend on the
//! speed of the machine. All commands share the build of the kit that `make grade` keeps.

use super::CheckRun;
use super::compatibility::unpack_stored;
use super::programs::{empty_folder, output};
use crate::problem::Problem;
use checks::tools::answer;
use checks::tree::{about, read_text, write_file, write_script};
use course::{CauseId, Make, root};
use handout::{build, tree};
use serde_json::Value;
use staff::isolation::{cargo_home, rustup_home};
use staff::work_tree::remove;
use std::env;
use std::fs;
use std::iter;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};
use std::process::Command;

const GRADING_RULES: &str = "parts = [\"2A\"]\nseeds = \"7000..7003\"\n";

/// With a time limit of its own, grading uses the optimizer, as it does for most parts.
pub const OPTIMIZING_RULE: &str = "time_limit = 120\n";

/// Each student hands in the reference's Raft, with another text in place of this one.
pub const MAJORITY_CONDITION: &str = "granted < quorum(self.members().count())";

const OWN_TERM_CONDITION: &str = "self.log.has(on_majority, self.term)";

/// The name of each student, the text, and the start of the row in `grades.csv`.
const SAMPLE_CLASS: [(&str, &str, &str); 3] = [
    ("broken", "granted < \"half\"", "0,100,0,it does not compile: error[E0308]: mismatched types"),
    ("correct", MAJORITY_CONDITION, "100,100,100,\n"),
    // Only the last test of 2A has more than three servers.
    ("wrong", "granted < quorum(3)", "65,100,65,\n"),
];

/// The scripts that replace programs. Nothing is installed, and there is no sandbox.
const MOCK_PROGRAMS: [(&str, &str); 3] = [
    ("apt-get", "echo \"mock: apt-get $*\""),
    ("curl", "echo 'echo \"mock: rustup-init $*\"'"),
    ("bwrap", "echo 'mock: bwrap makes no sandbox' >&2; exit 1"),
];

/// The only changes to the scripts of the page: their paths, and simulated tests.
const SCRIPT_REPLACEMENTS: [(&str, &str); 5] = [
    ("/autograder", "\"$TOP\"/autograder"),
    ("/tmp/grades", "\"$TOP\"/grades"),
    ("/opt/cargo", "\"$OUR_CARGO\""),
    ("/opt/rustup", "\"$OUR_RUSTUP\""),
    ("PARTS=2 RULES=recommended", "RULES=\"$TOP\"/grade.toml"),
];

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

pub fn grade_sample_class(check: &CheckRun) -> Result<(), Problem> {
    let scratch = scratch_folder()?;
    if has_sandbox(check) {
        scratch.grade_class(&OPTIMIZED_IN_SANDBOX)?;
        scratch.check_appeal(OPTIMIZED_IN_SANDBOX.out)?;
    }
    scratch.grade_class(&WITHOUT_SANDBOX)?;
    scratch.check_gradescope_scripts()?;
    scratch.check_recommended(check)?;
    Ok(remove(&scratch.path)?)
}

/// The second worker has a copied build, and each submission must still get its own points.
pub fn grade_with_two_workers(check: &CheckRun) -> Result<(), Problem> {
    let scratch = scratch_folder()?;
    scratch.grade_class(&Grading { in_sandbox: has_sandbox(check), ..WITH_TWO_WORKERS })?;
    scratch.check_appeal(WITH_TWO_WORKERS.out)?;
    check_stored_appeal("39d43d2", "12", "basic_agree_2b", 7000)?;
    check_stored_appeal("eeaa706", "15", "rpc_bytes_2b", 132_057_812)?;
    Ok(remove(&scratch.path)?)
}

/// A run that failed in a release's grading fails again, on the sources that were stored with it.
fn check_stored_appeal(commit: &str, student: &str, test: &str, seed: u64) -> Result<(), Problem> {
    let stored = unpack_stored(commit, "workers")?;
    let mut make = Command::new("make");
    make.args(["appeal", &format!("STUDENT={student}"), &format!("TEST={test}")])
        .current_dir(root());
    let said = run_and_echo(make.arg(format!("OUT={}", stored.join("term/grades").display())))?;
    require_text("the appeal", &said, &format!("Replaying {test} with seed {seed}"))?;
    require_text("the appeal", &said, "The run failed as it did in grading.")?;
    // `make clean` would keep a folder with grades.
    Ok(remove(&stored)?)
}

fn scratch_folder() -> Result<GradingFolder, Problem> {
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
    pub fn new(path: PathBuf) -> Result<GradingFolder, Problem> {
        write_file(&path.join("grade.toml"), GRADING_RULES)?;
        write_file(&path.join("optimized.toml"), [GRADING_RULES, OPTIMIZING_RULE].concat())?;
        for (name, script) in MOCK_PROGRAMS {
            write_script(&path.join("mocks").join(name), &format!("#!/bin/sh\n{script}\n"))?;
        }
        let scratch = GradingFolder { path };
        for (name, text, _) in SAMPLE_CLASS {
            scratch.write_submission(&format!("class/{name}"), text)?;
        }
        // Grading upgrades old solutions, and must not take this file for their disk.
        let library = "class/correct/raft/src/lib.rs";
        let export = "mod persister;\npub use persister::PersisterStats;\n";
        write_file(&scratch.path.join(library), scratch.read(library)? + export)?;
        let persister = scratch.path.join("class/correct/raft/src/persister.rs");
        write_file(&persister, "pub struct PersisterStats;\n")?;
        Ok(scratch)
    }

    /// Writes the reference's Raft into a folder, with this text in place of
    /// [`MAJORITY_CONDITION`].
    pub fn write_submission(&self, folder: &str, text: &str) -> Result<(), Problem> {
        let mut files = tree::files(root())?;
        files.retain(|path, _| path.starts_with("raft"));
        build::write(&self.path.join(folder), &files)?;
        let file = format!("{folder}/raft/src/election.rs");
        let election = self.read(&file)?;
        require_text(&file, &election, MAJORITY_CONDITION)?;
        Ok(write_file(&self.path.join(&file), election.replace(MAJORITY_CONDITION, text))?)
    }

    fn grade_class(&self, grading: &Grading) -> Result<(), Problem> {
        let Grading { out, rules, in_sandbox, jobs } = *grading;
        println!("make grade, {}", out.replace('-', " "));
        let mut make = Command::new("make");
        make.args(["grade", &format!("JOBS={jobs}")]).current_dir(root());
        for (name, path) in [("DIRS", "class"), ("RULES", rules), ("OUT", out)] {
            make.arg(format!("{name}={}", self.path.join(path).display()));
        }
        if !in_sandbox {
            self.put_mocks_on_path(&mut make)?;
        }
        if run_and_echo(&mut make)?.contains(NO_SANDBOX_NOTICE) == in_sandbox {
            let verb = if in_sandbox { "prints" } else { "does not print" };
            return Err(Problem::Found(format!(
                "{out}: `make grade` {verb} {NO_SANDBOX_NOTICE:?}"
            )));
        }
        self.check_explanations(out)?;
        let file = format!("{out}/grades.csv");
        let table = self.read(&file)?;
        SAMPLE_CLASS
            .iter()
            .try_for_each(|(name, _, row)| require_text(&file, &table, &format!("\n{name},{row}")))
    }

    /// The bug of figure 8 passes the graded tests of 2B, but not the rest of this policy.
    fn check_recommended(&self, check: &CheckRun) -> Result<(), Problem> {
        self.write_submission("careless", MAJORITY_CONDITION)?;
        let file = "careless/raft/src/replication.rs";
        let replication = self.read(file)?;
        require_text(file, &replication, OWN_TERM_CONDITION)?;
        write_file(
            &self.path.join(file),
            replication.replace(OWN_TERM_CONDITION, "self.is_leader()"),
        )?;
        write_file(&self.path.join("recommended/.seeds.toml"), "2B = 1000000000\n")?;
        let make = |words: &[&str]| {
            let mut make = Command::new("make");
            make.args(words).arg(format!("OUT={}", self.path.join("recommended").display()));
            run_and_echo(make.current_dir(root()))
        };
        let upload = format!("DIRS={}", self.path.join("careless").display());
        let graded = make(&["grade", &upload, "PARTS=2B", "RULES=recommended"]);
        let page = self.read("recommended/careless/grade.md")?;
        if page.contains("the machine was busy when") {
            check.skip("the recommended policy", "run this step on an idle machine");
            return Ok(());
        }
        graded?;
        require_text("grade.md", &page, "by counting replicas")?;
        if page.contains("100 of 100") || page.contains("10000000") {
            return Err(Problem::Found(format!("full points, or a seed, in grade.md:\n{page}")));
        }
        require_text("the appeal", &make(&["appeal", "STUDENT=careless"])?, "failed as it did")
    }

    /// An appeal needs only the grades. It shows the seed, and the same failure.
    fn check_appeal(&self, out: &str) -> Result<(), Problem> {
        let mut make = Command::new("make");
        make.args(["appeal", "STUDENT=wrong"]).current_dir(root());
        let said = run_and_echo(make.arg(format!("OUT={}", self.path.join(out).display())))?;
        let expected = [
            "many_elections_2a failed with seed 700",
            "guess, in `lead_if_elected`",
            "failed as it did",
        ];
        expected.iter().try_for_each(|text| require_text("the appeal", &said, text))
    }

    /// A grade has the compiler's message or the wrong step, and nothing of this machine.
    fn check_explanations(&self, out: &str) -> Result<(), Problem> {
        for (name, expected) in
            [("broken", "granted < \"half\""), ("wrong", "guess, in `lead_if_elected`")]
        {
            let file = format!("{out}/{name}/grade.md");
            let page = self.read(&file)?;
            require_text(&file, &page, expected)?;
            let secrets = [&root().display().to_string(), "seed 700", "SEED="];
            if let Some(secret) = secrets.iter().find(|secret| page.contains(**secret)) {
                return Err(Problem::Found(format!("{file} reveals {secret:?}:\n{page}")));
            }
        }
        Ok(())
    }

    /// Runs the scripts in folders like those of Gradescope.
    fn check_gradescope_scripts(&self) -> Result<(), Problem> {
        let [setup, run] = gradescope_scripts(&read_text(&root().join("docs/grading.md"))?)?;
        write_script(&self.path.join("autograder/source/setup.sh"), &setup)?;
        write_script(&self.path.join("autograder/run_autograder"), &run)?;
        let [tree, results] = ["source/raftlab", "results"].map(|it| format!("autograder/{it}"));
        symlink(root(), self.path.join(&tree)).map_err(about(tree.as_ref()))?;
        fs::create_dir(self.path.join(&results)).map_err(about(results.as_ref()))?;

        require_text(
            "the output of setup.sh",
            &self.run("source/setup.sh")?,
            "mock: rustup-init -y",
        )?;
        require_text("grades/grades.csv", &self.read("grades/grades.csv")?, ",100,100,100,\n")?;

        let [_, (_, correct, _), (_, wrong, _)] = SAMPLE_CLASS;
        self.write_submission("autograder/submission/my-raft", wrong)?;
        self.write_submission("autograder/submission/my-raft copy", wrong)?;
        self.expect_autograder_score(65.0, CauseId::ElectedByMajority.claim())?;
        // `make grade` fails here, but the student must still get the reason.
        self.write_submission("autograder/submission/my-raft copy", correct)?;
        self.expect_autograder_score(0.0, "it has two versions of raft")
    }

    /// Checks the result of `run_autograder`, because that script succeeds even if grading fails.
    fn expect_autograder_score(&self, score: f64, words: &str) -> Result<(), Problem> {
        self.run("run_autograder")?;
        let file = "autograder/results/results.json";
        let text = self.read(file)?;
        let results: Value = serde_json::from_str(&text).map_err(about(file.as_ref()))?;
        if results["score"].as_f64() != Some(score) {
            return Err(Problem::Found(format!("{file} should have the score {score}:\n{text}")));
        }
        require_text(file, &text, words)
    }

    fn run(&self, script: &str) -> Result<String, Problem> {
        println!("Gradescope's {script}");
        let autograder = self.path.join("autograder");
        let mut command = Command::new(autograder.join(script));
        command.current_dir(autograder).env("TOP", &self.path);
        command.env("OUR_CARGO", cargo_home()).env("OUR_RUSTUP", rustup_home());
        self.put_mocks_on_path(&mut command)?;
        run_and_echo(&mut command)
    }

    /// Puts the mocks first on the path of a command.
    pub fn put_mocks_on_path(&self, command: &mut Command) -> Result<(), String> {
        let (mocks, path) = (self.path.join("mocks"), env::var_os("PATH").unwrap_or_default());
        let folders = iter::once(mocks.clone()).chain(env::split_paths(&path));
        command.env("PATH", env::join_paths(folders).map_err(about(&mocks))?);
        Ok(())
    }

    pub fn read(&self, name: &str) -> Result<String, String> {
        read_text(&self.path.join(name))
    }
}

/// Returns `setup.sh` and `run_autograder` from the staff's page, with the [`SCRIPT_REPLACEMENTS`].
fn gradescope_scripts(page: &str) -> Result<[String; 2], Problem> {
    let section = page.split("\n### ").find(|it| it.starts_with("Gradescope\n"));
    let blocks =
        section.unwrap_or_default().split("```").filter_map(|it| it.strip_prefix("bash\n"));
    let scripts: Vec<String> = blocks.map(adapt_script).collect::<Result<_, _>>()?;
    let not_two = |_| String::from("the staff's page must have two scripts under \"Gradescope\"");
    scripts.try_into().map_err(not_two).map_err(Problem::Found)
}

/// Applies the [`SCRIPT_REPLACEMENTS`]. Refuses a script that would still name a path of this
/// machine.
fn adapt_script(script: &str) -> Result<String, Problem> {
    let mut script = script.to_owned();
    for (old, new) in SCRIPT_REPLACEMENTS {
        require_text("a script for Gradescope", &script, old)?;
        script = script.replace(old, new);
    }
    let mut words = script.split([' ', '\n', '=', '>', '<']);
    match words.find(|word| word.starts_with(['/', '~'])) {
        Some(path) => {
            let advice = format!("add it to CHANGES in {}", file!());
            Err(Problem::Found(format!("a script for Gradescope uses {path}: {advice}")))
        }
        None => Ok(script),
    }
}

/// Runs a program, which must succeed. Shows its output, and returns it.
fn run_and_echo(command: &mut Command) -> Result<String, Problem> {
    Make::clear(command);
    let output = output(command)?;
    let text = String::from_utf8_lossy(&[output.stderr, output.stdout].concat()).into_owned();
    text.lines().for_each(|line| println!("    {line}"));
    let program = Path::new(command.get_program()).display();
    let failed = || Problem::Found(format!("{program} failed (see above)"));
    output.status.success().then_some(text).ok_or_else(failed)
}

pub fn require_text(name: &str, text: &str, expected: &str) -> Result<(), Problem> {
    let missing = || Problem::Found(format!("{name} does not contain {expected:?}:\n{text}"));
    text.contains(expected).then_some(()).ok_or_else(missing)
}

#[test]
fn the_scripts_of_the_page_name_no_path_of_this_machine() {
    let page = fs::read_to_string(root().join("docs/grading.md")).expect("readable");
    let [setup, run] = gradescope_scripts(&page).expect("the page has both scripts");
    assert!(setup.contains("apt-get") && run.contains("results.json"), "{setup}{run}");
    let refused = gradescope_scripts(&page.replace("rm -rf /tmp/grades/", "rm -rf /var/grades/"));
    assert!(matches!(refused, Err(Problem::Found(why)) if why.contains("uses /var/grades/")));
}
