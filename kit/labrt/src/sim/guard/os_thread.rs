//! The id that the OS has for a thread, and the CPU time of the thread with such an id. No thread
//! has the id 0. The time is `None` once the thread has ended.

use std::time::Duration;

#[cfg(target_os = "linux")]
pub(super) fn current_thread_id() -> usize {
    // SAFETY: the call has no preconditions.
    unsafe { libc::gettid() as usize }
}

#[cfg(target_os = "linux")]
pub(crate) fn cpu_time(os_thread: usize) -> Option<Duration> {
    // This gives the same clock as `pthread_getcpuclockid`, which would need a `pthread_t` that may
    // no longer exist.
    const THREAD_CPU_CLOCK: libc::clockid_t = 6;
    let clock = !(os_thread as libc::clockid_t) << 3 | THREAD_CPU_CLOCK;
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `time` is a valid place for the result.
    let known = unsafe { libc::clock_gettime(clock, &mut time) } == 0;
    known.then(|| Duration::new(time.tv_sec.cast_unsigned(), time.tv_nsec.try_into().unwrap_or(0)))
}

#[cfg(target_os = "macos")]
pub(super) fn current_thread_id() -> usize {
    // SAFETY: the calling thread exists.
    unsafe { libc::pthread_mach_thread_np(libc::pthread_self()) as usize }
}

#[cfg(target_os = "macos")]
pub(crate) fn cpu_time(os_thread: usize) -> Option<Duration> {
    let kind = libc::THREAD_BASIC_INFO as libc::thread_flavor_t;
    let mut size = libc::THREAD_BASIC_INFO_COUNT;
    // SAFETY: all zeros are valid, and the result has this kind and size. The call checks the id.
    let (status, info) = unsafe {
        let mut info: libc::thread_basic_info = std::mem::zeroed();
        (libc::thread_info(os_thread as _, kind, (&raw mut info).cast(), &mut size), info)
    };
    let micros =
        |time: libc::time_value_t| time.seconds as u64 * 1_000_000 + time.microseconds as u64;
    (status == 0).then(|| Duration::from_micros(micros(info.user_time) + micros(info.system_time)))
}

#[cfg(windows)]
pub(super) fn current_thread_id() -> usize {
    // SAFETY: the call has no preconditions.
    unsafe { windows_sys::Win32::System::Threading::GetCurrentThreadId() as usize }
}

#[cfg(windows)]
pub(crate) fn cpu_time(os_thread: usize) -> Option<Duration> {
    use std::os::windows::io::{AsRawHandle, HandleOrNull, OwnedHandle};
    use windows_sys::Win32::Foundation::FILETIME;
    use windows_sys::Win32::System::Threading::{
        GetThreadTimes, OpenThread, THREAD_QUERY_LIMITED_INFORMATION as QUERY,
    };
    // SAFETY: the result is a new handle, or null.
    let thread = unsafe { HandleOrNull::from_raw_handle(OpenThread(QUERY, 0, os_thread as u32)) };
    let thread = OwnedHandle::try_from(thread).ok()?;
    let [start, end, kernel, user] = &mut [FILETIME::default(); 4];
    // SAFETY: the handle is open, and each result has a valid place.
    let is_known = unsafe { GetThreadTimes(thread.as_raw_handle(), start, end, kernel, user) } != 0;
    let ticks = |it: &FILETIME| u64::from(it.dwHighDateTime) << 32 | u64::from(it.dwLowDateTime);
    is_known.then(|| Duration::from_nanos((ticks(kernel) + ticks(user)) * 100))
}

#[cfg(not(any(target_os = "linux", target_os = "macos", windows)))]
pub(super) fn current_thread_id() -> usize {
    0
}

#[cfg(not(any(target_os = "linux", target_os = "macos", windows)))]
pub(crate) fn cpu_time(_: usize) -> Option<Duration> {
    None
}
