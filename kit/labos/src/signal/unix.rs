//! Signals on Linux and macOS.

use signal_hook::iterator::Signals;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::{io, thread};

pub use signal_hook::low_level::signal_name as name;

/// Calls `handle` on another thread for each of these signals, which then no longer end the
/// process. A signal that the process ignores stays ignored, as SIGHUP does under `nohup`.
pub fn watch(signals: &[i32], handle: impl FnMut(i32) + Send + 'static) -> io::Result<()> {
    let mut signals = Signals::new(signals.iter().filter(|signal| !is_ignored(**signal)))?;
    let thread = thread::Builder::new().name(String::from("signals"));
    thread.spawn(move || signals.forever().for_each(handle)).map(drop)
}

/// The signal that has ended a process, unless it exited by itself.
pub fn that_ended(status: ExitStatus) -> Option<i32> {
    status.signal()
}

fn is_ignored(signal: i32) -> bool {
    // SAFETY: all zeros are a valid action. Without a new action, the call only reads the old one.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        libc::sigaction(signal, std::ptr::null(), &raw mut action);
        action.sa_sigaction == libc::SIG_IGN
    }
}

/// Keeps Ctrl-Z from the children that the calling thread starts. A child that gets it just before
/// it enters its own process group would stop there, where no `fg` reaches it.
pub fn shield_children_from_ctrl_z() {
    // SAFETY: `sigemptyset` initializes the set, and the calls keep no pointer to it.
    unsafe {
        let mut signals: libc::sigset_t = std::mem::zeroed();
        libc::sigemptyset(&raw mut signals);
        libc::sigaddset(&raw mut signals, libc::SIGTSTP);
        libc::pthread_sigmask(libc::SIG_BLOCK, &raw const signals, std::ptr::null_mut());
    }
}
