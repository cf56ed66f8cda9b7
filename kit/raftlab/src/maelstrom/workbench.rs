//! A small substitute for Maelstrom, for machines on which it is not installed. It runs nodes in
//! the same way, and checks them with the same workload.
//!
//! The workbench speaks the protocol on the nodes' standard input and output. It also simulates the
//! network between the nodes, and partitions it from time to time. Its clients read, write, and
//! compare and set registers. Each register has twice as many clients as there are nodes.

use super::nodes::Nodes;
use super::wire::{Body, Content, Message, code};
use crate::doubt;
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
const CLIENT_LIMIT: Duration = Duration::from_secs(1);

/// The time limit for the answer to `init`. It includes the start of the node's process.
const INIT_LIMIT: Duration = Duration::from_secs(20);

/// The number of operations that a client performs on a register before it moves on to the next.
const OPERATIONS_A_KEY: usize = 20;

/// The values of the registers. There are only a few, so that a compare-and-set succeeds from time
/// to time.
const VALUES: std::ops::Range<i64> = 0..5;

/// The duration of each partition, and of the time between two partitions.
const PARTITION: Duration = Duration::from_secs(2);

/// The longest time that the clients continue after the last partition.
const OVERTIME: Duration = Duration::from_secs(60);

/// The options of a test.
#[derive(Debug, Clone)]
pub struct Test {
    /// The program that each node runs.
    pub program: PathBuf,
    pub nodes: usize,
    /// How long the clients use the nodes. If less than a tenth of the planned requests is answered
    /// by then, the clients continue without partitions, for up to a minute.
    pub time: Duration,
    /// The total number of requests per second.
    pub rate: f64,
    /// Whether to tell each node that it is the only one. Then the registers of the nodes differ,
    /// and the clients must notice. This tests the workbench itself.
    pub each_alone: bool,
}

#[derive(Debug)]
pub struct TestOutcome {
    /// All operations of the clients.
    pub history: History,
    /// The number of operations whose result is unknown.
    pub unknown: usize,
    pub verdict: Verdict,
}

impl TestOutcome {
    /// Checks that the clients' history is linearizable.
    ///
    /// # Errors
    /// A description of the violation, or the reason why the history cannot be judged.
    pub fn judge(&self) -> Result<(), String> {
        if self.history.operations.len() == self.unknown {
            return Err(
                "no client got an answer, so there is nothing to check: read the nodes' logs"
                    .to_owned(),
            );
        }
        doubt(&self.verdict).map_or(Ok(()), Err)
    }
}

/// The fields of a message that the network needs. The nodes define the rest.
#[derive(Deserialize)]
struct Envelope {
    src: String,
    dest: String,
}

struct Bench {
    began: Instant,
    stamps: Stamps,
    inputs: BTreeMap<String, Mutex<ChildStdin>>,
    /// The side of each node during a partition.
    sides: Mutex<Option<Vec<bool>>>,
    /// The waiting clients by name.
    clients: Mutex<BTreeMap<String, Sender<Content>>>,
    is_over: AtomicBool,
    history: Mutex<History>,
}

fn name(node: usize) -> String {
    format!("n{node}")
}

/// Runs the nodes and checks the history of their clients.
///
/// # Errors
/// If a node cannot be started, or does not answer `init`.
pub fn run(test: &Test) -> io::Result<TestOutcome> {
    let (mut nodes, mut inputs, mut outputs) = (Nodes::default(), BTreeMap::new(), Vec::new());
    for node in 0..test.nodes {
        let (input, output) = nodes.start(Command::new(&test.program))?;
        inputs.insert(name(node), Mutex::new(input));
        outputs.push(output);
    }
    let bench = Arc::new(Bench::new(inputs));
    for output in outputs {
        let bench = bench.clone();
        thread::spawn(move || {
            for line in BufReader::new(output).lines().map_while(Result::ok) {
                if let Err(error) = bench.carry(&line) {
                    panic!("a node printed something other than a message: {error}: {line}");
                }
            }
        });
    }
    let node_ids: Vec<String> = (0..test.nodes).map(name).collect();
    for node in &node_ids {
        let node_ids = if test.each_alone { vec![node.clone()] } else { node_ids.clone() };
        let init = Content::Init { node_id: node.clone(), node_ids };
        let answer = bench.ask("c0", node, init, INIT_LIMIT);
        if answer != Some(Content::InitOk) {
            let problem = format!("expected {node} to answer init with init_ok, got {answer:?}");
            return Err(io::Error::other(problem));
        }
    }
    bench.use_nodes(test);
    let history = std::mem::take(&mut *bench.history.lock());
    let unknown = history.operations.iter().filter(|timed| timed.returned.is_none()).count();
    let verdict = history.check(&Limits::default()).verdict;
    Ok(TestOutcome { history, unknown, verdict })
}

impl Bench {
    fn new(inputs: BTreeMap<String, Mutex<ChildStdin>>) -> Bench {
        Bench {
            began: Instant::now(),
            stamps: Stamps::default(),
            inputs,
            sides: Mutex::default(),
            clients: Mutex::default(),
            is_over: AtomicBool::new(false),
            history: Mutex::default(),
        }
    }

