//! Finds the request that made a configuration, so that a failure can name it.
//!
//! Clients work concurrently, and a change may make no configuration. A request is therefore named
//! only if no other one can have made the configuration. Nothing here affects a verdict.

use labrt::record::{Mutex, MutexGuard};

/// The changes and the queries of all clients. The mutex must not be a scheduling point.
#[derive(Default)]
pub(crate) struct Origins(Mutex<Requests>);

#[derive(Default)]
struct Requests {
    changes: Vec<Change>,
    /// The highest number that a query has returned.
    newest: u64,
}

/// A Join, a Leave or a Move, and the numbers that the configuration which it made can have.
struct Change {
    text: String,
    lowest: u64,
    highest: Option<u64>,
    /// The event in which it returned.
    returned: Option<u64>,
}

/// The request that made a configuration.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Origin {
    pub text: String,
    /// The event in which it returned, if it has.
    pub returned: Option<u64>,
}

impl Origins {
    fn lock(&self) -> MutexGuard<'_, Requests> {
        self.0.lock()
    }

    /// Notes that a change begins. Returns its ticket.
    pub(crate) fn begin_change(&self, text: String) -> usize {
        let mut requests = self.lock();
        let lowest = requests.newest.saturating_add(1);
        requests.changes.push(Change { text, lowest, highest: None, returned: None });
        requests.changes.len() - 1
    }

    pub(crate) fn end_change(&self, ticket: usize, event: u64) {
        self.lock().changes[ticket].returned = Some(event);
    }

    /// Returns the tickets of the changes that a query must see if it begins now, apart from those
    /// that an earlier query has seen.
    pub(crate) fn begin_query(&self) -> Vec<usize> {
        let requests = self.lock();
        let is_new = |change: &Change| change.returned.is_some() && change.highest.is_none();
        (0..requests.changes.len()).filter(|ticket| is_new(&requests.changes[*ticket])).collect()
    }

    /// Notes the number that a query has returned. If the query asked for the newest configuration,
    /// `earlier` is the result of [`begin_query`](Origins::begin_query).
    pub(crate) fn end_query(&self, earlier: &[usize], number: u64) {
        let mut requests = self.lock();
        requests.newest = requests.newest.max(number);
        for ticket in earlier {
            requests.changes[*ticket].highest.get_or_insert(number);
        }
    }

    /// Returns the only request that can have made this configuration.
    pub(crate) fn of(&self, number: u64) -> Option<Origin> {
        let requests = self.lock();
        let fits = |change: &&Change| {
            change.lowest <= number && change.highest.is_none_or(|highest| number <= highest)
        };
        let [change] = requests.changes.iter().filter(fits).collect::<Vec<_>>()[..] else {
            return None;
        };
        Some(Origin { text: change.text.clone(), returned: change.returned })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(origins: &Origins, text: &str) {
        origins.end_change(origins.begin_change(text.to_owned()), 7);
    }

    fn query(origins: &Origins, number: u64) {
        origins.end_query(&origins.begin_query(), number);
    }

    fn named(origins: &Origins, number: u64) -> Option<String> {
        origins.of(number).map(|origin| origin.text)
    }

    #[test]
    fn the_change_between_two_queries_made_the_configuration() {
        let origins = Origins::default();
        for (text, number) in [("join", 1), ("leave nobody", 1), ("move", 2)] {
            change(&origins, text);
            query(&origins, number);
        }
        let names = [0, 1, 2].map(|number| named(&origins, number));
        assert_eq!(names, [None, Some("join".into()), Some("move".into())]);
    }

    #[test]
    fn no_change_is_named_if_another_one_fits_too() {
        let origins = Origins::default();
        origins.begin_change(String::from("still running"));
        change(&origins, "join");
        query(&origins, 1);
        assert_eq!(named(&origins, 1), None);
    }
}
