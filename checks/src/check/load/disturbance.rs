//! Loads the machine while a command runs. This needs Linux, with `taskset`.

use course::Result;
use rustix::process::{Pid, Signal, kill_process};
use std::hint::spin_loop;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, thread};

const BUSY_LOOPS: usize = 30;
const PAUSE: Duration = Duration::from_millis(700);
const TIME_BETWEEN_PAUSES: Duration = Duration::from_millis(800);

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Disturbance {
    /// The command shares one core with many busy loops.
    BusyLoops,
    /// The tests are stopped for about half of the time, as on an overloaded host.
    Pauses,
}

impl Disturbance {
    pub const ALL: [Disturbance; 2] = [Disturbance::BusyLoops, Disturbance::Pauses];

    /// Runs `command` on one core, and disturbs it. `build` is the target directory of its tests.
    pub fn during<T>(self, build: &Path, command: impl FnOnce() -> T) -> Result<T> {
        let cores = allowed_cores()?;
        use_cores(cores.rsplit([',', '-']).next().unwrap_or_default())?;
        let has_ended = AtomicBool::new(false);
        let is_running = || !has_ended.load(Ordering::Relaxed);
        let result = thread::scope(|scope| {
            scope.spawn(|| match self {
                Disturbance::BusyLoops => keep_busy(&is_running),
                Disturbance::Pauses => keep_pausing(build, &is_running),
            });
            let result = command();
            has_ended.store(true, Ordering::Relaxed);
            result
        });
        use_cores(&cores)?;
        Ok(result)
    }
}

fn keep_busy(is_running: &(impl Fn() -> bool + Sync)) {
    thread::scope(|scope| {
        for _ in 0..BUSY_LOOPS {
            scope.spawn(|| {
                while is_running() {
                    spin_loop();
                }
            });
        }
    });
}

fn keep_pausing(build: &Path, is_running: &impl Fn() -> bool) {
    while is_running() {
        let tests = tests_in(build);
        for (signal, time) in [(Signal::STOP, PAUSE), (Signal::CONT, TIME_BETWEEN_PAUSES)] {
            for test in &tests {
                // The test may have ended.
                let _ = kill_process(*test, signal);
            }
            thread::sleep(time);
        }
    }
}

/// Returns the processes of tests, which the runner starts from its folder in the build.
fn tests_in(build: &Path) -> Vec<Pid> {
    let mut tests = Vec::new();
    for process in fs::read_dir("/proc").into_iter().flatten().flatten() {
        let program = fs::read_link(process.path().join("exe"));
        if program.is_ok_and(|program| program.starts_with(build.join("lab"))) {
            tests
                .extend(process.file_name().to_string_lossy().parse().ok().and_then(Pid::from_raw));
        }
    }
    tests
}

/// Returns the cores of the calling thread as a list, such as `0-3,6`.
fn allowed_cores() -> Result<String> {
    let status = fs::read_to_string("/proc/thread-self/status").unwrap_or_default();
    let cores = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed_list:"));
    Ok(cores.ok_or("this check needs Linux")?.trim().to_owned())
}

/// Confines the calling thread to these cores. Its later threads and children inherit them.
fn use_cores(cores: &str) -> Result<()> {
    let thread = fs::read_link("/proc/thread-self").map_err(|error| error.to_string())?;
    let mut taskset = Command::new("taskset");
    taskset.args(["--cpu-list", "--pid", cores]).args(thread.file_name());
    match taskset.stdout(Stdio::null()).status() {
        Ok(status) if status.success() => Ok(()),
        Ok(status) => Err(format!("taskset has failed: {status}").into()),
        Err(error) => Err(format!("cannot start taskset: {error}").into()),
    }
}
