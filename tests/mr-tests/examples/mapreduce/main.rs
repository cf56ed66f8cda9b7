//! The program behind `make mapreduce`. It runs the student's coordinator on real files, and starts
//! itself again for each worker. They talk over TCP, on this machine only.

#![forbid(unsafe_code)]

mod disk;
mod inputs;
mod workers;

use disk::Disk;
use labrpc::{Server, tcp};
use mr::Coordinator;
use mr_tests::apps::{Application, Workload};
use std::ffi::OsString;
use std::path::Path;
use std::process::{self, ExitCode};
// Off the record: this program runs in no world.
use std::sync::{Arc, mpsc};
// Off the record: its workers are real processes.
use std::time::{Duration, Instant};
use std::{env, panic, thread};

const REDUCES: usize = 10;

/// The exit codes of the runner.
const FAILED: u8 = 1;
const BAD_INPUT: u8 = 64;

/// What the coordinator and the workers must agree on.
struct Settings {
    app: Application,
    /// How much longer each map task takes.
    pause: Duration,
    disk: Arc<Disk>,
}

fn main() -> ExitCode {
    let arguments: Vec<OsString> = env::args_os().skip(1).collect();
    let [role, app, pause_ms, folder, rest @ ..] = &arguments[..] else {
        eprintln!("error: start this program with `{} mapreduce`", course::MAKE);
        return BAD_INPUT.into();
    };
    let settings = Settings {
        app: if app == "index" { Application::Index } else { Application::WordCount },
        pause: Duration::from_millis(pause_ms.to_string_lossy().parse().unwrap_or(0)),
        disk: Arc::new(Disk(folder.into())),
    };
    if let ("worker", [address]) = (&*role.to_string_lossy(), rest) {
        return workers::work(settings, &address.to_string_lossy());
    }
    let (problem, code) = match inputs::copy(rest, Path::new(folder)) {
        Err(problem) => (problem, BAD_INPUT),
        Ok(inputs) => {
            let workload = Workload { app: settings.app, inputs, reduces: REDUCES };
            match coordinate(&workload, settings.disk, &[app, pause_ms, folder]) {
                Ok(()) => return ExitCode::SUCCESS,
                Err(problem) => (problem, FAILED),
            }
        }
    };
    eprintln!("error: {problem}");
    code.into()
}

fn coordinate(workload: &Workload, disk: Arc<Disk>, settings: &[&OsString]) -> Result<(), String> {
    exit_at_first_panic();
    let began = Instant::now();
    let names = workload.inputs.iter().map(|(name, _)| name.clone()).collect();
    println!("the job's folder is {}", disk.0.display());
    let coordinator = Coordinator::new(disk.clone(), names, REDUCES);
    let mut server = Server::new();
    server.on(|workers::Ready| ());
    coordinator.serve(&mut server);
    let identity = tcp::Identity::new(workers::CLUSTER, workers::COORDINATOR);
    let listening = tcp::TcpServer::listen("127.0.0.1:0", identity, server);
    let listening = listening.map_err(|error| format!("cannot listen on 127.0.0.1: {error}"))?;
    let (sender, done) = mpsc::channel();
    thread::spawn(move || {
        while !coordinator.done() {
            thread::sleep(Duration::from_secs(1));
        }
        let _ = sender.send(());
        // Workers may still call the coordinator.
        std::mem::forget(coordinator);
    });
    workers::keep_until(&done, settings, &listening.address().to_string())?;
    println!("done() returned true after {:.0} s", began.elapsed().as_secs_f64());
    mr_tests::check_output(workload, &*disk)?;
    let files = disk.0.join("mr-out-*");
    println!("the output equals that of a sequential run, and is in {}", files.display());
    Ok(())
}

/// The job would otherwise wait forever for a handler that has panicked.
fn exit_at_first_panic() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        print(panic);
        eprintln!("error: the coordinator has panicked");
        process::exit(FAILED.into());
    }));
}
