//! Runs each seed in its own copy of the process. The copy ends without unwinding its threads, as a
//! process does when `main` returns, and no run can depend on an earlier one.
//!
//! The caller makes one copy, the *fork server*, in which a single thread runs and makes a copy of
//! itself for each seed. A run writes its output and its report to files, which the caller reads
//! when the fork server has told it that the run has ended.
//!
//! # The threads that are not copied
//!
//! Other tests may be running while the fork server is made. In the fork server, their threads have
//! stopped for good, which may happen to any thread. So their locks stay locked, but nothing that
//! they guard can be reached. The fork server tries the locks that every run needs before it says
//! that it is ready. A run that fails after waiting for another such lock is repeated from a new
//! fork server.

mod system;

use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::thread;
use std::time::Duration;

use super::report::{self, RunFailure, Verdict};
use super::runner::FirstFailure;
use crate::fork::{ChildProcess, exit_immediately, fork};
use crate::sim::guard;
use crate::sim::last_steps::LastSteps;
use crate::thread_info::ThreadInfo;
use system::{on_bare_thread, unnamed_file};

/// Runs a seed from the calling thread.
pub(super) type RunSeed<'a> = &'a dyn Fn(u64) -> Result<(), RunFailure>;

/// How long the first fork server may take to get ready. Each further one may take twice as long.
const FIRST_READY_TIMEOUT: Duration = Duration::from_millis(100);
const MAX_TEMPLATE_ATTEMPTS: u32 = 10;

/// The pauses before a doubtful run is repeated are 1, 2, 4, .. milliseconds, this many.
const MAX_REPEATS: u32 = 12;

pub(super) fn run_each(
    seeds: &mut dyn Iterator<Item = u64>,
    run: RunSeed<'_>,
    prints_output: bool,
) -> FirstFailure {
    let mut server = None;
    for seed in seeds {
        let ended = run_until_certain(&mut server, seed, run, prints_output);
        let ended =
            ended.unwrap_or_else(|error| Err(format!("cannot copy the process: {error}").into()));
        ended.map_err(|failure| (seed, failure))?;
    }
    Ok(())
}

fn run_until_certain(
    server: &mut Option<ForkServer>,
    seed: u64,
    run: RunSeed<'_>,
    prints_output: bool,
) -> io::Result<Result<(), RunFailure>> {
    let mut pauses = (0..MAX_REPEATS).map(|power| Duration::from_millis(1 << power));
    let began = std::time::Instant::now();
    loop {
        let mut ready = server.take().map_or_else(|| ForkServer::start_until_ready(run), Ok)?;
        let (status, report) = ready.run(seed)?;
        let verdict = report.first().copied();
        // A run that takes long to fail is repeated only once.
        let may_repeat = pauses.len() == MAX_REPEATS as usize || began.elapsed().as_secs() < 5;
        if verdict == Some(Verdict::Doubtful as u8)
            && let Some(pause) = pauses.next().filter(|_| may_repeat)
        {
            thread::sleep(pause);
            continue;
        }
        let (output, errors) = (drain_file(&ready.files.output)?, drain_file(&ready.files.errors)?);
        if prints_output {
            // This is the caller's thread, so the test framework captures the text.
            print!("{}", String::from_utf8_lossy(&output));
            eprint!("{}", String::from_utf8_lossy(&errors));
        }
        let report = match report.split_first() {
            Some((_, text)) => String::from_utf8_lossy(text).into_owned(),
            None => describe_crash(status, &ready.files.last_steps),
        };
        let (events, event_count) = ready.files.last_steps.events();
        *server = Some(ready);
        return Ok(match verdict {
            Some(verdict) if verdict == Verdict::Passed as u8 => Ok(()),
            _ => Err(RunFailure { report, events, event_count }),
        });
    }
}

/// The report of a run that could not write its own.
fn describe_crash(status: ExitStatus, steps: &LastSteps) -> String {
    let thread = steps.running_thread().map(|thread| format!("  thread   {thread}\n"));
    format!("the run ended its process ({status})\n{}", thread.unwrap_or_default())
}

