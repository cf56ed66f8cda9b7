//! A Raft in its own process (`MODE=process`), and the calls between that process and the test's
//! applier.

use crate::node::{Applied, AppliedMessages, Node, SnapshotCall, StartCall};
use harness::process::Host;
use harness::{Boot, HostRole, Running, RunningServer, ServerGroup, Service, serve_state};
use labrpc::Server;
use labrt::{channel, thread};
use raft::Index;
use std::sync::Arc;

/// Starts the server in its own process. Returns the process, and everything that the server
/// applies.
pub(crate) fn start(group: &ServerGroup, boot: Boot) -> (RunningServer, AppliedMessages) {
    let (applied, messages) = channel::bounded(0);
    let mut kit = Server::new();
    kit.on(move |message: Applied| {
        // If the test has ended, nobody takes the message.
        let _ = applied.send(message);
    });
    let messages = std::iter::from_fn(move || messages.recv().ok());
    (Running::Hosted(group.spawn_server(boot, kit)), Box::new(messages))
}

/// Turns this process into the server that the test asks for. Never returns.
pub(crate) fn run(host: &Host) -> ! {
    let HostRole::Server(boot) = host.role() else { unreachable!("these tests have no clients") };
    let (node, messages) = Node::start(boot);
    let service = host.kit();
    // If there is no answer, the test has ended, and so will this process.
    let hand_on = move || messages.for_each(|message| _ = service.call(&message));
    let thread = thread::Builder::new().name("test-applier").server(host.name());
    thread.spawn(hand_on).expect("cannot start the applier's thread");
    let mut students = Server::new();
    node.serve(&mut students);
    host.serve(test_handlers(&node), students)
}

fn test_handlers(node: &Arc<Node>) -> Server {
    let mut kit = Server::new();
    serve_state(&mut kit, node);
    let asked = node.clone();
    kit.on(move |StartCall(command)| {
        asked.0.start(command.to_vec()).map(|(index, term)| (index.0, term.0))
    });
    let asked = node.clone();
    kit.on(move |SnapshotCall(index, snapshot)| asked.0.snapshot(Index(index), snapshot.to_vec()));
    kit
}
