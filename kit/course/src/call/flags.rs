//! Divides the words after a command into flags with their values, and other words.

use super::{Call, Source, Value};
use crate::settings::{self, NOCAPTURE, Row};
use crate::{Error, Result};
use lexopt::Arg;
use std::ffi::{OsStr, OsString};

impl Call {
    pub(super) fn read_flags(&mut self, words: &[OsString]) -> Result<()> {
        if self.command.passes_words_on {
            self.words.extend_from_slice(words);
            return Ok(());
        }
        let mut parser = lexopt::Parser::from_args(words);
        while let Some(argument) = parser.next().map_err(Error::usage)? {
            let flag = match &argument {
                Arg::Long(flag) => (*flag).to_owned(),
                Arg::Short(letter) => letter.to_string(),
                Arg::Value(word) => match flag_of_cargo_test(word) {
                    Some(flag) => flag.to_owned(),
                    None => {
                        self.words.push(word.clone());
                        continue;
                    }
                },
            };
            let is_meant = |row: &Row| row.flags().any(|known| known == flag);
            let row = settings::rows().find(|row| is_meant(row) && row.has_flag_for(self.command));
            let Some(row) = row else {
                return Err(Error::usage(
                    self.refusal(&is_meant).unwrap_or(argument.unexpected().to_string()),
                ));
            };
            let value = if row.flag_takes_value() { parser.value() } else { Ok("1".into()) };
            let value = value.map_err(Error::usage)?;
            let content = (row.read)(&value).map_err(|why| why.message(&row.label(), &value));
            let content = content.map_err(Error::usage)?;
            self.values.push(Value { row, source: Source::Flag, content });
        }
        Ok(())
    }
}

/// `cargo test` takes these flags after `--`, so people type them there.
fn flag_of_cargo_test(word: &OsStr) -> Option<&'static str> {
    NOCAPTURE.row.flags().find(|flag| *word == *format!("--{flag}"))
}
