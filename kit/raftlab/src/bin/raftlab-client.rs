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
        ["get", key] => {
            let owned = key.to_owned();
            let value = wait_or_exit(timeout, "", move || servers.get(&owned));
            println!("{}", value.as_deref().unwrap_or_default());
            if value.is_none() {
                eprintln!("{key:?} has no value");
            }
        }
        [command @ ("put" | "append"), key, value] => {
            let write = servers.prepare_write(command == "append", key, value)?;
            wait_or_exit(timeout, ". The write may still take effect", write);
        }
        [command @ ("add" | "remove"), id] => {
            config.require_founders()?;
            servers.change_members_within(config.server_named(id)?, command == "add", timeout)?;
        }
        ["status"] => {
            let statuses = wait_or_exit(timeout, "", move || servers.statuses());
            status_screen::status_lines(&config, &statuses, &[])
                .iter()
                .for_each(|line| println!("{line}"));
        }
        ["bench"] => {
            let timeout = timeout.saturating_add(load.duration);
            let speed = wait_or_exit(timeout, "", move || bench::measure(&servers, load));
            println!("{} clients: {speed}", load.clients);
        }
        [] => COMMAND_LINE.exit_with_usage("missing command"),
        _ => COMMAND_LINE.exit_with_usage(format!("unknown command: {}", words.join(" "))),
    }
    Ok(())
}

/// Returns the result of `work`. If that takes longer than `limit`, ends the process with a message
/// that ends in `note`.
fn wait_or_exit<T: Send + 'static>(
    limit: Duration,
    note: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> T {
    run_with_timeout(limit, work).unwrap_or_else(|| {
        let limit = limit.as_secs();
        eprintln!("error: no answer within {limit} s: a majority must be up and connected{note}");
        exit(1)
    })
}
