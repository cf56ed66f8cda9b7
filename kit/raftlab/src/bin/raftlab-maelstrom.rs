//! A node of Maelstrom's workload lin-kv, so that Jepsen's checker can judge a Raft: `maelstrom
//! test -w lin-kv --bin target/debug/raftlab-maelstrom --node-count 3`. With `--test`, the program
//! acts as a small Maelstrom and runs its own nodes.

#![forbid(unsafe_code)]

use labrt::time::Duration;
use labrt::world::{self, Options};
use lexopt::prelude::*;
use log::LevelFilter;
use raftlab::maelstrom::{self, workbench};
use raftlab::program::{end_at, refuse, unexpected};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use simplelog::{ConfigBuilder, WriteLogger};
use std::env;
use std::fs::File;
use std::io;
use std::os::fd::AsFd;
use std::process::exit;

const HELP: &str = include_str!("../help/maelstrom.txt");

fn main() {
    let test = arguments().unwrap_or_else(|problem| refuse(&problem, HELP));
    let format = ConfigBuilder::new().set_time_format_rfc3339().build();
    WriteLogger::init(LevelFilter::Info, format, io::stderr())
        .expect("a logger is already installed");
    if test.is_some() {
        end_at(&[SIGHUP, SIGINT, SIGTERM], |signal| {
            maelstrom::end_all();
            128 + signal
        });
    }
    let seed = labrt::rand::entropy();
    let options = Options { name: "maelstrom".into(), seed, time_limit: Duration::MAX };
    // A panic of any thread ends the world.
    let ended = world::run(options, move || match test {
        None => {
            let output =
                own_output().map_err(|error| format!("cannot use standard output: {error}"))?;
            maelstrom::run(io::stdin().lock(), output)
        }
        Some(test) => {
            let outcome = workbench::run(&test).map_err(|error| error.to_string())?;
            let (all, unknown) = (outcome.history.operations.len(), outcome.unknown);
            println!("{all} operations, {unknown} of them without an answer");
            outcome.judge()?;
            println!("linearizable");
            Ok(())
        }
    });
    // After a panic, the nodes are still running.
    maelstrom::end_all();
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
fn own_output() -> io::Result<File> {
    let output = io::stdout().as_fd().try_clone_to_owned()?;
    rustix::stdio::dup2_stdout(io::stderr())?;
    Ok(File::from(output))
}

fn arguments() -> Result<Option<workbench::Test>, lexopt::Error> {
    let program = env::current_exe().map_err(|error| error.to_string())?;
    let (nodes, time) = (3, Duration::ZERO);
    let mut test = workbench::Test { program, nodes, time, rate: 100.0, each_alone: false };
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("test") => test.time = Duration::from_secs(parser.value()?.parse()?),
            Long("nodes") => test.nodes = parser.value()?.parse()?,
            Long("rate") => test.rate = parser.value()?.parse()?,
            other => return Err(unexpected(other, env!("CARGO_BIN_NAME"), HELP)),
        }
    }
    if test.nodes == 0 || test.rate <= 0.0 {
        return Err("--nodes and --rate must be more than 0".into());
    }
    Ok(Some(test).filter(|test| !test.time.is_zero()))
}
