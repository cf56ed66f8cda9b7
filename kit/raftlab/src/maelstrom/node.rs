//! The node: it answers Maelstrom's clients, and carries the calls of its Raft.

use super::registers::Registers;
use super::wire::{Body, Message, Payload, code};
use labdisk::Persister;
use labrpc::{Answer, ClientEnd, Fact, Request, Rpc, Server, Transport};
use labrt::channel::{Sender, bounded};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::{Duration, Instant};
use log::{info, warn};
use rsm::{Rsm, ServerId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::{BufRead, Write};
use std::sync::Arc;

/// The time limit of a call to another node. Maelstrom loses messages without notice.
const CALL_TIMEOUT: Duration = Duration::from_secs(1);

/// The time limit for finding a leader. After this time, the node refuses the request.
const FIND_LEADER_TIMEOUT: Duration = Duration::from_secs(3);

/// The pause after a round in which no node was the leader.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

/// A client's request that is forwarded to the leader, as JSON.
#[derive(Serialize, Deserialize)]
struct Forward(String);

impl Rpc for Forward {
    const NAME: &'static str = "Registers.Forward";
    type Reply = SubmitResult;
}

/// The result of submitting a command.
#[derive(Debug, Serialize, Deserialize)]
enum SubmitResult {
    /// The command is not in the log, and never will be.
    NotLeader,
    /// The command may or may not take effect.
    Unknown,
    /// The command took effect, with this reply as JSON.
    Done(String),
}

/// The connection to Maelstrom.
struct Network {
    output: Mutex<Box<dyn Write + Send>>,
    calls: Mutex<PendingCalls>,
}

#[derive(Default)]
struct PendingCalls {
    last_id: u64,
    waiting: BTreeMap<u64, Sender<Vec<u8>>>,
}

/// The state of a node after its `init` message.
struct Node {
    me: String,
    network: Arc<Network>,
    registers: Rsm<Registers>,
    /// The client ends to the other nodes.
    peers: Vec<ClientEnd>,
    handlers: Server,
}

/// Runs a node until its input ends.
///
/// # Errors
/// The first line that is not a message of the protocol.
pub fn run(input: impl BufRead, output: impl Write + Send + 'static) -> Result<(), String> {
    let network =
        Arc::new(Network { output: Mutex::new(Box::new(output)), calls: Mutex::default() });
    let mut node: Option<Arc<Node>> = None;
    for line in input.lines() {
        let line = line.map_err(|error| format!("cannot read the input: {error}"))?;
        let message: Message = serde_json::from_str(&line)
            .map_err(|error| format!("this is not a Maelstrom message: {error}: {line}"))?;
        match (&message.body.content, &node) {
            (Payload::RaftlabOk { data }, _) => {
                network.deliver_reply(message.body.in_reply_to, data)
            }
            (Payload::Init { node_id, node_ids }, None) => {
                node = Some(Arc::new(Node::start(node_id, node_ids, network.clone())?));
                info!("{node_id} started; the nodes are {}", node_ids.join(", "));
                network.reply(&message, Payload::InitOk);
            }
            // Another node may have received its `init` message earlier.
            (_, None) => warn!("dropped a message that arrived before init: {line}"),
            // The request may have to wait for other nodes.
            (_, Some(node)) => {
                let node = node.clone();
                thread::spawn(move || node.handle_message(&message));
            }
        }
    }
    Ok(())
}

impl Node {
    fn start(me: &str, all: &[String], network: Arc<Network>) -> Result<Node, String> {
        let place = all.iter().position(|node| node == me);
        let place = place
            .ok_or_else(|| format!("init: {me} is not one of the nodes {}", all.join(", ")))?;
        let end = |to: &String| {
            let (network, me, to) = (network.clone(), me.to_owned(), to.clone());
            ClientEnd::over(PeerTransport { network, me, to })
        };
        let ends: Vec<ClientEnd> = all.iter().map(end).collect();
        let mut peers = ends.clone();
        peers.remove(place);
        // Maelstrom does not restart nodes, so the disk is in memory.
        let disk = Arc::new(Persister::new());
        let registers = Rsm::new(ends, ServerId(place), disk, Some(1 << 20), Registers::default());
        let mut handlers = Server::new();
        registers.serve(&mut handlers);
        let leads = registers.clone();
        handlers.on(move |Forward(command)| submit_locally(&leads, command));
        Ok(Node { me: me.to_owned(), network, registers, peers, handlers })
    }

    fn handle_message(&self, message: &Message) {
        let error = |code, text: &str| Payload::Error { code, text: text.to_owned() };
        let reply = match &message.body.content {
            Payload::Raftlab { rpc, data } => {
                let request = Request { rpc: rpc.clone(), bytes: data.clone(), fact: None };
                let Ok(Some(Answer { reply, .. })) = self.handlers.answer(request) else { return };
                Payload::RaftlabOk { data: reply }
            }
            request @ (Payload::Read { .. } | Payload::Write { .. } | Payload::Cas { .. }) => {
                let request = serde_json::to_string(request).expect("a request can be written");
                match self.submit_to_leader(&request) {
                    SubmitResult::NotLeader => {
                        error(code::TEMPORARILY_UNAVAILABLE, "no node is the leader")
                    }
                    SubmitResult::Unknown => {
                        error(code::TIMEOUT, "it is unknown whether this took effect")
                    }
                    SubmitResult::Done(reply) => {
                        serde_json::from_str(&reply).expect("every reply is written as JSON")
                    }
                }
            }
            _ => {
                let text = format!("{} does not know this type of message", self.me);
                Payload::Error { code: code::NOT_SUPPORTED, text }
            }
        };
        self.network.reply(message, reply);
    }

    /// Asks one node after another until one is the leader. Once the command may be in a log, it is
    /// not submitted again, because it could take effect twice.
    fn submit_to_leader(&self, command: &str) -> SubmitResult {
        let began = Instant::now();
        while began.elapsed() < FIND_LEADER_TIMEOUT {
            match submit_locally(&self.registers, command.to_owned()) {
                SubmitResult::NotLeader => {}
                submitted => return submitted,
            }
            for other in &self.peers {
                match other.call(&Forward(command.to_owned())) {
                    Some(SubmitResult::NotLeader) => {}
                    Some(submitted) => return submitted,
                    // The request may have arrived.
                    None => return SubmitResult::Unknown,
                }
            }
            thread::sleep(RETRY_PAUSE);
        }
        SubmitResult::NotLeader
    }
}

/// Submits the command to this node, if it is the leader.
fn submit_locally(registers: &Rsm<Registers>, command: String) -> SubmitResult {
    if !registers.raft().state().1 {
        return SubmitResult::NotLeader;
    }
    registers.submit(command).map_or(SubmitResult::Unknown, SubmitResult::Done)
}

impl Network {
    fn send(&self, message: &Message) {
        let mut line = serde_json::to_string(message).expect("a message can be written");
        line.push('\n');
        let mut output = self.output.lock();
        // If Maelstrom no longer reads the output, it is ending this node.
        let _ = output.write_all(line.as_bytes()).and_then(|()| output.flush());
    }

    fn reply(&self, to: &Message, content: Payload) {
        let body = Body { content, msg_id: None, in_reply_to: to.body.msg_id };
        self.send(&Message { src: to.dest.clone(), dest: to.src.clone(), body });
    }

    /// Passes the reply to the waiting call.
    fn deliver_reply(&self, call: Option<u64>, reply: &[u8]) {
        let caller = call.and_then(|call| self.calls.lock().waiting.remove(&call));
        if let Some(caller) = caller {
            let _ = caller.try_send(reply.to_vec());
        }
    }
}

/// Carries calls to another node.
struct PeerTransport {
    network: Arc<Network>,
    me: String,
    to: String,
}

impl Transport for PeerTransport {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        self.call_within(CALL_TIMEOUT, rpc, request, fact)
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        _fact: Option<&Fact>,
    ) -> Option<Answer> {
        let (caller, reply) = bounded(1);
        let call = {
            let mut calls = self.network.calls.lock();
            calls.last_id += 1;
            let call = calls.last_id;
            calls.waiting.insert(call, caller);
            call
        };
        let content = Payload::Raftlab { rpc: rpc.to_owned(), data: request.to_vec() };
        let body = Body { content, msg_id: Some(call), in_reply_to: None };
        let (src, dest) = (self.me.clone(), self.to.clone());
        self.network.send(&Message { src, dest, body });
        let reply = reply.recv_timeout(limit.min(CALL_TIMEOUT)).ok();
        self.network.calls.lock().waiting.remove(&call);
        Some(Answer { reply: reply?, fact: None })
    }
}
