//! Starts a cluster on this machine to play with (`make cluster`), or injects faults into a cluster
//! and checks what its clients observed (`make chaos`).

#![forbid(unsafe_code)]

use labos::signal::{SIGHUP, SIGINT, SIGTERM};
use labrt::rand::entropy;
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use lexopt::ValueExt;
use raftlab::command_line::{
    CommandLine,
    Setter::{Flag, WithValue},
};
use raftlab::local_cluster::LocalCluster;
use raftlab::program::{exit_on_signal, exit_with_error, prepare_system, run_with_timeout};
use raftlab::status_screen::{self, PinnedLines};
use raftlab::{ClusterClient, Config, bench, chaos};
#[cfg(unix)]
use rustix::process::{Signal, kill_current_process_group};
use std::fs;
use std::io::{self, BufRead, IsTerminal, Write};
use std::path::PathBuf;
use std::process::exit;
use std::sync::Arc;

const COMMAND_LINE: CommandLine<Arguments> = CommandLine {
    program: env!("CARGO_BIN_NAME"),
    help: include_str!("../help/cluster.txt"),
    options: &[
        (
            "chaos",
            WithValue(|to, value| value.parse_with(parse_duration).map(|it| to.chaos = Some(it))),
        ),
        ("servers", WithValue(|to, value| value.parse().map(|it| to.servers = it))),
        ("spare", WithValue(|to, value| value.parse().map(|it| to.spare = it))),
        (
            "data",
            WithValue(|to, value| {
                to.data = value.into();
                Ok(())
            }),
        ),
        ("fresh", Flag(|to| to.fresh = true)),
        ("bench", Flag(|to| to.bench = true)),
    ],
};

const PROMPT_HELP: &str = "\
put KEY VALUE, append KEY VALUE, get KEY
kill N      kills server N (SIGKILL), as in a crash; start N starts it again
stop N      pauses server N (SIGSTOP), as if it hangs; go N resumes it
cut N       disconnects server N from all others; join N reconnects it
chaos 1m    injects all these faults at random, and checks what clients see
status, help, quit";

/// Only a cluster with spare servers lists this command.
const MEMBERSHIP_HELP: &str =
    "add N       makes server N a member; remove N removes it from the members\n";

/// The interval at which the lines at the top are updated.
const REFRESH_INTERVAL: Duration = Duration::from_millis(500);

/// The time limit for a typed operation.
const OPERATION_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Default)]
struct Arguments {
    chaos: Option<Duration>,
    servers: usize,
    spare: usize,
    data: PathBuf,
    fresh: bool,
    bench: bool,
}

fn main() {
    prepare_system();
    let arguments =
        parse_arguments().unwrap_or_else(|problem| COMMAND_LINE.exit_with_usage(problem));
    // The servers end with this program, because their standard input closes.
    exit_on_signal(&[SIGHUP, SIGINT, SIGTERM], |signal| {
        if io::stdout().is_terminal() {
            PinnedLines::release();
        }
        // Resume stopped servers, so that they notice the end of their input.
        #[cfg(unix)]
        let _ = kill_current_process_group(Signal::CONT);
        128 + signal
    });
    if !run(&arguments).unwrap_or_else(|problem| exit_with_error(problem)) {
        exit(1)
    }
}

fn parse_arguments() -> Result<Arguments, String> {
    let data = PathBuf::from("target/cluster");
    let arguments = COMMAND_LINE.parse(Arguments { servers: 3, data, ..Arguments::default() });
    match arguments.servers {
        1..=9 if arguments.spare <= 9 - arguments.servers => Ok(arguments),
        1..=9 => Err(format!("--spare is {}: at most 9 servers in all", arguments.spare)),
        count => Err(format!("--servers is {count}: it must be from 1 to 9")),
    }
}

