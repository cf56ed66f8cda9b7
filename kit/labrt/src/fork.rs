//! Copies this process, and waits for the copy or kills it. Unix only.
//!
//! A [`Simulation`](crate::Simulation) runs each seed in a copy, and the probe takes a thread's
//! backtrace in one. A copy has only the thread that made it.

use std::ffi::c_int;
use std::io;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;

use libc::pid_t;

/// Copies the process. Returns the id of the copy, 0 in the copy, and -1 if there is none. This
/// is async-signal-safe.
///
/// glibc's `fork` would take the allocator's locks. It would also give the stacks and thread-locals
/// of the other threads to new threads, although queues of waiting threads, such as parking_lot's,
/// still point there. The system call skips the handlers of `pthread_atfork`, so more locks may
/// stay locked.
#[cfg(target_os = "linux")]
pub(crate) fn clone_process() -> pid_t {
    const UNUSED: usize = 0;
    let flags = libc::SIGCHLD as usize;
    // SAFETY: all that is in the copy stays valid, as if the other threads were never scheduled
    // again. It shares only memory that was mapped for sharing with other processes.
    unsafe { libc::syscall(libc::SYS_clone, flags, UNUSED, UNUSED, UNUSED, UNUSED) as pid_t }
}

/// Returns the copy, and `None` in the copy, which may start threads.
pub(crate) fn fork() -> io::Result<Option<ChildProcess>> {
    #[cfg(all(target_os = "linux", target_env = "gnu"))]
    let id = clone_process();
    #[cfg(not(all(target_os = "linux", target_env = "gnu")))]
    // SAFETY: as in `clone_process`.
    let id = unsafe { libc::fork() };
    os_result(id).map(ChildProcess::with_id)
}

/// The result of a call that returns -1 on an error.
pub(crate) fn os_result(result: c_int) -> io::Result<c_int> {
    if result == -1 { Err(io::Error::last_os_error()) } else { Ok(result) }
}

/// Ends this process at once, without its exit handlers.
pub(crate) fn exit_immediately(code: i32) -> ! {
    // SAFETY: the call has no preconditions.
    unsafe { libc::_exit(code) }
}

/// A copy, as the original sees it. It is killed when this value is dropped. Nothing here
/// allocates.
pub(crate) struct ChildProcess {
    pub(crate) id: pid_t,
    /// Whether the id may belong to another process by now.
    is_reaped: bool,
}

impl ChildProcess {
    /// Takes the result of a call that copies the process. `None` if it is not the id of a copy.
    pub(crate) fn with_id(id: pid_t) -> Option<ChildProcess> {
        (id > 0).then(|| ChildProcess { id, is_reaped: false })
    }

    /// Waits until the process has ended.
    pub(crate) fn wait(&mut self) -> io::Result<ExitStatus> {
        loop {
            if let Some(status) = self.reap(0)? {
                return Ok(status);
            }
        }
    }

    /// How the process has ended, if it has. Fails if the program itself has reaped it.
    pub(crate) fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        self.reap(libc::WNOHANG)
    }

    fn reap(&mut self, options: c_int) -> io::Result<Option<ExitStatus>> {
        let mut status = 0;
        // SAFETY: `status` is a valid place for the result.
        let ended = match os_result(unsafe { libc::waitpid(self.id, &mut status, options) }) {
            Ok(0) => return Ok(None),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => return Ok(None),
            ended => ended,
        };
        self.is_reaped = true;
        ended.map(|_| Some(ExitStatus::from_raw(status)))
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        if !self.is_reaped && matches!(self.try_wait(), Ok(None)) {
            // SAFETY: the call accesses no memory. The id is the copy's, which has not ended.
            unsafe { libc::kill(self.id, libc::SIGKILL) };
            let _ = self.wait();
        }
    }
}
