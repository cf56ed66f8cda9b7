//! A small substitute for Maelstrom, for machines on which it is not installed. It runs nodes in
//! the same way, and checks them with the same workload.
//!
//! The workbench speaks the protocol on the nodes' standard input and output. It also simulates the
//! network between the nodes, and partitions it from time to time. Its clients read, write, and
//! compare and set registers. Each register has twice as many clients as there are nodes.

use super::nodes::NodeProcesses;
use super::wire::{Body, Message, Payload, code};
use crate::linearizability_problem;
use labrt::channel::{Sender, bounded};
use labrt::rand::{random_bool, random_range};
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread;
use labrt::time::{Duration, Instant};
use linear::register::{History, Operation};
use linear::{Limits, Stamps, Timed, Verdict};
use serde::Deserialize;
use serde_json::json;
use std::collections::BTreeMap;
use std::io::{self, BufRead, BufReader, Write};
use std::path::PathBuf;
use std::process::{ChildStdin, Command};
use std::sync::Arc;

/// The time limit for a client's request, as in Maelstrom. After this time, the result of the
/// request is unknown.
const CLIENT_TIMEOUT: Duration = Duration::from_secs(1);

/// The time limit for the answer to `init`. It includes the start of the node's process.
const INIT_TIMEOUT: Duration = Duration::from_secs(20);

/// The number of operations that a client performs on a register before it moves on to the next.
const OPERATIONS_PER_KEY: usize = 20;

/// The values of the registers. There are only a few, so that a compare-and-set succeeds from time
/// to time.
const VALUE_RANGE: std::ops::Range<i64> = 0..5;

/// The duration of each partition, and of the time between two partitions.
const PARTITION_DURATION: Duration = Duration::from_secs(2);

/// The longest time that the clients continue after the last partition.
const MAX_EXTRA_TIME: Duration = Duration::from_secs(60);

/// The options of a test.
#[derive(Debug, Clone)]
pub struct TestOptions {
    /// The program that each node runs.
    pub program: PathBuf,
    pub nodes: usize,
    /// How long the clients use the nodes. If less than a tenth of the planned requests is answered
    /// by then, the clients continue without partitions, for up to a minute.
    pub duration: Duration,
    /// The total number of requests per second.
    pub requests_per_second: f64,
    /// Whether to tell each node that it is the only one. Then the registers of the nodes differ,
    /// and the clients must notice. This tests the workbench itself.
    pub isolate_nodes: bool,
}

#[derive(Debug)]
pub struct TestOutcome {
    /// All operations of the clients.
    pub history: History,
    /// The number of operations whose result is unknown.
    pub unanswered: usize,
    pub verdict: Verdict,
}

impl TestOutcome {
    /// Checks that the clients' history is linearizable.
    ///
    /// # Errors
    /// A description of the violation, or the reason why the history cannot be judged.
    pub fn require_linearizable(&self) -> Result<(), String> {
        if self.history.operations.len() == self.unanswered {
            return Err(
                "no client got an answer, so there is nothing to check: read the nodes' logs"
                    .to_owned(),
            );
        }
        linearizability_problem(&self.verdict).map_or(Ok(()), Err)
    }
}

/// The fields of a message that the network needs. The nodes define the rest.
#[derive(Deserialize)]
struct Envelope {
    src: String,
    dest: String,
}

struct Workbench {
    began: Instant,
    stamps: Stamps,
    node_inputs: BTreeMap<String, Mutex<ChildStdin>>,
    /// The side of each node during a partition.
    partition_sides: Mutex<Option<Vec<bool>>>,
    /// The waiting clients by name.
    clients: Mutex<BTreeMap<String, Sender<Payload>>>,
    is_over: AtomicBool,
    history: Mutex<History>,
}

fn node_name(node: usize) -> String {
    format!("n{node}")
}