struct ForkServer {
    /// Killed when it is dropped.
    _process: ChildProcess,
    /// Carries seeds to the fork server, and the exit status of each run back.
    socket: UnixStream,
    files: OutputFiles,
}

struct OutputFiles {
    output: File,
    errors: File,
    report: File,
    last_steps: LastSteps,
}

impl ForkServer {
    fn start_until_ready(run: RunSeed<'_>) -> io::Result<ForkServer> {
        crate::world::install_hook();
        for power in 0..MAX_TEMPLATE_ATTEMPTS {
            let mut server = ForkServer::new(run)?;
            server.socket.set_read_timeout(Some(FIRST_READY_TIMEOUT * (1 << power)))?;
            if server.socket.read_exact(&mut [0]).is_ok() {
                server.socket.set_read_timeout(None)?;
                return Ok(server);
            }
        }
        Err(io::Error::other(
            "no copy gets ready: it cannot start a thread, or a lock stays locked",
        ))
    }

    fn new(run: RunSeed<'_>) -> io::Result<ForkServer> {
        // No other thread is printing now, and no text is left that each run would repeat. No other
        // fork server is being made either, so no two keep each other's sockets open.
        let mut locks = (io::stdout().lock(), io::stderr().lock());
        let _ = locks.0.flush();
        let (socket, theirs) = UnixStream::pair()?;
        let [output, errors, report] = [unnamed_file()?, unnamed_file()?, unnamed_file()?];
        let files = OutputFiles { output, errors, report, last_steps: LastSteps::new()? };
        if let Some(process) = fork()? {
            return Ok(ForkServer { _process: process, socket, files });
        }
        // The fork server ends when the other end of its socket is closed everywhere.
        drop((locks, socket));
        if system::become_fork_server(&files.output, &files.errors).is_ok() {
            on_bare_thread(&|| drop(serve(&theirs, &files, run)));
        }
        exit_immediately(0)
    }

    /// Returns how the run's process ended, and its report.
    fn run(&mut self, seed: u64) -> io::Result<(ExitStatus, Vec<u8>)> {
        let mut status = [0; 4];
        self.files.last_steps.clear();
        self.socket.write_all(&seed.to_ne_bytes())?;
        self.socket.read_exact(&mut status)?;
        Ok((ExitStatus::from_raw(i32::from_ne_bytes(status)), drain_file(&self.files.report)?))
    }
}

/// The life of the fork server.
fn serve(mut socket: &UnixStream, files: &OutputFiles, run: RunSeed<'_>) -> io::Result<()> {
    touch_global_locks()?;
    socket.write_all(&[0])?;
    loop {
        let mut seed = [0; 8];
        socket.read_exact(&mut seed)?;
        let Some(mut process) = fork()? else {
            report::set_report_file(files.report.try_clone()?);
            files.last_steps.record_this_process();
            match run(u64::from_ne_bytes(seed)) {
                Ok(()) => report::report_and_exit(Verdict::Passed, ""),
                Err(failure) => report::report_and_exit(Verdict::Failed, &failure.report),
            }
        };
        socket.write_all(&process.wait()?.into_raw().to_ne_bytes())?;
    }
}

/// Takes the locks that a run takes, in std, the C library, parking_lot and labrt. A `OnceLock`
/// that another thread was filling counts as one.
fn touch_global_locks() -> io::Result<()> {
    guard::forget_other_worlds();
    crate::limits::stack_size();
    crate::runtime::with_live_worlds(|worlds| std::mem::forget(std::mem::take(worlds)));
    drop((ThreadInfo::all(), std::env::var_os("RUST_BACKTRACE")));
    std::panic::set_hook(std::panic::take_hook());
    system::touch_allocator_locks();
    drop(thread::Builder::new().spawn(std::backtrace::Backtrace::force_capture)?.join());
    Ok(())
}

/// Returns the contents of a file, and empties it.
fn drain_file(mut file: &File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if file.stream_position()? > 0 {
        file.rewind()?;
        file.read_to_end(&mut bytes)?;
        file.set_len(0)?;
        file.rewind()?;
    }
    Ok(bytes)
}
