//! Runs child processes for the runner, the harness and `staff`: starts them, collects their
//! output, kills them when they are overdue or stopped, and reaps them.
//!
//! Every child has its own process group. The terminal's Ctrl-C therefore reaches only the parent,
//! and a kill reaches everything that the child started. Only the thread that waits for a child
//! kills it, and only before it reaps the child. Until then, the process id cannot be reused.

mod collector;
#[cfg(unix)]
mod group;
#[cfg(windows)]
pub(crate) mod job;

use collector::Collector;
#[cfg(unix)]
use group::{Group, exit_waiter};
#[cfg(windows)]
use job::{Group, exit_waiter};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

/// How long a stopped test may take to print what its threads are waiting for.
const STOP_GRACE: Duration = Duration::from_millis(500);

/// How long the output may stay open after the child's end. A process that has left the child's
/// group may hold it open.
const OUTPUT_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KillReason {
    Overdue,
    Stopped,
}

/// How a child process ended, and what it used.
#[derive(Debug, Clone, Copy, Default)]
pub struct ProcessExit {
    pub status: ExitStatus,
    pub wall: Duration,
    /// The CPU time of the process, in user and kernel mode.
    pub cpu: Duration,
    pub peak_memory: u64,
    pub killed: Option<KillReason>,
}

/// Runs child processes. Any thread can stop all of them.
#[derive(Debug, Default)]
pub struct Supervisor {
    has_watchdog: bool,
    children: Mutex<Children>,
}

#[derive(Debug, Default)]
struct Children {
    stopped: bool,
    cpu_of_runs: Duration,
    /// The channels to the threads that wait for the children, by process id.
    waiters: BTreeMap<u32, Sender<ChildEvent>>,
}

#[derive(Debug, Clone, Copy)]
enum ChildEvent {
    Exited,
    Stop,
    Kill,
}

struct RunningChild {
    child: Child,
    group: Group,
    events: Receiver<ChildEvent>,
}

impl Supervisor {
    /// Creates a supervisor whose children end even if this program is killed. Tests do not need
    /// this, because they end themselves when their standard input closes.
    pub fn with_watchdog() -> Supervisor {
        Supervisor { has_watchdog: true, ..Supervisor::default() }
    }

    /// Runs a child for at most `time_limit`. Nothing that the child started outlives it. Its
    /// standard input is a pipe that closes when it is stopped, or when this program ends.
    ///
    /// Returns how the child ended, with the beginning and the end of all that it printed. Returns
    /// `None` if the supervisor was stopped before the child began.
    pub fn run(
        &self,
        mut command: Command,
        time_limit: Duration,
    ) -> io::Result<Option<(ProcessExit, String)>> {
        let (reader, writer) = io::pipe()?;
        command.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer);
        let Some(running) = self.start(&mut command)? else { return Ok(None) };
        // The command holds copies of the pipe's writing end. The reader sees the end of the pipe
        // only after they are closed.
        drop(command);
        let collector = Collector::start(reader);
        let exit = self.wait(running, Some(time_limit))?;
        self.children().cpu_of_runs += exit.cpu;
        Ok(Some((exit, collector.finish(OUTPUT_TIMEOUT))))
    }

    /// The CPU time of all children that [`run`](Self::run) has waited for.
    pub fn cpu_of_runs(&self) -> Duration {
        self.children().cpu_of_runs
    }

    /// Runs a child without a time limit, and reads those of its streams that are pipes. Without a
    /// watchdog, the child may leave a server behind, such as a compiler cache. Returns `None` if
    /// the supervisor was stopped before the child succeeded.
    pub fn output(&self, command: &mut Command) -> io::Result<Option<Output>> {
        let Some(mut running) = self.start(command.stdin(Stdio::null()))? else { return Ok(None) };
        let (stdout, stderr) = (running.child.stdout.take(), running.child.stderr.take());
        let readers = [thread::spawn(|| read_all(stdout)), thread::spawn(|| read_all(stderr))];
        let ProcessExit { status, killed, .. } = self.wait(running, None)?;
        if killed.is_some() && !status.success() {
            return Ok(None);
        }
        let [stdout, stderr] = readers.map(|reader| reader.join().expect("reading cannot panic"));
        Ok(Some(Output { status, stdout: stdout?, stderr: stderr? }))
    }

    /// Stops every child, and prevents new ones. A test has a moment to report before it is killed.
    pub fn stop(&self) {
        self.notify_all(ChildEvent::Stop);
    }

    /// Kills every child immediately, and prevents new ones.
    pub fn kill(&self) {
        self.notify_all(ChildEvent::Kill);
    }

    /// Allows new children after a stop.
    pub fn resume(&self) {
        self.children().stopped = false;
    }

    fn notify_all(&self, event: ChildEvent) {
        let mut children = self.children();
        children.stopped = true;
        for waiter in children.waiters.values() {
            let _ = waiter.send(event);
        }
    }

    fn start(&self, command: &mut Command) -> io::Result<Option<RunningChild>> {
        // The lock ensures that no child starts after a stop, and that a stop finds every child.
        let mut children = self.children();
        if children.stopped {
            return Ok(None);
        }
        let (child, group) = Group::spawn(command, self.has_watchdog)?;
        let (sender, events) = channel();
        children.waiters.insert(child.id(), sender.clone());
        let wait_for_exit = exit_waiter(&child)?;
        thread::spawn(move || {
            wait_for_exit();
            let _ = sender.send(ChildEvent::Exited);
        });
        Ok(Some(RunningChild { child, group, events }))
    }

    fn wait(&self, running: RunningChild, limit: Option<Duration>) -> io::Result<ProcessExit> {
        let RunningChild { mut child, group, events } = running;
        let (began, mut timeout, mut killed) = (Instant::now(), limit, None);
        loop {
            let event = receive_within(&events, timeout.take().unwrap_or(Duration::MAX));
            let reason = match event {
                Some(ChildEvent::Exited) => break,
                Some(ChildEvent::Stop | ChildEvent::Kill) => KillReason::Stopped,
                None => KillReason::Overdue,
            };
            killed.get_or_insert(reason);
            match event {
                Some(ChildEvent::Stop) if child.stdin.take().is_some() => {
                    timeout = Some(STOP_GRACE)
                }
                _ => group.kill(),
            }
        }
        let wall = began.elapsed();
        self.children().waiters.remove(&child.id());
        if limit.is_some() || self.has_watchdog {
            group.kill();
        }
        Ok(ProcessExit { wall, killed, ..group.reap(child)? })
    }

    fn children(&self) -> MutexGuard<'_, Children> {
        self.children.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Waits a second at a time, so that a pause of the whole machine uses up at most one.
fn receive_within(events: &Receiver<ChildEvent>, mut left: Duration) -> Option<ChildEvent> {
    loop {
        let slice = left.min(Duration::from_secs(1));
        left -= slice;
        match events.recv_timeout(slice) {
            Err(RecvTimeoutError::Timeout) if !left.is_zero() => {}
            result => return result.ok(),
        }
    }
}

fn read_all(pipe: Option<impl Read>) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    pipe.map_or(Ok(0), |mut pipe| pipe.read_to_end(&mut bytes))?;
    Ok(bytes)
}

#[cfg(all(test, unix))]
mod tests;
