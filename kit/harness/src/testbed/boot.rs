//! The arguments of a server that starts, in the test's process or in its own (`MODE=process`).

use super::ServerGroup;
use crate::process::{Host, Hosted};
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use trace::Incarnation;

/// Everything that a server gets when it starts.
pub struct Boot {
    /// The server's number in its group.
    pub me: usize,
    /// An end to each server of the group, including this one.
    pub peers: Vec<ClientEnd>,
    pub persister: Arc<Persister>,
    /// The incarnation, with the server's number in the events.
    pub incarnation: Incarnation,
}

/// The role of a process that the test has started.
pub enum HostRole {
    Server(Boot),
    /// A client with these ends.
    Client(Vec<ClientEnd>),
}

/// The encoded form of a [`HostRole`].
#[derive(Serialize, Deserialize)]
struct Assignment {
    ends: usize,
    /// `None` for a client.
    server: Option<(usize, Incarnation)>,
}

impl ServerGroup {
    /// Starts a process for the server. `kit` answers its calls to the test.
    pub fn spawn_server(&self, boot: Boot, kit: Server) -> Hosted {
        let Boot { me, peers, incarnation, .. } = boot;
        let assignment = Assignment { ends: peers.len(), server: Some((me, incarnation)) };
        Hosted::start(&self.server_name(me), &assignment, kit, peers, self.testbed.events.stream())
    }

    /// Starts a process for client `number`, which gets these ends.
    pub fn spawn_client(&self, number: usize, ends: Vec<ClientEnd>) -> Hosted {
        let (name, stream) = (format!("client {number}"), self.testbed.events.stream());
        let assignment = Assignment { ends: ends.len(), server: None };
        Hosted::start(&name, &assignment, Server::new(), ends, stream)
    }
}

impl Host {
    /// Asks the test what this process must become.
    pub fn role(&self) -> HostRole {
        let Assignment { ends, server } = self.assignment();
        let peers = (0..ends).map(|peer| self.end(peer)).collect();
        let Some((me, incarnation)) = server else { return HostRole::Client(peers) };
        let persister = Arc::new(self.disk().recorded(self.stream(), incarnation));
        HostRole::Server(Boot { me, peers, persister, incarnation })
    }
}
