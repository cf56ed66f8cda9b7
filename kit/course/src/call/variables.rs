//! Reads the settings that arrive as variables: from make's command line, or from the environment.

use super::{Call, Environment, Source, Value, counts};
use crate::commands::overlap;
use crate::make::unknown_setting_notice;
use crate::settings::{self, Inherited, Invalid, Row, switch};
use crate::{Error, MAKE, Make, Result};
use std::ffi::OsString;

impl Call {
    pub(super) fn read_variables(&mut self, environment: Environment) -> Result<()> {
        for notice in self.given.iter().filter_map(|name| unknown_setting_notice(name)) {
            eprintln!("{notice}");
        }
        for name in Make::settings() {
            // An empty setting counts as not set.
            let is_set = |value: &OsString| !value.as_encoded_bytes().trim_ascii().is_empty();
            if let Some(value) = environment(name).filter(is_set) {
                self.variables.insert(name, value);
            }
        }
        let command = self.command;
        let own_rows = settings::rows().filter(|row| command.is_among(row.commands));
        for row in own_rows.clone() {
            self.read_row(row)?;
        }
        counts::accept_other_names(self)?;
        for name in settings::rows().flat_map(Row::names) {
            if self.variables.contains_key(name)
                && !own_rows.clone().flat_map(Row::names).any(|own| own == name)
            {
                self.leave_out(name)?;
            }
        }
        Ok(())
    }

    /// Takes the value under the first of the row's names that has one. The command line
    /// comes before the environment.
    fn read_row(&mut self, row: &'static Row) -> Result<()> {
        let is_inherited = match row.inherited {
            Inherited::Never => false,
            Inherited::WithMakesWords => self.target.is_some(),
            Inherited::Always => true,
        };
        let (given, others): (Vec<_>, Vec<_>) = row.names().partition(|name| self.is_given(name));
        for name in given.into_iter().chain(others) {
            if row.is_for_words && !self.words.is_empty() {
                self.leave_out(name)?;
            } else if row.is_risky && self.target.is_some() && !self.is_given(name) {
                if self.variables.remove(name).is_some() {
                    let why = "it counts only on the command line";
                    eprintln!("NOTICE: {name} in the environment is ignored; {why}");
                }
            } else if self.last(row).is_none() && (is_inherited || self.is_given(name)) {
                self.take(row, name)?;
            } else {
                self.variables.remove(name);
            }
        }
        Ok(())
    }

    /// Reads a variable, if it is set, as the value of a row.
    pub(super) fn take(&mut self, row: &'static Row, name: &str) -> Result<()> {
        let Some(value) = self.variable(name) else { return Ok(()) };
        let source = if self.is_given(name) { Source::MakesWords } else { Source::Environment };
        let is_strict = self.command.is_strict && overlap(row.commands, self.command.name);
        let content = match (row.read)(&value) {
            Ok(content) => content,
            Err(why) if source == Source::Environment && !is_strict => {
                why.report_as_ignored(name);
                self.variables.remove(name);
                return Ok(());
            }
            Err(why) => return Err(Error::usage(why.message(&row.label(), &value))),
        };
        if row.is_for_words {
            let words: &Vec<OsString> = content.downcast_ref().expect("such a row has words");
            // Another program's variable may contain that program's flags.
            match self.read_flags(words) {
                Err(why) if source == Source::Environment && !is_strict => {
                    Invalid::Because(why.message).report_as_ignored(name);
                    self.forget_words();
                    return Ok(());
                }
                read => read?,
            }
        }
        self.values.push(Value { row, source, content });
        Ok(())
    }

    /// Drops a setting that this command does not take. The command line gets a notice or an error.
    fn leave_out(&mut self, name: &str) -> Result<()> {
        let Some(value) = self.variables.remove(name) else { return Ok(()) };
        let Some(target) = &self.target else { return Ok(()) };
        let asks_for_it = |row: &Row| {
            let is_off = !row.flag_takes_value() && switch(&value) == Ok(false);
            row.names().any(|known| known == name) && !is_off
        };
        match (self.refusal(&asks_for_it), self.is_given(name)) {
            (Some(refusal), true) => return Err(Error::usage(refusal)),
            (Some(refusal), false) => {
                eprintln!("NOTICE: {name} in the environment is ignored; {refusal}");
            }
            (None, true) => {
                let command = if self.part.is_some() { self.command.name } else { target };
                eprintln!("NOTICE: {MAKE} {command} ignores {name}; {}", self.advice_on(name));
            }
            (None, false) => {}
        }
        Ok(())
    }

    fn advice_on(&self, ignored: &str) -> String {
        match ignored {
            "N" if self.command.is_among("tests") => String::from("another setting says how many"),
            "FOR" if self.command.is_among("tests") => format!("use {MAKE} stress"),
            _ if self.command.is_strict => String::from("RULES=grade.toml sets how tests run"),
            _ => format!("`{MAKE} help-all` lists the settings of each command"),
        }
    }
}
