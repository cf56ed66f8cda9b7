//! Does the Makefile's work for `cargo lab test-2A SEED=3`: puts the settings into the environment,
//! and forwards the target to the program that has it.

use course::{CLEAN, edition, root};
use std::env;
use std::ffi::OsString;
use std::path::Path;
use std::process::Command;

/// The targets without a dash that are no commands of the runner.
const ONLY_OF_MAKE: [&str; 6] = ["beyond", "chaos", "clean", "handout", "learn", "sim"];

const OF_STAFF: [&str; 6] = ["check", "check-all", "check-course", "grade", "quick", "sweep"];

#[derive(Debug, PartialEq)]
struct Call<'w> {
    target: &'w str,
    settings: Vec<(&'w str, &'w str)>,
}

/// Returns the program that goes on in place of this one, if the words are make's.
pub fn forwarded(words: &[OsString]) -> Result<Option<Command>, String> {
    let words: Option<Vec<&str>> = words.iter().map(|word| word.to_str()).collect();
    let Some(Call { target, settings }) = Call::read(&words.unwrap_or_default())? else {
        return Ok(None);
    };
    let names: Vec<&str> = settings.iter().map(|(name, _)| *name).collect();
    let is_clone = root().join("staff").is_dir();
    let mut command = match target {
        "clean" => return clean().map(Some),
        "learn" | "handout" if !is_clone => {
            return Err(format!("{target} works only in a clone of the kit"));
        }
        "learn" | "handout" => maker_of_trees(),
        "upgrade" if is_clone && names.contains(&"DIR") => maker_of_trees(),
        _ => Command::new(env::current_exe().map_err(|error| error.to_string())?),
    };
    command.args(["make", target]).args(names).envs(settings);
    Ok(Some(command))
}

fn maker_of_trees() -> Command {
    let mut cargo = course::cargo();
    cargo.args(["run", "--package=handout", "--"]);
    cargo
}

fn clean() -> Result<Command, String> {
    if !labos::shell::HAS_MAKE {
        return Err(format!("the runner cannot delete itself: run {CLEAN}"));
    }
    let mut script = Command::new("sh");
    script.arg("kit/lab/clean.sh").current_dir(root());
    Ok(script)
}

impl<'w> Call<'w> {
    /// Returns `None` for a command line of the runner itself.
    fn read(words: &[&'w str]) -> Result<Option<Call<'w>>, String> {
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
        if OF_STAFF.contains(&target) {
            labos::require_unix(target)?;
            return Err(format!("{target} is a command for staff: make {target}"));
        }
        let is_of_make = !settings.is_empty()
            || target.contains('-')
            || ONLY_OF_MAKE.contains(&target)
            || edition().outline.targets.contains_key(target);
        match rest {
            _ if !is_of_make || target.starts_with('-') => Ok(None),
            [] => Ok(Some(Call { target, settings })),
            [word, ..] if ["learn", "handout"].contains(&target) => {
                Err(format!("unexpected {word}: write cargo lab {target} DIR={word}"))
            }
            [word, ..] => Err(format!(
                "unexpected {word}: write {}",
                course::translated("cargo lab test-2A SEED=3, or cargo lab test 2A --seed 3")
            )),
        }
    }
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
    let read = |line: &'static str| Call::read(&line.split(' ').collect::<Vec<_>>());
    for (line, target, settings) in [
        ("test-2A", "test-2A", vec![]),
        ("sim", "sim", vec![]),
        ("N=3 hunt LOG=raft=debug", "hunt", vec![("N", "3"), ("LOG", "raft=debug")]),
        (r"log FILE=C:\实验", "log", vec![("FILE", r"C:\实验")]),
    ] {
        assert_eq!(read(line), Ok(Some(Call { target, settings })));
    }
    for line in ["test 2A", "--version", "make test-2A SEED", "log --key A=1", "linear n=3.edn"] {
        assert_eq!(read(line), Ok(None), "{line}");
    }
    for line in ["test 2A SEED=3", "test-2A --seed 3", "test-2A seed=3"] {
        assert!(read(line).is_err_and(|error| error.starts_with("unexpected")), "{line}");
    }
}
