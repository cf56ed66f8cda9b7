//! Work on a thread of its own, for which a test waits only so long.

use clients::Cluster;
use harness::checks::stop_if_failed;
use harness::{CauseId, CheckFailure};
use labrt::channel::{Receiver, bounded};
use labrt::thread;
use labrt::time::Duration;

pub struct Task<T> {
    /// What reports call the work: "the get of client 2".
    what: String,
    client: Option<usize>,
    receiver: Receiver<T>,
    result: Option<T>,
}

impl<T: Send + 'static> Task<T> {
    pub fn start(what: impl Into<String>, work: impl FnOnce() -> T + Send + 'static) -> Task<T> {
        let (sender, receiver) = bounded(1);
        // If the test has failed, nobody is listening any more.
        let run = move || drop(sender.send(work()));
        thread::Builder::new().name("task").spawn(run).expect("cannot start the task's thread");
        Task { what: what.into(), client: None, receiver, result: None }
    }

    /// Names the client whose story a report tells if the work does not end.
    #[must_use]
    pub fn of_client(self, client: usize) -> Task<T> {
        Task { client: Some(client), ..self }
    }

    /// Waits at most this long for the work to end. Returns whether it has.
    pub fn ends_within(&mut self, limit: Duration) -> bool {
        if self.result.is_none() {
            self.result = self.receiver.recv_timeout(limit).ok();
        }
        stop_if_failed();
        self.result.is_some()
    }

    /// Returns the result. Fails the test with this cause unless the work ends in time.
    #[track_caller]
    pub fn finish(mut self, cluster: &Cluster, limit: Duration, cause: CauseId) -> T {
        self.ends_within(limit);
        match self.result {
            Some(result) => result,
            None => {
                let text = format!("{} has not ended within {limit:.0?}", self.what);
                let client = self.client.map(|client| ("client", client.to_string()));
                cluster.fail(CheckFailure::new(cause, text).with_value(client).after_waiting(limit))
            }
        }
    }

    pub fn what(&self) -> &str {
        &self.what
    }
}
