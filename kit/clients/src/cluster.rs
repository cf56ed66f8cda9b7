//! The cluster of a service: a testbed, and the history of the clients' operations on it.

use crate::history::History;
use crate::links::BetweenGroups;
use harness::checks::leave;
use harness::{
    CheckFailure, Figures, NetworkMode, ScenarioResult, Testbed, Work, failure, proved_wrong,
};
use labrpc::Network;
use labrt::record::atomic::Number;
use labrt::sync::Mutex;
use labrt::time::Duration;
use labrt::world;
use log::debug;
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::file::Group;
use trace::{About, EventKind};

/// How long a client may wait. No scenario leaves the servers without a majority, or a client
/// without servers, for even a third of this time. Without this limit, a clerk that gets no answer
/// would make the test time out, and the report would say less.
const ANSWERED_WITHIN: Duration = Duration::from_secs(60);

/// The groups of servers in a test, the network between them, and the history of all client
/// operations.
///
/// Clones are handles on the same cluster. The cluster ends when the last handle is dropped, so
/// that nothing keeps running after a failed scenario.
#[derive(Clone)]
pub struct Cluster {
    pub(crate) shared: Arc<Shared>,
    _shutdown: Arc<ShutdownOnDrop>,
}

struct ShutdownOnDrop(Arc<Testbed>);

/// The state that the test's thread shares with the clients and the watcher.
pub(crate) struct Shared {
    pub(crate) testbed: Arc<Testbed>,
    pub(crate) between_groups: Mutex<BetweenGroups>,
    /// The operations on keys.
    pub(crate) history: History,
    /// The pending operations that do not concern a key, and so are not in the history, by the
    /// numbers of the events at which they were called.
    pending_calls: Mutex<BTreeMap<u64, PendingCall>>,
    /// The number of operations for the passed line.
    operation_count: Number,
}

struct PendingCall {
    client: usize,
    description: String,
    called_at: Duration,
}

impl Cluster {
    /// Creates groups of servers, given by name and size, on a reliable network. [`Cluster::group`]
    /// starts a group's servers.
    pub fn of_groups(groups: &[(&str, usize)]) -> Cluster {
        let servers = groups.iter().map(|(_, servers)| servers).sum();
        let groups = groups
            .iter()
            .map(|(name, servers)| Group { name: (*name).to_owned(), servers: *servers });
        Cluster::new(servers, groups.collect())
    }

    /// Creates a cluster whose servers form these groups or, if there are none, a single group.
    pub(crate) fn new(servers: usize, groups: Vec<Group>) -> Cluster {
        let testbed = Testbed::new(servers, groups);
        let shared = Arc::new(Shared {
            testbed: testbed.clone(),
            between_groups: Mutex::internal(BetweenGroups::default()),
            history: History::default(),
            pending_calls: Mutex::internal(BTreeMap::new()),
            operation_count: Number::new(0),
        });
        let watched = shared.clone();
        testbed.watch(move || watched.check_answers());
        Cluster { shared, _shutdown: Arc::new(ShutdownOnDrop(testbed)) }
    }

    /// Starts counting the figures for a passed line.
    pub fn begin(&self) {
        self.shared.testbed.begin();
        self.shared.operation_count.set(0);
    }

    /// The figures since [`Cluster::begin`].
    pub fn figures(&self) -> Figures {
        let operations = self.shared.operation_count.get();
        self.shared.testbed.figures(|_| Work::Service { operations })
    }

    /// Counts an operation on the passed line. The operations of a [`Client`](crate::Client) are
    /// counted automatically.
    pub fn count_operation(&self) {
        self.shared.count_operation();
    }

    /// The network, for faults that the course's tests do not use.
    pub fn network(&self) -> &Network {
        self.shared.testbed.network()
    }

    pub fn set_network_mode(&self, mode: NetworkMode) {
        self.network().set_reliable(mode == NetworkMode::Reliable);
    }

    /// Ends the test and the calling thread. `what` says what is wrong.
    #[track_caller]
    pub fn fail(&self, what: impl Into<CheckFailure>) -> ! {
        self.shared.fail(what)
    }

    /// Fails the test unless the condition held. [`harness::failure!`] creates the failure.
    #[track_caller]
    pub fn ensure(&self, held: bool, otherwise: impl FnOnce() -> CheckFailure) {
        if !held {
            self.fail(otherwise());
        }
    }

