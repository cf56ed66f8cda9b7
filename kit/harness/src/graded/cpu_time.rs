//! The CPU time of this process.

use labrt::time::Duration;

/// The time that all threads have computed so far.
#[expect(unsafe_code, reason = "std has no clock for CPU time")]
pub(super) fn cpu_time() -> Option<Duration> {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `time` is a valid place for the result.
    let status = unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &raw mut time) };
    let time = Duration::new(time.tv_sec.try_into().ok()?, time.tv_nsec.try_into().ok()?);
    (status == 0).then_some(time)
}

/// [`cpu_time`], divided by the number of the machine's cores.
#[expect(unsafe_code, reason = "std counts only the cores of a CPU quota, which would hide it")]
pub(super) fn cpu_time_per_core() -> Option<Duration> {
    // SAFETY: the call accesses no memory of ours.
    let cores = unsafe { libc::sysconf(libc::_SC_NPROCESSORS_ONLN) };
    cpu_time()?.checked_div(cores.try_into().ok()?)
}