/// Runs the nodes and checks the history of their clients.
///
/// # Errors
/// If a node cannot be started, or does not answer `init`.
pub fn run(test: &TestOptions) -> io::Result<TestOutcome> {
    let (mut nodes, mut inputs, mut outputs) =
        (NodeProcesses::default(), BTreeMap::new(), Vec::new());
    for node in 0..test.nodes {
        let (input, output) = nodes.start(Command::new(&test.program))?;
        inputs.insert(node_name(node), Mutex::new(input));
        outputs.push(output);
    }
    let bench = Arc::new(Workbench::new(inputs));
    for output in outputs {
        let bench = bench.clone();
        thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if let Err(error) = bench.route_message(&line) {
                    panic!("a node printed something other than a message: {error}: {line}");
                }
            }
        });
    }
    let node_ids: Vec<String> = (0..test.nodes).map(node_name).collect();
    for node in &node_ids {
        let node_ids = if test.isolate_nodes { vec![node.clone()] } else { node_ids.clone() };
        let init = Payload::Init { node_id: node.clone(), node_ids };
        let answer = bench.send_request("c0", node, init, INIT_TIMEOUT);
        if answer != Some(Payload::InitOk) {
            let problem = format!("expected {node} to answer init with init_ok, got {answer:?}");
            return Err(io::Error::other(problem));
        }
    }
    bench.run_workload(test);
    let history = std::mem::take(&mut *bench.history.lock());
    let unanswered = history.operations.iter().filter(|timed| timed.returned.is_none()).count();
    let verdict = history.check(&Limits::default()).verdict;
    Ok(TestOutcome { history, unanswered, verdict })
}

impl Workbench {
    fn new(node_inputs: BTreeMap<String, Mutex<ChildStdin>>) -> Workbench {
        Workbench {
            began: Instant::now(),
            stamps: Stamps::default(),
            node_inputs,
            partition_sides: Mutex::default(),
            clients: Mutex::default(),
            is_over: AtomicBool::new(false),
            history: Mutex::default(),
        }
    }

    fn run_workload(self: &Arc<Workbench>, test: &TestOptions) {
        let group = 2 * test.nodes;
        let pause = Duration::from_secs_f64(group as f64 / test.requests_per_second);
        let clients = (0..group).map(|client| {
            let bench = self.clone();
            let nodes = test.nodes;
            thread::spawn(move || bench.run_client(client, nodes, pause))
        });
        let clients: Vec<_> = clients.collect();
        while self.began.elapsed() < test.duration {
            thread::sleep(PARTITION_DURATION);
            let sides = (0..test.nodes).map(|_| random_bool(0.5)).collect();
            *self.partition_sides.lock() = Some(sides);
            thread::sleep(PARTITION_DURATION);
            *self.partition_sides.lock() = None;
        }
        self.await_answers(
            (test.requests_per_second * test.duration.as_secs_f64() / 10.0) as usize,
        );
        self.is_over.store(true, Ordering::Relaxed);
        clients.into_iter().for_each(|client| client.join().expect("a client does not panic"));
    }

    /// Waits until `wanted` operations are answered, so that a busy machine does not leave too
    /// little to check. Does not wait for nodes that have answered nothing.
    fn await_answers(&self, wanted: usize) {
        let answered = || {
            let history = self.history.lock();
            history.operations.iter().filter(|timed| timed.returned.is_some()).count()
        };
        let began = Instant::now();
        while (1..wanted).contains(&answered()) && began.elapsed() < MAX_EXTRA_TIME {
            thread::sleep(Duration::from_millis(100));
        }
    }

    /// Runs a client. All clients work on one register at a time, and then move on to the next.
    fn run_client(&self, client: usize, nodes: usize, pause: Duration) {
        let mut crashes = 0;
        for key in 0.. {
            for _ in 0..OPERATIONS_PER_KEY {
                if self.is_over.load(Ordering::Relaxed) {
                    return;
                }
                // A client whose request was not answered is replaced by a new one.
                let name = format!("c{client}.{crashes}");
                let node = format!("n{}", random_range(0..nodes));
                let number = (client + crashes * 2 * nodes) as u64;
                crashes += usize::from(!self.perform_operation((number, &name), &node, key));
                thread::sleep(pause.mul_f64(random_range(0.5..1.5)));
            }
        }
    }

