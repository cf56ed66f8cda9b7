//! Starts a cluster on this machine to play with (`make cluster`), or injects faults into a cluster
//! and checks what its clients observed (`make chaos`).

#![forbid(unsafe_code)]

use labrt::channel::{Receiver, bounded};
use labrt::rand::entropy;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use lexopt::prelude::*;
use raftlab::local::Local;
use raftlab::program::{check_write, end_at, refuse, unexpected};
use raftlab::screen::{self, Pinned};
use raftlab::{Config, Servers, bench, chaos};
use rustix::process::{Signal, kill_current_process_group};
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
use std::fs;
use std::io::{self, BufRead, IsTerminal, Write};
use std::path::PathBuf;
use std::process::exit;
use std::sync::Arc;

const HELP: &str = include_str!("../help/cluster.txt");

const COMMANDS: &str = "\
put KEY VALUE, append KEY VALUE, get KEY
kill N      kills server N (SIGKILL), as in a crash; start N starts it again
stop N      pauses server N (SIGSTOP), as if it hangs; go N resumes it
cut N       disconnects server N from all others; join N reconnects it
chaos 1m    injects all these faults at random, and checks what clients see
status, help, quit";

/// Only a cluster with spare servers lists this command.
const ADD: &str = "add N       makes server N a member; remove N removes it from the members\n";

/// The interval at which the lines at the top are updated.
const REFRESH: Duration = Duration::from_millis(500);

/// The time limit for a typed operation.
const ANSWERED_WITHIN: Duration = Duration::from_secs(5);

struct Arguments {
    chaos: Option<Duration>,
    servers: usize,
    spare: usize,
    data: PathBuf,
    fresh: bool,
    bench: bool,
}

fn main() {
    let arguments = arguments().unwrap_or_else(|problem| refuse(&problem, HELP));
    // The servers end with this program, because their standard input closes.
    end_at(&[SIGHUP, SIGINT, SIGTERM], |signal| {
        if io::stdout().is_terminal() {
            Pinned::release();
        }
        // Resume stopped servers, so that they notice the end of their input.
        let _ = kill_current_process_group(Signal::CONT);
        128 + signal
    });
    match run(&arguments) {
        Ok(true) => {}
        Ok(false) => exit(1),
        Err(problem) => {
            eprintln!("error: {problem}");
            exit(2)
        }
    }
}

fn arguments() -> Result<Arguments, lexopt::Error> {
    let data = PathBuf::from("target/cluster");
    let mut arguments =
        Arguments { chaos: None, servers: 3, spare: 0, data, fresh: false, bench: false };
    let mut parser = lexopt::Parser::from_env();
    while let Some(argument) = parser.next()? {
        match argument {
            Long("chaos") => {
                arguments.chaos = Some(parser.value()?.parse_with(length)?);
            }
            Long("servers") => arguments.servers = parser.value()?.parse()?,
            Long("spare") => arguments.spare = parser.value()?.parse()?,
            Long("data") => arguments.data = parser.value()?.into(),
            Long("fresh") => arguments.fresh = true,
            Long("bench") => arguments.bench = true,
            other => return Err(unexpected(other, env!("CARGO_BIN_NAME"), HELP)),
        }
    }
    match arguments.servers {
        1..=9 if arguments.spare <= 9 - arguments.servers => Ok(arguments),
        1..=9 => Err(format!("--spare is {}: at most 9 servers in all", arguments.spare).into()),
        count => Err(format!("--servers is {count}: it must be from 1 to 9").into()),
    }
}

/// Parses a duration such as `90`, `90s`, `10m` or `1h`.
fn length(text: &str) -> Result<Duration, String> {
    let digits = text.trim_end_matches(|unit: char| unit.is_ascii_alphabetic());
    let seconds = match &text[digits.len()..] {
        "" | "s" => 1,
        "m" => 60,
        "h" => 3600,
        _ => 0,
    };
    let count = digits.parse().ok().and_then(|count: u64| count.checked_mul(seconds));
    count
        .filter(|seconds| *seconds > 0)
        .map(Duration::from_secs)
        .ok_or_else(|| format!("{text:?} is not a duration: write 90s, 10m or 1h"))
}

/// Runs the program. Returns `false` if the clients observed a violation or another problem.
fn run(arguments: &Arguments) -> Result<bool, String> {
    let Arguments { data, servers, spare, .. } = arguments;
    if arguments.fresh && data.join("cluster.toml").exists() {
        fs::remove_dir_all(data)
            .map_err(|error| format!("cannot remove {}: {error}", data.display()))?;
    }
    if arguments.bench {
        // The measurement deletes its directory, so it gets one that nothing else uses.
        let own = data.join(format!("bench-{:016x}", entropy()));
        let measured = bench::run(&own, *servers);
        if measured.is_ok() {
            // After a failure, the message may name a log in this directory.
            let _ = fs::remove_dir_all(own);
        }
        return measured.map(|()| true);
    }
    let founders = if *spare > 0 { format!("founders = {servers}\n") } else { String::new() };
    let mut cluster = Local::open(data, servers + spare, &founders)?;
    if *spare > 0 && cluster.config.servers.len() != servers + spare {
        let data = data.display();
        return Err(format!("{data} has another cluster: --fresh (FRESH=1) starts a new one"));
    }
    let clients = cluster.start_all()?;
    match arguments.chaos {
        Some(time) => Ok(chaos::run(&mut cluster, time)),
        None => {
            play(cluster, &clients);
            Ok(true)
        }
    }
}

