//! The steps that run the tests of the kit and of the reference: all that are not graded.
//!
//! `cargo test` runs one test program at a time. Many of them mostly wait, so this module lets
//! Cargo build them, and runs one program per core.

use super::programs::{cannot_start, cargo, needs, needs_git};
use super::{Check, reference};
use crate::problem::Problem;
use course::Make;
use serde::Deserialize;
use staff::tools::{self, answer};
use std::io::{self, Read};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::{Mutex, PoisonError};
use std::thread::{self, available_parallelism};
use std::time::Instant;

/// Cargo's message about a program that it has built.
#[derive(Deserialize)]
struct Program {
    executable: PathBuf,
    manifest_path: PathBuf,
    target: Target,
    profile: Profile,
}

#[derive(Deserialize)]
struct Target {
    name: String,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

pub fn all(check: &Check) -> Result<(), Problem> {
    // The tests of handouts and of the zoo use these tools.
    needs("rustfmt", "fmt")?;
    needs_git()?;
    run_all(check, &["--tests"])
}

/// Leaves out most programs in `tests` folders, because they take longer.
pub fn quick(check: &Check) -> Result<(), Problem> {
    run_all(check, &["--lib", "--bin=lab", "--bin=staff", "--test=tidy"])?;
    reference::each_test_once(check)
}

pub fn of_documentation(check: &Check) -> Result<(), Problem> {
    check.count(passed("documentation", cargo_test(check, &["--quiet", "--doc"]))?);
    Ok(())
}

pub fn in_browser(check: &Check) -> Result<(), Problem> {
    if tools::browser().is_none() {
        check.skip("the picture in a browser", "install Chromium or Chrome");
    }
    // One of these tests needs no browser.
    run_all(check, &["--test=picture"])
}

pub fn in_editor(check: &Check) -> Result<(), Problem> {
    if !tools::has_rust_analyzer() {
        check.skip("the editor", "run `rustup component add rust-analyzer rust-src`");
        return Ok(());
    }
    run_all(check, &["--test=editor"])
}

fn cargo_test(check: &Check, what: &[&str]) -> Command {
    let mut cargo = cargo(&["test", "--workspace"]);
    cargo.args(what).args(check.arguments.optimized.then_some("--profile=optimized"));
    cargo
}

/// Builds test programs, and runs them. After a failure, no further program starts.
fn run_all(check: &Check, what: &[&str]) -> Result<(), Problem> {
    let mut programs = build(cargo_test(check, what))?;
    programs.retain(|it| !check.course.parts.iter().any(|part| part.binary == it.target.name));
    programs.sort_by_key(Program::name);
    let left = Mutex::new(programs.into_iter());
    let left = || left.lock().unwrap_or_else(PoisonError::into_inner);
    let work = || {
        let mut sum = 0;
        while let Some(program) = { left().next() } {
            let count = passed(&program.name(), program.command());
            sum += count.inspect_err(|_| left().by_ref().for_each(drop))?;
        }
        Ok(sum)
    };
    let sums: Vec<Result<usize, Problem>> = thread::scope(|scope| {
        let cores = available_parallelism().map_or(1, usize::from);
        let workers: Vec<_> = (0..cores).map(|_| scope.spawn(work)).collect();
        workers.into_iter().map(|worker| worker.join().expect("a worker panicked")).collect()
    });
    sums.into_iter().try_for_each(|sum| sum.map(|sum| check.count(sum)))
}

fn build(mut cargo: Command) -> Result<Vec<Program>, Problem> {
    cargo.args(["--no-run", "--message-format=json-render-diagnostics"]).stderr(Stdio::inherit());
    let Some(messages) = answer(&mut cargo) else {
        return Err(Problem::Found(String::from("the tests do not compile (see above)")));
    };
    let programs = messages.lines().filter_map(|line| serde_json::from_str::<Program>(line).ok());
    Ok(programs.filter(|program| program.profile.test).collect())
}

impl Program {
    fn folder(&self) -> PathBuf {
        self.manifest_path.with_file_name("")
    }

    fn name(&self) -> String {
        let folder = self.folder();
        let package = folder.strip_prefix(course::root()).unwrap_or(&folder);
        format!("{} ({})", package.components().as_path().display(), self.target.name)
    }

    /// Returns the command with which Cargo would start the program.
    fn command(&self) -> Command {
        let mut command = Command::new(&self.executable);
        command.current_dir(self.folder()).env("CARGO_MANIFEST_DIR", self.folder());
        Make::clear(&mut command);
        command
    }
}

/// Runs tests, and returns their number. Prints one line, or all their output if they fail.
fn passed(name: &str, mut command: Command) -> Result<usize, Problem> {
    let began = Instant::now();
    let cannot_start = cannot_start(&command);
    let run = move || {
        let (mut reader, writer) = io::pipe()?;
        let mut child =
            command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer).spawn()?;
        // The command holds the writing end of the pipe open.
        drop(command);
        let mut output = Vec::new();
        reader.read_to_end(&mut output)?;
        Ok((child.wait()?, String::from_utf8_lossy(&output).into_owned()))
    };
    let (status, output) = run().map_err(cannot_start)?;
    if !status.success() {
        print!("{output}");
        return Err(Problem::Found(format!("the tests of {name} failed (see above)")));
    }
    // Stable Rust reports the number of tests only in this line.
    let results = output.lines().filter_map(|line| line.strip_prefix("test result: ok. "));
    let count = results.filter_map(|rest| rest.split(' ').next()?.parse::<usize>().ok()).sum();
    if count > 0 {
        println!("{count:>5} passed  {:>5.1} s  {name}", began.elapsed().as_secs_f64());
    }
    Ok(count)
}
