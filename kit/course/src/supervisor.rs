//! Runs child processes for the runner, the harness and `staff`: starts them, collects their
//! output, kills them when they are overdue or stopped, and reaps them.
//!
//! Every child has its own process group. The terminal's Ctrl-C therefore reaches only the parent,
//! and a kill reaches everything that the child started. Only the thread that waits for a child
//! kills it, and only before it reaps the child. Until then, the process id cannot be reused.

mod collector;

use collector::Collector;
use rustix::io::retry_on_intr;
use rustix::process::{Pid, Resource, Rlimit, Signal, WaitId, WaitIdOptions};
use rustix::process::{kill_process_group, setrlimit, waitid};
use std::collections::BTreeMap;
use std::io::{self, Read};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};
use wait4::Wait4;

/// How long a stopped test may take to print what its threads are waiting for.
const STOP_GRACE: Duration = Duration::from_millis(500);

/// How long the output may stay open after the child's end. A process that has left the child's
/// group may hold it open.
const OUTPUT_TIMEOUT: Duration = Duration::from_secs(1);

/// Waits for the end of its input, and then ends its group. It must be a separate program, because
/// it acts after this one was killed. The runner needs two signals to kill its tests.
const WATCHDOG_SCRIPT: &str =
    "trap '' TERM; read line; for it in 1 2; do kill -s TERM 0; sleep 1; done; kill -s KILL 0";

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
    /// The leader of the child's group, if that is not the child itself. Its input is a pipe that
    /// only this program holds open.
    watchdog: Option<Child>,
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
        Ok(Some((exit, collector.finish(OUTPUT_TIMEOUT))))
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
        let mut watchdog = self.has_watchdog.then(start_watchdog).transpose()?;
        let group = watchdog.as_ref().map_or(0, |it| Pid::from_child(it).as_raw_pid());
        let child = command.process_group(group).spawn().inspect_err(|_| {
            let _ = watchdog.as_mut().map(|it| it.kill().and_then(|()| it.wait()));
        })?;
        let (pid, (sender, events)) = (Pid::from_child(&child), channel());
        children.waiters.insert(child.id(), sender.clone());
        thread::spawn(move || {
            let without_reaping = WaitIdOptions::EXITED | WaitIdOptions::NOWAIT;
            // If this fails, reaping fails too, and reports the error.
            let _ = retry_on_intr(|| waitid(WaitId::Pid(pid), without_reaping));
            let _ = sender.send(ChildEvent::Exited);
        });
        Ok(Some(RunningChild { child, watchdog, events }))
    }

    fn wait(&self, running: RunningChild, limit: Option<Duration>) -> io::Result<ProcessExit> {
        let RunningChild { mut child, watchdog, events } = running;
        let group = Pid::from_child(watchdog.as_ref().unwrap_or(&child));
        // The only possible error is that the group is empty.
        let kill_group = || kill_process_group(group, Signal::KILL).unwrap_or(());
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
                _ => kill_group(),
            }
        }
        let wall = began.elapsed();
        self.children().waiters.remove(&child.id());
        if limit.is_some() || watchdog.is_some() {
            kill_group();
        }
        watchdog.map(|mut watchdog| watchdog.wait()).transpose()?;
        let reaped = child.wait4()?;
        let (cpu, peak_memory) = (reaped.rusage.utime + reaped.rusage.stime, reaped.rusage.maxrss);
        Ok(ProcessExit { status: reaped.status, wall, cpu, peak_memory, killed })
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

/// Limits the CPU time, the address space and the size of files for each process that a command
/// starts. A limit that the system refuses is skipped: macOS does not limit memory.
#[expect(unsafe_code, reason = "std has no safe way to set a child's limits")]
pub fn limit_resources(command: &mut Command, cpu: Duration, memory_mib: u64, file_mib: u64) {
    let limits = [
        (Resource::Cpu, cpu.as_secs()),
        (Resource::As, memory_mib << 20),
        (Resource::Fsize, file_mib << 20),
    ];
    let set_limits = move || {
        for (resource, limit) in limits {
            let _ = setrlimit(resource, Rlimit { current: Some(limit), maximum: Some(limit) });
        }
        Ok(())
    };
    // SAFETY: between fork and exec, the closure only makes system calls. It neither allocates nor
    // takes a lock.
    unsafe { command.pre_exec(set_limits) };
}

fn start_watchdog() -> io::Result<Child> {
    let mut watchdog = Command::new("sh");
    watchdog.args(["-c", WATCHDOG_SCRIPT]).process_group(0);
    watchdog.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()
}

fn read_all(pipe: Option<impl Read>) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    pipe.map_or(Ok(0), |mut pipe| pipe.read_to_end(&mut bytes))?;
    Ok(bytes)
}

#[cfg(test)]
mod tests;
