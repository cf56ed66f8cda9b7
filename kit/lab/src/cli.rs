//! Turns a [`Call`] of `lab` into a typed command.

mod arguments;
mod files;
mod help;
mod inherited;
mod mits_targets;
pub(crate) mod other_names;
mod place;
pub(crate) mod requests;
mod stress;
pub(crate) mod without_make;

pub(crate) use help::{overview, page};

use crate::cli::requests::{
    ExplainArguments, JobArguments, LogArguments, Place, ShownRun, StressArguments, TestArguments,
    WatchSettings,
};
use crate::run::artifacts::through_latest;
use crate::run::scenario_files::InvalidFile;
use course::settings;
use course::{Call, Course, Environment, Error, MAKE, Result, edition};
use std::ffi::OsString;
use std::path::PathBuf;

#[derive(Debug, PartialEq)]
pub(crate) enum Command {
    Test(TestArguments),
    Finish(TestArguments),
    Replay(TestArguments),
    Shrink(TestArguments),
    Stress(StressArguments),
    Hunt(StressArguments),
    /// Keeps the last shrunk scenario under this name.
    Keep(String),
    /// Merges the records of several stress runs. The result is written to the second path, if
    /// there is one.
    Merge(Vec<PathBuf>, Option<PathBuf>),
    List,
    Tasks(Vec<String>),
    /// Follows the learner, or simulates the named tests, whenever a source file is saved. If a
    /// part is given, the tests must belong to it.
    Watch(Vec<String>, Option<String>, WatchSettings),
    /// Does once what the watch does after a save, in the given part or the current one.
    WatchOnce(TestArguments),
    Next,
    /// Prints the guide's hints for tests or for a step, at a level from 1 to 3.
    Hint(Vec<String>, Place, u32),
    Solution(Place),
    /// Prints the findings of a kept run as JSON.
    Explain(ExplainArguments),
    /// Checks recorded histories. The checker reads these arguments itself.
    Linear(Vec<OsString>),
    /// Starts a real cluster. Its program reads these arguments itself.
    Cluster(Vec<OsString>),
    MapReduce(JobArguments),
    Book,
    Events(PathBuf),
    Log(LogArguments),
    /// Draws a run, and opens its page if asked to.
    Picture(ShownRun, bool),
    Help,
    HelpPage(&'static str),
    Version,
}

impl Command {
    /// The words that select the tests to run.
    pub(crate) fn selectors(&self) -> &[String] {
        match self {
            Command::Test(tests) | Command::Replay(tests) | Command::Shrink(tests) => {
                &tests.selectors
            }
            Command::Stress(stress) => &stress.tests.selectors,
            _ => &[],
        }
    }

    /// The test or file that is to be shown.
    pub(crate) fn shown_name(&self) -> Option<String> {
        let (Command::Picture(run, _) | Command::Log(LogArguments { run, .. })) = self else {
            return None;
        };
        Some(run.name.as_ref()?.to_string_lossy().into_owned())
    }

