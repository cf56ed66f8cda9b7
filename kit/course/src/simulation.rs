//! How a graded test runs: on real threads or simulated, and with which simulation settings
//! (`settings.rs`). The runner parses the settings to report mistakes before any test runs, and
//! passes them on as text. The test's process applies them.

use crate::settings::{OF_SIMULATION, Row};
use crate::{Error, Result};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

/// The threads and the clock that a test runs on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// The threads and the clock of the operating system.
    #[default]
    Os,
    /// Simulated threads in virtual time. The seed determines the run.
    Sim,
    /// Real threads, like `Os`, with each server in its own process.
    Process,
}

/// The settings that determine how the next thread is chosen. They are mutually exclusive.
const POLICIES: [&str; 4] = ["PREEMPT", "PCT", "POS", "SURW"];

const BACKEND: &str = "BACKEND";

/// The default backend. It is faster, and otherwise behaves the same.
const COROUTINES: &str = "coroutines";

/// The simulation settings that the user chose. The seed decides the rest.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Simulation {
    values: BTreeMap<&'static str, String>,
}

impl Simulation {
    pub fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// Whether simulated threads run as real threads, for a debugger.
    pub fn has_real_threads(&self) -> bool {
        self.get(BACKEND).is_some()
    }

    /// Returns these settings, with a new value for one of them.
    ///
    /// # Panics
    /// If the setting does not exist.
    #[must_use]
    pub fn with(mut self, name: &str, value: &str) -> Simulation {
        let setting = OF_SIMULATION.iter().find(|row| row.name() == name);
        if POLICIES.contains(&name) {
            POLICIES.iter().for_each(|other| drop(self.values.remove(other)));
        }
        let name = setting.expect("the setting exists").name();
        self.values.insert(name, value.to_owned());
        self.values.retain(|_, value| value != COROUTINES);
        self
    }

    /// Returns these settings, with the backend of `other`.
    #[must_use]
    pub fn on_backend_of(self, other: &Simulation) -> Simulation {
        self.with(BACKEND, other.get(BACKEND).unwrap_or(COROUTINES))
    }

    /// Returns the settings that are set, with their values, in table order.
    pub fn iter(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let names = OF_SIMULATION.iter().map(Row::name);
        names.filter_map(|name| Some((name, self.get(name)?)))
    }

    /// Returns another setting that is set and that cannot be combined with this one, if there is
    /// one.
    pub(crate) fn excludes(&self, name: &str) -> Option<&'static str> {
        let is_made = |other: &&&str| **other != name && self.values.contains_key(**other);
        POLICIES.iter().find(is_made).copied().filter(|_| POLICIES.contains(&name))
    }
}

pub(crate) fn changes_a_seed(name: &str) -> bool {
    name != BACKEND && OF_SIMULATION.iter().any(|row| row.name() == name)
}

impl Mode {
    /// Refuses a mode that this system lacks.
    pub fn check_support(self) -> Result<()> {
        match self {
            Mode::Process => labos::require_unix("MODE=process").map_err(Error::usage),
            _ => Ok(()),
        }
    }
}

impl FromStr for Mode {
    /// The allowed values, for an error message.
    type Err = String;

    fn from_str(text: &str) -> Result<Mode, String> {
        match text {
            "os" => Ok(Mode::Os),
            "sim" => Ok(Mode::Sim),
            "process" => Ok(Mode::Process),
            _ => Err(String::from(
                "os (real threads), sim (simulated) or process (real threads, and a process per \
                 server)",
            )),
        }
    }
}

impl fmt::Display for Mode {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Mode::Os => "os",
            Mode::Sim => "sim",
            Mode::Process => "process",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_policy_replaces_another_and_coroutines_are_the_default() {
        let settings = Simulation::default().with("PCT", "3").with("LATE", "off");
        let settings = settings.with("PREEMPT", "0").with("BACKEND", "coroutines");
        assert_eq!(settings.iter().collect::<Vec<_>>(), [("PREEMPT", "0"), ("LATE", "off")]);
    }
}
