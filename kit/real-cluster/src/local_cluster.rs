//! A cluster on this machine. Its servers are processes that can be killed, stopped and
//! disconnected.

use crate::client::ClusterClient;
use crate::config::Config;
use crate::service::{self, Service};
use labrt::thread;
use labrt::time::{Duration, Instant};
#[cfg(unix)]
use rustix::process::{Pid, Signal, kill_process};
use std::env;
use std::fmt::Write;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::net::{Shutdown, SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

/// The time limit for a new cluster to elect a leader.
pub(crate) const ELECTION_WAIT: Duration = Duration::from_secs(20);

/// The name of the file that describes the cluster.
const CONFIG_FILE: &str = "cluster.toml";

/// The start of the first line of a cluster's file, in all releases.
const CONFIG_HEADING: &str = "# A cluster on this machine. All its servers and clients read this";

/// A cluster whose servers are child processes of this process, and end with it.
pub struct LocalCluster {
    /// The directory of the cluster's file and its data.
    directory: PathBuf,
    pub config: Config,
    /// Connections to the servers, for clients.
    pub clients: ClusterClient,
    servers: Vec<ServerProcess>,
}

#[derive(Default)]
struct ServerProcess {
    child: Option<Child>,
    is_stopped: bool,
}

/// The state of a server's process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcessState {
    Running,
    /// The process is stopped (SIGSTOP). It cannot notice this.
    Stopped,
    /// There is no process.
    Down,
}

impl LocalCluster {
    /// Opens the cluster in this directory. If there is none, creates one with `servers` servers
    /// and adds `settings` to its file, such as `sync = false`. The servers are down.
    ///
    /// # Errors
    /// If the directory cannot be used.
    pub fn open(directory: &Path, servers: usize, settings: &str) -> Result<LocalCluster, String> {
        let file = directory.join(CONFIG_FILE);
        if !file.exists() {
            let written = write_config(&file, servers, settings);
            written.map_err(|error| format!("cannot write {}: {error}", file.display()))?;
        }
        let config = Config::read(&file)?;
        let servers = config.servers.iter().map(|_| ServerProcess::default()).collect();
        let clients = ClusterClient::connect(&config)?;
        Ok(LocalCluster { directory: directory.to_owned(), config, clients, servers })
    }

    /// Deletes the cluster in this directory, if there is one: its servers' logs and data, and its
    /// file unless somebody has written or edited that. Other files stay.
    ///
    /// # Errors
    /// If a file cannot be deleted, or if the cluster's file is invalid or names other data.
    pub fn delete(directory: &Path) -> io::Result<()> {
        let file = directory.join(CONFIG_FILE);
        let data = directory.join("data");
        if !file.exists() {
            return Ok(());
        }
        let is_ours = is_generated(&String::from_utf8_lossy(&fs::read(&file)?));
        if !is_ours {
            let config = Config::read(&file).map_err(io::Error::other)?;
            if config.data != data {
                let data = config.data.display();
                let problem = format!("its {CONFIG_FILE} keeps the data in {data}");
                return Err(io::Error::other(format!("{problem}: delete that data yourself")));
            }
        }
        server_files(directory, ".log")?.into_iter().try_for_each(fs::remove_file)?;
        if data.exists() {
            server_files(&data, "")?.into_iter().try_for_each(fs::remove_dir_all)?;
        }
        // This file goes last, so that a second attempt still finds the cluster.
        if is_ours { fs::remove_file(file) } else { Ok(()) }
    }

    /// Returns the path of the cluster's file in a directory.
    pub fn config_file(directory: &Path) -> PathBuf {
        directory.join(CONFIG_FILE)
    }

    /// Returns the state of a server's process.
    pub fn state(&mut self, place: usize) -> ProcessState {
        let ServerProcess { child, is_stopped } = &mut self.servers[place];
        match child.as_mut().map(Child::try_wait) {
            Some(Ok(None)) if *is_stopped => ProcessState::Stopped,
            Some(Ok(None)) => ProcessState::Running,
            _ => ProcessState::Down,
        }
    }

    /// Returns a message if a server has ended without having been killed.
    pub fn unexpected_exit(&mut self) -> Option<String> {
        let has_ended = |server: &mut ServerProcess| {
            server.child.as_mut().is_some_and(|child| !matches!(child.try_wait(), Ok(None)))
        };
        let place = self.servers.iter_mut().position(has_ended)?;
        Some(self.describe_exit(place))
    }

    fn describe_exit(&self, place: usize) -> String {
        let name = self.config.servers[place].name();
        let log = self.log_path(place);
        let text = fs::read_to_string(&log).unwrap_or_default();
        let last = text.lines().last().unwrap_or_default();
        format!("{name} ended unexpectedly: {last}\n  its log: {}", log.display())
    }

    /// Starts a server unless it is running. Its log is in the directory of the cluster.
    ///
    /// # Errors
    /// If the server cannot be started.
    pub fn start(&mut self, place: usize) -> io::Result<()> {
        if self.state(place) != ProcessState::Down {
            return Ok(());
        }
        let id = self.config.servers[place].id;
        let log: File = OpenOptions::new().create(true).append(true).open(self.log_path(place))?;
        let program = env::current_exe()?.with_file_name("raftlab-server");
        let mut command = Command::new(program);
        let file = self.directory.join(CONFIG_FILE);
        command.arg("--id").arg(id.to_string()).arg("--config").arg(file);
        // When this process ends in any way, the pipe closes, and the server ends as well.
        command.arg("--end-with-input").stdin(Stdio::piped());
        command.stdout(log.try_clone()?).stderr(log);
        self.servers[place] = ServerProcess { child: Some(command.spawn()?), is_stopped: false };
        Ok(())
    }

