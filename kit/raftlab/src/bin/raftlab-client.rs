//! A client of a cluster: `raftlab-client --config cluster.toml put x 1`.

#![forbid(unsafe_code)]

use labrt::time::Duration;
use lexopt::prelude::*;
use log::LevelFilter;
use raftlab::bench::{self, Load};
use raftlab::program::{TIME_LIMIT, check_write, refuse, unexpected, within};
use raftlab::{Config, Servers, screen};
use simplelog::{ConfigBuilder, WriteLogger};
use std::io;
use std::path::PathBuf;
use std::process::exit;

const HELP: &str = include_str!("../help/client.txt");

struct Arguments {
    config: PathBuf,
    load: Load,
    limit: Duration,
    words: Vec<String>,
}

fn main() {
    let arguments = arguments().unwrap_or_else(|problem| refuse(&problem, HELP));
    if let Err(problem) = run(&arguments) {
        eprintln!("error: {problem}");
        exit(2)
    }
}

fn arguments() -> Result<Arguments, lexopt::Error> {
    let (mut config, mut limit, mut words) = (None, TIME_LIMIT, Vec::new());
    let mut load = Load { clients: 50, time: Duration::from_secs(10), value_bytes: 100 };
    let mut parser = lexopt::Parser::from_env();
    loop {
        if let Some(word) = operand(&mut parser, &words) {
            words.push(word);
            continue;
        }
        let Some(argument) = parser.next()? else { break };
        match argument {
            Long("config") => config = Some(parser.value()?.into()),
            Long("clients") => load.clients = parser.value()?.parse()?,
            Long("seconds") => load.time = Duration::from_secs(parser.value()?.parse()?),
            Long("bytes") => load.value_bytes = parser.value()?.parse()?,
            Long("timeout") => limit = Duration::from_secs(parser.value()?.parse()?),
            Value(word) => words.push(word.string()?),
            other => return Err(unexpected(other, env!("CARGO_BIN_NAME"), HELP)),
        }
    }
    let limit = if limit.is_zero() { Duration::MAX } else { limit };
    Ok(Arguments { config: config.ok_or("missing --config FILE")?, load, limit, words })
}

/// Takes the next argument if the command still needs a key or a value, such as `-5`. Long options
/// remain options, and `put -h` asks for help.
fn operand(parser: &mut lexopt::Parser, words: &[String]) -> Option<String> {
    let is_value = match (words.first()?.as_str(), words.len()) {
        ("get" | "put" | "append" | "add" | "remove", 1) => false,
        ("put" | "append", 2) => true,
        _ => return None,
    };
    let fits = |word: &str| !word.starts_with("--") && (is_value || !["-h", "-V"].contains(&word));
    parser.try_raw_args()?.next_if(|word| word.to_str().is_some_and(fits))?.into_string().ok()
}

fn run(Arguments { config, load, limit, words }: &Arguments) -> Result<(), String> {
    load.check()?;
    let config = Config::read(config)?;
    // The log shows why a server does not answer. For example, it may refuse this client.
    let format = ConfigBuilder::new().set_time_level(LevelFilter::Off).build();
    WriteLogger::init(LevelFilter::Warn, format, io::stderr())
        .expect("a logger is already installed");
    let servers = Servers::of(&config)?;
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match *words.as_slice() {
        ["get", key] => {
            let owned = key.to_owned();
            let value = answered(*limit, "", move || servers.get(&owned));
            println!("{}", value.as_deref().unwrap_or_default());
            if value.is_none() {
                eprintln!("{key:?} has no value");
            }
        }
        [command @ ("put" | "append"), key, value] => {
            check_write(key, value)?;
            let (is_put, key, value) = (command == "put", key.to_owned(), value.to_owned());
            answered(*limit, ". The write may still take effect", move || match is_put {
                true => servers.clerk().put(&key, &value),
                false => servers.clerk().append(&key, &value),
            });
        }
        [command @ ("add" | "remove"), id] => {
            config.check_changeable()?;
            let number = id.trim_start_matches('S').parse();
            let id = number.map_err(|_| format!("{id:?} is not a server's number, such as 0"))?;
            servers.change_within(config.server(id)?.id, command == "add", *limit)?;
        }
        ["status"] => {
            let statuses = answered(*limit, "", move || servers.statuses());
            screen::lines(&config, &statuses, &[]).iter().for_each(|line| println!("{line}"));
        }
        ["bench"] => {
            let (load, limit) = (*load, limit.saturating_add(load.time));
            let speed = answered(limit, "", move || bench::measure(&servers, load));
            println!("{} clients: {speed}", load.clients);
        }
        [] => refuse(&"missing command".into(), HELP),
        _ => refuse(&format!("unknown command: {}", words.join(" ")).into(), HELP),
    }
    Ok(())
}

/// Returns the result of `work`. If that takes longer than `limit`, ends the process with a message
/// that ends in `note`.
fn answered<T: Send + 'static>(
    limit: Duration,
    note: &str,
    work: impl FnOnce() -> T + Send + 'static,
) -> T {
    within(limit, work).unwrap_or_else(|| {
        let limit = limit.as_secs();
        eprintln!("error: no answer within {limit} s: a majority must be up and connected{note}");
        exit(1)
    })
}
