//! The process of one server. Its standard input connects it to the test's process.

use super::{
    Assignment, FAILURE_NOTE, FIRST_CLIENT_END, KIT_HANDLERS, LOG_NOTE, Ready, SAVED_NOTE,
    SHARDED_NOTE, STUDENT_HANDLERS,
};
use crate::failing::first_line;
use crate::graded::memory;
use crate::run_context::RunContext;
use course::{Cause, CauseId, CauseKind, LogFilter, TestRequest};
use labdisk::{Options, Persister, Sync};
use labrpc::{ClientEnd, NoteListener, Remote, Server};
use labrt::thread;
use labrt::time::Duration;
use labrt::world;
use log::{Level, Log, Metadata, Record};
use serde::de::DeserializeOwned;
use std::path::PathBuf;
use std::process::exit;
use std::sync::{Arc, OnceLock};
use trace::{Event, EventKind, Reaction, Source, Stream, Watcher};

/// This process as a host, once it is connected to the test's process.
static THIS_HOST: OnceLock<Host> = OnceLock::new();

/// The process of one server, as the server itself sees it.
#[derive(Debug, Clone)]
pub struct Host {
    name: String,
    test: Remote,
}

/// Runs the test function up to the point where it creates its cluster, which then becomes the
/// server. Never returns.
pub(crate) fn run(
    test: String,
    memory_mib: u64,
    request: &TestRequest,
    scenario: impl FnOnce() + Send + 'static,
) -> ! {
    let name = request.hosts.clone().unwrap_or_default();
    let seed = request.seeds.map_or_else(labrt::rand::entropy, course::Seeds::first);
    let filter = request.log_file.as_ref().map(|_| request.log_filter.clone().unwrap_or_default());
    // The test decides when its servers end.
    let time_limit = Duration::MAX;
    let context = Arc::new(RunContext::default());
    let body = context.attach_to(move || {
        let host = Host::connect(name).and_then(|host| {
            let tells = host.clone();
            let exceeded = move |problem: &str, report: &str| {
                let cause = Cause::new(CauseKind::Aborted, CauseId::MemoryLimit, problem);
                tells.fail(&cause, problem, report)
            };
            memory::enforce_cap(memory_mib, thread::max_stack_bytes(), exceeded)?;
            host.log(filter);
            Ok(host)
        });
        match host {
            Ok(host) => assert!(THIS_HOST.set(host).is_ok(), "a process hosts one server"),
            Err(problem) => panic!("cannot run a server in this process: {problem}"),
        }
        scenario();
        panic!("the scenario starts no cluster, so it has no servers");
    });
    let ended = world::run(world::Options { name: test, seed, time_limit }, body);
    match (ended, THIS_HOST.get()) {
        (Err(failure), Some(host)) => {
            let failure = crate::panics::explained(&failure);
            host.fail(&context.cause_of(&failure), &first_line(&failure), &failure.to_string())
        }
        (Err(failure), None) => eprintln!("{failure}"),
        (Ok(()), _) => {}
    }
    exit(1)
}

impl Host {
    /// Returns this process if it is a server's own process. The cluster must then become this
    /// server and start no others.
    pub fn present() -> Option<Host> {
        THIS_HOST.get().cloned()
    }

    fn connect(name: String) -> course::Result<Host> {
        let stream = labos::process::socket_to_parent();
        let begun = stream.and_then(|stream| Remote::begin(stream, Vec::new(), ExitOnDisconnect));
        let test = begun.map_err(|error| format!("standard input is not a socket: {error}"))?;
        Ok(Host { name, test })
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// The assignment that the cluster passed to [`Hosted::start`](super::Hosted::start).
    pub fn assignment<T: DeserializeOwned>(&self) -> T {
        labgob::decode(&self.request_assignment().1).expect("both processes run the same program")
    }

    /// The cluster's own handlers, which the test offers in addition to the client ends.
    pub fn kit(&self) -> ClientEnd {
        self.test.end(KIT_HANDLERS)
    }

    pub fn end(&self, number: usize) -> ClientEnd {
        self.test.end(FIRST_CLIENT_END + number as u32)
    }

    /// The server's disk: a directory, which outlives the process.
    ///
    /// # Panics
    /// If the directory cannot be used.
    pub fn disk(&self) -> Persister {
        // The disk has to survive the process, not the machine.
        let options = Options { owner: self.name.clone(), sync: Sync::Never };
        labdisk::open(&self.request_assignment().0, &options)
            .unwrap_or_else(|error| panic!("{error}"))
    }

    fn request_assignment(&self) -> (PathBuf, Vec<u8>) {
        self.kit().call(&Assignment).unwrap_or_else(|| exit_with_test())
    }

    /// A stream whose events are recorded in the test's stream.
    pub fn stream(&self) -> Stream {
        let stream = Stream::new(Source { now: world::elapsed, thread: String::new });
        stream.watch(EventForwarder(self.clone()));
        stream
    }

    /// Offers the handlers of the student and of the kit, and tells the test that the server has
    /// started. Never returns: the process ends with the test, or is killed.
    pub fn serve(&self, kit: Server, students: Server) -> ! {
        self.test.offer(KIT_HANDLERS, kit);
        self.test.offer(STUDENT_HANDLERS, students);
        if self.kit().call(&Ready).is_none() {
            exit_with_test();
        }
        loop {
            thread::park();
        }
    }

    /// Tells the test that the server has failed, and ends this process.
    fn fail(&self, cause: &Cause, what: &str, report: &str) -> ! {
        self.test.note(FAILURE_NOTE, &failure_note(cause, what, report));
        exit(1)
    }

    /// Sends the records that the filter accepts to the test's log.
    fn log(&self, filter: Option<LogFilter>) {
        let level = filter.clone().unwrap_or_default().most_verbose();
        let log =
            filter.map(|filter| Box::new(ForwardedLog { test: self.test.clone(), filter }) as _);
        // This fails only if the test's program has installed a logger before the test.
        let _ = crate::log::install_logger(log, level);
    }
}

pub(super) fn failure_note(cause: &Cause, what: &str, report: &str) -> Vec<u8> {
    labgob::encode(&(cause.to_json(), format!("{what}\n{report}")))
}

/// Ends this process, because the test has ended.
fn exit_with_test() -> ! {
    exit(0)
}

struct ExitOnDisconnect;

impl NoteListener for ExitOnDisconnect {
    fn ended(&self) {
        exit_with_test();
    }
}

struct EventForwarder(Host);

impl Watcher for EventForwarder {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        let (name, body) = match &event.what {
            EventKind::Saved { server, state_bytes, snapshot_bytes } => {
                (SAVED_NOTE, labgob::encode(&(server, state_bytes, snapshot_bytes)))
            }
            EventKind::Sharded { server, did } => (SHARDED_NOTE, labgob::encode(&(server, did))),
            other => unreachable!("only the test's process records {other:?}"),
        };
        self.0.test.note(name, &body);
        None
    }
}

struct ForwardedLog {
    test: Remote,
    filter: LogFilter,
}

impl Log for ForwardedLog {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.level() <= self.filter.level_for(metadata.target())
    }

    fn log(&self, record: &Record<'_>) {
        if self.enabled(record.metadata()) {
            let (level, topic) = (record.level() as usize, record.target().to_owned());
            let message = format!("{}  [{}]", record.args(), thread::current().name());
            self.test.note(LOG_NOTE, &labgob::encode(&(level, topic, message)));
        }
    }

    fn flush(&self) {}
}

pub(super) fn level(number: usize) -> Level {
    Level::iter().find(|level| *level as usize == number).unwrap_or(Level::Error)
}
