//! A child with all that it starts, as a job of Windows. The system ends a job when this program
//! ends, so it needs no watchdog.

use super::ProcessExit;
use crate::{succeeded, usage};
use std::io;
use std::os::windows::io::{AsHandle, AsRawHandle, HandleOrNull, OwnedHandle, RawHandle};
use std::os::windows::process::CommandExt;
use std::process::{Child, Command};
use std::ptr::{null, null_mut};
use std::time::Duration;
use windows_sys::Win32::System::JobObjects::{
    AssignProcessToJobObject, CreateJobObjectW, JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION,
    JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE, JOBOBJECT_BASIC_ACCOUNTING_INFORMATION,
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION, JobObjectBasicAccountingInformation,
    JobObjectExtendedLimitInformation, QueryInformationJobObject, SetInformationJobObject,
    TerminateJobObject,
};
use windows_sys::Win32::System::Threading::{
    CREATE_NEW_PROCESS_GROUP, CREATE_SUSPENDED, INFINITE, WaitForSingleObject,
};

/// Without the second limit, a test that crashes could wait for a click in a dialog.
const LIMITS: u32 =
    JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE | JOB_OBJECT_LIMIT_DIE_ON_UNHANDLED_EXCEPTION;

#[link(name = "ntdll")]
unsafe extern "system" {
    /// `ResumeThread` needs the child's first thread, which std does not give out.
    fn NtResumeProcess(process: RawHandle) -> i32;
}

pub(crate) struct Group(OwnedHandle);

impl Group {
    pub(super) fn spawn(command: &mut Command, _has_watchdog: bool) -> io::Result<(Child, Group)> {
        // Such a process ignores Ctrl-C.
        Group::spawn_with(command, CREATE_NEW_PROCESS_GROUP)
    }

    /// The child runs only once it is in the job, so nothing that it starts escapes.
    pub(crate) fn spawn_with(command: &mut Command, flags: u32) -> io::Result<(Child, Group)> {
        // SAFETY: both arguments are optional. The result is a new handle, or null.
        let job = unsafe { HandleOrNull::from_raw_handle(CreateJobObjectW(null(), null())) };
        let group = Group(job.try_into().map_err(|_| io::Error::last_os_error())?);
        group.set_limits(LIMITS)?;
        let mut child = command.creation_flags(flags | CREATE_SUSPENDED).spawn()?;
        group.add_and_resume(&child).inspect_err(|_| _ = child.kill())?;
        Ok((child, group))
    }

    fn add_and_resume(&self, child: &Child) -> io::Result<()> {
        let process = child.as_raw_handle();
        // SAFETY: both handles are open.
        succeeded(unsafe { AssignProcessToJobObject(self.0.as_raw_handle(), process) })?;
        // SAFETY: the handle is open.
        match unsafe { NtResumeProcess(process) } {
            0.. => Ok(()),
            status => Err(io::Error::other(format!("the process does not run ({status:#x})"))),
        }
    }

    fn set_limits(&self, flags: u32) -> io::Result<()> {
        let mut limits = JOBOBJECT_EXTENDED_LIMIT_INFORMATION::default();
        limits.BasicLimitInformation.LimitFlags = flags;
        let job = self.0.as_raw_handle();
        let kind = JobObjectExtendedLimitInformation;
        let size = size_of_val(&limits) as u32;
        // SAFETY: the handle is open, and the limits have this kind and size.
        succeeded(unsafe { SetInformationJobObject(job, kind, (&raw const limits).cast(), size) })
    }

    /// Returns zero if the system does not tell.
    fn cpu_time(&self) -> Duration {
        let mut used = JOBOBJECT_BASIC_ACCOUNTING_INFORMATION::default();
        let job = self.0.as_raw_handle();
        let kind = JobObjectBasicAccountingInformation;
        let size = size_of_val(&used) as u32;
        // SAFETY: the handle is open, and the place for the result has this kind and size.
        unsafe { QueryInformationJobObject(job, kind, (&raw mut used).cast(), size, null_mut()) };
        Duration::from_nanos((used.TotalUserTime + used.TotalKernelTime) as u64 * 100)
    }

    pub(crate) fn kill(&self) {
        // SAFETY: the handle is open.
        unsafe { TerminateJobObject(self.0.as_raw_handle(), 1) };
    }

    /// Lets what the child has started go on, unless the job was killed.
    pub(crate) fn release(&self) -> io::Result<()> {
        self.set_limits(0)
    }

    pub(crate) fn reap(self, mut child: Child) -> io::Result<ProcessExit> {
        let status = child.wait()?;
        self.release()?;
        let memory = usage::memory_of(child.as_handle()).unwrap_or_default();
        Ok(ProcessExit {
            status,
            cpu: self.cpu_time(),
            peak_memory: memory.PeakWorkingSetSize as u64,
            ..ProcessExit::default()
        })
    }
}

pub(super) fn exit_waiter(child: &Child) -> io::Result<impl FnOnce() + use<>> {
    let process = child.as_handle().try_clone_to_owned()?;
    Ok(move || {
        // SAFETY: the handle is open.
        unsafe { WaitForSingleObject(process.as_raw_handle(), INFINITE) };
    })
}
