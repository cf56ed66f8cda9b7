//! The program behind `make mapreduce`. It runs an application on real files: first sequentially,
//! and then with the student's coordinator. It starts itself again for each worker. They talk over
//! TCP, on this machine only.

#![forbid(unsafe_code)]

mod app;
mod disk;
mod inputs;
mod progress;
mod sequential;
mod workers;

use course::Exit;
use disk::Disk;
use inputs::Input;
use labrpc::{Server, tcp};
use mr::{App, Coordinator};
use progress::Progress;
use sequential::Lines;
use std::ffi::OsString;
use std::path::Path;
use std::process::{self, ExitCode};
// Off the record: this program runs in no world.
use std::sync::{Arc, mpsc};
// Off the record: its workers are real processes.
use std::time::{Duration, Instant};
use std::{env, panic, thread};

const REDUCES: usize = 10;

/// What the coordinator and the workers must agree on.
struct Settings {
    app: Box<dyn App>,
    /// How much longer each map task takes.
    pause: Duration,
    disk: Arc<Disk>,
}

fn main() -> ExitCode {
    let arguments: Vec<OsString> = env::args_os().skip(1).collect();
    let [role, app, pause_ms, folder, rest @ ..] = &arguments[..] else {
        eprintln!("error: start this program with `{} mapreduce`", course::MAKE);
        return Exit::Usage.code().into();
    };
    app::name_line_in_panics(&app.to_string_lossy());
    let settings = Settings {
        app: app::named(&app.to_string_lossy()),
        pause: Duration::from_millis(pause_ms.to_string_lossy().parse().unwrap_or(0)),
        disk: Arc::new(Disk(folder.into())),
    };
    if let ("worker", [address]) = (&*role.to_string_lossy(), rest) {
        return workers::work(settings, &address.to_string_lossy());
    }
    let (problem, exit) = match inputs::copy(rest, Path::new(folder)) {
        Err(problem) => (problem, Exit::Usage),
        Ok(inputs) => {
            let for_workers = [app, pause_ms, folder];
            match run(&settings, inputs, (role == "coordinator").then_some(&for_workers)) {
                Ok(()) => return ExitCode::SUCCESS,
                Err(problem) => (problem, Exit::Failed),
            }
        }
    };
    eprintln!("error: {problem}");
    exit.code().into()
}

/// Runs the job sequentially, and then on workers if there are arguments for them.
fn run(
    settings: &Settings,
    inputs: Vec<Input>,
    for_workers: Option<&[&OsString]>,
) -> Result<(), String> {
    let disk = &settings.disk;
    println!("the job's folder is {}", disk.0.display());
    let names = Vec::from_iter(inputs.iter().map(|input| input.name.clone()));
    let lines = sequential::run(&*settings.app, inputs)?;
    sequential::show(&lines);
    let outcome = for_workers.map_or(Ok(()), |arguments| {
        coordinate(names.clone(), disk.clone(), arguments)?;
        compare(&lines, &names, disk)
    });
    // This comes last, so that neither the solution nor the comparison finds the file.
    let saved = sequential::save(&lines, &disk.0);
    outcome.and(saved)
}

fn coordinate(names: Vec<String>, disk: Arc<Disk>, settings: &[&OsString]) -> Result<(), String> {
    exit_at_first_panic();
    let began = Instant::now();
    let coordinator = Coordinator::new(disk.clone(), names, REDUCES);
    let mut server = Server::new();
    server.on(|workers::Ready| ());
    coordinator.serve(&mut server);
    let identity = tcp::Identity::new(workers::CLUSTER, workers::COORDINATOR);
    let listening = tcp::TcpServer::listen("127.0.0.1:0", identity, server);
    let listening = listening.map_err(|error| format!("cannot listen on 127.0.0.1: {error}"))?;
    let (sender, done) = mpsc::channel();
    thread::spawn(move || {
        let progress = Progress::start();
        while !coordinator.done() {
            let exists = |number: &usize| disk.0.join(format!("mr-out-{number}")).exists();
            let count = (0..REDUCES).filter(exists).count();
            progress.set(format!("the workers have written {count} of {REDUCES} output files"));
            thread::sleep(Duration::from_secs(1));
        }
        let _ = sender.send(());
        // Workers may still call the coordinator.
        std::mem::forget(coordinator);
    });
    workers::keep_until(&done, settings, &listening.address().to_string())?;
    println!("done() returned true after {:.0} s", began.elapsed().as_secs_f64());
    Ok(())
}

fn compare(lines: &Lines, inputs: &[String], disk: &Disk) -> Result<(), String> {
    let progress = Progress::start();
    progress.set(format!("the comparison of {} lines is running", lines.len()));
    let advice = "If the tests pass, check whether your reduce depends on the order of its values.";
    mr_tests::check_output(lines, inputs, REDUCES, disk)
        .map_err(|difference| format!("{difference}\n{advice}"))?;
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
        process::exit(Exit::Failed.code().into());
    }));
}
