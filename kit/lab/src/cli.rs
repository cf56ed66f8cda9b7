//! Reads the command line of `lab` and the settings in the environment.

pub use arguments::TestArguments;
use course::Make;
pub use files::{LogArguments, Viewer};
use given::Given;
pub use help::{overview, page};
use lexopt::prelude::{Long, Short, Value};
use std::ffi::OsString;
use std::path::PathBuf;
pub use stress::StressArguments;

mod arguments;
mod files;
mod given;
mod help;
mod make;
mod stress;

#[derive(Debug, PartialEq)]
pub enum Command {
    Test(TestArguments),
    Replay(TestArguments),
    Shrink(TestArguments),
    Stress(StressArguments),
    /// Merges the records of several stress runs. The result is written to the second path, if
    /// there is one.
    Merge(Vec<PathBuf>, Option<PathBuf>),
    List,
    Tasks(Vec<String>),
    /// Simulates tests whenever a source file is saved. If a part is given, the tests must belong
    /// to it.
    Watch(Vec<String>, Option<String>),
    Next,
    /// Prints the guide's hints for a test, at a level from 1 to 3.
    Hint(Vec<String>, u32),
    /// Checks recorded histories. The checker reads these arguments itself.
    Linear(Vec<OsString>),
    /// Starts a real cluster. Its program reads these arguments itself.
    Cluster(Vec<OsString>),
    Book,
    Upgrade,
    Events(PathBuf, Option<Viewer>),
    Log(LogArguments),
    Picture(Option<PathBuf>),
    Help,
    HelpOf(&'static str),
    Version,
}

/// Says in a sentence what is wrong with the command line.
pub type Wrong = lexopt::Error;

/// Returns the words after `lab`. If the Makefile started the runner, returns the words that its
/// target and its settings stand for.
pub fn words() -> Result<Vec<OsString>, String> {
    let words: Vec<OsString> = std::env::args_os().skip(1).collect();
    Make::forwarded(&words).map_or(Ok(words), make::line)
}

/// Reads the words after `lab`, and the settings in the environment.
pub fn parse(words: impl IntoIterator<Item = OsString>) -> Result<Command, Wrong> {
    let words: Vec<OsString> = words.into_iter().collect();
    if let Some(help) = help(&words) {
        return Ok(help);
    }
    let mut parser = lexopt::Parser::from_args(words);
    let command = match parser.next()? {
        // `cargo run` shows the next step.
        None => return Ok(Command::Next),
        Some(Short('V') | Long("version")) => {
            return Given::read(&mut parser, "")?.nothing().map(|()| Command::Version);
        }
        Some(Value(word)) => word,
        Some(option) => return Err(option.unexpected()),
    };
    let mut given = |options| Given::read(&mut parser, options);
    match command.to_str() {
        Some("test") => arguments::test(given(arguments::OPTIONS)?).map(Command::Test),
        Some("replay") => arguments::simulated(given(arguments::OPTIONS)?).map(Command::Replay),
        Some("shrink") => arguments::simulated(given(arguments::OPTIONS)?).map(Command::Shrink),
        Some("stress") => stress::stress(given(stress::OPTIONS)?).map(Command::Stress),
        Some("merge") => stress::merge(given("json=")?),
        Some("tasks") => given("")?.words().map(Command::Tasks),
        Some("watch") => {
            let given = given("part=")?;
            let part = given.text("part");
            Ok(Command::Watch(given.words()?, part))
        }
        Some("next") => given("")?.nothing().map(|()| Command::Next),
        Some("hint") => {
            let given = given("level=")?;
            let level = given.read_with("level", |text| {
                text.parse().ok().filter(|level| (1..=3).contains(level)).ok_or("1, 2 or 3")
            })?;
            Ok(Command::Hint(given.words()?, level.unwrap_or(1)))
        }
        Some("list") => given("")?.nothing().map(|()| Command::List),
        Some("linear") => Ok(Command::Linear(parser.raw_args()?.collect())),
        Some("cluster") => Ok(Command::Cluster(parser.raw_args()?.collect())),
        Some("book") => given("")?.nothing().map(|()| Command::Book),
        Some("upgrade") => given("")?.nothing().map(|()| Command::Upgrade),
        Some("events") => files::events(&given("as=")?),
        Some("log") => files::log(&given("servers= topics= from= to= follow")?),
        Some("picture") => Ok(Command::Picture(given("")?.file()?)),
        Some(of_staff @ ("handout" | "check-course")) => {
            Err(format!("{of_staff} is a command for staff: make {of_staff}").into())
        }
        _ => Err(format!("no such command: {}", command.display()).into()),
    }
}

/// Finds a request for help anywhere in the command line.
fn help(words: &[OsString]) -> Option<Command> {
    let is_help = |word: &OsString| word == "--help" || word == "-h";
    let (first, others) = words.split_first()?;
    let page = |word: &OsString| {
        let (name, _) = help::pages().find(|(name, _)| word == name)?;
        Some(Command::HelpOf(name))
    };
    if first == "help" || is_help(first) {
        return Some(others.first().and_then(page).unwrap_or(Command::Help));
    }
    // The checker of histories and the cluster print their own help.
    page(first).filter(|_| first != "linear" && first != "cluster" && others.iter().any(is_help))
}

fn wrong<T>(what: &str) -> Result<T, Wrong> {
    Err(what.into())
}

#[cfg(test)]
mod tests;
