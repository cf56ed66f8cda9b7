//! Names from earlier releases, for the scenarios that use them.

#![allow(deprecated)]

pub(crate) mod checks;

use crate::{Events, Violation};
use labrt::time::Duration;
use trace::EventKind;

/// The default time limit of a test.
#[deprecated = "use `Limits::default().time`"]
pub const TIME_LIMIT: Duration = Duration::from_secs(course::TIME_LIMIT_SECONDS.get() as u64);

/// The pause of a simulated client between two operations.
#[deprecated = "use `think(clients)`"]
#[derive(Debug, Clone, Copy)]
pub struct ThinkTime(usize);

impl ThinkTime {
    /// Returns the pause for one of this many clients.
    pub fn of(clients: usize) -> ThinkTime {
        ThinkTime(clients)
    }

    /// Pauses the calling thread if it is simulated.
    pub fn pause(self) {
        crate::think(self.0);
    }
}

/// The reason why a test fails.
#[deprecated = "use `harness::Violation`"]
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Complaint {
    pub text: String,
    /// The numbers of the events that show the failure.
    pub evidence: Vec<u64>,
    /// The log index that the failure concerns.
    pub index: Option<u64>,
}

impl From<Complaint> for Violation {
    fn from(Complaint { text, evidence, index }: Complaint) -> Violation {
        Violation { rule: None, what: text, evidence, index }
    }
}

impl From<Violation> for Complaint {
    fn from(violation: Violation) -> Complaint {
        let text = violation.to_string();
        Complaint { text, evidence: violation.evidence, index: violation.index }
    }
}

impl From<checks::Violation> for Complaint {
    fn from(violation: checks::Violation) -> Complaint {
        Violation::from(violation).into()
    }
}

impl From<String> for Complaint {
    fn from(text: String) -> Complaint {
        Complaint { text, ..Complaint::default() }
    }
}

impl From<&str> for Complaint {
    fn from(text: &str) -> Complaint {
        text.to_owned().into()
    }
}

impl Events {
    /// Records an event only if the events are kept.
    #[deprecated = "use `Events::is_kept` and `Events::record`"]
    pub fn record_for_readers(&self, what: impl FnOnce() -> EventKind) {
        if self.is_kept() {
            self.record(what());
        }
    }
}

/// Compares the sources of graded tests with `tests/course.toml`.
pub mod sources {
    use std::collections::{BTreeMap, BTreeSet};

    /// Panics unless these test programs, each with its source, contain exactly the tests that the
    /// table lists for the package.
    #[deprecated = "`make check` fails if the table lists a test that does not exist"]
    pub fn check_against_table(package: &str, binaries: &[(&str, &str)]) {
        let course = course::Course::load();
        let mut listed: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        // The scenario files that call this function contain no hunt.
        for part in course.parts.iter().filter(|part| part.package == package && !part.is_hunt()) {
            let names = part.tests.iter().map(|test| test.name.as_str());
            listed.entry(&part.binary).or_default().extend(names);
        }
        let written = binaries.iter().map(|&(binary, source)| {
            let tests = source.split("#[test]\nfn ").skip(1);
            (binary, tests.filter_map(|test| test.split("()").next()).collect())
        });
        assert_eq!(BTreeMap::from_iter(written), listed, "tests of {package}, and of course.toml");
    }
}
