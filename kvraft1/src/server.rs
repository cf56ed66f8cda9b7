//! A server. Its handler submits each request as a command, and replies with the result.

use std::sync::Arc;

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId};

use crate::machine::Machine;
use crate::message::{Reply, Request};

/// One server of the key/value service, with its Raft. A handle: clones are the same server.
#[derive(Clone)]
pub struct KvServer {
    rsm: Rsm<Machine>,
}

impl KvServer {
    /// Starts a server, and returns immediately. The arguments are those of [`Rsm::new`].
    pub fn new(
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> KvServer {
        KvServer { rsm: Rsm::new(peers, me, persister, max_raft_state, Machine::default()) }
    }

    /// Registers the handlers of our RPC and of the Raft's.
    pub fn serve(&self, server: &mut Server) {
        self.rsm.serve(server);
        let rsm = self.rsm.clone();
        server.on(move |request: Request| Reply::from(rsm.submit(request)));
    }

    /// The Raft under this server.
    #[must_use]
    pub fn raft(&self) -> &Raft {
        self.rsm.raft()
    }

    /// Ends this server and its Raft. Never blocks.
    pub fn kill(&self) {
        self.rsm.kill();
    }
}