    /// Starts a server if it is down, and waits until it answers, unless it is stopped.
    ///
    /// # Errors
    /// If the server cannot be started, if it ends, or if it does not answer in time.
    pub fn start_and_wait(&mut self, place: usize) -> Result<(), String> {
        if self.state(place) == ProcessState::Stopped {
            return Ok(());
        }
        self.start(place).map_err(|error| format!("cannot start a server: {error}"))?;
        let began = Instant::now();
        while self.clients.status(place).is_none() {
            if self.state(place) == ProcessState::Down {
                return Err(self.describe_exit(place));
            }
            if began.elapsed() > ELECTION_WAIT {
                return Err(format!("S{place} has not answered for {} s", ELECTION_WAIT.as_secs()));
            }
        }
        Ok(())
    }

    /// Starts all servers and waits until one is the leader.
    ///
    /// # Errors
    /// If a server cannot be started, if it ends, or if no leader is elected in time.
    pub fn start_all(&mut self) -> Result<ClusterClient, String> {
        for place in 0..self.servers.len() {
            self.start(place).map_err(|error| format!("cannot start a server: {error}"))?;
        }
        let (began, clients) = (Instant::now(), self.clients.clone());
        while clients.leader().is_none() {
            if let Some(problem) = self.unexpected_exit() {
                return Err(problem);
            }
            if began.elapsed() > ELECTION_WAIT {
                return Err(format!("no leader was elected within {} s", ELECTION_WAIT.as_secs()));
            }
            thread::sleep(Duration::from_millis(20));
        }
        Ok(clients)
    }

    /// Kills a server (SIGKILL), which simulates a crash.
    pub fn kill(&mut self, place: usize) {
        if let Some(mut child) = self.servers[place].child.take() {
            // The server may have ended by itself.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    pub fn kill_all(&mut self) {
        (0..self.servers.len()).for_each(|place| self.kill(place));
    }

    /// Stops a server (SIGSTOP) or resumes it. This simulates a machine that hangs for a while.
    pub fn set_stopped(&mut self, place: usize, stop: bool) {
        let ServerProcess { child, is_stopped } = &mut self.servers[place];
        #[cfg(unix)]
        if let Some(pid) = child.as_ref().and_then(|child| Pid::from_raw(child.id() as i32)) {
            let signal = if stop { Signal::STOP } else { Signal::CONT };
            *is_stopped = kill_process(pid, signal).is_ok() && stop;
        }
    }

    /// Returns the path of a server's log.
    fn log_path(&self, place: usize) -> PathBuf {
        self.directory.join(format!("server-{}.log", self.config.servers[place].id))
    }
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        self.kill_all();
    }
}

/// Returns the entries of a directory whose names are `server-`, a number and `suffix`.
fn server_files(directory: &Path, suffix: &str) -> io::Result<Vec<PathBuf>> {
    let id = |name: &str| name.strip_prefix("server-")?.strip_suffix(suffix)?.parse::<usize>().ok();
    let mut entries = fs::read_dir(directory)?.collect::<io::Result<Vec<_>>>()?;
    entries.retain(|entry| entry.file_name().to_str().and_then(id).is_some());
    Ok(entries.iter().map(fs::DirEntry::path).collect())
}

/// Whether a cluster's file has only lines that `raftlab-cluster` writes. The file is empty if the
/// disk was full.
fn is_generated(text: &str) -> bool {
    let is_usual = |line: &str| {
        let shape = line.replace(|character: char| character.is_ascii_digit(), "");
        ["", "name = \"play\"", "founders = ", "[[server]]", "id = "].contains(&shape.as_str())
            || line == "service = \"kvraft1\""
            || line.starts_with("address = \"127.0.0.1:") && shape == "address = \"...:\""
    };
    text.is_empty() || text.starts_with(CONFIG_HEADING) && text.lines().skip(1).all(is_usual)
}

/// Returns the line that a new cluster's file needs for this service, if any.
pub fn setting_for(service: &dyn Service) -> String {
    match service.name() {
        service::UNNAMED => String::new(),
        name => format!("service = {name:?}\n"),
    }
}

fn write_config(file: &Path, servers: usize, settings: &str) -> io::Result<()> {
    let mut text = format!("{CONFIG_HEADING} file.\n");
    let _ = write!(text, "name = \"play\"\n{settings}");
    for (id, address) in free_addresses(servers)?.iter().enumerate() {
        let _ = write!(text, "\n[[server]]\nid = {id}\naddress = \"{address}\"\n");
    }
    fs::create_dir_all(file.parent().unwrap_or(Path::new("")))?;
    fs::write(file, text)
}

/// Returns addresses on this machine that nobody uses.
pub(crate) fn free_addresses(count: usize) -> io::Result<Vec<SocketAddr>> {
    // Bind all ports at the same time. Otherwise two addresses could be equal.
    let listeners = (0..count).map(|_| TcpListener::bind("127.0.0.1:0"));
    listeners.collect::<io::Result<Vec<_>>>()?.into_iter().map(reserve_port).collect()
}

/// Returns the listener's address, and keeps other programs from getting its port before the server
/// starts. The side that closes a connection first stays in TIME-WAIT, for a minute on Linux.
/// During that time, the OS gives the port only to a server that asks for it by number.
fn reserve_port(listener: TcpListener) -> io::Result<SocketAddr> {
    let address = listener.local_addr()?;
    let _caller = TcpStream::connect(address)?;
    drop(listener.accept()?);
    // A child that another thread is starting has a copy of the socket, which would go on listening
    // after this one is closed. Only Linux can shut down a listener.
    #[cfg(unix)]
    let _ = TcpStream::from(std::os::fd::OwnedFd::from(listener)).shutdown(Shutdown::Both);
    Ok(address)
}

#[cfg(test)]
mod tests;