    /// Runs the final checks and ends the cluster. Returns the figures for the passed line.
    #[track_caller]
    pub fn finish(&self) -> ScenarioResult {
        self.finish_with(vec![self.figures()])
    }

    /// Like [`Cluster::finish`], but with figures for several passed lines, or with a reason why
    /// the test is undecided.
    #[track_caller]
    pub fn finish_with(&self, held: impl Into<ScenarioResult>) -> ScenarioResult {
        self.shared.testbed.end_checks();
        let result = match self.shared.history.check() {
            Ok(doubt) => held.into().unless(doubt),
            Err(wrong) => {
                proved_wrong();
                self.fail(wrong)
            }
        };
        self.shared.testbed.finish(result.clone());
        result
    }

    /// Runs an operation of client `client` that does not concern a key, such as a configuration
    /// change. The operation is recorded as events, counts on the passed line, and fails the test
    /// if it takes too long. The caller has to check the answer. `what` describes the operation in
    /// failure reports and events, and `in_words` describes its answer.
    pub fn operation<T>(
        &self,
        client: usize,
        what: impl Into<String>,
        work: impl FnOnce() -> T,
        in_words: impl FnOnce(&T) -> String,
    ) -> Done<T> {
        self.operation_about(client, what, work, in_words, |_| None)
    }

    /// Like [`Cluster::operation`]. `about` gives the values behind the words: those of the call
    /// for `None`, and those of an answer.
    pub fn operation_about<T>(
        &self,
        client: usize,
        what: impl Into<String>,
        work: impl FnOnce() -> T,
        in_words: impl FnOnce(&T) -> String,
        about: impl Fn(Option<&T>) -> Option<About>,
    ) -> Done<T> {
        let (shared, description, call) = (&self.shared, what.into(), world::elapsed());
        debug!(target: "client", "client {client}: {description}");
        let (events, operation) = (shared.testbed.events(), description.clone());
        let ticket = events
            .record_about(EventKind::Called { client, operation, about: None }, &|| about(None));
        let pending = PendingCall { client, description, called_at: call };
        shared.pending_calls.lock().insert(ticket, pending);
        let answer = work();
        let (returned, result) = (world::elapsed(), in_words(&answer));
        shared.pending_calls.lock().remove(&ticket);
        debug!(target: "client", "client {client}: done {result}");
        let event = events
            .record_about(EventKind::Returned { client, result, about: None }, &|| {
                about(Some(&answer))
            });
        shared.count_operation();
        Done { answer, call, returned, event }
    }
}

impl Drop for ShutdownOnDrop {
    fn drop(&mut self) {
        self.0.shut_down();
    }
}

impl Shared {
    pub(crate) fn count_operation(&self) {
        self.operation_count.add(1);
    }

    /// Ends the test and the calling thread.
    ///
    /// A fix: in the course, only the client that fails ends, and the test usually waits for it
    /// until the test times out.
    #[track_caller]
    fn fail(&self, what: impl Into<CheckFailure>) -> ! {
        self.testbed.report_with_statuses(what);
        leave()
    }

    /// Ends the test because of what a client has just read at this key.
    #[track_caller]
    pub(crate) fn fail_at_read(&self, key: &str, failure: CheckFailure) -> ! {
        self.fail(failure.with_evidence(self.history.last_events(key)))
    }

    /// Fails the test if a client has waited too long.
    fn check_answers(&self) {
        if let Some(late) =
            self.history.overdue_operation(ANSWERED_WITHIN).or_else(|| self.overdue_call())
        {
            let failure = failure!(ClerkAnswered, "{late}");
            self.testbed.report_with_statuses(failure.after_waiting(ANSWERED_WITHIN));
        }
    }

    /// Describes the call that has been pending longest, if it has waited too long.
    fn overdue_call(&self) -> Option<String> {
        let pending_calls = self.pending_calls.lock();
        let PendingCall { client, description, called_at } = pending_calls.values().next()?;
        let waited = world::elapsed().saturating_sub(*called_at);
        (waited >= ANSWERED_WITHIN)
            .then(|| format!("client {client} has waited {waited:.0?} for: {description}"))
    }
}

/// An operation that has returned, and its answer.
#[derive(Debug, Clone)]
pub struct Done<T> {
    pub answer: T,
    pub call: Duration,
    pub returned: Duration,
    /// The number of the event that records the return.
    pub event: u64,
}
