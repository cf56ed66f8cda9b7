//! The names that `harness::checks` had in earlier releases.

use crate::ServerRegistry;
use crate::checks::{Commands, Redelivery, Sighting, Suspect, broken};
use std::fmt::{self, Display};
use std::ops::{Deref, DerefMut};

pub use rules::Rule as Property;

/// A property that does not hold.
#[deprecated = "use `harness::Violation`, which `checks::broken` creates"]
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Violation {
    pub property: Property,
    pub what: String,
    pub index: Option<u64>,
}

impl Violation {
    pub fn of(property: Property, what: impl Into<String>) -> Violation {
        earlier(broken(property, None, what))
    }

    #[must_use]
    pub fn and(self, more: &str) -> Violation {
        earlier(rules::Violation::from(self).and(more))
    }

    #[must_use]
    pub fn at_index(self, index: u64) -> Violation {
        Violation { index: Some(index), ..self }
    }
}

fn earlier(rules::Violation { rule, what, index, .. }: rules::Violation) -> Violation {
    Violation { property: rule.expect("these checks name their rule"), what, index }
}

impl From<Violation> for rules::Violation {
    fn from(Violation { property, what, index }: Violation) -> rules::Violation {
        rules::Violation { rule: Some(property), what, index, evidence: Vec::new() }
    }
}

impl Display for Violation {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        rules::Violation::from(self.clone()).fmt(formatter)
    }
}

impl std::error::Error for Violation {}

/// The commands that the servers have applied.
#[deprecated = "use `checks::Commands`"]
#[derive(Debug)]
pub struct AppliedLog<V>(Commands<V>);

impl<V: Clone + Ord + Display> AppliedLog<V> {
    pub fn new(servers: usize, redelivery: Redelivery) -> AppliedLog<V> {
        AppliedLog(Commands::new(servers, redelivery))
    }

    pub fn apply(&mut self, server: usize, index: u64, value: V) -> Result<(), Violation> {
        self.0.ask(value.clone());
        self.0.apply(server, index, value).map_err(earlier)
    }

    pub fn ingest(&mut self, server: usize, values: &[V]) -> Result<(), Violation> {
        self.0.ingest(server, values).map_err(earlier)
    }

    pub fn check_appended(&self, suspect: Suspect, latest: u64) -> Result<(), Violation> {
        self.0.check_appended(suspect, latest).map_err(earlier)
    }

    pub fn check_all_present(&self, live: impl Iterator<Item = usize>) -> Result<(), Violation> {
        self.0.check_all_present(live).map_err(earlier)
    }
}

impl<V> Deref for AppliedLog<V> {
    type Target = Commands<V>;

    fn deref(&self) -> &Commands<V> {
        &self.0
    }
}

impl<V> DerefMut for AppliedLog<V> {
    fn deref_mut(&mut self) -> &mut Commands<V> {
        &mut self.0
    }
}

/// The commands that a test has started.
#[deprecated = "use `checks::Commands`"]
#[derive(Debug)]
pub struct Started<V>(Commands<V>);

impl<V: Clone + Ord + Display> Started<V> {
    pub fn new() -> Started<V> {
        Started(Commands::new(0, Redelivery::Allowed))
    }

    pub fn ask(&mut self, value: V) {
        self.0.ask(value);
    }

    pub fn place(&mut self, by: usize, index: u64, term: u64, value: V) -> Result<(), Violation> {
        self.0.place(by, index, term, value).map_err(earlier)
    }

    pub fn may_be_at(&mut self, index: u64, term: u64, value: V) {
        self.0.may_be_at(index, term, value);
    }

    pub fn check_asked(&self, server: usize, index: u64, value: &V) -> Result<(), Violation> {
        self.0.check_asked(server, index, value).map_err(earlier)
    }

    pub fn check_all_placed(&self, applied: &AppliedLog<V>) -> Result<(), Violation> {
        self.0.check_placed(applied).map_err(earlier)
    }
}

impl<V: Clone + Ord + Display> Default for Started<V> {
    fn default() -> Started<V> {
        Started::new()
    }
}

/// The terms and leaders that a test has seen.
#[deprecated = "use `ServerRegistry`"]
#[derive(Debug)]
pub struct Elections(ServerRegistry<()>, Vec<Sighting>);

impl Elections {
    pub fn new(servers: usize) -> Elections {
        Elections(ServerRegistry::new(servers), vec![Sighting::default(); servers])
    }

    pub fn last(&self, server: usize) -> Sighting {
        self.1[server]
    }

    pub fn latest_term(&self) -> u64 {
        self.1.iter().map(|seen| seen.term).max().unwrap_or(0)
    }

    pub fn note(&mut self, server: usize, known: u64, seen: Sighting) -> Result<(), Violation> {
        if seen.term >= self.1[server].term {
            self.1[server] = seen;
        }
        self.0.begin_incarnation(server, (), known);
        let noted = self.0.poll(server).and_then(|poll| self.0.note(&poll, seen));
        noted.unwrap_or(Ok(())).map_err(earlier)
    }

    pub fn note_leader(&mut self, server: usize, term: u64) -> Result<(), Violation> {
        self.0.note_leader(server, term).map_err(earlier)
    }
}
