//! A server that runs in its own process, as the test sees it.

use super::host::level;
use super::{
    Assignment, FAILURE_NOTE, KIT_HANDLERS, LOG_NOTE, Ready, SAVED_NOTE, SHARDED_NOTE,
    STUDENT_HANDLERS, disk_of,
};
use crate::settings::{TestSettings, current};
use crate::{CheckFailure, failing, failure};
use course::{Cause, Mode, Role, Seeds, TestRequest};
use labdisk::Persister;
use labrpc::{ClientEnd, NoteListener, Remote, Server};
use labrt::channel::bounded;
use labrt::sync::Mutex;
use labrt::thread::{self, for_server};
use labrt::time::{Duration, Instant};
use log::Record;
use serde::Serialize;
use std::env;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use trace::{EventKind, Stream};

/// How long a process may take to start its server.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// How long a process may live on after its connection has ended.
const EXIT_TIMEOUT: Duration = Duration::from_secs(1);

/// The processes that this test has started. They end with the test.
static RUNNING_HOSTS: Mutex<Vec<Weak<Process>>> = Mutex::internal(Vec::new());

/// A server that runs in its own process. Clones are handles to the same server. Dropping the last
/// handle kills the server.
#[derive(Clone)]
pub struct Hosted {
    process: Arc<Process>,
}

struct Process {
    remote: Remote,
    state: Arc<HostState>,
}

/// The state that is shared with the connection's thread, which receives messages from the process.
struct HostState {
    name: String,
    child: Mutex<Child>,
    /// Set before the process is killed, so that its end does not count as a failure.
    killed: AtomicBool,
    stream: Stream,
    saved_bytes: Mutex<(usize, usize)>,
}

impl Hosted {
    /// Starts the process of a server and waits until the server has started. `assignment` says
    /// which server to run ([`Host::assignment`](super::Host::assignment)), `kit` answers its calls
    /// to the cluster, and `ends` are the server's client ends. Its events are recorded in
    /// `stream`.
    ///
    /// # Panics
    /// If the process cannot be started.
    #[track_caller]
    pub fn start(
        name: &str,
        assignment: &impl Serialize,
        kit: Server,
        ends: Vec<ClientEnd>,
        stream: Stream,
    ) -> Hosted {
        Hosted::start_with(name, labgob::encode(assignment), kit, ends, stream)
    }

    #[track_caller]
    fn start_with(
        name: &str,
        assignment: Vec<u8>,
        mut kit: Server,
        ends: Vec<ClientEnd>,
        stream: Stream,
    ) -> Hosted {
        let (started, has_started) = bounded(1);
        let assigned = (disk_of(name), assignment);
        kit.on(move |Assignment| assigned.clone());
        kit.on(move |Ready| {
            let _ = started.try_send(());
        });
        let (ours, theirs) =
            labos::process::socket_to_child().expect("cannot create a socket pair");
        let child = command(name, theirs).spawn();
        let child =
            Mutex::internal(child.unwrap_or_else(|error| panic!("cannot start {name}: {error}")));
        let (name, killed) = (name.to_owned(), AtomicBool::new(false));
        let saved_bytes = Mutex::internal(Default::default());
        let watched = Arc::new(HostState { name, child, killed, stream, saved_bytes });
        let ends = ends.into_iter().map(Server::elsewhere);
        let offers = [kit].into_iter().chain(ends).collect();
        let remote = Remote::begin(ours, offers, HostListener(watched.clone()));
        let remote = remote.expect("cannot start the threads that talk to the server's process");
        let hosted = Hosted { process: Arc::new(Process { remote, state: watched }) };
        let mut running = RUNNING_HOSTS.lock();
        running.retain(|process| process.strong_count() > 0);
        running.push(Arc::downgrade(&hosted.process));
        drop(running);
        if has_started.recv_timeout(START_TIMEOUT).is_err() {
            let limit = START_TIMEOUT.as_secs();
            fail(failure!(ServerProcessLate, "{} did not start within {limit} s", hosted.name()));
        }
        hosted
    }

    pub fn name(&self) -> &str {
        &self.process.state.name
    }

    /// The handlers for the cluster's own calls, which the server offers in
    /// [`Host::serve`](super::Host::serve).
    pub fn kit(&self) -> ClientEnd {
        self.process.remote.end(KIT_HANDLERS)
    }

    pub fn students(&self) -> Server {
        self.process.remote.server(STUDENT_HANDLERS)
    }

    /// Kills the process (SIGKILL) and waits until it is gone.
    pub fn kill(&self) {
        self.process.kill();
    }

    /// The disk, as the killed server left it.
    ///
    /// # Panics
    /// If the disk is damaged, or the process is still running.
    pub fn disk(&self) -> Persister {
        labdisk::read(&disk_of(self.name())).unwrap_or_else(|error| panic!("{error}"))
    }

    /// The sizes of the Raft state and of the snapshot that the server saved last, in bytes.
    pub fn saved_bytes(&self) -> (usize, usize) {
        *self.process.state.saved_bytes.lock()
    }
}

