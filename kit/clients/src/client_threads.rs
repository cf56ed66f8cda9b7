//! Clients that work concurrently, until they are stopped or until each has its answer.

use crate::SOON;
use crate::client::Client;
use crate::cluster::Cluster;
use harness::checks::stop_if_failed;
use harness::failure;
use labrt::channel::{Receiver, Sender, unbounded};
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::{self, JoinHandle};
use labrt::time::{Duration, Instant};
use std::collections::BTreeMap;
use std::sync::Arc;

pub struct ClientThreads<T> {
    clients: Vec<JoinHandle<T>>,
    stop: Arc<AtomicBool>,
}

impl<T: Send + 'static> ClientThreads<T> {
    /// Starts each client's work, which must return soon after the given flag is set.
    pub fn start<W>(works: impl IntoIterator<Item = W>) -> ClientThreads<T>
    where
        W: FnOnce(&AtomicBool) -> T + Send + 'static,
    {
        let stop = Arc::new(AtomicBool::new(false));
        let start = |(number, work): (usize, W)| {
            let (thread, stop) = (thread::Builder::new(), stop.clone());
            let started = thread.name(format!("client-{number}")).spawn(move || work(&stop));
            started.expect("cannot start the client's thread")
        };
        ClientThreads { clients: works.into_iter().enumerate().map(start).collect(), stop }
    }

    /// The flag that stops the clients.
    pub fn stop_flag(&self) -> &AtomicBool {
        &self.stop
    }

    /// Stops the clients, and waits for all of them. Returns the results of their work.
    pub fn stop(self) -> Vec<T> {
        self.stop.store(true, Ordering::Relaxed);
        self.join().collect()
    }

    /// Waits for the clients one by one, as the caller asks for their results.
    pub fn join(self) -> impl Iterator<Item = T> {
        self.clients.into_iter().map(|client| {
            client.join().unwrap_or_else(|_| {
                stop_if_failed();
                unreachable!("a client's thread ends early only if the test has failed")
            })
        })
    }
}

/// Clients that each run an operation on their own thread, and must finish in time.
pub struct Waiting {
    sender: Sender<(usize, Client)>,
    receiver: Receiver<(usize, Client)>,
    /// The clients that have finished, keyed by the order in which they started.
    done: BTreeMap<usize, Client>,
    /// The task of each client, in the order in which they started, or `None` if the client has
    /// finished.
    tasks: Vec<Option<&'static str>>,
}

impl Waiting {
    #[allow(clippy::new_without_default, reason = "each value opens a channel")]
    pub fn new() -> Waiting {
        let (sender, receiver) = unbounded();
        Waiting { sender, receiver, done: BTreeMap::new(), tasks: Vec::new() }
    }

    /// Starts `work` with the client on its own thread. Failure reports call the work `what`.
    pub fn start(
        &mut self,
        mut client: Client,
        what: &'static str,
        work: impl FnOnce(&mut Client) + Send + 'static,
    ) {
        let (number, sender) = (self.tasks.len(), self.sender.clone());
        self.tasks.push(Some(what));
        let run = move || {
            work(&mut client);
            // If the test has failed, nobody is listening any more.
            let _ = sender.send((number, client));
        };
        let thread = thread::Builder::new().name(format!("waits-{number}"));
        thread.spawn(run).expect("cannot start the client's thread");
    }

    /// The number of clients that have started.
    pub fn begun(&self) -> usize {
        self.tasks.len()
    }

    /// Waits until no client has finished for `silence`. Returns the numbers of the clients that
    /// have finished, counted in the order in which they started.
    pub fn until_silent(&mut self, silence: Duration) -> Vec<usize> {
        while self.await_next(silence) {}
        stop_if_failed();
        self.done.keys().copied().collect()
    }

    /// Checks that all clients finish within [`SOON`] from now. Returns them in the order in which
    /// they started.
    #[track_caller]
    pub fn all_done(mut self, cluster: &Cluster) -> Vec<Client> {
        let deadline = Instant::now() + SOON;
        while self.done.len() < self.tasks.len() {
            if !self.await_next(deadline.saturating_duration_since(Instant::now())) {
                stop_if_failed();
                let waiting: Vec<_> = self.tasks.iter().copied().flatten().collect();
                let (waiting, seconds) = (waiting.join(", "), SOON.as_secs());
                let failure = failure!(
                    ClerkAnswered,
                    "{seconds} s after all servers were up and connected, clients are still \
                     waiting for: {waiting}"
                );
                cluster.fail(failure.after_waiting(SOON));
            }
        }
        self.done.into_values().collect()
    }

    /// Waits up to `within` for another client to finish. Returns whether one did.
    fn await_next(&mut self, within: Duration) -> bool {
        let Ok((number, client)) = self.receiver.recv_timeout(within) else { return false };
        self.tasks[number] = None;
        self.done.insert(number, client);
        true
    }
}
