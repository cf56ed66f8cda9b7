//! The steps that run the tests of the kit and of the reference: all that are not graded.
//!
//! `cargo test` runs one test program at a time. Many of them mostly wait, so this module lets
//! Cargo build them, and runs one program per core.

use super::programs::{
    build_artifacts, cannot_start, cargo, count_passed, require_component, require_git, run,
};
use super::{CheckRun, reference};
use checks::tools;
use course::{CargoArtifact, Error, Make, Result, Supervisor};
use handout::editions;
use staff::parallel;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::iter;
use std::process::Command;
use std::time::Duration;

/// A test program that runs for this long hangs. The longest one takes a minute or two.
const TIME_LIMIT: Duration = Duration::from_secs(10 * 60);

/// The packages that `make check` tests, besides the students' crates: the network, the runtime,
/// the harness, the rules, the checker, the runner, and the tables that a recipe changes. `checks`
/// is here for tidy.
const CORE_PACKAGES: [&str; 10] = [
    "labrpc",
    "labrt",
    "harness",
    "invariants",
    "transitions",
    "linear",
    "lab",
    "course",
    "explain",
    "checks",
];

/// The programs in their `tests` folders that `make check` runs. The others take much longer.
const CORE_PROGRAMS: [&str; 6] = ["network", "records", "threads", "world", "versioned", "tidy"];

/// The packages whose tests make whole trees.
const TREE_PACKAGES: [&str; 4] = ["checks", "handout", "staff", "upgrade"];

/// Each test program is in one of these groups, and each group has its step.
#[derive(Debug, PartialEq)]
enum Group {
    Core,
    Trees,
    Libraries,
}

impl Group {
    fn of(program: &CargoArtifact) -> Result<Group> {
        let package = program.directory.file_name().unwrap_or_default().to_string_lossy();
        let is_selected = if program.is_integration_test {
            CORE_PROGRAMS.contains(&program.name.as_str())
        } else {
            package != "checks" && program.name.replace('_', "-") == package
        };
        Ok(if is_selected && core_packages()?.contains(&*package) {
            Group::Core
        } else if TREE_PACKAGES.contains(&&*package) {
            Group::Trees
        } else {
            Group::Libraries
        })
    }
}

fn core_packages() -> Result<BTreeSet<&'static str>> {
    let solutions = editions::all()?.iter().flat_map(|edition| edition.outline.crate_names());
    Ok(solutions.chain(CORE_PACKAGES).collect())
}

pub fn run_unit_tests(check: &CheckRun) -> Result<()> {
    let packages = core_packages()?.into_iter().map(|name| format!("--package={name}"));
    let mut build = cargo_test(check, &["--lib", "--bin=lab"]);
    build.args(packages).args(CORE_PROGRAMS.map(|name| format!("--test={name}")));
    run_all(check, of_group(Group::Core, build_test_programs(&mut build)?)?)
}

pub fn run_tree_tests(check: &CheckRun) -> Result<()> {
    // The tests of handouts and of the zoo use these tools.
    require_component("rustfmt", "fmt")?;
    require_git()?;
    run_all(check, of_group(Group::Trees, build_all_test_programs(check)?)?)
}

/// Runs the remaining test programs, and the examples in the documentation of all crates.
pub fn run_library_tests(check: &CheckRun) -> Result<()> {
    let examples = cargo_test(check, &["--workspace", "--quiet", "--doc"]);
    let programs = of_group(Group::Libraries, build_all_test_programs(check)?)?;
    run_all(check, iter::once(("doc tests".to_owned(), examples)).chain(programs).collect())
}

/// Built alone, some packages would get other features, and be compiled again.
fn build_all_test_programs(check: &CheckRun) -> Result<Vec<CargoArtifact>> {
    build_test_programs(&mut cargo_test(check, &["--workspace", "--tests"]))
}

fn of_group(group: Group, built: Vec<CargoArtifact>) -> Result<Vec<(String, Command)>> {
    let mut programs = Vec::new();
    for program in built {
        if Group::of(&program)? == group {
            programs.extend(named_command(program));
        }
    }
    Ok(programs)
}

/// Runs the test programs of the workspace that these options select.
fn run_selected(check: &CheckRun, what: &[&str]) -> Result<()> {
    let built = build_test_programs(cargo_test(check, what).arg("--workspace"))?;
    run_all(check, built.into_iter().filter_map(named_command).collect())
}

/// Leaves out most programs in `tests` folders, because they take longer.
pub fn run_quick_tests(check: &CheckRun) -> Result<()> {
    run_selected(check, &["--lib", "--bin=lab", "--bin=checks", "--test=tidy"])?;
    reference::simulate_few_seeds(check)
}

/// Rewrites each program's `effects.txt`, which lists what every setting does to every command.
pub fn rewrite_effects(check: &CheckRun) -> Result<()> {
    let programs = ["--package=lab", "--package=staff", "--package=checks", "--lib", "--bins"];
    let mut tests = cargo_test(check, &programs);
    Make::clear(tests.args(["--quiet", "every_setting_has_its_recorded_effect"]));
    run(tests.env("REWRITE_EFFECTS", "1"))
}

pub fn run_browser_tests(check: &CheckRun) -> Result<()> {
    if tools::find_browser().is_none() {
        check.skip("the picture in a browser", "install Chromium or Chrome");
    }
    // One of these tests needs no browser.
    run_selected(check, &["--test=picture"])
}

pub fn run_editor_tests(check: &CheckRun) -> Result<()> {
    if !tools::has_rust_analyzer() {
        check.skip("the editor", "run `rustup component add rust-analyzer rust-src`");
        return Ok(());
    }
    run_selected(check, &["--test=editor"])
}

fn cargo_test(check: &CheckRun, what: &[&str]) -> Command {
    let mut cargo = cargo(&["test"]);
    cargo.args(what).args(check.arguments.optimized.then_some("--profile=optimized"));
    cargo
}

/// Runs test programs. The error names each one that has failed.
fn run_all(check: &CheckRun, programs: Vec<(String, Command)>) -> Result<()> {
    let counts = parallel::map(programs, parallel::cores(), |(name, command)| {
        run_test_program(&name, command, TIME_LIMIT)
    });
    check.add_passed(counts.iter().flatten().sum());
    let failures = counts.into_iter().filter_map(Result::err);
    failures.reduce(|all, next| all.and("; ").and(&next.message)).map_or(Ok(()), Err)
}

/// Builds test programs. Returns each one that is not graded.
fn build_test_programs(cargo: &mut Command) -> Result<Vec<CargoArtifact>> {
    let mut built = build_artifacts(cargo.arg("--no-run"))?;
    let parts = editions::all()?.iter().flat_map(|edition| &edition.course.parts);
    built.retain(|it| parts.clone().all(|part| part.binary != it.name));
    // Integration tests take longer. If they came last, the other cores would wait for them.
    built
        .sort_by_key(|it| Reverse((it.is_integration_test, it.directory.clone(), it.name.clone())));
    Ok(built)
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
fn run_test_program(name: &str, command: Command, limit: Duration) -> Result<usize> {
    let cannot_start = cannot_start(&command);
    let ran = Supervisor::with_watchdog().run(command, limit).map_err(cannot_start)?;
    let (exit, output) = ran.expect("nobody stops this supervisor");
    if !exit.status.success() {
        println!("{}", output.trim_end());
        let what = match exit.killed {
            Some(_) => format!("did not end within {} s", limit.as_secs()),
            None => String::from("failed"),
        };
        return Err(Error::found(format!("the tests of {name} {what} (see above)")));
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
