//! Starts Cargo, the runner and other programs in this tree. Their output goes to the screen.

use crate::capture;
use checks::tools::answer;
use course::{CargoArtifact, Error, Result, about, root};
use serde_json::Value;
use staff::work_tree::{remove, target_directory};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::{env, fs, io};

/// Returns a command for Cargo. Settings such as `LOG` and `PCT` stay in its environment.
pub fn cargo(arguments: &[&str]) -> Command {
    let mut cargo = course::cargo();
    cargo.args(arguments).current_dir(root());
    cargo
}

pub fn lab(arguments: &[&str]) -> Command {
    cargo(&[&["run", "--quiet", "--package", "lab", "--"], arguments].concat())
}

/// Runs a program, which must succeed.
pub fn run(command: &mut Command) -> Result<()> {
    if command.stdin(Stdio::null()).status().map_err(cannot_start(command))?.success() {
        return Ok(());
    }
    Err(Error::found(format!("`{}` failed (see above)", command_line(command))))
}

fn command_line(command: &Command) -> String {
    let program = Path::new(command.get_program()).file_name().unwrap_or_default();
    let words = [program].into_iter().chain(command.get_args());
    let words: Vec<_> = words.map(|word| word.to_string_lossy()).collect();
    words.join(" ")
}

/// Runs a program, whether it fails or not, and returns its output instead of showing it.
pub fn output(command: &mut Command) -> Result<Output> {
    Ok(capture::output(command).map_err(cannot_start(command))?)
}

/// Runs a program, which must end as expected and print these words. Returns its output.
pub fn expect(command: &mut Command, must_succeed: bool, words: &str) -> Result<String> {
    let Output { status, stdout, stderr } = output(command)?;
    let said = String::from_utf8_lossy(&[stderr, stdout].concat()).into_owned();
    let command = command_line(command);
    if status.success() == must_succeed && said.contains(words) {
        println!("{command}: {words}");
        return Ok(said);
    }
    let end = if must_succeed { "succeed" } else { "fail" };
    Err(Error::found(format!("`{command}` must {end} and print {words:?}:\n{said}")))
}

/// Runs a Cargo command that builds something, and returns what it has built.
pub fn build_artifacts(cargo: &mut Command) -> Result<Vec<CargoArtifact>> {
    cargo.arg("--message-format=json-render-diagnostics").stderr(Stdio::inherit());
    let failed = || Error::found("the code does not compile (see above)");
    Ok(CargoArtifact::all_in(answer(cargo).ok_or_else(failed)?.as_bytes()))
}

/// Builds the program `staff`, and returns its path.
pub fn staff_program() -> Result<PathBuf> {
    let mut built = build_artifacts(&mut cargo(&["build", "--quiet", "--package=staff"]))?;
    built.retain(|artifact| artifact.name == "staff");
    let program = built.into_iter().find_map(|artifact| artifact.program);
    Ok(program.ok_or_else(|| String::from("staff was not built"))?)
}

/// Returns the options with which the compiler finds the dependencies of what Cargo has built.
pub fn dependency_options(built: &[CargoArtifact]) -> BTreeSet<String> {
    let folders = built.iter().flat_map(|artifact| &artifact.files).filter_map(|it| it.parent());
    folders.map(|folder| format!("-Ldependency={}", folder.display())).collect()
}

/// Returns Cargo's description of each package. `options` are those of `cargo metadata`.
pub fn package_metadata(tree: &Path, options: &str) -> Result<Vec<Value>> {
    let mut cargo = cargo(&["metadata", "--format-version=1", options]);
    let json = answer(cargo.current_dir(tree).stderr(Stdio::inherit())).unwrap_or_default();
    let mut json: Value = serde_json::from_str(&json).unwrap_or_default();
    serde_json::from_value(json["packages"].take())
        .map_err(|_| "`cargo metadata` failed (see above)".into())
}

/// Returns the names of the tests in a test program. `options` may select some of them.
pub fn list_tests(program: &Path, options: &[&str]) -> Result<BTreeSet<String>> {
    let list = answer(Command::new(program).arg("--list").args(options));
    let list = list.ok_or_else(|| format!("{} cannot list its tests", program.display()))?;
    Ok(list.lines().filter_map(|line| line.strip_suffix(": test")).map(String::from).collect())
}

/// Returns how many tests have passed, or `None` if the test program ended early. Stable Rust
/// reports this number only in the last line of each program.
pub fn count_passed(output: &str) -> Option<usize> {
    let results = output.lines().filter_map(|line| line.strip_prefix("test result: "));
    results.filter_map(|it| it.split(' ').nth(1)?.parse().ok()).reduce(|sum, count| sum + count)
}

/// Returns 95 for Cargo 1.95.
pub fn cargo_minor_version() -> Option<u32> {
    answer(&mut cargo(&["--version"]))?.split('.').nth(1)?.parse().ok()
}

/// Returns a command for the compiler that Cargo uses.
pub fn rustc() -> Command {
    Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()))
}

/// Returns an empty folder in the target directory.
pub fn empty_folder(name: &str) -> Result<PathBuf> {
    let folder = target_directory().join(name);
    remove(&folder)?;
    fs::create_dir_all(&folder).map_err(about(&folder))?;
    Ok(folder)
}

/// Checks that a component of Rust is installed. `command` is its command in Cargo.
pub fn require_component(component: &str, command: &str) -> Result<()> {
    let missing =
        || format!("{component} is not installed: run `rustup component add {component}`");
    Ok(answer(&mut cargo(&[command, "--version"])).map(drop).ok_or_else(missing)?)
}

pub fn require_git() -> Result<()> {
    let missing = || String::from("Git is not installed: run `sudo apt install git`");
    Ok(answer(Command::new("git").arg("--version")).map(drop).ok_or_else(missing)?)
}

pub fn cannot_start(command: &Command) -> impl FnOnce(io::Error) -> String + use<> {
    let program = command.get_program().display().to_string();
    move |error| format!("{program} cannot be started: {error}; is it installed?")
}

/// Quotes a path for the shell.
pub fn quoted(path: &Path) -> String {
    format!("'{}'", path.display().to_string().replace('\'', r"'\''"))
}
