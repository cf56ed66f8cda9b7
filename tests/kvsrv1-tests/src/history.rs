//! Records the operations of all clients, and checks the whole history.
//!
//! A client records a call before its clerk sees the operation, and the return after the clerk has
//! answered. So the recorded interval contains the real one, and no correct solution fails.

use crate::client::Client;
use cluster::Cluster;
use harness::{CauseId, CheckFailure, Figures, ScenarioResult, ServerGroup, proved_wrong};
use kvsrv1::KvClerk;
use labrt::record::Mutex;
use labrt::world;
use linear::Stamps;
use linear::versioned::{self, Action, Fault, Operation};
use log::info;
use std::collections::BTreeMap;
use std::fs;
use std::sync::Arc;
use trace::{Event, EventKind, Party, Reaction, Watcher};

/// The files next to the log for a history that is wrong: for `make linear`, and for the picture.
const HISTORY_FILE: &str = "history.jsonl";
const VIEW_FILE: &str = "history-view.json";

/// The operations of all clients of a test. Clones are handles on the same history.
#[derive(Clone)]
pub struct History {
    pub(crate) cluster: Cluster,
    recorded: Arc<Mutex<Recorded>>,
    calls: CallCounts,
}

#[derive(Default)]
struct Recorded {
    operations: Vec<Operation>,
    /// For each operation that has returned, the number of that event.
    events: BTreeMap<usize, u64>,
    /// They order calls and returns at the same virtual moment.
    stamps: Stamps,
    values_made: u64,
}

/// How many RPCs each client has sent.
#[derive(Clone, Default)]
struct CallCounts(Arc<Mutex<BTreeMap<usize, u64>>>);

impl History {
    /// Begins the history of a cluster. `group` is any of its groups.
    pub fn new(cluster: &Cluster, group: &ServerGroup) -> History {
        let calls = CallCounts::default();
        group.testbed().events().stream().watch(calls.clone());
        History { cluster: cluster.clone(), recorded: Arc::default(), calls }
    }

    /// Creates a client. Its clerk's ends must have the same number.
    pub fn client(&self, number: usize, clerk: impl KvClerk + Send + 'static) -> Client {
        Client::new(self.clone(), number, Box::new(clerk))
    }

    /// Runs the final checks, and ends the cluster.
    #[track_caller]
    pub fn finish(&self) -> ScenarioResult {
        self.finish_with(vec![self.cluster.figures()])
    }

    /// Like [`History::finish`], with the figures for several passed lines.
    #[track_caller]
    pub fn finish_with(&self, figures: Vec<Figures>) -> ScenarioResult {
        self.check();
        self.cluster.finish_with(figures)
    }

    /// Fails the test unless the operations so far are linearizable. Those that have not returned
    /// may or may not have taken effect.
    #[track_caller]
    pub fn check(&self) {
        let (operations, events) = {
            let recorded = self.recorded.lock();
            (recorded.operations.clone(), recorded.events.clone())
        };
        let Err(violation) = versioned::check(&operations) else { return };
        save(HISTORY_FILE, || versioned::to_json(&operations));
        save(VIEW_FILE, || versioned::view(&operations));
        let id = match violation.fault {
            Fault::RefusedButDone { .. } => CauseId::RefusedPutNotDone,
            _ => CauseId::Linearizable,
        };
        let evidence = violation.operations.iter().filter_map(|index| events.get(index)).copied();
        let failure = CheckFailure::new(id, violation.report(&operations).trim_end());
        proved_wrong();
        self.cluster.fail(failure.with_evidence(evidence))
    }

    /// Records a call. Returns the index of its operation.
    pub(crate) fn begin(&self, client: usize, key: &str, action: Action) -> usize {
        let now = world::elapsed();
        let mut recorded = self.recorded.lock();
        let call = recorded.stamps.next(now);
        let key = key.to_owned();
        recorded.operations.push(Operation {
            client: client as u64,
            key,
            action,
            call,
            returned: None,
        });
        recorded.operations.len() - 1
    }

    /// Records the return of an operation, with its result and its event.
    pub(crate) fn end(&self, index: usize, action: Action, event: u64) {
        let now = world::elapsed();
        let mut recorded = self.recorded.lock();
        let returned = recorded.stamps.next(now);
        recorded.operations[index].action = action;
        recorded.operations[index].returned = Some(returned);
        recorded.events.insert(index, event);
    }

    /// Returns a number that no earlier call has returned.
    pub(crate) fn next_value_number(&self) -> u64 {
        let mut recorded = self.recorded.lock();
        recorded.values_made += 1;
        recorded.values_made
    }

    pub(crate) fn calls_of(&self, client: usize) -> u64 {
        self.calls.0.lock().get(&client).copied().unwrap_or(0)
    }
}

impl Watcher for CallCounts {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        if let EventKind::Sent { call } = &event.what
            && let Some(Party::Client(client)) = call.from
        {
            *self.0.lock().entry(client).or_default() += 1;
        }
        None
    }
}

fn save(name: &str, text: impl FnOnce() -> String) {
    let Some(path) = harness::log::beside(name) else { return };
    if let Err(error) = fs::write(&path, text()) {
        info!(target: "history", "cannot write {}: {error}", path.display());
    }
}
