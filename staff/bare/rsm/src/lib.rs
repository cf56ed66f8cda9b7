//! A replicated state machine on Raft. Begin with docs/3r-replicated-state-machine.md.
//!
//! You may change anything here except what tests/rsm-tests/src/signatures.rs lists.

#![forbid(unsafe_code)]

mod servers;

use std::marker::PhantomData;
use std::sync::Arc;

use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Server};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use raft::{Raft, ServerId};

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
    /// A placeholder for your fields.
    machine: PhantomData<fn() -> M>,
}

// `#[derive(Clone)]` would require `M: Clone`.
impl<M: StateMachine> Clone for Rsm<M> {
    fn clone(&self) -> Rsm<M> {
        todo!("3R: return another handle on the same server")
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
        machine: M,
    ) -> Rsm<M> {
        todo!("3R: start a Raft, and apply what it commits to the state machine")
    }

    /// Appends the command to the log, waits until it is applied here, and returns its answer.
    /// Returns `None` if this server is not the leader, or no longer is. The command may then still
    /// be applied.
    pub fn submit(&self, command: M::Command) -> Option<M::Answer> {
        todo!("3R: pass the command to Raft, and wait for its answer (8)")
    }

    /// Looks at the current state on this server. Another server may be ahead.
    pub fn look<T>(&self, look: impl FnOnce(&M) -> T) -> T {
        todo!("3R: call `look` with the state machine")
    }

    /// Registers the handlers of the Raft's RPCs.
    pub fn serve(&self, server: &mut Server) {
        self.raft().serve(server);
    }

    /// Returns the Raft under this server.
    pub fn raft(&self) -> &Raft {
        todo!("3R: return the Raft")
    }

    /// Ends this server and its Raft without waiting. Waiting calls of `submit` soon return `None`.
    pub fn kill(&self) {
        todo!("3R: end the Raft, your threads and the waiting calls")
    }
}
