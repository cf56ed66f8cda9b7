//! `lab log --follow`: prints the log of the running test as it grows, then the log of the next
//! test, until it is interrupted.

use super::{ServerNames, entry_in};
use crate::cli::requests::LogArguments;
use crate::run::artifacts::RUNNING_PREFIX;
use course::{MAKE, SortedSet, sorted};
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Write, stdout};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Duration;
use trace::file::LONGEST_LINE;

/// How often to check whether a log has grown.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Follows the logs below this folder, one after the other.
pub(crate) fn follow(kept: &Path, arguments: &LogArguments) -> io::Result<()> {
    println!("waiting for a test: run {MAKE} test in another terminal (Ctrl-C stops)");
    let mut seen = SortedSet::new();
    loop {
        match running_logs(kept).into_iter().find(|log| !seen.contains(log)) {
            Some(log) => {
                print(&log, arguments)?;
                seen.insert(log);
            }
            None => thread::sleep(POLL_INTERVAL),
        }
    }
}

/// Returns the logs of the running tests, the latest first.
fn running_logs(kept: &Path) -> Vec<PathBuf> {
    let folders = |path: &Path| {
        let entries = fs::read_dir(path).into_iter().flatten().flatten();
        entries.map(|entry| entry.path()).collect::<Vec<_>>()
    };
    let is_running = |path: &PathBuf| {
        path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(RUNNING_PREFIX))
    };
    let invocations = folders(kept).into_iter().filter(is_running);
    let logs =
        invocations.flat_map(|invocation| folders(&invocation)).map(|run| run.join("log.txt"));
    let mut logs: Vec<_> =
        logs.filter_map(|log| Some((fs::metadata(&log).ok()?.modified().ok()?, log))).collect();
    sorted::sort(&mut logs);
    logs.into_iter().rev().map(|(_, log)| log).collect()
}

/// Prints a log until its test has ended. The test's folder is then removed or renamed.
fn print(path: &Path, arguments: &LogArguments) -> io::Result<()> {
    let Ok(file) = File::open(path) else { return Ok(()) };
    let name = path.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    writeln!(stdout(), "\n{name}")?;
    let (mut lines, mut line) = (BufReader::new(file), Vec::new());
    let mut servers = ServerNames::default();
    loop {
        let ended = !path.exists();
        while read_until_line_ends(&mut lines, &mut line)? {
            if let Some(entry) = entry_in(&line) {
                servers.add(&entry);
                if arguments.is_in_view(&entry) && arguments.has_topic(&entry.topic) {
                    write!(stdout(), "{}", arguments.columns(servers.names()).entry(&entry))?;
                }
            }
            line.clear();
        }
        if ended {
            return Ok(());
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// Continues to read `line`, and returns whether it is complete. A line that is too long is split.
fn read_until_line_ends(log: impl BufRead, line: &mut Vec<u8>) -> io::Result<bool> {
    log.take((LONGEST_LINE - line.len()) as u64).read_until(b'\n', line)?;
    Ok(line.ends_with(b"\n") || line.len() == LONGEST_LINE)
}
