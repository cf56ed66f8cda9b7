//! Colours the results if standard output is a terminal.

use course::{Run, RunVerdict};
use labos::terminal::enable_escape_codes;
use std::env;
use std::fmt::Display;
use std::io::{IsTerminal, stdout};

#[derive(Debug, Clone, Copy)]
pub(crate) struct Colors {
    is_enabled: bool,
}

const GREEN: u8 = 32;
const RED: u8 = 31;
const YELLOW: u8 = 33;

impl Colors {
    pub(crate) fn plain() -> Colors {
        Colors { is_enabled: false }
    }

    /// Uses colours if [`use_colors`] allows them.
    pub(crate) fn for_stdout() -> Colors {
        Colors { is_enabled: use_colors() }
    }

    pub(crate) fn is_enabled(self) -> bool {
        self.is_enabled
    }

    pub(crate) fn word(self, run: &Run) -> String {
        self.paint(run.verdict, run.word())
    }

    /// The word for a result in which nothing has failed, but something has not run.
    pub(crate) fn unfinished(self) -> String {
        self.paint(RunVerdict::Stopped, "UNFINISHED")
    }

    pub(crate) fn paint(self, verdict: RunVerdict, text: impl Display) -> String {
        let color = match verdict {
            RunVerdict::Pass => GREEN,
            RunVerdict::Busy | RunVerdict::Undecided | RunVerdict::Stopped => YELLOW,
            _ => RED,
        };
        match self.is_enabled {
            true => format!("\x1b[1;{color}m{text}\x1b[0m"),
            false => text.to_string(),
        }
    }
}

/// Whether to print colours. `NO_COLOR` turns them off, and otherwise `CLICOLOR_FORCE` turns them
/// on. If neither is set, they are on if standard output is a terminal that supports them.
pub(crate) fn use_colors() -> bool {
    let is_set = |name| env::var_os(name).is_some_and(|value| !value.is_empty() && value != "0");
    let unwanted = env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
    !unwanted && (is_set("CLICOLOR_FORCE") || stdout().is_terminal() && enable_escape_codes())
}
