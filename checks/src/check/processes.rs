//! Finds and ends the processes that a step has started. The runner and the sandbox give their
//! children other process groups, so each step leads a session, which contains all these groups.
//!
//! The list of processes comes from `/proc`. On other systems, only the step's own group is killed.

use rustix::process::{Pid, Signal, kill_process};
use std::fs;

pub struct Process {
    id: u32,
    parent: u32,
    session: u32,
}

impl Process {
    /// Returns `None` if the process has ended.
    fn read(id: u32) -> Option<Process> {
        let status = fs::read(format!("/proc/{id}/stat")).ok()?;
        let status = String::from_utf8_lossy(&status);
        // The program's name is in brackets, and may contain any character.
        let fields: Vec<&str> = status.rsplit_once(')')?.1.split_whitespace().collect();
        let [state, parent, _group, session, ..] = fields[..] else { return None };
        let process = Process { id, parent: parent.parse().ok()?, session: session.parse().ok()? };
        (state != "Z").then_some(process)
    }

    pub fn command_line(&self) -> String {
        let words = fs::read(format!("/proc/{}/cmdline", self.id)).unwrap_or_default();
        String::from_utf8_lossy(&words).replace('\0', " ").trim_end().to_owned()
    }

    fn signal(&self, signal: Signal) {
        // The process may have ended in the meantime.
        let _ = Pid::from_raw(self.id.cast_signed()).map(|pid| kill_process(pid, signal));
    }
}

/// Returns the other members of a step's session, and their descendants in other sessions.
pub fn started_by(step: u32) -> Vec<Process> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let ids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let all = ids.filter(|id| *id != step).filter_map(Process::read);
    let (mut found, mut others): (Vec<Process>, _) =
        all.partition(|process| process.session == step || process.parent == step);
    while let Some(child) =
        others.iter().position(|other| found.iter().any(|process| process.id == other.parent))
    {
        found.push(others.remove(child));
    }
    found
}

/// Kills all that a step has started. The processes are stopped first, so that none of them starts
/// another one unseen.
pub fn kill_started_by(step: u32) {
    let mut stopped: Vec<Process> = Vec::new();
    loop {
        let mut running = started_by(step);
        running.retain(|process| stopped.iter().all(|other| other.id != process.id));
        if running.is_empty() {
            break;
        }
        running.iter().for_each(|process| process.signal(Signal::STOP));
        stopped.extend(running);
    }
    stopped.iter().for_each(|process| process.signal(Signal::KILL));
}
