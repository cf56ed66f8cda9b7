//! One server of a cluster: `raftlab-server --id 0 --config cluster.toml`.

#![forbid(unsafe_code)]

use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, Options};
use lexopt::prelude::*;
use log::{LevelFilter, info};
use raftlab::Config;
use raftlab::program::{end_at, refuse, unexpected};
use signal_hook::consts::{SIGINT, SIGTERM};
use simplelog::{ConfigBuilder, WriteLogger};
use std::io;
use std::path::PathBuf;
use std::process::{self, exit};

const HELP: &str = include_str!("../help/server.txt");

struct Arguments {
    id: usize,
    config: PathBuf,
    log: LevelFilter,
    after_loss: bool,
}

fn main() {
    let Arguments { id, config, log, after_loss } =
        arguments().unwrap_or_else(|problem| refuse(&problem, HELP));
    // The log goes to standard error line by line, for programs that collect logs.
    let format = ConfigBuilder::new().set_time_format_rfc3339().build();
    WriteLogger::init(log, format, io::stderr()).expect("a logger is already installed");
    // Process 1, such as a server in a container, ignores both signals unless it handles them. Any
    // other process leaves Ctrl-C (SIGINT) to its parent. For example, a shell keeps its background
    // processes running.
    let signals: &[i32] = if process::id() == 1 { &[SIGTERM, SIGINT] } else { &[SIGTERM] };
    end_at(signals, |signal| {
        // Saved data is on the disk before any message mentions it, so there is nothing left to do.
        info!("exiting: received signal {signal}");
        0
    });
    let seed = labrt::rand::entropy();
    // A panic of any thread ends the server, because a server with missing threads is worse than
    // none.
    let options = Options { name: format!("server {id}"), seed, time_limit: Duration::MAX };
    let ended = world::run(options, move || {
        let started = Config::read(&config);
        let started = started.and_then(|config| raftlab::run(&config, id, after_loss));
        let _listening = started.unwrap_or_else(|problem| {
            eprintln!("error: {problem}");
            exit(2)
        });
        loop {
            thread::park();
        }
    });
    let Err(failure) = ended;
    eprintln!("{failure}");
    exit(1)
}

fn arguments() -> Result<Arguments, lexopt::Error> {
    let (mut id, mut config, mut log, mut after_loss) = (None, None, LevelFilter::Info, false);
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("id") => id = Some(parser.value()?.parse()?),
            Long("config") => config = Some(parser.value()?.into()),
            Long("end-with-input") => {
                thread::spawn(|| {
                    let _ = io::copy(&mut io::stdin(), &mut io::sink());
                    exit(0)
                });
            }
            Long("data-is-lost") => after_loss = true,
            Long("log") => log = parser.value()?.parse()?,
            other => return Err(unexpected(other, env!("CARGO_BIN_NAME"), HELP)),
        }
    }
    let id = id.ok_or("missing --id N")?;
    let config = config.ok_or("missing --config FILE")?;
    Ok(Arguments { id, config, log, after_loss })
}
