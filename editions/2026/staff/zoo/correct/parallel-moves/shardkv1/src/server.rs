//! One server of a group.

use std::sync::Arc;

use labdisk::Persister;
use labrpc::{ClientEnd, Server};
use rsm::{Raft, Rsm, ServerId};
use shardcfg::Gid;

use crate::shards::{Answer, Command, Shards};

/// A handle on one server of a group. Clones are the same server.
#[derive(Clone)]
pub struct ShardServer {
    rsm: Rsm<Shards>,
}

impl ShardServer {
    /// Starts a server of the group `gid`, and returns immediately. The other arguments are those
    /// of [`rsm::Rsm::new`].
    pub fn new(
        gid: Gid,
        peers: Vec<ClientEnd>,
        me: ServerId,
        persister: Arc<Persister>,
        max_raft_state: Option<usize>,
    ) -> ShardServer {
        ShardServer { rsm: Rsm::new(peers, me, persister, max_raft_state, Shards::new(gid)) }
    }

    /// Registers the handlers of the group's RPCs and of the Raft's.
    pub fn serve(&self, server: &mut Server) {
        // Submits each request as this command, and replies with this kind of answer.
        macro_rules! handle {
            ($command:path, $answer:path) => {
                let rsm = self.rsm.clone();
                server.on(move |request| match rsm.submit($command(request)) {
                    Some($answer(answer)) => Some(answer),
                    Some(_) => unreachable!("each command has one kind of answer"),
                    None => None,
                });
            };
        }
        self.rsm.serve(server);
        handle!(Command::Get, Answer::Get);
        handle!(Command::Put, Answer::Put);
        handle!(Command::Freeze, Answer::Freeze);
        handle!(Command::Install, Answer::Done);
        handle!(Command::Delete, Answer::Done);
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
