//! The prompt of `make cluster`, at which a user sends requests and causes faults.

use crate::command_line::parse_duration;
use crate::local_cluster::LocalCluster;
use crate::program::run_with_timeout;
use crate::request::{self, Request};
use crate::status_screen::{PinnedLines, status_lines};
use crate::{ClusterClient, Config, chaos};
use labrt::sync::Mutex;
use labrt::thread;
use labrt::time::Duration;
use std::io::{self, BufRead, Write};
use std::sync::Arc;

const FAULTS_HELP: &str = "\
kill N      kills server N (SIGKILL), as in a crash; start N starts it again
stop N      pauses server N (SIGSTOP), as if it hangs; go N resumes it
cut N       disconnects server N from all others; join N reconnects it
            N may be all, and after kill, stop or cut also leader
chaos 1m    injects all these faults at random, and checks what clients see
status, help, quit";

/// Only a cluster with spare servers lists this command.
const MEMBERSHIP_HELP: &str =
    "add N       makes server N a member; remove N removes it from the members\n";

/// The interval at which the lines at the top are updated.
const REFRESH_INTERVAL: Duration = Duration::from_millis(500);

/// The time limit for a typed request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);

struct Prompt {
    cluster: Mutex<LocalCluster>,
    config: Config,
    clients: ClusterClient,
}

/// Executes the typed commands until the end of the input, and then kills the servers.
pub fn run(cluster: LocalCluster) {
    let config = cluster.config.clone();
    let clients = cluster.clients.clone();
    let pinned = PinnedLines::open(config.servers.len()).map(Arc::new);
    let prompt = Arc::new(Prompt { cluster: Mutex::new(cluster), config, clients });
    if let Some(pinned) = &pinned {
        let pinned = Arc::downgrade(pinned);
        let prompt = prompt.clone();
        thread::spawn(move || {
            loop {
                let lines = prompt.status();
                let Some(pinned) = pinned.upgrade() else { return };
                pinned.show(&lines);
                drop(pinned);
                thread::sleep(REFRESH_INTERVAL);
            }
        });
    }
    println!("{}", prompt.help());
    while let Some(line) = read_line() {
        let words: Vec<&str> = line.split_whitespace().collect();
        if matches!(words[..], ["quit" | "exit"]) {
            break;
        }
        if let Err(problem) = prompt.execute(&words) {
            println!("{problem}");
        }
    }
    prompt.cluster.lock().kill_all();
}

fn read_line() -> Option<String> {
    print!("> ");
    let _ = io::stdout().flush();
    let line = io::stdin().lock().lines().next().and_then(Result::ok);
    if line.is_none() {
        println!();
    }
    line
}

impl Prompt {
    fn help(&self) -> String {
        let members = self.config.founders.map_or("", |_| MEMBERSHIP_HELP);
        format!("{}\n{members}{FAULTS_HELP}", request::usage(self.clients.service()))
    }

    fn status(&self) -> Vec<String> {
        let statuses = self.clients.statuses();
        // While faults are injected, the servers' processes come and go.
        let states = self.cluster.try_lock().map(|mut cluster| {
            (0..statuses.len()).map(|place| cluster.state(place)).collect::<Vec<_>>()
        });
        status_lines(&self.config, &statuses, &states.unwrap_or_default())
    }

    fn execute(&self, words: &[&str]) -> Result<(), String> {
        match *words {
            [] => {}
            ["help"] => println!("{}", self.help()),
            ["status"] => println!("{}", self.status().join("\n")),
            ["get" | "put" | "append", ..] => println!("{}", self.send(words)?),
            [repair @ ("start" | "go" | "join"), "leader"] => {
                return Err(format!("the leader may have changed: type a number, or {repair} all"));
            }
            [fault @ ("kill" | "start" | "stop" | "go" | "cut" | "join"), name] => {
                for id in self.servers_named(name)? {
                    if let Err(problem) = self.change_server(fault, id) {
                        println!("{problem}");
                    }
                }
            }
            [change @ ("add" | "remove"), name] => {
                self.config.require_founders()?;
                self.clients.change_members(self.config.server_named(name)?, change == "add")?;
                println!("done");
            }
            ["chaos", time] => {
                let time = parse_duration(time)?;
                // A fault that was typed earlier must not count against the service.
                for id in self.servers_named("all")? {
                    for repair in ["go", "start", "join"] {
                        self.change_server(repair, id)?;
                    }
                }
                chaos::run(&mut self.cluster.lock(), time);
            }
            _ => return Err(format!("unknown command: {}\n{}", words.join(" "), self.help())),
        }
        Ok(())
    }

    /// Stops waiting if no majority answers, but the clerk goes on trying.
    fn send(&self, words: &[&str]) -> Result<String, String> {
        let request = Request::parse(words, self.clients.service())?;
        let clients = self.clients.clone();
        let sent = request.clone();
        if let Some(outcome) = run_with_timeout(REQUEST_TIMEOUT, move || clients.execute(&sent)) {
            return Ok(request.describe(&outcome));
        }
        let mut lines = vec![request.describe_silence(REQUEST_TIMEOUT)];
        lines.extend(self.cluster.lock().unexpected_exit());
        Err(lines.join("\n"))
    }

    fn servers_named(&self, name: &str) -> Result<Vec<usize>, String> {
        match name {
            "all" => Ok((0..self.config.servers.len()).collect()),
            "leader" => Ok(vec![self.clients.leader().ok_or("no server says that it leads")?.0]),
            _ => Ok(vec![self.config.server_named(name)?]),
        }
    }

    fn change_server(&self, fault: &str, id: usize) -> Result<(), String> {
        match fault {
            "kill" => self.cluster.lock().kill(id),
            "start" => self.cluster.lock().start_and_wait(id)?,
            "stop" | "go" => self.cluster.lock().set_stopped(id, fault == "stop"),
            _ => {
                if !self.clients.set_disconnected(id, fault == "cut") {
                    return Err(format!("S{id} does not answer: is it running?"));
                }
            }
        }
        Ok(())
    }
}
