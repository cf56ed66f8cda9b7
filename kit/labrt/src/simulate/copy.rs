//! Runs each seed in its own copy of the process. The copy ends without unwinding its threads, as a
//! process does when `main` returns, and no run can depend on an earlier one.
//!
//! The caller makes one copy, the *template*, in which a single thread runs and makes a copy of
//! itself for each seed. A run writes its output and its report to files, which the caller reads
//! when the template has told it that the run has ended.
//!
//! # The threads that are not copied
//!
//! Other tests may be running while the template is made. In the template, their threads have
//! stopped for good, which may happen to any thread. So their locks stay locked, but nothing that
//! they guard can be reached. The template tries the locks that every run needs before it says that
//! it is ready. A run that fails after waiting for another such lock is repeated from a new
//! template.

mod system;

use std::fs::File;
use std::io::{self, Read, Seek, Write};
use std::os::unix::net::UnixStream;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::thread;
use std::time::Duration;

use super::Ended;
use super::report::{self, Verdict};
use crate::fork::{ChildProcess, exit_immediately, fork};
use crate::sim::guard;
use crate::thread_info::ThreadInfo;
use system::{on_bare_thread, unnamed_file};

/// Runs a seed from the calling thread. The error is the report.
type Run<'a> = &'a dyn Fn(u64) -> Result<(), String>;

/// How long the first template may take to get ready. Each further one may take twice as long.
const READY: Duration = Duration::from_millis(100);
const TEMPLATES: u32 = 10;

/// The pauses before a doubtful run is repeated are 1, 2, 4, .. milliseconds, this many.
const REPEATS: u32 = 12;

pub(super) fn run_each(seeds: &mut dyn Iterator<Item = u64>, run: Run<'_>) -> Ended {
    let mut template = None;
    for seed in seeds {
        let ended = run_until_certain(&mut template, seed, run);
        let ended = ended.unwrap_or_else(|error| Err(format!("cannot copy the process: {error}")));
        ended.map_err(|report| (seed, report))?;
    }
    Ok(())
}

fn run_until_certain(
    template: &mut Option<Template>,
    seed: u64,
    run: Run<'_>,
) -> io::Result<Result<(), String>> {
    let mut pauses = (0..REPEATS).map(|power| Duration::from_millis(1 << power));
    let began = std::time::Instant::now();
    loop {
        let mut ready = template.take().map_or_else(|| Template::ready(run), Ok)?;
        let (status, report) = ready.run(seed)?;
        let verdict = report.first().copied();
        // A run that takes long to fail is repeated only once.
        let may_repeat = pauses.len() == REPEATS as usize || began.elapsed().as_secs() < 5;
        if verdict == Some(Verdict::Doubtful as u8)
            && let Some(pause) = pauses.next().filter(|_| may_repeat)
        {
            thread::sleep(pause);
            continue;
        }
        // Printed here, so that the test framework captures it.
        print!("{}", String::from_utf8_lossy(&take(&ready.files.output)?));
        eprint!("{}", String::from_utf8_lossy(&take(&ready.files.errors)?));
        *template = Some(ready);
        return Ok(match verdict {
            None => Err(format!("the run ended its process ({status})")),
            Some(verdict) if verdict == Verdict::Passed as u8 => Ok(()),
            Some(_) => Err(String::from_utf8_lossy(&report[1..]).into_owned()),
        });
    }
}

struct Template {
    /// Killed when it is dropped.
    _process: ChildProcess,
    /// Carries seeds to the template, and the exit status of each run back.
    socket: UnixStream,
    files: Files,
}

struct Files {
    output: File,
    errors: File,
    report: File,
}

impl Template {
    fn ready(run: Run<'_>) -> io::Result<Template> {
        crate::world::install_hook();
        for power in 0..TEMPLATES {
            let mut template = Template::new(run)?;
            template.socket.set_read_timeout(Some(READY * (1 << power)))?;
            if template.socket.read_exact(&mut [0]).is_ok() {
                template.socket.set_read_timeout(None)?;
                return Ok(template);
            }
        }
        Err(io::Error::other(
            "no copy gets ready: it cannot start a thread, or a lock stays locked",
        ))
    }

    fn new(run: Run<'_>) -> io::Result<Template> {
        // No other thread is printing now, and no text is left that each run would repeat. No other
        // template is being made either, so no two keep each other's sockets open.
        let mut locks = (io::stdout().lock(), io::stderr().lock());
        let _ = locks.0.flush();
        let (socket, theirs) = UnixStream::pair()?;
        let [output, errors, report] = [unnamed_file()?, unnamed_file()?, unnamed_file()?];
        let files = Files { output, errors, report };
        if let Some(process) = fork()? {
            return Ok(Template { _process: process, socket, files });
        }
        // The template ends when the other end of its socket is closed everywhere.
        drop((locks, socket));
        if system::become_template(&files.output, &files.errors).is_ok() {
            on_bare_thread(&|| drop(serve(&theirs, &files, run)));
        }
        exit_immediately(0)
    }

    /// Returns how the run's process ended, and its report.
    fn run(&mut self, seed: u64) -> io::Result<(ExitStatus, Vec<u8>)> {
        let mut status = [0; 4];
        self.socket.write_all(&seed.to_ne_bytes())?;
        self.socket.read_exact(&mut status)?;
        Ok((ExitStatus::from_raw(i32::from_ne_bytes(status)), take(&self.files.report)?))
    }
}

/// The life of the template.
fn serve(mut socket: &UnixStream, files: &Files, run: Run<'_>) -> io::Result<()> {
    try_global_locks()?;
    socket.write_all(&[0])?;
    loop {
        let mut seed = [0; 8];
        socket.read_exact(&mut seed)?;
        let Some(mut process) = fork()? else {
            report::goes_to(files.report.try_clone()?);
            match run(u64::from_ne_bytes(seed)) {
                Ok(()) => report::leave(Verdict::Passed, ""),
                Err(report) => report::leave(Verdict::Failed, &report),
            }
        };
        socket.write_all(&process.wait()?.into_raw().to_ne_bytes())?;
    }
}

/// Takes the locks that a run takes, in std, the C library, parking_lot and labrt.
fn try_global_locks() -> io::Result<()> {
    guard::forget_other_worlds();
    crate::runtime::with_alive(|worlds| std::mem::forget(std::mem::take(worlds)));
    drop((ThreadInfo::all(), std::env::var_os("RUST_BACKTRACE")));
    std::panic::set_hook(std::panic::take_hook());
    system::try_allocator();
    drop(thread::Builder::new().spawn(std::backtrace::Backtrace::capture)?.join());
    Ok(())
}

/// Returns the contents of a file, and empties it.
fn take(mut file: &File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if file.stream_position()? > 0 {
        file.rewind()?;
        file.read_to_end(&mut bytes)?;
        file.set_len(0)?;
        file.rewind()?;
    }
    Ok(bytes)
}
