//! The processes of the workers. Each ends when its standard input closes, so none outlives the
//! coordinator, however that ends.

use crate::Settings;
use crate::app::{try_map, try_reduce};
use labrpc::{Rpc, tcp};
use mr::App;
use serde::{Deserialize, Serialize};
use std::ffi::OsString;
use std::process::{self, Child, Command, ExitCode, Stdio};
use std::sync::Arc;
// Off the record: this program runs in no world.
use std::sync::mpsc::Receiver;
use std::time::Duration;
use std::{env, io, thread};

pub const CLUSTER: &str = "mapreduce";
pub const COORDINATOR: &str = "coordinator";

const WORKERS: usize = 3;

/// The exit codes of a worker. Any other end means that it was killed.
const RETURNED: i32 = 0;
const RETURNED_ERROR: i32 = 70;
const PANICKED: i32 = 101;

/// A handler may wait until there is a task.
const CALL_TIMEOUT: Duration = Duration::from_secs(24 * 3600);

/// This is longer than the pause between two calls of `done`, so the job's end explains the end of
/// a worker before that is reported.
const LOOK_INTERVAL: Duration = Duration::from_millis(1500);

/// How long the coordinator may need after its last worker has ended.
const LAST_WAIT: Duration = Duration::from_secs(5);

/// Calls fail until an end has connected, and a worker would take that for the end of the job.
#[derive(Serialize, Deserialize)]
pub struct Ready;

impl Rpc for Ready {
    const NAME: &'static str = "Launcher.Ready";
    type Reply = ();
}

struct Worker {
    process: Child,
}

/// Starts the workers, and replaces the killed ones until the job is done.
pub fn keep_until(
    done: &Receiver<()>,
    settings: &[&OsString],
    address: &str,
) -> Result<(), String> {
    let start = || {
        Worker::start(settings, address).map_err(|error| format!("cannot start a worker: {error}"))
    };
    let mut workers = (0..WORKERS).map(|_| start()).collect::<Result<Vec<_>, _>>()?;
    while !workers.is_empty() {
        let mut ended = Vec::new();
        workers.retain_mut(|worker| {
            let Ok(Some(status)) = worker.process.try_wait() else { return true };
            ended.push((worker.process.id(), status));
            false
        });
        if done.recv_timeout(LOOK_INTERVAL).is_ok() {
            return Ok(());
        }
        for (id, status) in ended {
            let is_killed = !matches!(status.code(), Some(RETURNED | RETURNED_ERROR | PANICKED));
            println!("worker {id} {}", if is_killed { "was killed" } else { "has ended" });
            // The successor of a worker that has ended by itself would probably end too.
            if is_killed {
                workers.push(start()?);
            }
        }
    }
    let problem = "all workers have ended, but done() has not returned true";
    done.recv_timeout(LAST_WAIT).map_err(|_| String::from(problem))
}

impl Worker {
    fn start(settings: &[&OsString], address: &str) -> io::Result<Worker> {
        let mut command = Command::new(env::current_exe()?);
        command.arg("worker").args(settings).arg(address).stdin(Stdio::piped());
        let process = command.spawn()?;
        println!("a worker is process {}", process.id());
        Ok(Worker { process })
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Runs the student's worker in this process.
pub fn work(settings: Settings, address: &str) -> ExitCode {
    thread::spawn(|| {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        process::exit(RETURNED);
    });
    let name = format!("worker {}", process::id());
    let identity = tcp::Identity::new(CLUSTER, &name);
    let end = tcp::end_with_timeout(address.into(), &identity, COORDINATOR.into(), CALL_TIMEOUT);
    while end.call(&Ready).is_none() {}
    if let Err(error) = mr::worker(end, settings.disk.clone(), Arc::new(settings)) {
        eprintln!("{name} returns an error: {error}");
        process::exit(RETURNED_ERROR);
    }
    ExitCode::SUCCESS
}

impl App for Settings {
    fn map(&self, name: &str, text: &str) -> Vec<(String, String)> {
        println!("worker {} maps {name}", process::id());
        thread::sleep(self.pause);
        try_map(&*self.app, name, text, name).unwrap_or_else(|problem| crash(&problem))
    }

    fn reduce(&self, key: &str, values: &[String]) -> String {
        try_reduce(&*self.app, key, values).unwrap_or_else(|problem| crash(&problem))
    }
}

fn crash(problem: &str) -> ! {
    eprintln!("worker {}: {problem}", process::id());
    process::exit(PANICKED)
}
