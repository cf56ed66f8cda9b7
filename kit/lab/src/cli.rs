//! Reads the command line of `lab` and the settings in the environment.

use crate::exit::CommandError;
use crate::run::artifacts::through_latest;
pub use arguments::TestArguments;
use course::{MAKE, Make};
pub use files::{ExplainArguments, ExportFormat, LogArguments, ShownRun};
pub use help::{overview, page};
use lexopt::prelude::{Long, Short, Value};
use options::Subcommand;
use parsed::ParsedArgs;
pub use place::Place;
use std::ffi::{OsStr, OsString};
use std::path::PathBuf;
pub use stress::StressArguments;

mod arguments;
mod files;
mod help;
mod make;
mod options;
mod parsed;
mod place;
mod stress;
mod without_make;

#[derive(Debug, PartialEq)]
pub enum Command {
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
    Watch(Vec<String>, Option<String>),
    /// Does once what the watch does after a save, in this part or the current one.
    WatchOnce(Option<String>),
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
    Book,
    Upgrade,
    Events(PathBuf, Option<ExportFormat>),
    Log(LogArguments),
    /// Draws a run, and opens its page if asked to.
    Picture(ShownRun, bool),
    Help,
    HelpPage(&'static str),
    Version,
}

impl Command {
    /// The words that select the tests to run.
    pub fn selectors(&self) -> &[String] {
        match self {
            Command::Test(tests) | Command::Replay(tests) | Command::Shrink(tests) => {
                &tests.selectors
            }
            Command::Stress(stress) => &stress.tests.selectors,
            _ => &[],
        }
    }

    /// The test or file that is to be shown.
    pub fn shown_name(&self) -> Option<String> {
        let (Command::Picture(run, _) | Command::Log(LogArguments { run, .. })) = self else {
            return None;
        };
        Some(run.name.as_ref()?.to_string_lossy().into_owned())
    }

    /// All words that name a part, a lab or a test.
    pub fn names_mut(&mut self) -> Vec<&mut String> {
        match self {
            Command::Test(tests)
            | Command::Finish(tests)
            | Command::Replay(tests)
            | Command::Shrink(tests)
            | Command::Stress(StressArguments { tests, .. })
            | Command::Hunt(StressArguments { tests, .. }) => {
                tests.part.iter_mut().chain(&mut tests.selectors).collect()
            }
            Command::Watch(words, part) | Command::Hint(words, Place { part, .. }, _) => {
                part.iter_mut().chain(words).collect()
            }
            Command::WatchOnce(part) | Command::Solution(Place { part, .. }) => {
                part.iter_mut().collect()
            }
            Command::Tasks(words) => words.iter_mut().collect(),
            _ => Vec::new(),
        }
    }
}

/// Says in a sentence what is wrong with the command line.
pub type UsageError = lexopt::Error;

/// Returns the words after `lab`. If the Makefile started the runner, returns the words that its
/// target and its settings stand for.
pub fn words() -> Result<Vec<OsString>, CommandError> {
    let words: Vec<OsString> = std::env::args_os().skip(1).collect();
    without_make::forward(&words)?;
    let words = Make::forwarded(&words).map_or(Ok(words), make::line)?;
    Ok(words.into_iter().map(|word| with_latest_followed(&word).unwrap_or(word)).collect())
}

/// The word may be a path, or an option such as `--record=PATH`.
fn with_latest_followed(word: &OsStr) -> Option<OsString> {
    let word = word.to_str()?;
    let (option, path) =
        word.split_at(if word.starts_with("--") { word.find('=')? + 1 } else { 0 });
    Some(OsString::from_iter([option.as_ref(), through_latest(path.as_ref())?.as_os_str()]))
}

/// Reads the words after `lab`, and the settings in the environment.
pub fn parse(words: impl IntoIterator<Item = OsString>) -> Result<Command, UsageError> {
    let words: Vec<OsString> = words.into_iter().collect();
    if let Some(help) = help(&words) {
        return Ok(help);
    }
    let mut parser = lexopt::Parser::from_args(words);
    let command = match parser.next()? {
        // `cargo run` shows the next step.
        None => return Ok(Command::Next),
        Some(Short('V') | Long("version")) => return without_arguments(parser, Command::Version),
        Some(Value(word)) => word,
        Some(option) => return Err(option.unexpected()),
    };
    let mut read = |command| ParsedArgs::read(&mut parser, command);
    match command.to_str() {
        Some("test") => arguments::test(read(Some(Subcommand::Test))?).map(Command::Test),
        Some("finish") => arguments::finish(read(Some(Subcommand::Finish))?).map(Command::Finish),
        Some("replay") => arguments::simulated(read(Some(Subcommand::Test))?).map(Command::Replay),
        Some("shrink") => arguments::simulated(read(Some(Subcommand::Test))?).map(Command::Shrink),
        Some("stress") => stress::stress(read(Some(Subcommand::Stress))?).map(Command::Stress),
        Some("hunt") => stress::hunt(read(Some(Subcommand::Hunt))?).map(Command::Hunt),
        Some("keep") => match read(None)?.words()?.as_slice() {
            [name] => Ok(Command::Keep(name.clone())),
            _ => usage_error(&format!("keep needs one name, as in {MAKE} keep NAME=late-request")),
        },
        Some("merge") => stress::merge(read(Some(Subcommand::Merge))?),
        Some("watch") => {
            let parsed = read(Some(Subcommand::Watch))?;
            let part = parsed.get(options::PART)?;
            if parsed.has(options::ONCE) {
                return parsed.expect_no_words().map(|()| Command::WatchOnce(part));
            }
            Ok(Command::Watch(parsed.words()?, part))
        }
        Some("hint") => place::hint(read(Some(Subcommand::Hint))?),
        Some("solution") => {
            place::solution(read(Some(Subcommand::Solution))?).map(Command::Solution)
        }
        Some("explain") => files::explain(parser).map(Command::Explain),
        Some("events") => files::events(&read(Some(Subcommand::Events))?),
        Some("log") => files::log(&read(Some(Subcommand::Log))?),
        Some("tasks") => read(None)?.words().map(Command::Tasks),
        Some("picture") => {
            let parsed = read(Some(Subcommand::Picture))?;
            Ok(Command::Picture(files::shown_run(&parsed)?, parsed.has(options::OPEN)))
        }
        Some("next") => without_arguments(parser, Command::Next),
        Some("list") => without_arguments(parser, Command::List),
        Some("book") => without_arguments(parser, Command::Book),
        Some("upgrade") => without_arguments(parser, Command::Upgrade),
        Some("linear") => Ok(Command::Linear(parser.raw_args()?.collect())),
        Some("cluster") => Ok(Command::Cluster(parser.raw_args()?.collect())),
        _ => Err(format!("no such command: {}", command.display()).into()),
    }
}

fn without_arguments(mut parser: lexopt::Parser, command: Command) -> Result<Command, UsageError> {
    ParsedArgs::read(&mut parser, None)?.expect_no_words().map(|()| command)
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

fn usage_error<T>(what: &str) -> Result<T, UsageError> {
    Err(what.into())
}

#[cfg(test)]
mod tests;
