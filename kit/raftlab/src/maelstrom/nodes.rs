//! The processes of the workbench's nodes. None of them outlives the workbench. A node may ignore
//! the end of its input, and may have started other processes. So each node has its own process
//! group, which is killed as a whole.

use labrt::sync::Mutex;
#[cfg(unix)]
use rustix::process::{Pid, Signal, kill_process_group};
use std::io;
#[cfg(unix)]
use std::os::unix::process::CommandExt;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

/// The process groups of all running nodes, for [`kill_all_nodes`].
static PROCESS_GROUPS: Mutex<Vec<u32>> = Mutex::new(Vec::new());

/// The running nodes. Dropping this ends them.
#[derive(Default)]
pub(super) struct NodeProcesses(Vec<Child>);

impl NodeProcesses {
    pub(super) fn start(&mut self, mut command: Command) -> io::Result<(ChildStdin, ChildStdout)> {
        #[cfg(unix)]
        command.process_group(0);
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        PROCESS_GROUPS.lock().push(child.id());
        let pipes = child.stdin.take().zip(child.stdout.take());
        self.0.push(child);
        Ok(pipes.expect("both are pipes"))
    }
}

impl Drop for NodeProcesses {
    fn drop(&mut self) {
        for node in &mut self.0 {
            let group = node.id();
            kill_group(group);
            let _ = node.wait();
            PROCESS_GROUPS.lock().retain(|other| *other != group);
        }
    }
}

/// Ends all nodes of this process. Call it before the process exits, because exiting drops nothing.
pub fn kill_all_nodes() {
    PROCESS_GROUPS.lock().drain(..).for_each(kill_group);
}

fn kill_group(group: u32) {
    // All processes of the group may have ended already.
    #[cfg(unix)]
    let _ = Pid::from_raw(group as i32).map(|group| kill_process_group(group, Signal::KILL));
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Read;

    #[test]
    fn what_a_node_has_started_ends_with_it() {
        let mut shell = Command::new("sh");
        shell.args(["-c", "sleep 1000 & echo started; wait"]);
        let mut nodes = NodeProcesses::default();
        let (_input, mut output) = nodes.start(shell).unwrap();
        let mut said = [0; 8];
        output.read_exact(&mut said).unwrap();
        drop(nodes);
        // The pipe ends when no process has it open, so both processes must have ended.
        assert_eq!(output.read(&mut said).unwrap(), 0);
    }
}