/// Parses a duration such as `90`, `90s`, `10m` or `1h`.
fn parse_duration(text: &str) -> Result<Duration, String> {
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
    if arguments.fresh {
        LocalCluster::delete(data)
            .map_err(|error| format!("cannot delete the cluster in {}: {error}", data.display()))?;
        let file = LocalCluster::config_file(data);
        if file.exists() {
            let file = file.display();
            eprintln!("NOTICE: {file} was written or edited by hand, so the new cluster uses it");
        }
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
    let mut cluster = LocalCluster::open(data, servers + spare, &founders)?;
    if *spare > 0 && cluster.config.servers.len() != servers + spare {
        let advice = if arguments.fresh {
            "edit or delete its cluster.toml"
        } else {
            "--fresh (FRESH=1) starts a new one"
        };
        return Err(format!("{} has another cluster: {advice}", data.display()));
    }
    let clients = cluster.start_all()?;
    match arguments.chaos {
        Some(time) => Ok(chaos::run(&mut cluster, time)),
        None => {
            run_prompt(cluster, &clients);
            Ok(true)
        }
    }
}

/// Executes the typed commands until the end of the input.
fn run_prompt(cluster: LocalCluster, clients: &ClusterClient) {
    let config = cluster.config.clone();
    let cluster = Arc::new(Mutex::new(cluster));
    let pinned = PinnedLines::open(config.servers.len()).map(Arc::new);
    let lines = {
        let (cluster, clients, config) = (cluster.clone(), clients.clone(), config.clone());
        move || {
            let statuses = clients.statuses();
            // While faults are injected, the servers' processes come and go.
            let states = cluster.try_lock().map(|mut cluster| {
                (0..config.servers.len()).map(|place| cluster.state(place)).collect::<Vec<_>>()
            });
            status_screen::status_lines(&config, &statuses, &states.unwrap_or_default())
        }
    };
    if let Some(pinned) = &pinned {
        let (pinned, lines) = (Arc::downgrade(pinned), lines.clone());
        thread::spawn(move || {
            while let Some(pinned) = pinned.upgrade() {
                pinned.show(&lines());
                drop(pinned);
                thread::sleep(REFRESH_INTERVAL);
            }
        });
    }
    let add = config.founders.map_or("", |_| MEMBERSHIP_HELP);
    println!("{add}{PROMPT_HELP}");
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
            ["help"] => println!("{add}{PROMPT_HELP}"),
            ["status"] => lines().iter().for_each(|line| println!("{line}")),
            words => {
                if let Err(problem) = run_prompt_command(&cluster, &config, clients, words) {
                    println!("{problem}");
                }
            }
        }
    }
}

fn run_prompt_command(
    cluster: &Mutex<LocalCluster>,
    config: &Config,
    clients: &ClusterClient,
    words: &[&str],
) -> Result<(), String> {
    let server = |name: &str| config.server_named(name);
    match *words {
        ["get", key] => {
            let (clients, owned) = (clients.clone(), key.to_owned());
            let value = wait_for_answer(move || clients.get(&owned))?;
            println!("{}", value.unwrap_or_else(|| format!("({key} has no value)")));
        }
        [command @ ("put" | "append"), key, value] => {
            wait_for_answer(clients.prepare_write(command == "append", key, value)?)?;
            println!("done");
        }
        ["kill", id] => cluster.lock().kill(server(id)?),
        ["start", id] => {
            let id = server(id)?;
            cluster.lock().start(id).map_err(|error| error.to_string())?;
        }
        ["stop", id] => cluster.lock().set_stopped(server(id)?, true),
        ["go", id] => cluster.lock().set_stopped(server(id)?, false),
        ["cut", id] => require_answer(clients.set_disconnected(server(id)?, true))?,
        ["join", id] => require_answer(clients.set_disconnected(server(id)?, false))?,
        ["add" | "remove", id] => {
            config.require_founders()?;
            clients.change_members(server(id)?, words[0] == "add")?;
            println!("done");
        }
        ["chaos", time] => {
            chaos::run(&mut cluster.lock(), parse_duration(time)?);
        }
        _ => return Err(format!("unknown command: {}\n{PROMPT_HELP}", words.join(" "))),
    }
    Ok(())
}

/// Stops waiting if no majority answers, but the operation may still take effect.
fn wait_for_answer<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, String> {
    run_with_timeout(OPERATION_TIMEOUT, work).ok_or_else(|| {
        let limit = OPERATION_TIMEOUT.as_secs();
        format!(
            "no answer within {limit} s: a majority must be up and connected. The operation may \
             still take effect later"
        )
    })
}

fn require_answer(has_heard: bool) -> Result<(), String> {
    has_heard.then_some(()).ok_or_else(|| "the server does not answer: is it running?".to_owned())
}