    /// Performs one operation. Returns whether its result is known.
    fn perform_operation(&self, (client, name): (u64, &str), node: &str, key: i64) -> bool {
        let (from, to) = (random_range(VALUE_RANGE), random_range(VALUE_RANGE));
        let keyed = json!(key);
        let request = match random_range(0..3) {
            0 => Payload::Read { key: keyed },
            1 => Payload::Write { key: keyed, value: json!(to) },
            _ => Payload::Cas {
                key: keyed,
                from: json!(from),
                to: json!(to),
                create_if_not_exists: false,
            },
        };
        let call = self.next_timestamp();
        let answer = self.send_request(name, node, request.clone(), CLIENT_TIMEOUT);
        let returned = Some(self.next_timestamp());
        let is_cas = matches!(request, Payload::Cas { .. });
        let cas = |succeeded| Operation::CompareAndSet { from: Some(from), to, succeeded };
        let (operation, returned) = match answer {
            Some(Payload::ReadOk { value }) => (Operation::Read(value.as_i64()), returned),
            Some(Payload::WriteOk) => (Operation::Write(to), returned),
            Some(Payload::CasOk) => (cas(true), returned),
            Some(Payload::Error {
                code: code::KEY_DOES_NOT_EXIST | code::PRECONDITION_FAILED,
                ..
            }) if is_cas => (cas(false), returned),
            Some(Payload::Error { code: code::KEY_DOES_NOT_EXIST, .. }) => {
                (Operation::Read(None), returned)
            }
            // The operation did not take effect.
            Some(Payload::Error { code: code::TEMPORARILY_UNAVAILABLE, .. }) => return true,
            Some(Payload::Error { code: code::TIMEOUT, .. }) | None => match request {
                Payload::Read { .. } => return false,
                Payload::Write { .. } => (Operation::Write(to), None),
                _ => (cas(true), None),
            },
            Some(other) => panic!("{other:?} is not an answer to {request:?}"),
        };
        let timed = Timed { client, operation, call, returned };
        self.history.lock().record(&key.to_string(), timed);
        returned.is_some()
    }

    /// Returns the time of a call or a return. A coarse clock alone could hide a stale read.
    fn next_timestamp(&self) -> Duration {
        self.stamps.next(self.began.elapsed())
    }

    fn send_request(
        &self,
        client: &str,
        node: &str,
        content: Payload,
        limit: Duration,
    ) -> Option<Payload> {
        let (sender, answer) = bounded(1);
        self.clients.lock().insert(client.to_owned(), sender);
        let body = Body { content, msg_id: Some(1), in_reply_to: None };
        let message = Message { src: client.to_owned(), dest: node.to_owned(), body };
        let line = serde_json::to_string(&message).expect("a message can be written");
        self.route_message(&line).expect("the line was serialized from a message");
        let answer = answer.recv_timeout(limit).ok();
        self.clients.lock().remove(client);
        answer
    }

    /// Delivers a message, unless a partition separates its sender from its receiver.
    fn route_message(&self, line: &str) -> serde_json::Result<()> {
        let Envelope { src, dest } = serde_json::from_str(line)?;
        let Some(input) = self.node_inputs.get(&dest) else {
            let message: Message = serde_json::from_str(line)?;
            // The client may have stopped waiting.
            if let Some(client) = self.clients.lock().get(&dest) {
                let _ = client.try_send(message.body.content);
            }
            return Ok(());
        };
        if !self.is_partitioned(&src, &dest) {
            // A node that has ended receives nothing.
            let _ = input.lock().write_all(format!("{line}\n").as_bytes());
        }
        Ok(())
    }

    fn is_partitioned(&self, from: &str, to: &str) -> bool {
        let sides = self.partition_sides.lock();
        let Some(sides) = &*sides else { return false };
        let side = |node: &str| node.strip_prefix('n')?.parse().ok().map(|node: usize| sides[node]);
        side(from).is_some_and(|from| Some(from) != side(to))
    }
}

#[cfg(test)]
mod tests;
