//! A running Raft, as the tests use it: in this process, or in its own (`MODE=process`).

use harness::{Boot, Running, RunningServer, Service};
use labrpc::{Rpc, Server};
use labrt::channel;
use labrt::thread::for_server;
use raft::{ApplyMsg, Bytes, Index, Raft, ServerId, Term};
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::sync::Arc;

/// The student's Raft.
pub(crate) struct Node(pub(crate) Raft);

impl Node {
    /// Starts a Raft in this process. Returns it, and everything that it applies.
    pub(crate) fn start(Boot { me, peers, persister, .. }: Boot) -> (Arc<Node>, AppliedMessages) {
        let (server, (sender, messages)) = (ServerId(me), channel::bounded(0));
        let raft = for_server(server.to_string(), || Raft::new(peers, server, persister, sender));
        // Thread lists show the line that receives. With `map`, that line would be in std.
        let receive = move || messages.recv().ok().map(Applied::from);
        (Arc::new(Node(raft)), Box::new(std::iter::from_fn(receive)))
    }
}

/// The Raft of a server that runs in this process.
pub(crate) fn raft_of(service: &Arc<dyn Service>) -> &Raft {
    let node: &dyn Any = &**service;
    &node.downcast_ref::<Node>().expect("every server of this cluster is a node").0
}

impl Service for Node {
    fn serve(&self, server: &mut Server) {
        self.0.serve(server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        let (term, leads) = self.0.state();
        (term.0, leads)
    }

    fn kill(&self) {
        self.0.kill();
    }
}

/// A message from a Raft to its service. The Raft may be in another process.
#[derive(Serialize, Deserialize)]
pub(crate) enum Applied {
    /// A committed command.
    Command { index: u64, command: Bytes },
    /// A snapshot, which replaces the service's state.
    Snapshot { index: u64, snapshot: Bytes },
}

/// Everything that an incarnation of a server applies, in order.
pub(crate) type AppliedMessages = Box<dyn Iterator<Item = Applied> + Send>;

impl Rpc for Applied {
    const NAME: &'static str = "Test.Applied";
    type Reply = ();
}

impl From<ApplyMsg> for Applied {
    fn from(message: ApplyMsg) -> Applied {
        match message {
            ApplyMsg::Command { index, command, .. } => {
                Applied::Command { index: index.0, command }
            }
            ApplyMsg::Snapshot { index, snapshot, .. } => {
                Applied::Snapshot { index: index.0, snapshot }
            }
        }
    }
}

/// The call for [`Raft::start`] of a server in another process.
#[derive(Serialize, Deserialize)]
pub(crate) struct StartCall(pub(crate) Bytes);

impl Rpc for StartCall {
    const NAME: &'static str = "Test.Start";
    type Reply = Option<(u64, u64)>;
}

/// The call for [`Raft::snapshot`] of a server in another process.
#[derive(Serialize, Deserialize)]
pub(crate) struct SnapshotCall(pub(crate) u64, pub(crate) Bytes);

impl Rpc for SnapshotCall {
    const NAME: &'static str = "Test.Snapshot";
    type Reply = ();
}

/// Gives the server a command. Returns `None` if the server does not lead or is gone.
pub(crate) fn start(running: &RunningServer, command: Vec<u8>) -> Option<(Index, Term)> {
    match running {
        Running::Here(node) => raft_of(node).start(command),
        Running::Hosted(server) => {
            let (index, term) = server.kit().call(&StartCall(command.into()))??;
            Some((Index(index), Term(term)))
        }
    }
}

/// Gives the server a snapshot of its service.
pub(crate) fn snapshot(running: &RunningServer, index: Index, snapshot: Vec<u8>) {
    match running {
        Running::Here(node) => raft_of(node).snapshot(index, snapshot),
        Running::Hosted(server) => {
            // If there is no answer, the server is gone.
            let _ = server.kit().call(&SnapshotCall(index.0, snapshot.into()));
        }
    }
}
