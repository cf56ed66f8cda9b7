//! A node of Maelstrom's workload lin-kv, so that Jepsen's checker can judge a Raft: `maelstrom
//! test -w lin-kv --bin target/debug/raftlab-maelstrom --node-count 3`. With `--test`, the program
//! acts as a small Maelstrom and runs its own nodes.

#![forbid(unsafe_code)]

use labos::signal::{SIGHUP, SIGINT, SIGTERM};
use labrt::time::Duration;
use labrt::world::{self, Options};
use lexopt::ValueExt;
use log::LevelFilter;
use raftlab::command_line::{CommandLine, Setter::WithValue};
use raftlab::maelstrom::{self, workbench};
use raftlab::program::{exit_on_signal, exit_with_error, log_to_stderr, prepare_system};
use std::env;
use std::fs::File;
use std::io;
#[cfg(unix)]
use std::os::fd::AsFd;
use std::process::exit;

const COMMAND_LINE: CommandLine<workbench::TestOptions> = CommandLine {
    program: env!("CARGO_BIN_NAME"),
    help: include_str!("../help/maelstrom.txt"),
    options: &[
        (
            "test",
            WithValue(|to, value| value.parse().map(|it| to.duration = Duration::from_secs(it))),
        ),
        ("nodes", WithValue(|to, value| value.parse().map(|it| to.nodes = it))),
        ("rate", WithValue(|to, value| value.parse().map(|it| to.requests_per_second = it))),
    ],
};

fn main() {
    prepare_system();
    let test = test_to_run();
    log_to_stderr(LevelFilter::Info, true);
    if test.is_some() {
        exit_on_signal(&[SIGHUP, SIGINT, SIGTERM], |signal| {
            maelstrom::kill_all_nodes();
            128 + signal
        });
    }
    let seed = labrt::rand::entropy();
    let options = Options { name: "maelstrom".into(), seed, time_limit: Duration::MAX };
    // A panic of any thread ends the world.
    let ended = world::run(options, move || match test {
        None => {
            let output =
                reserve_stdout().map_err(|error| format!("cannot use standard output: {error}"))?;
            maelstrom::run(io::stdin().lock(), output)
        }
        Some(test) => {
            let outcome = workbench::run(&test).map_err(|error| error.to_string())?;
            let (all, unknown) = (outcome.history.operations.len(), outcome.unanswered);
            println!("{all} operations, {unknown} of them without an answer");
            outcome.require_linearizable()?;
            println!("linearizable");
            Ok(())
        }
    });
    // After a panic, the nodes are still running.
    maelstrom::kill_all_nodes();
    match ended {
        Ok(Ok(())) => {}
        Ok(Err(problem)) => {
            eprintln!("error: {problem}");
            exit(1)
        }
        Err(failure) => {
            eprintln!("{failure}");
            exit(1)
        }
    }
}

/// Reserves standard output for messages. Other output, such as that of a student's `println!`,
/// goes to standard error from now on.
#[cfg(unix)]
fn reserve_stdout() -> io::Result<File> {
    let output = io::stdout().as_fd().try_clone_to_owned()?;
    rustix::stdio::dup2_stdout(io::stderr())?;
    Ok(File::from(output))
}

#[cfg(windows)]
fn reserve_stdout() -> io::Result<File> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Returns the test that the command line asks for, or `None` if this program is a node.
fn test_to_run() -> Option<workbench::TestOptions> {
    let program = env::current_exe().unwrap_or_else(|error| exit_with_error(error));
    let (nodes, duration, requests_per_second) = (3, Duration::ZERO, 100.0);
    let test = COMMAND_LINE.parse(workbench::TestOptions {
        program,
        nodes,
        duration,
        requests_per_second,
        isolate_nodes: false,
    });
    if test.nodes == 0 || test.requests_per_second <= 0.0 {
        COMMAND_LINE.exit_with_usage("--nodes and --rate must be more than 0");
    }
    (!test.duration.is_zero()).then_some(test)
}
