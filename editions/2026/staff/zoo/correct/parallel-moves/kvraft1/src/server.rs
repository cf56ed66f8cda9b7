//! One server of the service.

use std::sync::Arc;

use kvsrv1::{PutError, Table};
use labdisk::Persister;
use labgob::DecodeError;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId, StateMachine};

use crate::message::{Get, Put};

struct Store(Table);

impl StateMachine for Store {
    /// A put, or `None` for the barrier that precedes a read.
    type Command = Option<kvsrv1::Put>;
    type Answer = Result<(), PutError>;

    fn apply(&mut self, command: Self::Command) -> Self::Answer {
        command.map_or(Ok(()), |put| self.0.put(put))
    }

    fn snapshot(&self) -> Vec<u8> {
        labgob::encode(&self.0)
    }

    fn restore(&mut self, snapshot: &[u8]) -> Result<(), DecodeError> {
        self.0 = labgob::decode(snapshot)?;
        Ok(())
    }
}

/// A handle on one server of the service. Clones are the same server.
#[derive(Clone)]
pub struct KvServer {
    rsm: Rsm<Store>,
}

impl KvServer {
    /// Starts a server, and returns immediately. The arguments are those of [`rsm::Rsm::new`].
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> KvServer {
        KvServer { rsm: Rsm::new(peers, me, persister, max_raft_state, Store(Table::default())) }
    }

    /// Registers the handlers of the service's RPCs and of the Raft's.
    pub fn serve(&self, server: &mut Server) {
        self.rsm.serve(server);
        let rsm = self.rsm.clone();
        // Once the barrier is applied, this server has every write that ended before the get began.
        server.on(move |Get(key)| rsm.submit(None).map(|_| rsm.look(|store| store.0.get(&key))));
        let rsm = self.rsm.clone();
        server.on(move |Put(put)| rsm.submit(Some(put)));
    }

    /// Returns the Raft under this server.
    pub fn raft(&self) -> &Raft {
        self.rsm.raft()
    }

    /// Ends this server and its Raft without waiting.
    pub fn kill(&self) {
        self.rsm.kill();
    }
}
