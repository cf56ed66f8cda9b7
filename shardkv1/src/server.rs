//! A server of a group. Its handlers submit each request as a command.

use std::sync::Arc;

use kvraft1::message::Reply;
use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId};
use shardcfg::Gid;

use crate::message::{Command, MoveShard, UseKey};
use crate::shards::Shards;

/// One server of a group, with its Raft. A handle: clones are the same server.
#[derive(Clone)]
pub struct ShardServer {
    rsm: Rsm<Shards>,
}

impl ShardServer {
    /// Starts a server of the group `gid`, and returns immediately. The other arguments are those
    /// of [`Rsm::new`].
    pub fn new(
        gid: Gid,
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> ShardServer {
        ShardServer { rsm: Rsm::new(peers, me, persister, max_raft_state, Shards::new(gid)) }
    }

    /// Registers the handlers of our RPCs and of the Raft's.
    pub fn serve(&self, server: &mut Server) {
        self.rsm.serve(server);
        let rsm = self.rsm.clone();
        server.on(move |UseKey(request)| Reply::from(rsm.submit(Command::UseKey(request))));
        let rsm = self.rsm.clone();
        server.on(move |request: MoveShard| Reply::from(rsm.submit(Command::MoveShard(request))));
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
