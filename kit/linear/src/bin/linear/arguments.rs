//! The command line of `linear`.

use lexopt::prelude::{Long, Short, Value};
use linear::format::{FailedCas, Format};
use std::ffi::OsStr;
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
    pub steps: Option<u64>,
    /// The time after which to give up. `None` means no time limit.
    pub time: Option<Duration>,
    /// The initial value of registers. `None` means that they are empty.
    pub initial: Option<String>,
    /// The meaning of a failed compare-and-set.
    pub failed_cas: FailedCas,
    /// Whether a read of `nil` found the register empty. Otherwise its value is unknown.
    pub nil_is_empty: bool,
    /// Print the history in this format instead of checking it.
    pub format: Option<Format>,
    /// Write the history to this file, in the format of the viewer.
    pub view: Option<PathBuf>,
}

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
            Short('h') | Long("help") => end_with(HELP),
            Short('V') | Long("version") => end_with(concat!(
                "linear ",
                env!("CARGO_PKG_VERSION_MAJOR"),
                ".",
                env!("CARGO_PKG_VERSION_MINOR"),
                "\n"
            )),
            Long("steps") => arguments.steps = Some(count("--steps", &parser.value()?)?),
            Long("seconds") => {
                let seconds = count("--seconds", &parser.value()?)?;
                arguments.time = Some(Duration::from_secs(seconds));
            }
            Long("initial") => {
                let initial = parser.value()?.into_string();
                arguments.initial = Some(initial.map_err(|_| "--initial is not UTF-8")?);
            }
            Long("failed-cas") => {
                let value = parser.value()?;
                arguments.failed_cas = match value.to_str() {
                    Some("compared") => FailedCas::Compared,
                    Some("not-done") => FailedCas::NotDone,
                    _ => {
                        let problem = "it must be compared or not-done";
                        return Err(format!("--failed-cas is {value:?}; {problem}").into());
                    }
                };
            }
            Long("nil-read") => arguments.nil_is_empty = nil_is_empty(&parser.value()?)?,
            Long("view") => arguments.view = Some(PathBuf::from(parser.value()?)),
            Long("as") => {
                let value = parser.value()?;
                let format = value.to_string_lossy().parse::<Format>();
                let problem = |choices| format!("--as is {value:?}; it must be {choices}");
                arguments.format = Some(format.map_err(problem)?);
            }
            other => return Err(other.unexpected()),
        }
    }
    let format = arguments.format;
    let problem = match arguments.files.len() {
        0 => "no file given: make linear FILE=path, or cargo lab linear FILE...",
        _ if format.is_some() && arguments.initial.is_some() => {
            "--as cannot print an initial value: omit --initial"
        }
        2.. if format.is_some() => "--as prints one history: give only one file",
        2.. if arguments.view.is_some() => "--view writes one history: give only one file",
        _ => return Ok(arguments),
    };
    Err(problem.into())
}

fn end_with(text: &str) -> ! {
    crate::print(text);
    exit(0)
}

fn nil_is_empty(value: &OsStr) -> Result<bool, String> {
    match value.to_str() {
        Some("empty") => Ok(true),
        Some("unknown") => Ok(false),
        _ => Err(format!("--nil-read is {value:?}; it must be empty or unknown")),
    }
}

fn count(name: &str, value: &OsStr) -> Result<u64, String> {
    let parsed = value.to_str().and_then(|text| text.parse().ok());
    let count = parsed.filter(|count| (1..=u64::from(u32::MAX)).contains(count));
    count.ok_or_else(|| format!("{name} is {value:?}; it must be a number from 1 to 4294967295"))
}
