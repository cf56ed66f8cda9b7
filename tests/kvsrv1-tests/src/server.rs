//! The student's server of Lab 2, on the simulated network.

use crate::client::Client;
use crate::history::History;
use clients::{Group, NetworkMode, Service};
use kvsrv1::{Clerk, KvServer};
use labrpc::Server;
use std::ops::Deref;

/// A single server. It has the methods of a [`Group`].
pub struct LoneServer {
    group: Group,
    pub history: History,
}

/// The student's server. It has no Raft, and so neither terms nor roles.
pub struct StoreService(pub KvServer);

impl LoneServer {
    pub fn start(network_mode: NetworkMode) -> LoneServer {
        let group = Group::alone(1, network_mode, |_| StoreService(KvServer::new()));
        network_mode.log_step(format_args!("the network is {network_mode:?}"));
        LoneServer { history: History::new(&group, group.server_group()), group }
    }

    pub fn make_client(&self, number: usize) -> Client {
        let (links, mut ends) = self.client_ends(number);
        self.connect_client(&links, [0]);
        self.history.client(number, Clerk::new(ends.remove(0)))
    }
}

impl Deref for LoneServer {
    type Target = Group;

    fn deref(&self) -> &Group {
        &self.group
    }
}

impl Service for StoreService {
    fn serve(&self, server: &mut Server) {
        self.0.serve(server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        (0, false)
    }

    fn kill(&self) {}

    fn has_kill(&self) -> bool {
        false
    }
}