impl Process {
    fn kill(&self) {
        self.state.killed.store(true, Ordering::SeqCst);
        let mut child = self.state.child.lock();
        // The process may have ended by itself.
        let _ = child.kill();
        let _ = child.wait();
        self.remote.close();
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        self.kill();
    }
}

/// The command that starts the test's own executable as the host of a server.
fn command(name: &str, stdin: Stdio) -> Command {
    let TestSettings { function, request, .. } = current().expect("only a test starts hosts");
    let seed = request.seeds.map(|_| Seeds::one(labrt::rand::random()));
    let request = TestRequest {
        role: Role::Host,
        mode: Mode::Process,
        hosts: Some(name.to_owned()),
        seeds: seed,
        // A host leaves no results.
        result: None,
        ..request.clone()
    };
    let executable = env::current_exe().expect("cannot find the test's own executable");
    let mut command = Command::new(executable);
    command.args(["--exact", function, "--nocapture", "--test-threads=1"]).stdin(stdin);
    request.apply_to(&mut command);
    command
}

pub(super) fn end_all() {
    let running = std::mem::take(&mut *RUNNING_HOSTS.lock());
    running.iter().filter_map(Weak::upgrade).for_each(|process| process.kill());
}

struct HostListener(Arc<HostState>);

impl NoteListener for HostListener {
    fn note(&self, name: &str, body: Vec<u8>) {
        let HostState { name: server, killed, stream, .. } = &*self.0;
        match name {
            SAVED_NOTE => {
                if let Ok((server, state_bytes, snapshot_bytes)) = labgob::decode(&body) {
                    *self.0.saved_bytes.lock() = (state_bytes, snapshot_bytes);
                    stream.record(EventKind::Saved { server, state_bytes, snapshot_bytes });
                }
            }
            SHARDED_NOTE => {
                if let Ok((server, did)) = labgob::decode(&body) {
                    stream.record(EventKind::Sharded { server, did });
                }
            }
            LOG_NOTE => {
                if let Ok((level, topic, text)) = labgob::decode::<(_, String, String)>(&body) {
                    for_server(server.as_str(), || log(level, &topic, &text));
                }
            }
            FAILURE_NOTE if !killed.swap(true, Ordering::SeqCst) => {
                fail(failure_in_note(server, &body));
            }
            _ => {}
        }
    }

    fn ended(&self) {
        let watched = self.0.clone();
        let tell = move || watched.fail_if_not_killed();
        // If the thread cannot be started, that fails the test.
        let _ = thread::Builder::new().name("end of a server").spawn(tell);
    }
}

impl HostState {
    /// Fails the test if the process has ended without being killed.
    fn fail_if_not_killed(&self) {
        let began = Instant::now();
        let how = loop {
            // The lock is released between two checks, because killing the process needs the lock.
            let ended = self.child.lock().try_wait();
            match ended {
                Ok(Some(status)) => break status.to_string(),
                _ if began.elapsed() > EXIT_TIMEOUT => {
                    break "it closed its standard input".into();
                }
                _ => thread::sleep(Duration::from_millis(5)),
            }
        };
        if !self.killed.swap(true, Ordering::SeqCst) {
            let name = &self.name;
            fail(failure!(
                ServerProcessEnded,
                "the process of {name} ended by itself ({how}): a server must run until it is \
                 killed"
            ));
        }
    }
}

fn failure_in_note(server: &str, note: &[u8]) -> CheckFailure {
    let (cause, message) = labgob::decode::<(String, String)>(note).unwrap_or_default();
    let failure = failure!(ServerProcessFailed, "{server} failed: {message}");
    match Cause::from_json(&cause) {
        Some(cause) => failure.with_cause_from_host(cause),
        None => failure,
    }
}

fn log(number: usize, topic: &str, message: &str) {
    // In Rust 1.88, the arguments live only until the end of their statement.
    let (logger, level) = (::log::logger(), level(number));
    logger
        .log(&Record::builder().level(level).target(topic).args(format_args!("{message}")).build());
}

#[track_caller]
fn fail(failure: CheckFailure) {
    failing::fail(failure.into_details(), String::new());
}

#[test]
fn a_failure_in_a_server_keeps_its_cause_and_its_place() {
    use crate::run_context::RunContext;
    use course::{CauseId, CauseKind};
    use labrt::world;

    let panic = Cause::of_panic(Some("raft/src/log.rs:7"), "terms never go back: 3");
    for cause in [panic, Cause::new(CauseKind::Hang, CauseId::Deadlock, "deadlock")] {
        let note = super::host::failure_note(&cause, "what", "report");
        let context = Arc::new(RunContext::default());
        let body = context.attach_to(move || fail(failure_in_note("S1", &note)));
        let options = world::Options { name: "host".into(), seed: 1, time_limit: START_TIMEOUT };
        let failure = world::run(options, body).expect_err("the server has failed");
        assert_eq!(context.cause_of(&failure), cause);
        assert_eq!(failing::failed_at(&context, &failure, Default::default()).place, cause.place);
    }
}
