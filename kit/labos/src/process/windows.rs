//! Processes on Windows.

use crate::signal;
use crate::supervisor::job::Group;
use std::env;
use std::io;
use std::os::windows::io::{AsRawHandle, HandleOrNull, OwnedHandle};
use std::path::{self, Path};
use std::process::{self, Child, Command, ExitStatus, Stdio};
use std::time::Duration;
use windows_sys::Win32::Foundation::WAIT_TIMEOUT;
use windows_sys::Win32::System::Threading::{
    GetCurrentProcess, OpenProcess, PROCESS_SYNCHRONIZE, TerminateProcess, WaitForSingleObject,
};

pub use std::net::TcpStream as Socket;

pub const CAN_REBUILD_ITSELF: bool = false;

pub fn exists(id: u32) -> bool {
    // SAFETY: the result is a new handle, or null.
    let process = unsafe { HandleOrNull::from_raw_handle(OpenProcess(PROCESS_SYNCHRONIZE, 0, id)) };
    let Ok(process) = OwnedHandle::try_from(process) else { return false };
    // SAFETY: the handle is open.
    unsafe { WaitForSingleObject(process.as_raw_handle(), 0) == WAIT_TIMEOUT }
}

pub fn host_name() -> String {
    env::var("COMPUTERNAME").unwrap_or_default()
}

/// The child cannot be asked to end. Its job also has a process that it is just starting.
pub struct Foreground(Child, Group);

impl Foreground {
    pub fn spawn(command: &mut Command) -> io::Result<Foreground> {
        Group::spawn_with(command, 0).map(|(child, group)| Foreground(child, group))
    }

    pub fn try_wait(&mut self) -> io::Result<Option<ExitStatus>> {
        let Some(status) = self.0.try_wait()? else { return Ok(None) };
        self.1.release().map(|()| Some(status))
    }

    pub fn stop(mut self) -> io::Result<()> {
        self.1.kill();
        self.0.wait().map(drop)
    }
}

/// Does nothing, because a supervisor sets the flags with which its child starts.
pub fn lower_priority(_: &mut Command) {}

/// This process stays, leaves Ctrl-C to the other program, and ends with its exit code.
pub fn replace_with(command: &mut Command) -> io::Error {
    let ended = signal::watch(&[signal::SIGINT], drop)
        .and_then(|()| Group::spawn_with(command, 0))
        .and_then(|(child, group)| group.reap(child));
    match ended {
        Ok(ended) => process::exit(ended.status.code().unwrap_or(1)),
        Err(error) => error,
    }
}

pub fn exit_immediately(code: i32) -> ! {
    // SAFETY: no code of this process runs after it.
    unsafe { TerminateProcess(GetCurrentProcess(), code as u32) };
    process::abort()
}

/// Does nothing, because std's `exit` does not go through the C library here.
pub fn at_exit(_last: fn()) {}

/// Explorer hands the page to the desktop, so the browser is in no job of ours.
pub fn open_in_browser(page: &Path) {
    let mut opener = Command::new("explorer");
    opener.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    // It understands only backslashes.
    let _ = path::absolute(page).and_then(|page| opener.arg(page).spawn());
}

pub fn socket_to_child() -> io::Result<(Socket, Stdio)> {
    Err(io::ErrorKind::Unsupported.into())
}

pub fn socket_to_parent() -> io::Result<Socket> {
    Err(io::ErrorKind::Unsupported.into())
}

/// Sets no limit, so only a supervisor's time limit applies.
pub fn limit_resources(_: &mut Command, _cpu: Duration, _memory_mib: u64, _file_mib: u64) {}