    /// All words that name a part, a lab or a test.
    pub(crate) fn names_mut(&mut self) -> Vec<&mut String> {
        match self {
            Command::Test(tests)
            | Command::Finish(tests)
            | Command::Replay(tests)
            | Command::Shrink(tests)
            | Command::Stress(StressArguments { tests, .. })
            | Command::Hunt(StressArguments { tests, .. }) => {
                tests.part.iter_mut().chain(&mut tests.selectors).collect()
            }
            Command::Watch(words, part, _) | Command::Hint(words, Place { part, .. }, _) => {
                part.iter_mut().chain(words).collect()
            }
            Command::WatchOnce(TestArguments { part, .. })
            | Command::Solution(Place { part, .. }) => part.iter_mut().collect(),
            Command::Tasks(words) => words.iter_mut().collect(),
            _ => Vec::new(),
        }
    }
}

/// Reads the words after `lab`, and the settings in the environment. The error says what is wrong
/// with the command line.
pub(crate) fn parse(
    words: &[OsString],
    environment: Environment,
    course: &Course,
    invalid: &[InvalidFile],
) -> Result<Command> {
    if let Some(help) = help(words) {
        return Ok(help);
    }
    let is_version = |word: &OsString| word == "-V" || word == "--version";
    let mut call = match words {
        // `cargo run` shows the next step.
        [] => return Ok(Command::Next),
        [only] if is_version(only) => return Ok(Command::Version),
        [first, next, ..] if is_version(first) => {
            return Err(Error::usage(format!("unexpected argument {next:?}")));
        }
        _ => Call::read(words, environment)?,
    };
    if call.is_given(settings::EDITION.row.name()) && !edition().is_main() {
        eprintln!("NOTICE: the commands that are named below need{} too", edition().setting());
    }
    inherited::ignore_those_of_others(&mut call, course, invalid);
    for word in &mut call.words {
        *word = with_latest_followed(word.clone().into()).into();
    }
    command(&call)
}

fn command(call: &Call) -> Result<Command> {
    let without_words = |command| call.expect_at_most(0).map(|()| command);
    match call.command.name {
        "test" | "sim" | "beyond" | "mit" => arguments::test(call).map(Command::Test),
        "finish" => arguments::finish(call).map(Command::Finish),
        "replay" => arguments::simulated(call).map(Command::Replay),
        "shrink" => arguments::simulated(call).map(Command::Shrink),
        "stress" => stress::stress(call).map(Command::Stress),
        "hunt" => stress::hunt(call).map(Command::Hunt),
        "keep" => match (call.get(settings::NAME), &call.texts()?[..]) {
            (Some(name), _) => Ok(Command::Keep(name)),
            (None, [name]) => Ok(Command::Keep(name.clone())),
            _ => Err(Error::usage(format!(
                "keep needs one name, as in {MAKE} keep NAME=late-request"
            ))),
        },
        "merge" => stress::merge(call),
        "watch" if call.is_on(settings::ONCE) => {
            without_words(Command::WatchOnce(arguments::common(call)?))
        }
        "watch" => watch(call),
        "hint" => place::hint(call),
        "solution" => place::solution(call).map(Command::Solution),
        "tasks" => selection(call).map(|(words, _)| Command::Tasks(words)),
        "explain" => files::explain(call).map(Command::Explain),
        "events" => files::events(call),
        "log" => files::log(call),
        "picture" => Ok(Command::Picture(files::shown_run(call)?, call.is_on(settings::OPEN))),
        "next" => without_words(Command::Next),
        "list" => without_words(Command::List),
        "book" => without_words(Command::Book),
        "upgrade" => {
            Err(Error::usage(format!("run {MAKE} upgrade DIR=... in a newer clone or handout")))
        }
        "linear" => Ok(Command::Linear(call.words.clone())),
        "cluster" | "chaos" => Ok(Command::Cluster(arguments_of_cluster(call))),
        "mapreduce" => Ok(Command::MapReduce(arguments_of_job(call))),
        "help" | "help-all" => Ok(Command::Help),
        _ => Err(call.unknown()),
    }
}

fn watch(call: &Call) -> Result<Command> {
    let (words, part) = selection(call)?;
    let jobs = call.get(settings::JOBS);
    let optimized = call.get(settings::OPTIMIZED);
    let skips_look = call.get(settings::ADVICE) == Some(false);
    Ok(Command::Watch(words, part, WatchSettings { jobs, optimized, skips_look }))
}

/// Returns the words that select tests, and the part to which these must belong. Without such
/// words, the part in a target selects all its tests.
fn selection(call: &Call) -> Result<(Vec<String>, Option<String>)> {
    let words = call.texts()?;
    let target = call.target.clone().unwrap_or_default();
    let part = match call.command.name {
        "mit" => return Ok((mits_targets::tests_of(&target, call.get(settings::RUN))?, None)),
        "beyond" if call.part.is_none() => return Ok((vec![target], None)),
        "beyond" => Some(target),
        _ => call.part.clone(),
    };
    Ok(match part {
        Some(part) if words.is_empty() => (vec![part], None),
        _ => (words, part.or(call.get(settings::PART))),
    })
}

/// The cluster is a program of its own, which can be installed without the runner.
fn arguments_of_cluster(call: &Call) -> Vec<OsString> {
    let mut words = call.words.clone();
    if call.command.name == "chaos" {
        let seconds = call.get(settings::CHAOS_TIME).map_or(60, |time| time.as_secs());
        let data = course::edition().results_in("target".as_ref()).join("chaos");
        let data = format!("--data={}", data.display());
        let chaos = [&data, "--fresh", "--chaos", &format!("{seconds}s")];
        words.extend(chaos.map(OsString::from));
    }
    words.extend(call.is_on(settings::FRESH).then(|| "--fresh".into()));
    words.extend(call.get(settings::SPARE).map(|count| format!("--spare={count}").into()));
    words
}

fn arguments_of_job(call: &Call) -> JobArguments {
    JobArguments {
        inputs: call.words.clone(),
        folder: call.get(settings::JOB_FOLDER),
        app: call.get(settings::APP).unwrap_or_else(|| String::from("wc")),
        pause: call.get(settings::PAUSE).unwrap_or_default(),
    }
}

fn with_latest_followed(path: PathBuf) -> PathBuf {
    through_latest(&path).unwrap_or(path)
}

/// Finds a request for help anywhere in the command line.
fn help(words: &[OsString]) -> Option<Command> {
    let is_help = |word: &OsString| word == "--help" || word == "-h";
    let (first, others) = words.split_first()?;
    let page = |word: &OsString| {
        let (name, _) = help::pages().find(|(name, _)| word == name)?;
        Some(Command::HelpPage(name))
    };
    if first == "help" || is_help(first) {
        return Some(others.first().and_then(page).unwrap_or(Command::Help));
    }
    // The checker of histories and the cluster print their own help.
    page(first).filter(|_| first != "linear" && first != "cluster" && others.iter().any(is_help))
}

#[cfg(test)]
mod tests;
