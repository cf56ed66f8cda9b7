//! The step that runs the tests of `labrt`, and their child processes, under valgrind's memcheck.
//!
//! Only valgrind's findings decide the step. Valgrind makes a program many times slower, so a test
//! with a limit on real time may fail here. The step names such a test, and `unit-tests` judges it.

use super::CheckRun;
use super::programs::{build_artifacts, cargo, count_passed, empty_folder, list_tests, output};
use checks::tools::answer;
use course::{Error, Make, Result, about};
use staff::parallel;
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

/// The tests that are left out, by the beginning of `program::module::test`. All others run.
const SKIPPED_TESTS: &[&str] = &[
    // They repeat a few operations with hundreds or thousands of seeds.
    "any_program::wrong::",
    "labrt::sim::lateness::",
    "many_worlds::",
    "runtimes::everywhere::",
    "runtimes::simulation::bugs::",
    "runtimes::simulation::choices::who_follows_all",
    "runtimes::simulation::determinism::",
    "runtimes::simulation::lateness::",
    "runtimes::simulation::policies::",
    "runtimes::simulation::programs::",
    // They run until they reach a limit on steps, or come close to it.
    "any_program::correct::many_steps",
    "runtimes::simulation::ends::a_thread_that_will_not_end",
    "runtimes::simulation::hostile::nobody_starves",
    "runtimes::simulation::verdicts::",
    // They start more threads than valgrind allows, which is 500.
    "runtimes::reports::of_very_many_threads",
    "too_many_",
    // Each waits for the watchdog in a new process, which takes seconds to start.
    "labrt::sim::guard::tests::a_thread_that",
];

/// A sample of these groups, which runs although [`SKIPPED_TESTS`] covers it.
const SAMPLED_TESTS: &[&str] = &[
    "labrt::sim::guard::tests::a_thread_that_does_nothing_but_allocate",
    "runtimes::everywhere::channels::a_channel_can_hold_its_own_ends",
    "runtimes::everywhere::locks::the_lock_is_free_while_one_waits",
    "runtimes::everywhere::panics::a_selected_message_that_nobody_takes",
    "runtimes::simulation::verdicts::a_world_in_which_nobody_can_run",
];

/// Valgrind prints this line before each error.
const ERROR_MARKER: &str = "invalid-access";

const VALGRIND_OPTIONS: [&str; 5] = [
    "--quiet",
    "--trace-children=yes",
    // The replaced `syscall` passes on arguments that its callers have not set.
    "--undef-value-errors=no",
    // Threads that are left over keep their memory on purpose.
    "--leak-check=no",
    // Valgrind runs one thread at a time. Without this, a thread that spins may starve the others.
    "--fair-sched=yes",
];

pub fn under_valgrind(check: &CheckRun) -> Result<()> {
    if answer(Command::new("valgrind").arg("--version")).is_none() {
        check.skip("labrt's use of memory", "install valgrind");
        return Ok(());
    }
    let programs = build_test_programs()?;
    require_no_stale_entries(&programs)?;
    let logs = empty_folder("valgrind")?;
    let passed = run_all(&programs, &logs);
    // An invalid access is the best explanation for a crash.
    require_clean_logs(&logs)?;
    let (passed, all) = (passed?, programs.iter().map(|it| it.tests.len()).sum::<usize>());
    println!("{passed} of the {all} tests of labrt ran and passed, with no invalid access");
    check.add_passed(passed);
    Ok(())
}

struct TestProgram {
    name: String,
    path: PathBuf,
    tests: BTreeSet<String>,
}

fn build_test_programs() -> Result<Vec<TestProgram>> {
    let built = build_artifacts(&mut cargo(&["test", "--package=labrt", "--tests", "--no-run"]))?;
    let programs = built.into_iter().filter_map(|it| Some((it.name, it.test_program?)));
    programs
        .map(|(name, path)| Ok(TestProgram { name, tests: list_tests(&path, &[])?, path }))
        .collect()
}

/// Checks that no entry of the tables has outlived its tests.
fn require_no_stale_entries(programs: &[TestProgram]) -> Result<()> {
    let names = programs.iter().flat_map(|it| it.tests.iter().map(|test| it.full_name(test)));
    let names: Vec<_> = names.collect();
    let is_unused = |entry: &&&str| !names.iter().any(|name| name.starts_with(**entry));
    let Some(entry) = SKIPPED_TESTS.iter().chain(SAMPLED_TESTS).find(is_unused) else {
        return Ok(());
    };
    Err(Error::found(format!("no test of labrt begins with {entry}: update {}", file!())))
}

