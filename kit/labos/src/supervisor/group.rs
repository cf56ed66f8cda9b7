//! A child with all that it starts, as a process group of Unix.

use super::ProcessExit;
use crate::process::send_signal;
use crate::succeeded;
use libc::c_int;
use std::io;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::Duration;
use wait4::Wait4;

/// Waits for the end of its input, and then ends its group. It must be a separate program, because
/// it acts after this one was killed. The runner needs two signals to kill its tests.
const WATCHDOG_SCRIPT: &str =
    "trap '' TERM; read line; for it in 1 2; do kill -s TERM 0; sleep 1; done; kill -s KILL 0";

pub(super) struct Group {
    id: libc::pid_t,
    /// The leader of the group, if that is not the child itself. Its input is a pipe that only this
    /// program holds open.
    pub(super) watchdog: Option<Child>,
}

impl Group {
    pub(super) fn spawn(command: &mut Command, has_watchdog: bool) -> io::Result<(Child, Group)> {
        let mut watchdog = has_watchdog.then(start_watchdog).transpose()?;
        let leader = watchdog.as_ref().map_or(0, |it| it.id().cast_signed());
        let child = command.process_group(leader).spawn().inspect_err(|_| {
            let _ = watchdog.as_mut().map(|it| it.kill().and_then(|()| it.wait()));
        })?;
        let id = watchdog.as_ref().unwrap_or(&child).id().cast_signed();
        Ok((child, Group { id, watchdog }))
    }

    pub(super) fn kill(&self) {
        // The only possible error is that the group is empty.
        let _ = send_signal(-self.id, libc::SIGKILL);
    }

    /// Returns the status of the child, which has ended, and what it used.
    pub(super) fn reap(self, mut child: Child) -> io::Result<ProcessExit> {
        self.watchdog.map(|mut watchdog| watchdog.wait()).transpose()?;
        let reaped = child.wait4()?;
        Ok(ProcessExit {
            status: reaped.status,
            cpu: reaped.rusage.utime + reaped.rusage.stime,
            peak_memory: reaped.rusage.maxrss,
            ..ProcessExit::default()
        })
    }
}

/// Returns a function that waits for the end of a child, and does not reap it.
pub(super) fn exit_waiter(child: &Child) -> io::Result<impl FnOnce() + use<>> {
    let id = child.id();
    Ok(move || wait_until_ended(|| next_change(id, libc::WEXITED)))
}

/// Returns the kind of the change, or `None` for an error. Reaping then fails too, and reports it.
fn next_change(id: u32, changes: c_int) -> Option<c_int> {
    // SAFETY: all zeros are a valid `siginfo_t`, and the call writes only to it.
    let change = unsafe {
        let mut change: libc::siginfo_t = std::mem::zeroed();
        let result = libc::waitid(libc::P_PID, id, &raw mut change, changes | libc::WNOWAIT);
        succeeded(result).map(|()| change.si_code)
    };
    match change {
        Err(error) if error.kind() == io::ErrorKind::Interrupted => next_change(id, changes),
        change => change.ok(),
    }
}

/// macOS also reports a child that is only stopped, as by a debugger, for as long as it is.
fn wait_until_ended(mut next_change: impl FnMut() -> Option<c_int>) {
    while let Some(libc::CLD_STOPPED | libc::CLD_TRAPPED | libc::CLD_CONTINUED) = next_change() {
        sleep(Duration::from_millis(20));
    }
}

fn start_watchdog() -> io::Result<Child> {
    let mut watchdog = Command::new("sh");
    watchdog.args(["-c", WATCHDOG_SCRIPT]).process_group(0);
    watchdog.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()
}

#[test]
fn a_stopped_child_has_not_ended() {
    let mut child = Command::new("sh").args(["-c", "kill -s STOP $$"]).spawn().expect("a shell");
    let id = child.id();
    let mut stops = Vec::new();
    wait_until_ended(|| {
        let as_on_macos = next_change(id, libc::WEXITED | libc::WSTOPPED)?;
        stops.push(as_on_macos == libc::CLD_STOPPED);
        let _ = send_signal(id.cast_signed(), libc::SIGCONT);
        Some(as_on_macos)
    });
    assert!(child.wait().expect("the child was not reaped").success());
    assert_eq!(stops, [true, false]);
}
