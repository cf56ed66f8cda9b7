//! Processes on Linux and macOS.

use crate::succeeded;
use rlimit::Resource;
use std::env;
use std::ffi::CStr;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::sync::OnceLock;
use std::time::Duration;

pub use std::os::unix::net::UnixStream as Socket;

/// Whether Cargo can build a program again while it runs.
pub const CAN_REBUILD_ITSELF: bool = true;

/// Whether this user has a process with this id.
pub fn exists(id: u32) -> bool {
    id.try_into().is_ok_and(|id| id > 0 && send_signal(id, 0).is_ok())
}

/// A negative id stands for a whole group.
pub(crate) fn send_signal(id: libc::pid_t, signal: libc::c_int) -> io::Result<()> {
    // SAFETY: the call accesses no memory of ours.
    succeeded(unsafe { libc::kill(id, signal) })
}

/// The name of the machine, on which the ids of processes are unique.
pub fn host_name() -> String {
    // SAFETY: all zeros are a valid `utsname`, and each of its names ends with a zero.
    unsafe {
        let mut names: libc::utsname = std::mem::zeroed();
        libc::uname(&raw mut names);
        CStr::from_ptr(names.nodename.as_ptr()).to_string_lossy().into_owned()
    }
}

/// A child that shares this program's terminal, and supervises children of its own.
pub struct Foreground(Child);

impl Foreground {
    pub fn spawn(command: &mut Command) -> io::Result<Foreground> {
        command.spawn().map(Foreground)
    }

    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        self.0.try_wait()
    }

    /// Ends the child with its children, and waits for it.
    pub fn stop(mut self) -> io::Result<()> {
        // The child may have ended by itself.
        let _ = send_signal(self.0.id().cast_signed(), libc::SIGTERM);
        self.0.wait().map(drop)
    }
}

/// Lets a command and its children use only the CPU time that others leave.
pub fn lower_priority(command: &mut Command) {
    // SAFETY: between fork and exec, the closure only makes system calls.
    unsafe {
        command.pre_exec(|| {
            libc::nice(19);
            Ok(())
        })
    };
}

/// Goes on as another program. Returns only if that cannot be started.
pub fn replace_with(command: &mut Command) -> io::Error {
    command.exec()
}

/// Ends this process, and runs none of its code.
pub fn exit_immediately(code: i32) -> ! {
    // SAFETY: no code of this process runs after it.
    unsafe { libc::_exit(code) }
}

/// Sets the one function that this process calls when it exits.
pub fn at_exit(last: fn()) {
    static LAST: OnceLock<fn()> = OnceLock::new();
    extern "C" fn call_last() {
        LAST.get().inspect(|last| last());
    }
    LAST.get_or_init(|| last);
    // SAFETY: the function lives as long as the process, and does not unwind.
    unsafe { libc::atexit(call_last) };
}

/// Asks the desktop to open a page, if there is a desktop.
pub fn open_in_browser(page: &Path) {
    let has_desktop = ["DISPLAY", "WAYLAND_DISPLAY"].iter().any(|it| env::var_os(it).is_some());
    let mut opener = match env::consts::OS {
        "macos" => Command::new("open"),
        _ if has_desktop => Command::new("xdg-open"),
        _ => return,
    };
    // Ctrl-C must not end the browser.
    opener.process_group(0).stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let _ = opener.arg(page).spawn();
}

/// Returns a socket, and its other end as the standard input of a child.
pub fn socket_to_child() -> io::Result<(Socket, Stdio)> {
    let (ours, theirs) = Socket::pair()?;
    Ok((ours, OwnedFd::from(theirs).into()))
}

/// Returns the child's end of [`socket_to_child`].
pub fn socket_to_parent() -> io::Result<Socket> {
    io::stdin().as_fd().try_clone_to_owned().map(Socket::from)
}

/// Limits the CPU time, the address space and the size of files for each process that a command
/// starts. A limit that the system refuses is skipped: macOS does not limit memory.
pub fn limit_resources(command: &mut Command, cpu: Duration, memory_mib: u64, file_mib: u64) {
    let limits = [
        (Resource::CPU, cpu.as_secs()),
        (Resource::AS, memory_mib << 20),
        (Resource::FSIZE, file_mib << 20),
    ];
    let set_limits = move || {
        for (resource, limit) in limits {
            let _ = resource.set(limit, limit);
        }
        Ok(())
    };
    // SAFETY: between fork and exec, the closure only makes system calls. It neither allocates nor
    // takes a lock.
    unsafe { command.pre_exec(set_limits) };
}
