//! Shows the state of a cluster, with one line per server. In a terminal, these lines stay at the
//! top, above the typed commands.

use crate::admin::{Status, Statuses};
use crate::config::{Config, ServerEntry};
use crate::local_cluster::ProcessState;
use std::io::{self, IsTerminal, Write};

/// Returns one line per server. `states` contains the states of the processes, if they are known.
#[must_use]
pub fn status_lines(config: &Config, statuses: &Statuses, states: &[ProcessState]) -> Vec<String> {
    let servers = config.servers.iter().zip(statuses).enumerate();
    let line = |(place, (entry, status)): (usize, (&ServerEntry, &Option<Status>))| {
        let known = match (states.get(place), status) {
            (Some(ProcessState::Down), _) => "down".to_owned(),
            (Some(ProcessState::Stopped), _) => "stopped".to_owned(),
            (_, None) => "does not answer".to_owned(),
            (_, Some(status)) => describe_status(status, config),
        };
        format!("{:<4} {:<21} {known}", entry.name(), entry.address)
    };
    servers.map(line).collect()
}

fn describe_status(status: &Status, config: &Config) -> String {
    let Status { term, leads, log_bytes, snapshot_bytes, cut, members } = status;
    let role = if *leads { "leads  " } else { "follows" };
    let cut = if *cut { "disconnected, " } else { "" };
    let known = format!("{cut}{role} in term {term}, log {log_bytes} B");
    if config.founders.is_none() && [0, config.servers.len()].contains(&members.len()) {
        return format!("{known}, snapshot {snapshot_bytes} B");
    }
    // The size of the snapshot would not fit into a narrow terminal.
    let members: String = members.iter().map(|member| format!(" S{}", member.0)).collect();
    format!("{known}, {}{members}", if members.is_empty() { "not a member yet" } else { "members" })
}

/// Lines that stay at the top of the terminal while the rest scrolls below them.
pub struct PinnedLines {
    line_count: usize,
}

impl PinnedLines {
    /// Reserves `count` lines. Returns `None` if standard output is not a terminal, or if the
    /// terminal is too small.
    #[must_use]
    pub fn open(line_count: usize) -> Option<PinnedLines> {
        let rows = labos::terminal::size()?.rows;
        if !io::stdout().is_terminal() || rows < line_count + 5 {
            return None;
        }
        // Clears the screen. The scrolling region begins below the lines and a line of dashes.
        print!("\x1b[2J\x1b[{};{rows}r\x1b[{};1H", line_count + 2, line_count + 2);
        Some(PinnedLines { line_count })
    }

    pub fn show(&self, lines: &[String]) {
        let mut out = io::stdout().lock();
        // Restores the cursor afterwards, because the user may be typing. Long lines are truncated,
        // because each must stay on one line.
        let _ = write!(out, "\x1b7\x1b[?7l\x1b[1;1H");
        for line in lines.iter().take(self.line_count) {
            let _ = write!(out, "\x1b[2K{line}\r\n");
        }
        let _ = write!(out, "\x1b[2K{}\x1b[?7h\x1b8", "-".repeat(60));
        let _ = out.flush();
    }

    /// Lets the whole screen scroll again, and keeps the cursor's position. Also call this before
    /// the process ends while lines are pinned.
    pub fn release() {
        print!("\x1b7\x1b[r\x1b8");
        let _ = io::stdout().flush();
    }
}

impl Drop for PinnedLines {
    fn drop(&mut self) {
        PinnedLines::release();
    }
}
