//! The command line of `linear`.

use lexopt::prelude::{Long, Short, Value};
use linear::format::{FailedCas, Format};
use std::ffi::OsStr;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::process::exit;
use std::time::Duration;

pub const HELP: &str = include_str!("help.txt");

/// The files to check, and the options of the check.
#[derive(Default)]
pub struct Arguments {
    /// Files of histories, and directories that contain such files.
    pub files: Vec<PathBuf>,
    /// The number of steps after which to give up. `None` means the checker's default.
    pub step_limit: Option<u64>,
    /// The time after which to give up. `None` means no time limit.
    pub time_limit: Option<Duration>,
    /// The initial value of registers. `None` means that they are empty.
    pub initial: Option<String>,
    /// The meaning of a failed compare-and-set.
    pub failed_cas: FailedCas,
    /// Whether a read of `nil` did not report its value. Otherwise the register was empty.
    pub nil_is_unknown: bool,
    /// Whether the fields that get a warning are meant as they are.
    pub accepts_warnings: bool,
    /// Whether to leave out the explanation of an illegal history.
    pub is_verdict_only: bool,
    /// Print the history in this format instead of checking it.
    pub output_format: Option<Format>,
    /// Write the history to this file, in the format of the viewer.
    pub view_file: Option<PathBuf>,
}

/// Stores the value of an option, or returns `None` if the value is invalid.
type Setter = fn(&mut Arguments, &OsStr) -> Option<()>;

const COUNT_RANGE: &str = "a number from 1 to 4294967295";

/// The name of each option, what its value must be, and where the value goes.
const OPTIONS: [(&str, &str, Setter); 7] = [
    ("steps", COUNT_RANGE, |to, value| parse_count(value).map(|it| to.step_limit = Some(it))),
    ("seconds", COUNT_RANGE, |to, value| {
        parse_count(value).map(|it| to.time_limit = Some(Duration::from_secs(it)))
    }),
    ("initial", "UTF-8", |to, value| value.to_str().map(|it| to.initial = Some(it.into()))),
    ("failed-cas", "compared or not-done", |to, value| {
        let choices = [("compared", FailedCas::Compared), ("not-done", FailedCas::NotDone)];
        parse_choice(value, choices).map(|it| to.failed_cas = it)
    }),
    ("nil-read", "empty or unknown", |to, value| {
        parse_choice(value, [("empty", false), ("unknown", true)]).map(|it| to.nil_is_unknown = it)
    }),
    ("view", "a path", |to, value| {
        to.view_file = Some(value.into());
        Some(())
    }),
    ("as", "json, porcupine or jepsen", |to, value| {
        value.to_str()?.parse().ok().map(|it| to.output_format = Some(it))
    }),
];

/// Parses the arguments after `linear`. Ends the program if they ask for help or for the version.
///
/// # Errors
/// If an argument is invalid. The error says what is wrong.
pub fn parse() -> Result<Arguments, lexopt::Error> {
    let mut parser = lexopt::Parser::from_env();
    let mut arguments = Arguments::default();
    while let Some(argument) = parser.next()? {
        match argument {
            Value(file) => arguments.files.push(PathBuf::from(file)),
            Short('h') | Long("help") => print_and_exit(HELP),
            Long("accept-warnings") => arguments.accepts_warnings = true,
            Long("verdict-only") => arguments.is_verdict_only = true,
            Short('V') | Long("version") => {
                let version = env!("CARGO_PKG_VERSION").rsplit_once('.').unwrap_or_default().0;
                print_and_exit(&format!("linear {version}\n"))
            }
            other => {
                let option = OPTIONS.iter().find(|(name, ..)| other == Long(name));
                let (name, expected, set) = option.ok_or_else(|| other.unexpected())?;
                let value = parser.value()?;
                let invalid = || format!("--{name} is {value:?}; it must be {expected}");
                set(&mut arguments, &value).ok_or_else(invalid)?;
            }
        }
    }
    let format = arguments.output_format;
    let problem = match arguments.files.len() {
        0 => "no file given: make linear FILE=path, or cargo lab linear FILE...",
        _ if format.is_some() && arguments.initial.is_some() => {
            "--as cannot print an initial value: omit --initial"
        }
        _ if arguments.is_verdict_only && arguments.view_file.is_some() => {
            "--view needs the explanation: omit --verdict-only"
        }
        2.. if format.is_some() => "--as prints one history: give only one file",
        2.. if arguments.view_file.is_some() => "--view writes one history: give only one file",
        _ => return Ok(arguments),
    };
    Err(problem.into())
}

fn print_and_exit(text: &str) -> ! {
    exit(if crate::print(text) { 0 } else { 4 })
}

fn parse_choice<T>(value: &OsStr, choices: [(&str, T); 2]) -> Option<T> {
    choices.into_iter().find(|(name, _)| value == *name).map(|(_, choice)| choice)
}

fn parse_count(value: &OsStr) -> Option<u64> {
    value.to_str()?.parse::<NonZeroU32>().ok().map(|count| count.get().into())
}
