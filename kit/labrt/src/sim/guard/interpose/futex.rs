//! Waits in std's locks and channels: a simulated thread that waits in the kernel stops its whole
//! world. Linux only.

use std::backtrace::Backtrace;
use std::ffi::{c_int, c_long};
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use libc::timespec;

use super::{real_syscall, record_misuse};
use crate::runtime::{current_sim, has_own_process};
use crate::sim::guard::culprit_frame::culprit_frame;
use crate::sim::guard::fatal::{FatalCause, FatalFailure, report_and_abort};
use crate::sim::guard::{CURRENT_MONITOR, bypass, take_misuse};
use crate::sim::world_rules::LeftoverThreads;
use crate::simulate::note_foreign_lock_wait;
use crate::thread_info::ThreadInfo;

/// How long a thread may wait for an OS lock. Parallel worlds share some of these locks, such as
/// stdout's.
const LOCK_WAIT_LIMIT: Duration = Duration::from_secs(1);
/// A wait consists of short slices, so that time during which the process was stopped does not
/// count.
const WAIT_SLICE: Duration = Duration::from_millis(50);

/// On real threads, the lock may be held by another simulated thread, which must run first. The
/// waiting thread pauses so many times, each twice as long as the last: two hours in all.
const MAX_BACKOFF_STEPS: u32 = 33;

/// A futex wait like the kernel's, but with a short time limit.
///
/// # Safety
/// The address and the timeout must be valid for the kernel's futex call.
#[cold]
pub(super) unsafe fn wait(
    address: c_long,
    operation: c_int,
    value: c_long,
    timeout: Option<&timespec>,
) -> c_long {
    let operation_of_slice = libc::FUTEX_WAIT | (operation & libc::FUTEX_PRIVATE_FLAG);
    let limit = timeout.map(|timeout| time_left(operation, timeout));
    let (mut waited, mut patience) = (Duration::ZERO, LOCK_WAIT_LIMIT);
    let sim = current_sim().filter(|sim| sim.rules.leftovers != LeftoverThreads::Unwind);
    let sim = sim.filter(|_| limit.is_none());
    let mut pauses = (0..MAX_BACKOFF_STEPS).map(|power| Duration::from_micros(1 << power));
    loop {
        // A thread outside the world gets some real time first, if there can be one.
        if let Some(sim) = sim.filter(|_| has_own_process() || waited >= LOCK_WAIT_LIMIT / 2) {
            note_foreign_lock_wait();
            // SAFETY: the caller guarantees that this is the address of a futex.
            let word = unsafe { AtomicU32::from_ptr(address as *mut u32) };
            let is_same = || word.load(Ordering::Relaxed) == value as u32;
            while is_same() && pauses.next().is_some_and(|pause| sim.sleep_if_outside_engine(pause))
            {
            }
        }
        let slice = limit.map_or(WAIT_SLICE, |limit| WAIT_SLICE.min(limit.saturating_sub(waited)));
        let time = timespec { tv_sec: 0, tv_nsec: slice.subsec_nanos().into() };
        let time = ptr::from_ref(&time) as c_long;
        // SAFETY: the caller guarantees that the address is valid, and the time outlives the call.
        let result = unsafe {
            real_syscall(libc::SYS_futex, [address, operation_of_slice.into(), value, time, 0, 0])
        };
        // SAFETY: the address of `errno` is always valid on the calling thread.
        if result != -1 || unsafe { *libc::__errno_location() } != libc::ETIMEDOUT {
            return result;
        }
        waited += slice;
        if limit.is_some_and(|limit| waited >= limit) {
            // Std has read the clock to compute a deadline, which is already recorded as a misuse.
            // Reports the wait instead.
            bypass(|| drop(take_misuse()));
            record_misuse("a real timed wait");
            // SAFETY: as above.
            unsafe { *libc::__errno_location() = libc::ETIMEDOUT };
            return -1;
        }
        if waited >= patience {
            abort_unless_own_wait();
            patience += LOCK_WAIT_LIMIT;
        }
    }
}

/// The time left until a futex wait times out. `FUTEX_WAIT` gives this time as a duration, and
/// `FUTEX_WAIT_BITSET` as an absolute time.
fn time_left(operation: c_int, timeout: &timespec) -> Duration {
    let duration = |time: &timespec| {
        Duration::new(time.tv_sec.max(0).cast_unsigned(), time.tv_nsec.try_into().unwrap_or(0))
    };
    if operation & libc::FUTEX_CMD_MASK == libc::FUTEX_WAIT {
        return duration(timeout);
    }
    let realtime = operation & libc::FUTEX_CLOCK_REALTIME != 0;
    let clock = if realtime { libc::CLOCK_REALTIME } else { libc::CLOCK_MONOTONIC };
    let mut now = timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `now` is a valid place for the result.
    bypass(|| unsafe { libc::clock_gettime(clock, &mut now) });
    duration(timeout).saturating_sub(duration(&now))
}

/// Called when no thread has ended a wait in time. Returns if the wait is labrt's own, because
/// other threads will end it.
fn abort_unless_own_wait() {
    bypass(|| {
        let backtrace = Backtrace::force_capture();
        if culprit_frame(&backtrace).through_labrt {
            return;
        }
        // SAFETY: the pointer comes from an `Arc` that lives while guarded code runs, and its count
        // is incremented first.
        let world = unsafe {
            Arc::increment_strong_count(CURRENT_MONITOR.get());
            Arc::from_raw(CURRENT_MONITOR.get())
        };
        let info = Some(ThreadInfo::current());
        report_and_abort(FatalFailure {
            world,
            cause: FatalCause::Blocks,
            info,
            backtrace: Some(backtrace),
        })
    });
}
