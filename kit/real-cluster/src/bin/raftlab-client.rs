//! A client of a cluster: `raftlab-client --config cluster.toml put x 1`.

#![forbid(unsafe_code)]

use labrt::time::Duration;
use lexopt::ValueExt;
use log::LevelFilter;
use raftlab::bench::{self, Load};
use raftlab::command_line::{CommandLine, Setter::WithValue};
use raftlab::program::{
    DEFAULT_TIMEOUT, exit_with_error, log_to_stderr, prepare_system, run_with_timeout,
};
use raftlab::request::{Outcome, Request, no_answer_within};
use raftlab::{ClusterClient, Config, status_screen};
use std::path::PathBuf;
use std::process::exit;

const COMMAND_LINE: CommandLine<Arguments> = CommandLine {
    program: env!("CARGO_BIN_NAME"),
    help: include_str!("../help/client.txt"),
    options: &[
        (
            "config",
            WithValue(|to, value| {
                to.config = Some(value.into());
                Ok(())
            }),
        ),
        ("clients", WithValue(|to, value| value.parse().map(|it| to.load.clients = it))),
        (
            "seconds",
            WithValue(|to, value| {
                value.parse().map(|it| to.load.duration = Duration::from_secs(it))
            }),
        ),
        ("bytes", WithValue(|to, value| value.parse().map(|it| to.load.value_bytes = it))),
        (
            "timeout",
            WithValue(|to, value| value.parse().map(|it| to.timeout = Duration::from_secs(it))),
        ),
    ],
};

/// The exit code if the outcome of a command is unknown.
const UNKNOWN: i32 = 1;

/// The exit code if a put has certainly not taken effect.
const REFUSED: i32 = 3;

struct Arguments {
    config: Option<PathBuf>,
    load: Load,
    timeout: Duration,
}

fn main() {
    prepare_system();
    let load = Load { clients: 50, duration: Duration::from_secs(10), value_bytes: 100 };
    let defaults = Arguments { config: None, load, timeout: DEFAULT_TIMEOUT };
    let (arguments, words) = COMMAND_LINE.parse_with_operands(defaults, is_key_or_value);
    run(arguments, &words).unwrap_or_else(|problem| exit_with_error(problem));
}

/// Whether the command still needs a key or a value, which may be a word such as `-5`. Long options
/// remain options, and `put -h` asks for help.
fn is_key_or_value(before: &[String], word: &str) -> bool {
    let is_needed = match (before.first().map(String::as_str), before.len()) {
        (Some("get" | "put" | "append" | "add" | "remove"), 1) => !["-h", "-V"].contains(&word),
        (Some("put" | "append"), 2) => true,
        _ => false,
    };
    is_needed && !word.starts_with("--")
}

fn run(Arguments { config, load, timeout }: Arguments, words: &[String]) -> Result<(), String> {
    let config = config.unwrap_or_else(|| COMMAND_LINE.exit_with_usage("missing --config FILE"));
    let timeout = if timeout.is_zero() { Duration::MAX } else { timeout };
    load.validate()?;
    let config = Config::read(&config)?;
    // The log shows why a server does not answer. For example, it may refuse this client.
    log_to_stderr(LevelFilter::Warn, false);
    let servers = ClusterClient::connect(&config)?;
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match *words.as_slice() {
        ["get" | "put" | "append", ..] => {
            send(Request::parse(&words, config.service())?, servers, timeout);
        }
        [command @ ("add" | "remove"), id] => {
            config.require_founders()?;
            servers.change_members_within(config.server_named(id)?, command == "add", timeout)?;
        }
        ["status"] => {
            let statuses = wait_or_exit(timeout, move || servers.statuses());
            status_screen::status_lines(&config, &statuses, &[])
                .iter()
                .for_each(|line| println!("{line}"));
        }
        ["bench"] => {
            let timeout = timeout.saturating_add(load.duration);
            let speed = wait_or_exit(timeout, move || bench::measure(&servers, load));
            println!("{} clients: {speed}", load.clients);
        }
        [] => COMMAND_LINE.exit_with_usage("missing command"),
        _ => COMMAND_LINE.exit_with_usage(format!("unknown command: {}", words.join(" "))),
    }
    Ok(())
}

/// Prints the outcome of a request. Ends the process unless that is a success.
fn send(request: Request, servers: ClusterClient, timeout: Duration) {
    let sent = request.clone();
    let Some(outcome) = run_with_timeout(timeout, move || servers.execute(&sent)) else {
        exit_with(UNKNOWN, &request.describe_silence(timeout).replace('\n', " "))
    };
    match &outcome {
        Outcome::Done => {}
        Outcome::Value { value, version } => {
            println!("{value}");
            if let Some(version) = version {
                println!("version {version}");
            }
        }
        Outcome::NoKey if !request.is_write() => {
            println!();
            eprintln!("{:?} has no value", request.key());
        }
        Outcome::NoKey | Outcome::OtherVersion => exit_with(REFUSED, &request.describe(&outcome)),
        Outcome::Maybe => exit_with(UNKNOWN, &request.describe(&outcome)),
    }
}

/// Returns the result of `work`. If that takes longer than `limit`, ends the process.
fn wait_or_exit<T: Send + 'static>(
    limit: Duration,
    work: impl FnOnce() -> T + Send + 'static,
) -> T {
    run_with_timeout(limit, work).unwrap_or_else(|| exit_with(UNKNOWN, &no_answer_within(limit)))
}

fn exit_with(code: i32, message: &str) -> ! {
    eprintln!("error: {message}");
    exit(code)
}
