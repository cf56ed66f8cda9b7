//! The [`Recorder`] that the clients of a test share.

use crate::client::Client;
use clients::Cluster;
use clients::recorder::{Recorder, Versioned};
use harness::{Figures, ScenarioResult, ServerGroup, proved_wrong};
use kvsrv1::KvClerk;
use labrt::record::Mutex;
use labrt::world;
use linear::versioned::Action;
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::{Event, EventKind, Party, Reaction, Watcher};

/// The operations of all clients of a test. Clones are handles on the same history.
#[derive(Clone)]
pub struct History {
    pub(crate) cluster: Cluster,
    recorded: Arc<Mutex<Recorded>>,
    calls: CallCounts,
}

struct Recorded {
    recorder: Recorder<Versioned>,
    values_made: u64,
}

/// How many RPCs each client has sent, and the server whose calls do not count.
#[derive(Clone)]
struct CallCounts(Arc<Mutex<BTreeMap<usize, u64>>>, Option<usize>);

impl History {
    /// Begins the history of a cluster. `group` is any of its groups.
    pub fn new(cluster: &Cluster, group: &ServerGroup) -> History {
        History::with_store(cluster, group, None)
    }

    /// Like [`History::new`], for clerks that also read configurations from this server. Such a
    /// call does not count as an attempt of a put.
    pub fn with_store(cluster: &Cluster, group: &ServerGroup, store: Option<usize>) -> History {
        let calls = CallCounts(Arc::default(), store);
        group.testbed().events().stream().watch(calls.clone());
        let recorded = Recorded { recorder: Recorder::new(Versioned::default()), values_made: 0 };
        History { cluster: cluster.clone(), recorded: Arc::new(Mutex::new(recorded)), calls }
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
        let mut so_far = {
            let recorded = self.recorded.lock();
            recorded.recorder.snapshot()
        };
        if let Err(failure) = so_far.check() {
            proved_wrong();
            self.cluster.fail(failure);
        }
    }

    /// Records a call. Returns the index of its operation.
    pub(crate) fn begin(&self, client: usize, key: &str, action: Action) -> usize {
        let now = world::elapsed();
        let mut recorded = self.recorded.lock();
        recorded.recorder.begin(client, (key.to_owned(), action), now)
    }

    /// Records the return of an operation, with its result and its event.
    pub(crate) fn end(&self, index: usize, action: Action, event: u64) {
        let now = world::elapsed();
        let mut recorded = self.recorded.lock();
        recorded.recorder.end(index, &action, event, now);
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
        if let EventKind::Sent { call, .. } = &event.what
            && let Some(Party::Client(client)) = call.from
            && self.1.is_none_or(|store| call.to != Some(store))
        {
            *self.0.lock().entry(client).or_default() += 1;
        }
        None
    }
}
