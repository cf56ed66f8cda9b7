//! The cluster: servers of the student's key/value service, and clients with the student's clerk.

use clients::{Client, Group, Kind, NetworkMode, Operation, Service, Start};
use kvraft::{Clerk, KvServer, ServerId};
use labrpc::{ClientEnd, Server};
use std::ops::Deref;

/// A cluster of key/value servers. It has the methods of a [`Group`].
pub struct Cluster(Group);

struct KvService(KvServer);

struct KvClerk(Clerk);

impl Cluster {
    /// Starts the servers and connects them all. If `max_raft_state` is given, snapshots keep their
    /// Raft state below that many bytes. Calls to unreachable servers take up to 0.1 s to fail.
    pub fn new(
        servers: usize,
        network_mode: NetworkMode,
        max_raft_state: Option<usize>,
    ) -> Cluster {
        let launch = move |start: Start<'_>| {
            let (me, persister) = (ServerId(start.me), start.persister);
            KvService(KvServer::new(start.peers, me, persister, max_raft_state))
        };
        ::clients::host(launch, make_clerk);
        let group = Group::alone(servers, network_mode, launch);
        network_mode.log_step(format_args!(
            "Setup {{ servers: {servers}, network_mode: {network_mode:?}, max_raft_state: \
             {max_raft_state:?} }}: all are up"
        ));
        Cluster(group)
    }

    /// Starts `servers` servers on a reliable network, without snapshots.
    pub fn reliable(servers: usize) -> Cluster {
        Cluster::new(servers, NetworkMode::Reliable, None)
    }

    /// Creates client `number`, which can reach these servers.
    pub fn make_client(&self, number: usize, servers: impl IntoIterator<Item = usize>) -> Client {
        self.0.make_client(number, servers, make_clerk)
    }
}

fn make_clerk(ends: Vec<ClientEnd>) -> KvClerk {
    KvClerk(Clerk::new(ends))
}

impl Deref for Cluster {
    type Target = Group;

    fn deref(&self) -> &Group {
        &self.0
    }
}

impl Service for KvService {
    fn serve(&self, server: &mut Server) {
        self.0.serve(server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        let (term, leads) = self.0.raft().state();
        (term.0, leads)
    }

    fn kill(&self) {
        self.0.kill();
    }
}

impl clients::Clerk for KvClerk {
    fn perform(&mut self, Operation { kind, key, value }: &Operation) -> String {
        match kind {
            Kind::Get => return self.0.get(key),
            Kind::Put => self.0.put(key, value),
            Kind::Append => self.0.append(key, value),
        }
        String::new()
    }
}
