//! Starts a cluster on this machine to play with (`make cluster`), or injects faults into a cluster
//! and checks what its clients observed (`make chaos`).

#![forbid(unsafe_code)]

use labos::files::rescue_folder;
use labos::signal::{SIGHUP, SIGINT, SIGTERM};
use labrt::rand::entropy;
use labrt::time::Duration;
use lexopt::ValueExt;
use raftlab::command_line::{
    CommandLine,
    Setter::{Flag, WithValue},
    parse_duration,
};
use raftlab::local_cluster::{LocalCluster, setting_for};
use raftlab::program::{exit_on_signal, exit_with_error, prepare_system};
use raftlab::service::{self, Service};
use raftlab::status_screen::PinnedLines;
use raftlab::{Config, bench, chaos, prompt};
#[cfg(unix)]
use rustix::process::{Signal, kill_current_process_group};
use std::fs;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::exit;

const DEFAULT_DATA: &str = "cluster-data";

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
        (
            "service",
            WithValue(|to, value| {
                to.service = Some(value.parse_with(service::named)?);
                Ok(())
            }),
        ),
        ("fresh", Flag(|to| to.fresh = true)),
        ("bench", Flag(|to| to.bench = true)),
    ],
};

#[derive(Default)]
struct Arguments {
    chaos: Option<Duration>,
    servers: usize,
    spare: usize,
    data: PathBuf,
    service: Option<&'static dyn Service>,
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
    let data = PathBuf::from(DEFAULT_DATA);
    let arguments = COMMAND_LINE.parse(Arguments { servers: 3, data, ..Arguments::default() });
    match arguments.servers {
        1..=9 if arguments.spare <= 9 - arguments.servers => Ok(arguments),
        1..=9 => Err(format!("--spare is {}: at most 9 servers in all", arguments.spare)),
        count => Err(format!("--servers is {count}: it must be from 1 to 9")),
    }
}

/// Runs the program. Returns `false` if the clients observed a violation or another problem.
fn run(arguments: &Arguments) -> Result<bool, String> {
    let Arguments { data, servers, spare, .. } = arguments;
    if data == Path::new(DEFAULT_DATA) {
        rescue_folder("target/cluster".as_ref(), data).map_err(|error| error.to_string())?;
    }
    let service = arguments.service.unwrap_or(service::ALL[0]);
    if arguments.service.is_some() {
        refuse_other_service(data, service)?;
    }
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
        let measured = bench::run(&own, *servers, service);
        if measured.is_ok() {
            // After a failure, the message may name a log in this directory.
            let _ = fs::remove_dir_all(own);
        }
        return measured.map(|()| true);
    }
    let founders = if *spare > 0 { format!("founders = {servers}\n") } else { String::new() };
    let settings = setting_for(service) + &founders;
    let mut cluster = LocalCluster::open(data, servers + spare, &settings)?;
    if *spare > 0 && cluster.config.servers.len() != servers + spare {
        let advice = if arguments.fresh {
            "edit or delete its cluster.toml"
        } else {
            "--fresh (FRESH=1) starts a new one"
        };
        return Err(format!("{} has another cluster: {advice}", data.display()));
    }
    cluster.start_all()?;
    match arguments.chaos {
        Some(time) => Ok(chaos::run(&mut cluster, time)),
        None => {
            prompt::run(cluster);
            Ok(true)
        }
    }
}

/// Checks that the directory has no cluster of another service. A file that cannot be read is
/// reported when the cluster is opened.
fn refuse_other_service(data: &Path, service: &dyn Service) -> Result<(), String> {
    let found =
        Config::read(&LocalCluster::config_file(data)).map_or(service, |config| config.service());
    if found.name() == service.name() {
        return Ok(());
    }
    Err(format!(
        "{} has a cluster of {}, the service of another edition: use that edition, or another \
         directory for {}",
        data.display(),
        found.name(),
        service.name()
    ))
}
