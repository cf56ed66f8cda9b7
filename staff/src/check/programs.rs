//! Starts Cargo, the runner and other programs in this tree. Their output goes to the screen.

use crate::problem::Problem;
use course::root;
use staff::tools::answer;
use std::io;
use std::process::Command;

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
pub fn run(command: &mut Command) -> Result<(), Problem> {
    if command.status().map_err(cannot_start(command))?.success() {
        return Ok(());
    }
    let program = std::path::Path::new(command.get_program()).file_name().unwrap_or_default();
    let words = [program].into_iter().chain(command.get_args());
    let words: Vec<_> = words.map(|word| word.to_string_lossy()).collect();
    Err(Problem::Found(format!("`{}` failed (see above)", words.join(" "))))
}

/// Checks that a component of Rust is installed. `command` is its command in Cargo.
pub fn needs(component: &str, command: &str) -> Result<(), Problem> {
    let missing =
        || format!("{component} is not installed: run `rustup component add {component}`");
    Ok(answer(&mut cargo(&[command, "--version"])).map(drop).ok_or_else(missing)?)
}

pub fn needs_git() -> Result<(), Problem> {
    let missing = || String::from("Git is not installed: run `sudo apt install git`");
    Ok(answer(Command::new("git").arg("--version")).map(drop).ok_or_else(missing)?)
}

pub fn cannot_start(command: &Command) -> impl FnOnce(io::Error) -> String + use<> {
    let program = command.get_program().display().to_string();
    move |error| format!("{program} cannot be started: {error}; is it installed?")
}
