//! The steps that run the tests of the kit and of the reference: all that are not graded.
//!
//! `cargo test` runs one test program at a time. Many of them mostly wait, so this module lets
//! Cargo build them, and runs one program per core.

use super::programs::{
    build_artifacts, cannot_start, cargo, count_passed, require_component, require_git,
};
use super::{CheckRun, reference};
use crate::problem::Problem;
use checks::tools;
use course::{CargoArtifact, Make, Supervisor};
use handout::editions;
use staff::parallel;
use std::cmp::Reverse;
use std::iter;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

/// A test program that runs for this long hangs. The longest one takes a minute or two.
const TIME_LIMIT: Duration = Duration::from_secs(10 * 60);

/// The packages that know nothing of the course's tests, with their folders. They seldom change and
/// their tests are long, so `make check` leaves them to `make check-all`.
const LIBRARIES: [(&str, &str); 7] = [
    ("labdisk", "kit/labdisk"),
    ("labgob", "labgob"),
    ("labrpc", "labrpc"),
    ("labrt", "kit/labrt"),
    ("linear", "kit/linear"),
    ("plain-*", "kit/plain"),
    ("raftlab", "kit/raftlab"),
];

pub fn run_unit_tests(check: &CheckRun) -> Result<(), Problem> {
    // The tests of handouts and of the zoo use these tools.
    require_component("rustfmt", "fmt")?;
    require_git()?;
    let excluded = LIBRARIES.map(|(package, _)| format!("--exclude={package}"));
    let mut what = vec!["--tests"];
    what.extend(excluded.iter().map(String::as_str));
    run_all(check, build_test_programs(check, &what)?)
}

/// Runs the tests of the [`LIBRARIES`], and the examples in the documentation of all crates.
pub fn run_library_tests(check: &CheckRun) -> Result<(), Problem> {
    let examples = ("doc tests".to_owned(), cargo_test(check, &["--quiet", "--doc"]));
    // Built alone, the libraries would get other features, and be compiled again.
    let mut programs = build_test_programs(check, &["--tests"])?;
    let is_library = |package: &Path| {
        LIBRARIES.iter().any(|(_, folder)| package.starts_with(course::root().join(folder)))
    };
    programs.retain(|(_, command)| command.get_current_dir().is_some_and(is_library));
    run_all(check, iter::once(examples).chain(programs).collect())
}

/// Leaves out most programs in `tests` folders, because they take longer.
pub fn run_quick_tests(check: &CheckRun) -> Result<(), Problem> {
    run_all(
        check,
        build_test_programs(check, &["--lib", "--bin=lab", "--bin=staff", "--test=tidy"])?,
    )?;
    reference::simulate_few_seeds(check)
}

pub fn run_browser_tests(check: &CheckRun) -> Result<(), Problem> {
    if tools::find_browser().is_none() {
        check.skip("the picture in a browser", "install Chromium or Chrome");
    }
    // One of these tests needs no browser.
    run_all(check, build_test_programs(check, &["--test=picture"])?)
}

pub fn run_editor_tests(check: &CheckRun) -> Result<(), Problem> {
    if !tools::has_rust_analyzer() {
        check.skip("the editor", "run `rustup component add rust-analyzer rust-src`");
        return Ok(());
    }
    run_all(check, build_test_programs(check, &["--test=editor"])?)
}

fn cargo_test(check: &CheckRun, what: &[&str]) -> Command {
    let mut cargo = cargo(&["test", "--workspace"]);
    cargo.args(what).args(check.arguments.optimized.then_some("--profile=optimized"));
    cargo
}

/// Runs test programs. The error names each one that has failed.
fn run_all(check: &CheckRun, programs: Vec<(String, Command)>) -> Result<(), Problem> {
    let counts = parallel::map(programs, parallel::cores(), |(name, command)| {
        run_test_program(&name, command, TIME_LIMIT)
    });
    check.add_passed(counts.iter().flatten().sum());
    let failures = counts.into_iter().filter_map(Result::err);
    failures.reduce(|all, next| all.and("; ").and(next.message())).map_or(Ok(()), Err)
}

/// Builds test programs. Returns the name and the command of each one that is not graded.
fn build_test_programs(check: &CheckRun, what: &[&str]) -> Result<Vec<(String, Command)>, Problem> {
    let mut built = build_artifacts(cargo_test(check, what).arg("--no-run"))?;
    let parts = editions::all()?.iter().flat_map(|edition| &edition.course.parts);
    built.retain(|it| parts.clone().all(|part| part.binary != it.name));
    // Integration tests take longer. If they came last, the other cores would wait for them.
    built
        .sort_by_key(|it| Reverse((it.is_integration_test, it.directory.clone(), it.name.clone())));
    Ok(built.into_iter().filter_map(named_command).collect())
}

/// Returns the name of a test program, and the command with which Cargo would start it.
fn named_command(artifact: CargoArtifact) -> Option<(String, Command)> {
    let CargoArtifact { name, directory, test_program, .. } = artifact;
    let mut command = Command::new(test_program?);
    Make::clear(command.current_dir(&directory).env("CARGO_MANIFEST_DIR", &directory));
    let package = directory.strip_prefix(course::root()).unwrap_or(&directory);
    Some((format!("{} ({name})", package.display()), command))
}

/// Runs tests, and returns their number. Prints one line, or all their output if they fail or hang.
/// That output names each test that has been running for a minute.
fn run_test_program(name: &str, command: Command, limit: Duration) -> Result<usize, Problem> {
    let cannot_start = cannot_start(&command);
    let ran = Supervisor::with_watchdog().run(command, limit).map_err(cannot_start)?;
    let (exit, output) = ran.expect("nobody stops this supervisor");
    if !exit.status.success() {
        println!("{}", output.trim_end());
        let what = match exit.killed {
            Some(_) => format!("did not end within {} s", limit.as_secs()),
            None => String::from("failed"),
        };
        return Err(Problem::Found(format!("the tests of {name} {what} (see above)")));
    }
    let count = count_passed(&output).unwrap_or(0);
    if count > 0 {
        let [wall, cpu] = [exit.wall, exit.cpu].map(|time| time.as_secs_f64());
        println!("{count:>5} passed  {wall:>5.1} s  {cpu:>5.1} CPU s  {name}");
    }
    Ok(count)
}

#[cfg(test)]
mod tests;
