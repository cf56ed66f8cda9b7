//! The state machine: the store of Lab 2. Each server has one, and all are equal, because all apply
//! the same commands in the same order.

use kvsrv1::Store;
use labgob::DecodeError;
use rsm::StateMachine;

use crate::message::{Answer, Request};

/// The state of one server. Its snapshot is the `Store` alone, as `labgob` encodes it.
#[derive(Debug, Default)]
pub(crate) struct Machine {
    store: Store,
}

impl StateMachine for Machine {
    type Command = Request;
    type Answer = Answer;

    fn apply(&mut self, request: Request) -> Answer {
        // TASK 4B: let the store execute the request
        match request {
            Request::Get(get) => Answer::Get(self.store.get(&get)),
            Request::Put(put) => Answer::Put(self.store.put(put)),
        }
    }

    fn snapshot(&self) -> Vec<u8> {
        // TASK 4C: encode the keys, with their values and versions (7)
        labgob::encode(&self.store)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        // TASK 4C: replace the whole store by the one in the snapshot
        self.store = labgob::decode(snapshot)?;
        Ok(())
    }
}
