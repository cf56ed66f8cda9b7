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
use std::cmp::Reverse;
use std::io::{self, Read};
use std::iter;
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
    kind: Vec<String>,
}

#[derive(Deserialize)]
struct Profile {
    test: bool,
}

pub fn all(check: &Check) -> Result<(), Problem> {
    // The tests of handouts and of the zoo use these tools.
    needs("rustfmt", "fmt")?;
    needs_git()?;
    let examples = ("doc tests".to_owned(), cargo_test(check, &["--quiet", "--doc"]));
    run_all(check, iter::once(examples).chain(build(check, &["--tests"])?).collect())
}

/// Leaves out most programs in `tests` folders, because they take longer.
pub fn quick(check: &Check) -> Result<(), Problem> {
    run_all(check, build(check, &["--lib", "--bin=lab", "--bin=staff", "--test=tidy"])?)?;
    reference::few_seeds(check)
}

pub fn in_browser(check: &Check) -> Result<(), Problem> {
    if tools::browser().is_none() {
        check.skip("the picture in a browser", "install Chromium or Chrome");
    }
    // One of these tests needs no browser.
    run_all(check, build(check, &["--test=picture"])?)
}

pub fn in_editor(check: &Check) -> Result<(), Problem> {
    if !tools::has_rust_analyzer() {
        check.skip("the editor", "run `rustup component add rust-analyzer rust-src`");
        return Ok(());
    }
    run_all(check, build(check, &["--test=editor"])?)
}

fn cargo_test(check: &Check, what: &[&str]) -> Command {
    let mut cargo = cargo(&["test", "--workspace"]);
    cargo.args(what).args(check.arguments.optimized.then_some("--profile=optimized"));
    cargo
}

/// Runs test programs. After a failure, no further program starts.
fn run_all(check: &Check, programs: Vec<(String, Command)>) -> Result<(), Problem> {
    let left = Mutex::new(programs.into_iter());
    let left = || left.lock().unwrap_or_else(PoisonError::into_inner);
    let work = || {
        let mut sum = 0;
        while let Some((name, command)) = { left().next() } {
            let count = passed(&name, command);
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

/// Builds test programs. Returns the name and the command of each one that is not graded.
fn build(check: &Check, what: &[&str]) -> Result<Vec<(String, Command)>, Problem> {
    let mut cargo = cargo_test(check, what);
    cargo.args(["--no-run", "--message-format=json-render-diagnostics"]).stderr(Stdio::inherit());
    let Some(messages) = answer(&mut cargo) else {
        return Err(Problem::Found(String::from("the tests do not compile (see above)")));
    };
    let programs = messages.lines().filter_map(|line| serde_json::from_str::<Program>(line).ok());
    let is_graded =
        |it: &Program| check.course.parts.iter().any(|part| part.binary == it.target.name);
    let mut programs: Vec<_> = programs.filter(|it| it.profile.test && !is_graded(it)).collect();
    // Integration tests take longer. If they came last, the other cores would wait for them.
    programs.sort_by_key(|it| Reverse((it.target.kind == ["test"], it.name())));
    Ok(programs.iter().map(|program| (program.name(), program.command())).collect())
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