/// Executes the typed commands until the end of the input.
fn play(cluster: Local, clients: &Servers) {
    let config = cluster.config.clone();
    let cluster = Arc::new(Mutex::new(cluster));
    let pinned = Pinned::open(config.servers.len()).map(Arc::new);
    let lines = {
        let (cluster, clients, config) = (cluster.clone(), clients.clone(), config.clone());
        move || {
            let statuses = clients.statuses();
            // While faults are injected, the servers' processes come and go.
            let states = cluster.try_lock().map(|mut cluster| {
                (0..config.servers.len()).map(|place| cluster.state(place)).collect::<Vec<_>>()
            });
            screen::lines(&config, &statuses, &states.unwrap_or_default())
        }
    };
    if let Some(pinned) = &pinned {
        let (pinned, lines) = (Arc::downgrade(pinned), lines.clone());
        thread::spawn(move || {
            while let Some(pinned) = pinned.upgrade() {
                pinned.show(&lines());
                drop(pinned);
                thread::sleep(REFRESH);
            }
        });
    }
    let add = config.founders.map_or("", |_| ADD);
    println!("{add}{COMMANDS}");
    let mut input = io::stdin().lock().lines();
    loop {
        print!("> ");
        let _ = io::stdout().flush();
        let Some(Ok(line)) = input.next() else {
            println!();
            break;
        };
        let words: Vec<&str> = line.split_whitespace().collect();
        match words.as_slice() {
            [] => {}
            ["quit" | "exit"] => break,
            ["help"] => println!("{add}{COMMANDS}"),
            ["status"] => lines().iter().for_each(|line| println!("{line}")),
            words => {
                if let Err(problem) = perform(&cluster, &config, clients, words) {
                    println!("{problem}");
                }
            }
        }
    }
}

fn perform(
    cluster: &Mutex<Local>,
    config: &Config,
    clients: &Servers,
    words: &[&str],
) -> Result<(), String> {
    let server = |id: &str| {
        let id = id.trim_start_matches('S').parse();
        let id = id.map_err(|_| "give the server's number, such as 0".to_owned())?;
        config.server(id).map(|server| server.id)
    };
    if let ["put" | "append", key, value] = words {
        check_write(key, value)?;
    }
    match words {
        ["put" | "append" | "get", ..] => println!("{}", answered(clients, words)?),
        ["kill", id] => cluster.lock().kill(server(id)?),
        ["start", id] => {
            let id = server(id)?;
            cluster.lock().start(id).map_err(|error| error.to_string())?;
        }
        ["stop", id] => cluster.lock().stop(server(id)?, true),
        ["go", id] => cluster.lock().stop(server(id)?, false),
        ["cut", id] => told(clients.cut(server(id)?, true))?,
        ["join", id] => told(clients.cut(server(id)?, false))?,
        ["add" | "remove", id] => {
            config.check_changeable()?;
            clients.change(server(id)?, words[0] == "add")?;
            println!("done");
        }
        ["chaos", time] => {
            chaos::run(&mut cluster.lock(), length(time)?);
        }
        _ => return Err(format!("unknown command: {}\n{COMMANDS}", words.join(" "))),
    }
    Ok(())
}

/// Reads or writes a key.
fn answered(clients: &Servers, words: &[&str]) -> Result<String, String> {
    let (sender, answer) = bounded(1);
    let words: Vec<String> = words.iter().map(|word| (*word).to_owned()).collect();
    let clients = clients.clone();
    let operate = move || {
        let mut clerk = clients.clerk();
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let mut answer = "done".to_owned();
        match words.as_slice() {
            ["get", key] => {
                answer = clients.get(key).unwrap_or_else(|| format!("({key} has no value)"));
            }
            ["put", key, value] => clerk.put(key, value),
            ["append", key, value] => clerk.append(key, value),
            _ => answer = COMMANDS.to_owned(),
        }
        let _ = sender.send(answer);
    };
    thread::spawn(operate);
    wait(&answer, ANSWERED_WITHIN)
}

/// Waits for an answer. Stops waiting if no majority answers, but the operation may still take
/// effect.
fn wait<T>(answer: &Receiver<T>, limit: Duration) -> Result<T, String> {
    answer.recv_timeout(limit).map_err(|_| {
        let limit = limit.as_secs();
        format!(
            "no answer within {limit} s: a majority must be up and connected. The operation may \
             still take effect later"
        )
    })
}

fn told(has_heard: bool) -> Result<(), String> {
    has_heard.then_some(()).ok_or_else(|| "the server does not answer: is it running?".to_owned())
}
