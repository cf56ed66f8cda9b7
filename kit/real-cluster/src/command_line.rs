//! Reads a program's command line with a table of its options.

use lexopt::prelude::{Long, Short, Value, ValueExt};
use lexopt::{Error, Parser};
use std::ffi::OsString;
use std::fmt::Display;
use std::process::exit;
use std::time::Duration;

/// How an option changes the arguments `A`.
pub enum Setter<A> {
    Flag(fn(&mut A)),
    WithValue(fn(&mut A, OsString) -> Result<(), Error>),
}

/// The command line of a program.
pub struct CommandLine<A: 'static> {
    pub program: &'static str,
    pub help: &'static str,
    /// Each option, by its name without the dashes.
    pub options: &'static [(&'static str, Setter<A>)],
}

/// Whether a word that begins with a dash is an operand, given the operands before it.
pub type IsOperand = fn(&[String], &str) -> bool;

impl<A> CommandLine<A> {
    /// Applies the options of this process to the defaults in `arguments`. Ends the process after
    /// `--help`, `--version` or an error.
    pub fn parse(&self, mut arguments: A) -> A {
        self.read(&mut arguments, None).unwrap_or_else(|error| self.exit_with_usage(error));
        arguments
    }

    /// Works like [`CommandLine::parse`], and also returns the words that are not options.
    pub fn parse_with_operands(&self, mut arguments: A, is_operand: IsOperand) -> (A, Vec<String>) {
        let operands = self.read(&mut arguments, Some(is_operand));
        (arguments, operands.unwrap_or_else(|error| self.exit_with_usage(error)))
    }

    fn read(&self, arguments: &mut A, is_operand: Option<IsOperand>) -> Result<Vec<String>, Error> {
        let (mut parser, mut operands) = (Parser::from_env(), Vec::new());
        loop {
            let fits = |word: &str| is_operand.is_some_and(|it| it(&operands, word));
            let raw = parser.try_raw_args();
            let operand = raw.and_then(|mut raw| raw.next_if(|it| it.to_str().is_some_and(fits)));
            let next = if operand.is_some() { operand.map(Value) } else { parser.next()? };
            let Some(next) = next else { return Ok(operands) };
            match (self.options.iter().find(|(name, _)| next == Long(name)), next) {
                (Some((_, Setter::Flag(set))), _) => set(arguments),
                (Some((name, Setter::WithValue(set))), _) => {
                    set(arguments, parser.value()?)
                        .map_err(|error| format!("--{name}: {error}"))?;
                }
                (_, Value(word)) if is_operand.is_some() => operands.push(word.string()?),
                (_, Short('V') | Long("version")) => {
                    let version = env!("CARGO_PKG_VERSION").rsplit_once('.').unwrap_or_default().0;
                    println!("{} {version}", self.program);
                    exit(0)
                }
                (_, Short('h') | Long("help")) => {
                    print!("{}", self.help);
                    exit(0)
                }
                (_, other) => return Err(other.unexpected()),
            }
        }
    }

    /// Ends the process, because its command line is wrong.
    pub fn exit_with_usage(&self, problem: impl Display) -> ! {
        eprintln!("error: {problem}\n\n{}", self.help);
        exit(2)
    }
}

/// Parses a duration such as `90`, `90s`, `10m` or `1h`.
pub fn parse_duration(text: &str) -> Result<Duration, String> {
    let digits = text.trim_end_matches(|unit: char| unit.is_ascii_alphabetic());
    let seconds = match &text[digits.len()..] {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        _ => 0,
    };
    let count = digits.parse().ok().and_then(|count: u64| count.checked_mul(seconds));
    count
        .filter(|seconds| *seconds > 0)
        .map(Duration::from_secs)
        .ok_or_else(|| format!("{text:?} is not a duration: write 90s, 10m or 1h"))
}
