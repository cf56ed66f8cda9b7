//! One server of a cluster: `raftlab-server --id 0 --config cluster.toml`.

#![forbid(unsafe_code)]

use labos::signal::{SIGINT, SIGTERM};
use labrt::thread;
use labrt::time::Duration;
use labrt::world::{self, Options};
use lexopt::ValueExt;
use log::{LevelFilter, info};
use raftlab::Config;
use raftlab::command_line::{
    CommandLine,
    Setter::{Flag, WithValue},
};
use raftlab::program::{exit_on_signal, exit_with_error, log_to_stderr, prepare_system};
use std::io;
use std::path::PathBuf;
use std::process::{self, exit};

const COMMAND_LINE: CommandLine<Arguments> = CommandLine {
    program: env!("CARGO_BIN_NAME"),
    help: include_str!("../help/server.txt"),
    options: &[
        ("id", WithValue(|to, value| value.parse().map(|it| to.id = Some(it)))),
        (
            "config",
            WithValue(|to, value| {
                to.config = Some(value.into());
                Ok(())
            }),
        ),
        ("log", WithValue(|to, value| value.parse().map(|it| to.log_level = Some(it)))),
        ("data-is-lost", Flag(|to| to.data_is_lost = true)),
        ("end-with-input", Flag(|to| to.ends_with_input = true)),
    ],
};

#[derive(Default)]
struct Arguments {
    id: Option<usize>,
    config: Option<PathBuf>,
    log_level: Option<LevelFilter>,
    data_is_lost: bool,
    ends_with_input: bool,
}

fn main() {
    prepare_system();
    let Arguments { id, config, log_level, data_is_lost, ends_with_input } =
        COMMAND_LINE.parse(Arguments::default());
    let id = id.unwrap_or_else(|| COMMAND_LINE.exit_with_usage("missing --id N"));
    let config = config.unwrap_or_else(|| COMMAND_LINE.exit_with_usage("missing --config FILE"));
    log_to_stderr(log_level.unwrap_or(LevelFilter::Info), true);
    if ends_with_input {
        thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            exit(0)
        });
    }
    // Process 1, such as a server in a container, ignores both signals unless it handles them. Any
    // other process leaves Ctrl-C (SIGINT) to its parent. For example, a shell keeps its background
    // processes running.
    let signals: &[i32] = if process::id() == 1 { &[SIGTERM, SIGINT] } else { &[SIGTERM] };
    exit_on_signal(signals, |signal| {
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
        let started = started.and_then(|config| raftlab::run(&config, id, data_is_lost));
        let _listening = started.unwrap_or_else(|problem| exit_with_error(problem));
        loop {
            thread::park();
        }
    });
    let Err(failure) = ended;
    // A local cluster shows the log's last line, so no other thread may write after it.
    let _log = io::stderr().lock();
    let place = failure.place.as_ref().map(|place| format!("{place}: ")).unwrap_or_default();
    eprintln!("{failure}\nerror: {place}{}", failure.message.lines().next().unwrap_or_default());
    exit(1)
}