    fn use_nodes(self: &Arc<Bench>, test: &Test) {
        let group = 2 * test.nodes;
        let pause = Duration::from_secs_f64(group as f64 / test.rate);
        let clients = (0..group).map(|client| {
            let bench = self.clone();
            let nodes = test.nodes;
            thread::spawn(move || bench.run_client(client, nodes, pause))
        });
        let clients: Vec<_> = clients.collect();
        while self.began.elapsed() < test.time {
            thread::sleep(PARTITION);
            let sides = (0..test.nodes).map(|_| random_bool(0.5)).collect();
            *self.sides.lock() = Some(sides);
            thread::sleep(PARTITION);
            *self.sides.lock() = None;
        }
        self.await_answers((test.rate * test.time.as_secs_f64() / 10.0) as usize);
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
        while (1..wanted).contains(&answered()) && began.elapsed() < OVERTIME {
            thread::sleep(Duration::from_millis(100));
        }
    }

    /// Runs a client. All clients work on one register at a time, and then move on to the next.
    fn run_client(&self, client: usize, nodes: usize, pause: Duration) {
        let mut crashes = 0;
        for key in 0.. {
            for _ in 0..OPERATIONS_A_KEY {
                if self.is_over.load(Ordering::Relaxed) {
                    return;
                }
                // A client whose request was not answered is replaced by a new one.
                let name = format!("c{client}.{crashes}");
                let node = format!("n{}", random_range(0..nodes));
                let number = (client + crashes * 2 * nodes) as u64;
                crashes += usize::from(!self.operate((number, &name), &node, key));
                thread::sleep(pause.mul_f64(random_range(0.5..1.5)));
            }
        }
    }

    /// Performs one operation. Returns whether its result is known.
    fn operate(&self, (client, name): (u64, &str), node: &str, key: i64) -> bool {
        let (from, to) = (random_range(VALUES), random_range(VALUES));
        let keyed = json!(key);
        let request = match random_range(0..3) {
            0 => Content::Read { key: keyed },
            1 => Content::Write { key: keyed, value: json!(to) },
            _ => Content::Cas {
                key: keyed,
                from: json!(from),
                to: json!(to),
                create_if_not_exists: false,
            },
        };
        let call = self.stamp();
        let answer = self.ask(name, node, request.clone(), CLIENT_LIMIT);
        let returned = Some(self.stamp());
        let is_cas = matches!(request, Content::Cas { .. });
        let cas = |succeeded| Operation::CompareAndSet { from: Some(from), to, succeeded };
        let (operation, returned) = match answer {
            Some(Content::ReadOk { value }) => (Operation::Read(value.as_i64()), returned),
            Some(Content::WriteOk) => (Operation::Write(to), returned),
            Some(Content::CasOk) => (cas(true), returned),
            Some(Content::Error {
                code: code::KEY_DOES_NOT_EXIST | code::PRECONDITION_FAILED,
                ..
            }) if is_cas => (cas(false), returned),
            Some(Content::Error { code: code::KEY_DOES_NOT_EXIST, .. }) => {
                (Operation::Read(None), returned)
            }
            // The operation did not take effect.
            Some(Content::Error { code: code::TEMPORARILY_UNAVAILABLE, .. }) => return true,
            Some(Content::Error { code: code::TIMEOUT, .. }) | None => match request {
                Content::Read { .. } => return false,
                Content::Write { .. } => (Operation::Write(to), None),
                _ => (cas(true), None),
            },
            Some(other) => panic!("{other:?} is not an answer to {request:?}"),
        };
        let timed = Timed { client, operation, call, returned };
        self.history.lock().record(&key.to_string(), timed);
        returned.is_some()
    }

    /// Returns the time of a call or a return. A coarse clock alone could hide a stale read.
    fn stamp(&self) -> Duration {
        self.stamps.next(self.began.elapsed())
    }

    fn ask(&self, client: &str, node: &str, content: Content, limit: Duration) -> Option<Content> {
        let (sender, answer) = bounded(1);
        self.clients.lock().insert(client.to_owned(), sender);
        let body = Body { content, msg_id: Some(1), in_reply_to: None };
        let message = Message { src: client.to_owned(), dest: node.to_owned(), body };
        let line = serde_json::to_string(&message).expect("a message can be written");
        self.carry(&line).expect("the line was serialized from a message");
        let answer = answer.recv_timeout(limit).ok();
        self.clients.lock().remove(client);
        answer
    }

    /// Delivers a message, unless a partition separates its sender from its receiver.
    fn carry(&self, line: &str) -> serde_json::Result<()> {
        let Envelope { src, dest } = serde_json::from_str(line)?;
        let Some(input) = self.inputs.get(&dest) else {
            let message: Message = serde_json::from_str(line)?;
            // The client may have stopped waiting.
            if let Some(client) = self.clients.lock().get(&dest) {
                let _ = client.try_send(message.body.content);
            }
            return Ok(());
        };
        if !self.is_cut(&src, &dest) {
            // A node that has ended receives nothing.
            let _ = input.lock().write_all(format!("{line}\n").as_bytes());
        }
        Ok(())
    }

    fn is_cut(&self, from: &str, to: &str) -> bool {
        let sides = self.sides.lock();
        let Some(sides) = &*sides else { return false };
        let side = |node: &str| node.strip_prefix('n')?.parse().ok().map(|node: usize| sides[node]);
        side(from).is_some_and(|from| Some(from) != side(to))
    }
}

#[cfg(test)]
mod tests;
