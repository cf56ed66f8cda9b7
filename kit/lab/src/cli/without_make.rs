//! Does the Makefile's work for `cargo lab test-2A SEED=3`: puts the settings into the environment,
//! and forwards the target to the program that has it.

use course::commands::{self, Program};
use course::{CLEAN, Error, Result, root};
use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::{self, Command};

#[derive(Debug, PartialEq)]
struct Targets<'w> {
    targets: Vec<&'w str>,
    settings: Vec<(&'w str, &'w str)>,
}

/// If the words are make's, runs their targets until one fails, and ends with its exit code.
pub(crate) fn forward(words: &[OsString]) -> Result<()> {
    let words: Option<Vec<&str>> = words.iter().map(|word| word.to_str()).collect();
    let Some(call) = Targets::read(&words.unwrap_or_default())? else {
        return Ok(());
    };
    let (last, earlier) = call.targets.split_last().expect("a call has a target");
    for target in earlier {
        let status = call.program_for(target)?.status()?;
        if !status.success() {
            process::exit(status.code().unwrap_or(1));
        }
    }
    Err(labos::process::replace_with(&mut call.program_for(last)?).into())
}

fn program_in(package: &str) -> Command {
    let mut cargo = course::cargo();
    cargo.args(["run", "--package", package, "--"]);
    cargo
}

fn clean() -> Result<Command> {
    if !labos::shell::HAS_MAKE {
        return Err(Error::usage(format!(
            "the runner cannot delete itself: run {CLEAN}, which keeps results"
        )));
    }
    let mut script = Command::new("sh");
    script.arg("kit/lab/clean.sh").current_dir(root());
    Ok(script)
}

impl<'w> Targets<'w> {
    /// Returns `None` for a command line of the runner itself.
    fn read(words: &[&'w str]) -> Result<Option<Targets<'w>>> {
        let mut settings = Vec::new();
        let mut others: Vec<&str> = Vec::new();
        for word in words {
            // The value of an option may look like a setting.
            let follows_option = others.iter().any(|other| other.starts_with('-'));
            match setting(word).filter(|_| !follows_option) {
                Some(setting) => settings.push(setting),
                None => others.push(word),
            }
        }
        let Some((&target, rest)) = others.split_first() else { return Ok(None) };
        if matches!(program_of(target), Some(Program::Staff | Program::Checks)) {
            labos::require_unix(target).map_err(Error::usage)?;
            return Err(Error::usage(format!("{target} is a command for staff: make {target}")));
        }
        // The runner itself refuses a target such as `hint-2B`.
        if !is_only_of_make(target) && (settings.is_empty() || target.contains('-')) {
            return Ok(None);
        }
        let takes_part = commands::Command::named(target).is_some_and(|it| it.takes_part);
        match rest.iter().find(|word| !is_only_of_make(word) || !is_only_of_make(target)) {
            None => Ok(Some(Targets { targets: others, settings })),
            Some(&("-h" | "--help")) => Ok(Some(Targets { targets: vec!["help"], settings })),
            Some(word) if program_of(target) == Some(Program::Handout) => Err(Error::usage(
                format!("unexpected {word}: write cargo lab {target} DIR=../my-raft"),
            )),
            Some(word) if takes_part && word.starts_with(char::is_numeric) => {
                Err(Error::usage(format!("unexpected {word}: write cargo lab {target}-{word}")))
            }
            Some(word) => Err(Error::usage(format!(
                "unexpected {word}: write settings as in SEED=3, or FILE=\"with blanks\""
            ))),
        }
    }

    fn program_for(&self, target: &str) -> Result<Command> {
        let names: Vec<&str> = self.settings.iter().map(|(name, _)| *name).collect();
        let is_clone = root().join("staff").is_dir();
        let mut command = match program_of(target) {
            Some(Program::Script) => return clean(),
            Some(Program::Handout) if !is_clone => {
                return Err(Error::usage(format!("{target} works only in a clone of the kit")));
            }
            Some(Program::Handout) => program_in("handout"),
            _ if target == "upgrade" && names.contains(&"DIR") => {
                program_in(if is_clone { "handout" } else { "upgrade" })
            }
            _ => Command::new(env::current_exe()?),
        };
        command.args(["make", target]).args(names).envs(self.settings.iter().copied());
        Ok(command)
    }
}

fn program_of(target: &str) -> Option<Program> {
    commands::Command::of_target(target).map(|(command, _)| command.program)
}

/// Whether a word is a target, but not a command of the runner with flags.
fn is_only_of_make(target: &str) -> bool {
    commands::Command::of_target(target).is_some_and(|(command, _)| {
        command.program != Program::Lab || !command.has_flags || command.name != target
    })
}

/// Reads `NAME=value`, unless it is the name of a file.
fn setting(word: &str) -> Option<(&str, &str)> {
    let (name, value) = word.split_once('=')?;
    let is_name = name.starts_with(|it: char| it.is_ascii_uppercase())
        && name.chars().all(|it| matches!(it, 'A'..='Z' | '0'..='9' | '_'));
    (is_name && !Path::new(word).exists()).then_some((name, value))
}

#[test]
fn makes_words_are_told_from_the_runners_own() {
    let read = |line: &'static str| Targets::read(&line.split(' ').collect::<Vec<_>>());
    for (line, targets, settings) in [
        ("test-2A", "test-2A", vec![]),
        ("sim", "sim", vec![]),
        ("finish-2A finish-2B", "finish-2A finish-2B", vec![]),
        ("learn --help", "help", vec![]),
        ("N=3 hunt LOG=raft=debug", "hunt", vec![("N", "3"), ("LOG", "raft=debug")]),
        (r"log FILE=C:\实验", "log", vec![("FILE", r"C:\实验")]),
    ] {
        let targets = targets.split(' ').collect();
        assert_eq!(read(line), Ok(Some(Targets { targets, settings })));
    }
    for line in [
        "test beyond-2A",
        "hint-2B",
        "--version",
        "make test-2A SEED",
        "log --key A=1",
        "linear n=3.edn",
    ] {
        assert_eq!(read(line), Ok(None), "{line}");
    }
    for line in ["test 2A SEED=3", "test-2A --seed 3", "test-2A seed=3"] {
        assert!(read(line).is_err_and(|error| error.message.starts_with("unexpected")), "{line}");
    }
}
