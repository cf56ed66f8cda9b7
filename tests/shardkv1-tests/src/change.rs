//! A change of the configuration that runs beside the test, which may interrupt it.

use crate::deployment::Deployment;
use crate::gates::Trouble;
use harness::{CauseId, step};
use kvsrv1_tests::{Client, Task};
use labrt::time::{Duration, Instant};
use shardcfg::Config;

/// The time for a change whose groups are up. It may move all shards over a lossy network.
pub(crate) const CHANGE_LIMIT: Duration = Duration::from_secs(30);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A test interrupts at most this many requests in turn. The reference moves a shard with 14.
const MOST_REQUESTS: usize = 30;

/// Plays a round for each request of some work: 0, 1 and so on. A round returns whether the work
/// has got as far as this request.
pub fn at_each_request(round: impl FnMut(usize) -> bool) {
    (0..MOST_REQUESTS).all(round);
}

/// A new controller at work.
pub struct Change {
    /// The controller's number among the clients.
    number: usize,
    task: Task<()>,
}

impl Deployment {
    /// Lets a new controller change the configuration.
    pub fn begin_change(&mut self, new: &Config) -> Change {
        let number = self.new_client_number();
        self.start_controller(number, new)
    }

    /// Like [`Deployment::begin_change`], with trouble at one request. Waits until that has
    /// happened, and returns `None` if the change has ended first.
    #[track_caller]
    pub fn interrupt_change(
        &mut self,
        new: &Config,
        at: usize,
        trouble: Trouble,
    ) -> Option<Change> {
        let number = self.new_client_number();
        self.plan_trouble(number, at, trouble);
        let mut change = self.start_controller(number, new);
        if self.await_trouble(number, &mut change.task) {
            return Some(change);
        }
        change.finish(self);
        None
    }

    /// Lets `at` requests of this client pass. The next one meets the trouble.
    pub fn plan_trouble(&self, client: usize, at: usize, trouble: Trouble) {
        step!("request {} of client {client} will meet trouble: {trouble:?}", at + 1);
        self.gates.close(client, at, trouble);
    }

    /// Starts a client's work, and holds its request to a group until [`Deployment::end_trouble`].
    pub fn start_held(
        &self,
        what: &str,
        mut client: Client,
        work: impl FnOnce(&mut Client) + Send + 'static,
    ) -> Task<()> {
        let number = client.number();
        step!("the requests of client {number} will be held, from its first one to a group");
        self.gates.hold_after_query(number);
        let mut task = Task::start(what, move || work(&mut client)).of_client(number);
        self.await_trouble(number, &mut task);
        task
    }

    /// Waits until a client has met its trouble. Returns false if its task ends first, or is stuck.
    pub fn await_trouble<T: Send + 'static>(&self, client: usize, task: &mut Task<T>) -> bool {
        let began = Instant::now();
        while !self.gates.is_reached(client) && began.elapsed() < CHANGE_LIMIT {
            if task.ends_within(POLL_INTERVAL) {
                break;
            }
        }
        self.gates.is_reached(client)
    }

    /// Delivers the client's held requests, and lets its later ones pass.
    pub fn end_trouble(&self, client: usize) {
        step!("the requests of client {client} arrive again");
        self.gates.open(client);
    }

    fn start_controller(&self, number: usize, new: &Config) -> Change {
        let mut controller = self.make_controller(number);
        controller.may_be_cut_off = true;
        let has_recovery = self.setup.has_recovery;
        let new = new.clone();
        let what = format!("the change to configuration {} by client {number}", new.number);
        let task = Task::start(what, move || {
            if has_recovery {
                controller.recover();
            }
            controller.change_to(&new);
        });
        Change { number, task: task.of_client(number) }
    }
}

impl Change {
    pub fn ends_within(&mut self, limit: Duration) -> bool {
        self.task.ends_within(limit)
    }

    /// Holds all later requests of the controller, as if it had died.
    pub fn cut_off(&self, deployment: &Deployment) {
        deployment.plan_trouble(self.number, 0, Trouble::Hold);
    }

    /// Ends the controller's trouble, and checks that it returns.
    #[track_caller]
    pub fn finish(self, deployment: &Deployment) {
        deployment.end_trouble(self.number);
        self.task.finish(deployment, CHANGE_LIMIT, CauseId::ControllerReturns);
    }
}
