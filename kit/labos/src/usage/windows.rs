//! Use and limits on Windows, which counts time in ticks of 100 ns.

use super::CpuUsage;
use crate::succeeded;
use std::os::windows::io::{AsRawHandle, BorrowedHandle};
use std::time::Duration;
use std::{io, thread};
use windows_sys::Win32::Foundation::FILETIME;
use windows_sys::Win32::System::ProcessStatus::{K32GetProcessMemoryInfo, PROCESS_MEMORY_COUNTERS};
use windows_sys::Win32::System::Threading::{
    GetCurrentProcess, GetProcessTimes, GetSystemTimes,
    PROCESS_POWER_THROTTLING_IGNORE_TIMER_RESOLUTION, PROCESS_POWER_THROTTLING_STATE,
    ProcessPowerThrottling, SetProcessInformation,
};

const TICKS_PER_MILLISECOND: u32 = 10_000;

#[link(name = "ntdll")]
unsafe extern "system" {
    /// Does what `timeBeginPeriod` does, for which each test would load the libraries for sound.
    fn NtSetTimerResolution(ticks: u32, is_asked_for: bool, granted: *mut u32) -> i32;
}

impl CpuUsage {
    /// No test has children here.
    pub fn with_children() -> Option<CpuUsage> {
        CpuUsage::now()
    }

    pub fn now() -> Option<CpuUsage> {
        let [idle, kernel, user] = &mut [FILETIME::default(); 3];
        // SAFETY: each result has a valid place.
        succeeded(unsafe { GetSystemTimes(idle, kernel, user) }).ok()?;
        // The kernel's time includes the idle time.
        let total = ticks(kernel) + ticks(user);
        let busy = total.saturating_sub(ticks(idle));
        Some(CpuUsage { total, busy, own: own_ticks()? })
    }
}

pub fn cpu_time() -> Option<Duration> {
    Some(Duration::from_nanos(own_ticks()? * 100))
}

pub fn cores() -> Option<u32> {
    thread::available_parallelism().ok()?.get().try_into().ok()
}

pub fn memory_in_use() -> Option<u64> {
    Some(memory_of(this_process())?.WorkingSetSize as u64)
}

pub fn limit_data(_bytes: u64, _reserve: u64) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

/// By default, every timeout is rounded up to a multiple of 15.6 ms. Windows 11 returns to that
/// while the terminal is hidden, unless the process objects.
pub fn lift_default_limits() {
    let never = PROCESS_POWER_THROTTLING_STATE {
        Version: 1,
        ControlMask: PROCESS_POWER_THROTTLING_IGNORE_TIMER_RESOLUTION,
        StateMask: 0,
    };
    let size = size_of_val(&never) as u32;
    let never = (&raw const never).cast();
    // SAFETY: the result has a valid place, and the setting has this kind and size.
    unsafe {
        NtSetTimerResolution(TICKS_PER_MILLISECOND, true, &mut 0);
        SetProcessInformation(GetCurrentProcess(), ProcessPowerThrottling, never, size);
    }
}

pub(crate) fn memory_of(process: BorrowedHandle) -> Option<PROCESS_MEMORY_COUNTERS> {
    let mut memory = PROCESS_MEMORY_COUNTERS::default();
    let size = size_of_val(&memory) as u32;
    // SAFETY: the handle is open, and the place for the result has this size.
    let result = unsafe { K32GetProcessMemoryInfo(process.as_raw_handle(), &mut memory, size) };
    succeeded(result).ok().map(|()| memory)
}

fn own_ticks() -> Option<u64> {
    let [start, end, kernel, user] = &mut [FILETIME::default(); 4];
    // SAFETY: the handle is open, and each result has a valid place.
    succeeded(unsafe { GetProcessTimes(GetCurrentProcess(), start, end, kernel, user) }).ok()?;
    Some(ticks(kernel) + ticks(user))
}

fn ticks(time: &FILETIME) -> u64 {
    u64::from(time.dwHighDateTime) << 32 | u64::from(time.dwLowDateTime)
}

fn this_process() -> BorrowedHandle<'static> {
    // SAFETY: this handle is always open.
    unsafe { BorrowedHandle::borrow_raw(GetCurrentProcess()) }
}
