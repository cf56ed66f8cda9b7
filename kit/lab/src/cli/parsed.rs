//! Divides the words after a command into options with their values, and other words.

use super::UsageError;
use super::options::{ALL, NOCAPTURE, OptionSyntax, SHORT_NAMES, Subcommand, TypedOption};
use course::SortedMap;
use lexopt::prelude::{Long, Short, Value};
use std::ffi::{OsStr, OsString};
use std::path::PathBuf;

const NOCAPTURE_WORDS: [&str; 3] = ["--nocapture", "--no-capture", "--show-output"];

#[derive(Debug, Default)]
pub struct ParsedArgs {
    /// The last value of each option.
    values: SortedMap<&'static str, OsString>,
    words: Vec<OsString>,
}

impl ParsedArgs {
    /// Reads the rest of a command line. Only the options of `command` are allowed.
    pub fn read(
        parser: &mut lexopt::Parser,
        command: Option<Subcommand>,
    ) -> Result<ParsedArgs, UsageError> {
        let mut parsed = ParsedArgs::default();
        let is_allowed = |it: &&OptionSyntax| command.is_some_and(|of| it.commands.contains(&of));
        while let Some(argument) = parser.next()? {
            let name = match &argument {
                // `cargo test` takes these after `--`, so people type them there.
                Value(word) if NOCAPTURE_WORDS.iter().any(|it| word == it) => NOCAPTURE.syntax.name,
                Long("no-capture" | "show-output") => NOCAPTURE.syntax.name,
                Value(word) => {
                    parsed.words.push(word.clone());
                    continue;
                }
                Long(name) => name,
                Short(short) => SHORT_NAMES.iter().find(|it| it.0 == *short).map_or("", |it| it.1),
            };
            let option = ALL.iter().filter(is_allowed).find(|option| option.name == name);
            let option = option.ok_or_else(|| argument.unexpected())?;
            let value = if option.takes_value { parser.value()? } else { OsString::new() };
            parsed.values.insert(option.name, value);
        }
        Ok(parsed)
    }

    pub fn has<T>(&self, option: TypedOption<T>) -> bool {
        self.values.contains_key(option.syntax.name)
    }

    /// Returns the value of an option, if it is given. The error names the option for make and for
    /// `lab`: `RUNS (--runs)`.
    pub fn get<T>(&self, option: TypedOption<T>) -> Result<Option<T>, UsageError> {
        let Some(value) = self.values.get(option.syntax.name) else { return Ok(None) };
        let name = match option.syntax {
            OptionSyntax { setting: "", name, .. } => format!("--{name}"),
            OptionSyntax { setting, name, .. } => format!("{setting} (--{name})"),
        };
        (option.parse)(value).map(Some).map_err(|wanted| must_be(&name, value, &wanted))
    }

    /// Returns the words that are not options, as text.
    pub fn words(self) -> Result<Vec<String>, UsageError> {
        let text = |word: OsString| word.into_string().map_err(|word| unexpected(&word));
        self.words.into_iter().map(text).collect()
    }

    pub fn files(self) -> Vec<PathBuf> {
        self.words
            .into_iter()
            .flat_map(labos::shell::files_in_argument)
            .map(PathBuf::from)
            .collect()
    }

    /// Returns the only word, as a path, or `None` if there is none.
    pub fn file(&self) -> Result<Option<PathBuf>, UsageError> {
        match self.words.as_slice() {
            [] => Ok(None),
            [file] => Ok(Some(PathBuf::from(file))),
            [_, other, ..] => Err(unexpected(other)),
        }
    }

    /// Refuses words after a command that takes none.
    pub fn expect_no_words(&self) -> Result<(), UsageError> {
        self.words.first().map_or(Ok(()), |word| Err(unexpected(word)))
    }
}

fn unexpected(word: &OsStr) -> UsageError {
    format!("unexpected argument {word:?}").into()
}

pub fn must_be(name: &str, value: &OsStr, wanted: &str) -> UsageError {
    format!("{name} is {value:?}, but must be {wanted}").into()
}
