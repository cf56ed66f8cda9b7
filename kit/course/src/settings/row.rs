//! A row of the table of settings.

use super::Invalid;
use crate::commands::Command;
use std::any::Any;
use std::ffi::OsStr;
use std::marker::PhantomData;

/// When a setting counts in the environment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Inherited {
    Never,
    WithMakesWords,
    /// Also with flags, and under `cargo test`.
    Always,
}

#[derive(Debug, Clone, Copy)]
pub struct Row {
    /// The name of its constant.
    pub id: &'static str,
    pub(super) names: &'static str,
    pub(super) flags: &'static str,
    pub(crate) commands: &'static str,
    pub(crate) commands_of_flags: &'static str,
    pub(crate) inherited: Inherited,
    /// Whether it deletes data, hands out solutions or weakens a test. A forgotten `export` must
    /// not do that, so with make's words it counts only on the command line.
    pub(crate) is_risky: bool,
    /// Whether the value stands for the words after the command.
    pub(crate) is_for_words: bool,
    pub(crate) read: fn(&OsStr) -> Result<Box<dyn Any>, Invalid>,
}

/// A row whose values have the type `T`.
#[derive(Debug)]
pub struct Setting<T> {
    pub row: Row,
    pub(super) value: PhantomData<T>,
}

/// Defines a [`Setting`] for each row, and a list of the rows.
macro_rules! table {
    ($list:ident: $($id:ident: $type:ty = $read:expr, $row:expr;)*) => {
        $(pub const $id: Setting<$type> = Setting {
            row: Row {
                id: stringify!($id),
                read: |value| row::boxed::<$type>($read, value),
                ..$row
            },
            value: std::marker::PhantomData,
        };)*
        pub const $list: &[Row] = &[$($id.row),*];
    };
}

pub(super) use table;

pub(super) fn boxed<T: 'static>(
    read: fn(&OsStr) -> Result<T, Invalid>,
    value: &OsStr,
) -> Result<Box<dyn Any>, Invalid> {
    Ok(Box::new(read(value)?))
}

/// Each argument is a list of words.
pub(super) const fn row(names: &'static str, flags: &'static str, commands: &'static str) -> Row {
    Row {
        id: "",
        names,
        flags,
        commands,
        commands_of_flags: commands,
        inherited: Inherited::Never,
        is_risky: false,
        is_for_words: false,
        read: |_| unreachable!("the table gives each row its reader"),
    }
}

impl Row {
    pub(super) const fn inherited(self) -> Row {
        Row { inherited: Inherited::WithMakesWords, ..self }
    }

    pub(super) const fn always_inherited(self) -> Row {
        Row { inherited: Inherited::Always, ..self }
    }

    pub(super) const fn risky(self) -> Row {
        Row { is_risky: true, ..self }
    }

    pub(super) const fn for_words(self) -> Row {
        Row { is_for_words: true, ..self }
    }

    pub(super) const fn flags_only_for(self, commands_of_flags: &'static str) -> Row {
        Row { commands_of_flags, ..self }
    }

    /// Its name for make, or nothing.
    pub fn name(&self) -> &'static str {
        self.names().next().unwrap_or_default()
    }

    pub fn names(&self) -> std::str::SplitWhitespace<'static> {
        self.names.split_whitespace()
    }

    /// Its flags, without dashes.
    pub fn flags(&self) -> impl Iterator<Item = &'static str> + use<> {
        self.flags.split_whitespace().map(|flag| flag.trim_end_matches('='))
    }

    pub fn has_flag_for(&self, command: &Command) -> bool {
        !self.flags.is_empty() && command.is_among(self.commands_of_flags)
    }

    pub(crate) fn flag_takes_value(&self) -> bool {
        self.flags.ends_with('=')
    }

    /// Names it in both forms: `RUNS (--runs)`.
    pub(crate) fn label(&self) -> String {
        match (self.name(), self.flags().next()) {
            (name, None) => name.to_owned(),
            ("", Some(flag)) => format!("--{flag}"),
            (name, Some(flag)) => format!("{name} (--{flag})"),
        }
    }

    /// Reads a value.
    ///
    /// # Panics
    /// If the row has another type.
    pub fn read<T: 'static>(&self, value: &OsStr) -> Result<T, Invalid> {
        Ok(*(self.read)(value)?.downcast().expect("the row has this type"))
    }
}
