//! How a graded test runs: on real threads or simulated, and with which simulation settings
//! (`settings.toml`). The runner parses the settings to report mistakes before any test runs, and
//! passes them on as text. The test's process applies them.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;
use std::sync::LazyLock;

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

/// The settings of a simulation, in the order in which they are printed.
pub static SETTINGS: LazyLock<Vec<Setting>> = LazyLock::new(|| {
    #[derive(Deserialize)]
    struct Table {
        settings: Vec<Setting>,
    }
    let table: Table =
        toml::from_str(include_str!("../settings.toml")).expect("cannot read settings.toml");
    table.settings
});

/// The settings that determine how the next thread is chosen. They are mutually exclusive.
const POLICIES: [&str; 4] = ["PREEMPT", "PCT", "POS", "SURW"];

const BACKEND: &str = "BACKEND";

/// The default backend. It is faster, and otherwise behaves the same.
const COROUTINES: &str = "coroutines";

#[derive(Debug, Deserialize)]
pub struct Setting {
    pub name: String,
    pub example: String,
    values: String,
    /// A description of the setting, in a few words.
    pub help: String,
}

impl Setting {
    /// Reads a value. The error says what the value must be.
    pub fn read(&self, text: &str) -> Result<String, String> {
        let (value, wanted) = match self.values.as_str() {
            "0..1" => {
                let number = text.parse().ok().filter(|number| (0.0..=1.0).contains(number));
                (number.map(|number: f64| number.to_string()), String::from("a number from 0 to 1"))
            }
            "1.." => {
                let number = text.parse().ok().filter(|number| *number > 0);
                (number.map(|it: u32| it.to_string()), String::from("a whole number, 1 or more"))
            }
            words => {
                let wanted = match words.rsplit_once(' ') {
                    Some((others, last)) => format!("{} or {last}", others.replace(' ', ", ")),
                    None => words.to_owned(),
                };
                (words.split(' ').find(|word| *word == text).map(str::to_owned), wanted)
            }
        };
        value.ok_or(wanted)
    }
}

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
        let setting = SETTINGS.iter().find(|setting| setting.name == name);
        if POLICIES.contains(&name) {
            POLICIES.iter().for_each(|other| drop(self.values.remove(other)));
        }
        let name = setting.expect("the setting exists").name.as_str();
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
        let names = SETTINGS.iter().map(|setting| setting.name.as_str());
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
    name != BACKEND && SETTINGS.iter().any(|setting| setting.name == name)
}

impl Mode {
    /// Refuses a mode that this system lacks.
    pub fn check_support(self) -> Result<(), String> {
        if self == Mode::Process { labos::require_unix("MODE=process") } else { Ok(()) }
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
    fn each_example_can_be_set() {
        for setting in &*SETTINGS {
            assert_eq!(setting.read(&setting.example).as_ref(), Ok(&setting.example));
            assert!(setting.read("never").is_err(), "{setting:?}");
        }
    }

    #[test]
    fn one_policy_replaces_another_and_coroutines_are_the_default() {
        let settings = Simulation::default().with("PCT", "3").with("LATE", "off");
        let settings = settings.with("PREEMPT", "0").with("BACKEND", "coroutines");
        assert_eq!(settings.iter().collect::<Vec<_>>(), [("PREEMPT", "0"), ("LATE", "off")]);
    }
}
