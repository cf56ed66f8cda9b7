//! A replicated state machine on Raft.

#![forbid(unsafe_code)]

mod servers;

use std::collections::BTreeMap;
use std::iter;
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use crossbeam_channel::{Receiver, RecvTimeoutError, Sender, bounded, unbounded};
use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Server};
use parking_lot::Mutex;
use raft::{ApplyMsg, Index};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use raft::{Raft, ServerId};

pub use crate::servers::Servers;

/// How often a waiting submit checks that its server still leads.
const LEADER_CHECK: Duration = Duration::from_millis(100);

/// A random number that is logged with a command, and identifies its submit.
type Ticket = u64;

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
    waiting: Arc<Mutex<BTreeMap<Ticket, Sender<M::Answer>>>>,
}

// `#[derive(Clone)]` would require `M: Clone`.
impl<M: StateMachine> Clone for Rsm<M> {
    fn clone(&self) -> Rsm<M> {
        Rsm {
            raft: self.raft.clone(),
            machine: Arc::clone(&self.machine),
            waiting: Arc::clone(&self.waiting),
        }
    }
}

impl<M: StateMachine> Rsm<M> {
    /// Starts a server and its Raft from what `persister` has saved, and returns immediately. If
    /// Raft's saved state exceeds `max_raft_state` bytes, a snapshot of `machine` replaces the log.
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
        mut machine: M,
    ) -> Rsm<M> {
        let snapshot = persister.snapshot();
        if !snapshot.is_empty() {
            machine.restore(&snapshot).expect("cannot decode the saved snapshot");
        }
        let (apply, committed) = unbounded();
        let rsm = Rsm {
            raft: Raft::new(peers, me, Arc::clone(&persister), apply),
            machine: Arc::new(Mutex::new(machine)),
            waiting: Arc::default(),
        };
        let this = rsm.clone();
        thread::spawn(move || this.apply_all(&committed, &persister, max_raft_state));
        rsm
    }

    /// Appends the command to the log, waits until it is applied here, and returns its answer.
    /// Returns `None` if this server is not the leader, or no longer is. The command may then still
    /// be applied.
    pub fn submit(&self, command: M::Command) -> Option<M::Answer> {
        let ticket: Ticket = rand::random();
        let (sender, receiver) = bounded(1);
        self.waiting.lock().insert(ticket, sender);
        let answer = self.start_and_wait(labgob::encode(&(ticket, command)), &receiver);
        self.waiting.lock().remove(&ticket);
        answer
    }

    /// Looks at the current state on this server. Another server may be ahead.
    pub fn look<T>(&self, look: impl FnOnce(&M) -> T) -> T {
        look(&self.machine.lock())
    }

    /// Registers the handlers of the Raft's RPCs.
    pub fn serve(&self, server: &mut Server) {
        self.raft.serve(server);
    }

    /// Returns the Raft under this server.
    pub fn raft(&self) -> &Raft {
        &self.raft
    }

    /// Ends this server and its Raft without waiting. Waiting calls of `submit` soon return `None`.
    pub fn kill(&self) {
        self.raft.kill();
        self.waiting.lock().clear();
    }

    /// While the server leads the same term, no other command or snapshot can take the index.
    fn start_and_wait(&self, command: Vec<u8>, answer: &Receiver<M::Answer>) -> Option<M::Answer> {
        let (_, term) = self.raft.start(command)?;
        loop {
            match answer.recv_timeout(LEADER_CHECK) {
                Err(RecvTimeoutError::Timeout) if self.raft.state() == (term, true) => {}
                result => return result.ok(),
            }
        }
    }

    /// Applies messages in batches, with at most one snapshot after each batch.
    fn apply_all(&self, committed: &Receiver<ApplyMsg>, disk: &Persister, limit: Option<usize>) {
        for first in committed {
            let mut applied = Index(0);
            for message in iter::once(first).chain(committed.try_iter().take(committed.len())) {
                applied = self.apply(message);
            }
            if limit.is_some_and(|limit| disk.state_size() > limit) {
                self.raft.snapshot(applied, self.look(M::snapshot));
            }
        }
    }

    fn apply(&self, message: ApplyMsg) -> Index {
        match message {
            ApplyMsg::Command { index, command } => {
                let (ticket, command): (Ticket, M::Command) =
                    labgob::decode(&command).expect("cannot decode a command");
                let answer = self.machine.lock().apply(command);
                let waiter = self.waiting.lock().remove(&ticket);
                if let Some(waiter) = waiter {
                    let _ = waiter.send(answer);
                }
                index
            }
            ApplyMsg::Snapshot { index, snapshot } => {
                self.machine.lock().restore(&snapshot).expect("cannot decode a snapshot");
                index
            }
        }
    }
}
