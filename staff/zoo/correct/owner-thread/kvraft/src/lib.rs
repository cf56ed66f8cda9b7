//! A linearizable key/value service. Every request, even a read, is a command in the log.

#![forbid(unsafe_code)]

mod clerk;
mod request;
mod store;

use std::sync::Arc;

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use rsm::Rsm;

pub use rsm::{Raft, ServerId};

pub use crate::clerk::Clerk;
use crate::request::Request;
use crate::store::Store;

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
        KvServer { rsm: Rsm::new(peers, me, persister, max_raft_state, Store::default()) }
    }

    /// Registers the handlers of the service's RPC and of the Raft's.
    pub fn serve(&self, server: &mut Server) {
        self.rsm.serve(server);
        let rsm = self.rsm.clone();
        server.on(move |request: Request| rsm.submit(request));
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
