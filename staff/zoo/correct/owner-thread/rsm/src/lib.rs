//! A replicated state machine on Raft.
//!
//! One thread, the driver, both passes commands to Raft and applies what Raft commits. So a command
//! cannot be applied before its submitter is known, and the waiting submitters need no lock.

#![forbid(unsafe_code)]

mod driver;
mod servers;

use std::sync::{Arc, Mutex, mpsc};
use std::thread;

use crossbeam_channel::Sender;
use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Server};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use raft::{Raft, ServerId};

use crate::driver::{Driver, Submission};
pub use crate::servers::Servers;

/// The state of a service. Each server has a copy, and all apply the same commands in the same
/// order. So all copies stay equal, as long as only the state and the command decide what happens:
/// not the time, not random numbers, not the order of a `HashMap`.
pub trait StateMachine: Send + 'static {
    /// The commands that are put into the log.
    type Command: Serialize + DeserializeOwned;
    /// The result of a command, for the thread that submitted it.
    type Answer: Send + 'static;

    /// Applies the command.
    fn apply(&mut self, command: Self::Command) -> Self::Answer;

    /// Encodes the whole state. Raft keeps it in place of the commands that were applied.
    fn snapshot(&self) -> Vec<u8>;

    /// Replaces the state with that of a snapshot, which may come from another server.
    ///
    /// # Errors
    /// If these bytes are not a snapshot.
    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError>;
}

/// A handle on one server of a service, with its Raft. Clones are the same server.
pub struct Rsm<M: StateMachine> {
    raft: Raft,
    machine: Arc<Mutex<M>>,
    submissions: Sender<Submission<M::Answer>>,
}

// `#[derive(Clone)]` would require `M: Clone`.
impl<M: StateMachine> Clone for Rsm<M> {
    fn clone(&self) -> Rsm<M> {
        Rsm {
            raft: self.raft.clone(),
            machine: Arc::clone(&self.machine),
            submissions: self.submissions.clone(),
        }
    }
}

impl<M: StateMachine> Rsm<M> {
    /// Starts a server and its Raft from what `persister` has saved, and returns immediately. If
    /// the saved Raft state exceeds `max_raft_state` bytes, a snapshot of `machine` replaces the
    /// log.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
        mut machine: M,
    ) -> Rsm<M> {
        let snapshot = persister.snapshot();
        if !snapshot.is_empty() {
            machine.restore(&snapshot).expect("the saved snapshot is damaged");
        }
        let machine = Arc::new(Mutex::new(machine));
        let (apply, committed) = crossbeam_channel::unbounded();
        // This channel has no buffer, so no submission is left in it when the driver ends.
        let (submissions, submitted) = crossbeam_channel::bounded(0);
        let raft = Raft::new(peers, me, Arc::clone(&persister), apply);
        let driver = Driver::new(raft.clone(), Arc::clone(&machine), persister, max_raft_state);
        thread::Builder::new()
            .name("driver".into())
            .spawn(move || driver.run(&committed, &submitted))
            .expect("cannot start a thread");
        Rsm { raft, machine, submissions }
    }

    /// Appends the command to the log, waits until it is applied here, and returns its answer.
    /// Returns `None` if this server is not the leader, or no longer is. The command may then still
    /// be applied.
    pub fn submit(&self, command: M::Command) -> Option<M::Answer> {
        let (answer_to, answer) = mpsc::channel();
        self.submissions.send(Submission { command: labgob::encode(&command), answer_to }).ok()?;
        answer.recv().ok()
    }

    /// Looks at the current state on this server. Another server may be ahead.
    pub fn look<T>(&self, look: impl FnOnce(&M) -> T) -> T {
        look(&self.machine.lock().unwrap())
    }

    /// Registers the handlers of the Raft's RPCs.
    pub fn serve(&self, server: &mut Server) {
        self.raft.serve(server);
    }

    /// Returns the Raft under this server.
    pub fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Ends this server and its Raft without waiting. Waiting calls of `submit` soon return `None`,
    /// because the driver ends when Raft closes the apply channel.
    pub fn kill(&self) {
        self.raft.kill();
    }
}
