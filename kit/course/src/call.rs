//! Reads how a program was called, by the tables of [commands](crate::commands) and [settings].
//!
//! There are two forms. With flags, it is `lab test 2A --seed 3`. The makefiles forward a target as
//! `lab make test-2A SEED`: the names are those on make's command line, and the values of all
//! settings are in the environment. Both forms give the same typed values.

mod counts;
mod flags;
#[cfg(test)]
mod tests;
mod variables;

use crate::commands::{COMMANDS, Command, Program, overlap};
use crate::settings::{self, Invalid, Row, Setting};
use crate::{Error, MAKE, Result, SortedMap};
use std::any::Any;
use std::ffi::OsString;

/// Where a value comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Source {
    Flag,
    /// `NAME=value` on the command line.
    MakesWords,
    Environment,
}

/// A command with its settings.
#[derive(Debug)]
pub struct Call {
    pub command: &'static Command,
    /// The target, if the call is in make's words.
    pub target: Option<String>,
    /// The part in that target, as in `test-2A`.
    pub part: Option<String>,
    /// The words after the command, or those of a setting such as `TEST`.
    pub words: Vec<OsString>,
    /// The names of the settings on make's command line.
    pub given: Vec<String>,
    /// The variables of the kit that are set and not ignored.
    variables: SortedMap<&'static str, OsString>,
    /// A later value of a setting replaces an earlier one.
    values: Vec<Value>,
}

#[derive(Debug)]
struct Value {
    row: &'static Row,
    source: Source,
    content: Box<dyn Any>,
}

/// Looks up a variable.
pub type Environment<'e> = &'e dyn Fn(&str) -> Option<OsString>;

impl Call {
    /// Reads the words after the program's name. It prints a notice for each setting that it
    /// ignores. The error says what is wrong with the command line.
    pub fn read(words: &[OsString], environment: Environment) -> Result<Call> {
        let text = |word: &OsString| word.to_string_lossy().into_owned();
        match words {
            [] => Err(Error::usage("no command given")),
            [first, target, names @ ..] if first == "make" => {
                let target = text(target);
                let (command, part) =
                    Command::of_target(&target).ok_or(no_such_command(&target))?;
                let mut call = Call::new(command);
                call.part = (!part.is_empty()).then(|| part.to_owned());
                call.target = Some(target);
                call.given = names.iter().map(text).collect();
                call.read_variables(environment)?;
                Ok(call)
            }
            [name, rest @ ..] => {
                let name = text(name);
                let command = Command::named(&name).filter(|command| command.has_flags);
                let mut call = Call::new(command.ok_or(no_such_command(&name))?);
                call.read_variables(environment)?;
                call.read_flags(rest)?;
                Ok(call)
            }
        }
    }

    /// Whether a call with these words ignores a variable, because it is risky and only in the
    /// environment.
    pub fn ignores(words: &[OsString], name: &str) -> bool {
        words.first().is_some_and(|first| first == "make")
            && words.iter().all(|word| word != name)
            && settings::rows().any(|row| row.is_risky && row.name() == name)
    }

    fn new(command: &'static Command) -> Call {
        Call {
            command,
            target: None,
            part: None,
            words: Vec::new(),
            given: Vec::new(),
            variables: SortedMap::new(),
            values: Vec::new(),
        }
    }

    pub fn get<T: Clone + 'static>(&self, setting: Setting<T>) -> Option<T> {
        self.last(&setting.row)?.content.downcast_ref().cloned()
    }

    /// Returns the words of all values, for a flag that may be repeated.
    pub fn all(&self, setting: Setting<Vec<OsString>>) -> Vec<OsString> {
        let values = self.values.iter().filter(|value| value.row.id == setting.row.id);
        let lists = values.filter_map(|value| value.content.downcast_ref::<Vec<OsString>>());
        lists.flatten().cloned().collect()
    }

    pub fn is_on(&self, setting: Setting<bool>) -> bool {
        self.get(setting) == Some(true)
    }

    pub fn source(&self, row: &Row) -> Option<Source> {
        Some(self.last(row)?.source)
    }

    fn last(&self, row: &Row) -> Option<&Value> {
        self.values.iter().rfind(|value| value.row.id == row.id)
    }

    /// Whether make's command line has this setting, even without a value.
    pub fn is_given(&self, name: &str) -> bool {
        self.given.iter().any(|given| given == name)
    }

    /// Returns a variable for [`TestRequest::from_variables`](crate::TestRequest::from_variables),
    /// unless this command ignores it.
    pub fn variable(&self, name: &str) -> Option<OsString> {
        self.variables.get(name).cloned()
    }

    /// Ignores a value from the environment that cannot be meant for the kit, for a reason that
    /// only the program can see. `wanted` says what it would have to be.
    pub fn ignore_unless<T: Clone + 'static>(
        &mut self,
        setting: Setting<T>,
        wanted: &str,
        is_meant: &dyn Fn(T) -> bool,
    ) {
        let row = setting.row;
        let is_inherited = self.source(&row) == Some(Source::Environment);
        if is_inherited && !self.get(setting).is_some_and(is_meant) {
            self.ignore(&row, wanted);
        }
    }

    fn ignore(&mut self, row: &Row, wanted: &str) {
        let name = row.names().find(|name| self.variables.contains_key(name)).unwrap_or(row.name());
        Invalid::MustBe(wanted.to_owned()).report_as_ignored(name);
        self.values.retain(|value| value.row.id != row.id);
        self.variables.remove(name);
        if row.is_for_words {
            self.forget_words();
        }
    }

    /// Forgets the words of a setting such as `TEST`, and the flags among them.
    fn forget_words(&mut self) {
        self.words.clear();
        self.values.retain(|value| value.source != Source::Flag);
    }

    /// Returns the words as text.
    pub fn texts(&self) -> Result<Vec<String>> {
        let text = |word: &OsString| word.to_str().map(String::from).ok_or(unexpected(word));
        self.words.iter().map(text).collect()
    }

    /// Refuses more words than the command takes.
    pub fn expect_at_most(&self, count: usize) -> Result<()> {
        self.words.get(count).map_or(Ok(()), |word| Err(unexpected(word)))
    }

    /// The error for a command of another program.
    pub fn unknown(&self) -> Error {
        no_such_command(self.command.name)
    }

    /// Returns the error for a setting that this command does not take, if it refuses it.
    fn refusal(&self, is_meant: &dyn Fn(&Row) -> bool) -> Option<String> {
        let mut rows = settings::rows().filter(|row| is_meant(row));
        let row = rows.find(|row| overlap(row.commands, self.command.refuses))?;
        let takers = COMMANDS.iter().filter(|it| it.program == Program::Lab);
        let takers = takers.filter(|command| command.is_among(row.commands));
        let names: Vec<&str> = takers.map(|command| command.name).collect();
        Some(format!("{} works only with {MAKE} {}", row.label(), names.join(", ")))
    }
}

fn no_such_command(name: &str) -> Error {
    if name.starts_with('-') {
        return Error::usage(format!("invalid option '{name}'"));
    }
    Error::usage(format!("no such command: {name}"))
}

fn unexpected(word: &OsString) -> Error {
    Error::usage(format!("unexpected argument {word:?}"))
}
