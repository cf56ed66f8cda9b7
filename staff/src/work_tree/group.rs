//! A process group that ends when this program ends, even if this program is killed.

use rustix::process::{Pid, Signal, kill_process_group};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};

/// Waits for the end of its input, and then ends its group. The runner needs two signals to kill
/// its tests, which have their own groups.
const WATCH: &str =
    "trap '' TERM; read line; for it in 1 2; do kill -s TERM 0; sleep 1; done; kill -s KILL 0";

/// Dropping this value kills every process of the group.
pub struct Group {
    /// The leader of the group. Its input is a pipe that only this program holds open.
    watcher: Child,
}

impl Group {
    pub fn new() -> Result<Group, String> {
        let mut watcher = Command::new("sh");
        watcher.args(["-c", WATCH]).process_group(0);
        watcher.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        let watcher = watcher.spawn().map_err(|error| format!("sh cannot be started: {error}"))?;
        Ok(Group { watcher })
    }

    /// Makes a command start its program in this group.
    pub fn add(&self, command: &mut Command) {
        command.process_group(Pid::from_child(&self.watcher).as_raw_nonzero().get());
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        let _ = kill_process_group(Pid::from_child(&self.watcher), Signal::KILL);
        let _ = self.watcher.wait();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{self, Read};

    /// Starts a program that starts another, as Cargo starts the compiler. Returns what the second
    /// program prints after `end`.
    fn printed_after<T>(end: impl FnOnce(Group) -> T) -> String {
        let group = Group::new().expect("sh starts");
        let mut command = Command::new("sh");
        command.args(["-c", "(echo; sleep 600 && echo survived) & wait"]).stdout(Stdio::piped());
        group.add(&mut command);
        let mut child = command.spawn().expect("sh starts");
        let mut output = child.stdout.take().expect("the output is a pipe");
        output.read_exact(&mut [0]).expect("the second program starts");
        let _kept = end(group);
        child.wait().expect("sh ends");
        io::read_to_string(output).expect("the output is text")
    }

    #[test]
    fn no_compiler_outlives_this_program() {
        assert_eq!(printed_after(drop), "");
        // If this program is killed, the system closes the pipe, and nothing is dropped.
        let close_pipe = |mut group: Group| {
            group.watcher.stdin = None;
            group
        };
        assert_eq!(printed_after(close_pipe), "");
    }
}