fn is_selected(name: &str) -> bool {
    let is_in = |table: &[&str]| table.iter().any(|entry| name.starts_with(entry));
    is_in(SAMPLED_TESTS) || !is_in(SKIPPED_TESTS)
}

/// Gives each core a share of each program's tests. Returns the number of tests that have passed.
fn run_all(programs: &[TestProgram], logs: &Path) -> Result<usize> {
    let cores = parallel::cores();
    let share = |core| {
        let run = |program: &TestProgram| {
            let chosen = program.tests.iter().filter(|test| is_selected(&program.full_name(test)));
            program.run(&chosen.skip(core).step_by(cores).collect::<Vec<_>>(), logs)
        };
        programs.iter().map(run).sum::<Result<usize>>()
    };
    parallel::map(0..cores, cores, share).into_iter().sum()
}

impl TestProgram {
    fn full_name(&self, test: &str) -> String {
        format!("{}::{test}", self.name)
    }

    /// Runs these tests, and returns how many have passed. The program must get to its end.
    fn run(&self, tests: &[&String], logs: &Path) -> Result<usize> {
        if tests.is_empty() {
            return Ok(0);
        }
        let mut command = valgrind_command(logs);
        command.arg(&self.path).args(["--test-threads=1", "--exact"]).args(tests);
        let output = output(&mut command)?;
        let printed = String::from_utf8_lossy(&output.stdout);
        let Some(passed) = count_passed(&printed) else {
            println!("{printed}{}", String::from_utf8_lossy(&output.stderr));
            let (name, status, logs) = (&self.name, output.status, logs.display());
            let what =
                format!("{name} ended early under valgrind ({status}); see above and {logs}");
            return Err(Error::found(what));
        };
        let failed = printed.rsplit_once("\nfailures:\n").map_or("", |(_, list)| list);
        let failed = failed.lines().filter_map(|line| line.strip_prefix("    "));
        failed.for_each(|test| println!("NOTICE: in {}, {test} fails under valgrind", self.name));
        Ok(passed)
    }
}

/// Returns the command that starts a test program. Each process writes its own file in `logs`.
fn valgrind_command(logs: &Path) -> Command {
    let package = course::root().join("kit/labrt");
    let mut valgrind = Command::new("valgrind");
    valgrind.args(VALGRIND_OPTIONS).arg(format!("--error-markers={ERROR_MARKER},"));
    valgrind.arg(format!("--log-file={}/%p", logs.display().to_string().replace('%', "%%")));
    Make::clear(&mut valgrind);
    // Backtraces take seconds here, and the watchdog must not mistake slow code for a loop.
    valgrind.env("RUST_BACKTRACE", "0").env("LAB_WATCHDOG", "600").stdin(Stdio::null());
    valgrind.env("CARGO_MANIFEST_DIR", &package).current_dir(package);
    valgrind
}

/// The exit status would not do: it misses child processes, and processes that are killed.
fn require_clean_logs(logs: &Path) -> Result<()> {
    for file in fs::read_dir(logs).map_err(about(logs))? {
        let path = file.map_err(about(logs))?.path();
        let log = fs::read(&path).map_err(about(logs))?;
        if let Some(error) = first_error(&String::from_utf8_lossy(&log)) {
            println!("{error}");
            let what =
                format!("valgrind found an invalid access (see above, and {})", path.display());
            return Err(Error::found(what));
        }
    }
    Ok(())
}

fn first_error(log: &str) -> Option<&str> {
    log.split(ERROR_MARKER).nth(1)
}

#[test]
fn an_error_is_found_in_a_log_and_a_warning_is_not() {
    let warning = "==7== Warning: client switching stacks?\n";
    assert_eq!(first_error(warning), None);
    let log = format!(
        "{warning}==7== {ERROR_MARKER}\n==7== Invalid read\n\
         ==7== {ERROR_MARKER}\n==7== Invalid free\n"
    );
    assert_eq!(first_error(&log), Some("\n==7== Invalid read\n==7== "));
}

#[test]
fn a_program_that_ends_early_has_no_result() {
    assert_eq!(
        count_passed("test a ... FAILED\ntest result: FAILED. 12 passed; 1 failed\n"),
        Some(12)
    );
    assert_eq!(count_passed("running 2 tests\ntest a ... ok\ntest b ... "), None);
}
