//! Interrupts an OS thread with a signal to take its backtrace. Linux only.
//!
//! Only the thread itself can take its backtrace, and that allocates memory and takes locks, which
//! a signal handler must not do. So the handler only makes a copy of the process, and the thread
//! goes on. The copy writes the backtrace to a file in memory, and exits.
//!
//! The copy may inherit a lock that is held, such as the allocator's. It then hangs or crashes,
//! which does not affect the original. The prober kills it, and asks again.

use std::ffi::{c_int, c_void};
use std::fs::File;
use std::io::{Read, Seek};
use std::os::fd::{AsRawFd, FromRawFd};
use std::ptr;
use std::sync::Arc;
use std::sync::atomic::{AtomicI32, AtomicPtr, AtomicUsize, Ordering};
use std::thread;
use std::time::Duration;

use parking_lot::Mutex;

use super::os_thread::current_thread_id;
use crate::fork::ChildProcess;
use crate::thread_info::ThreadInfo;

mod copy;

/// A process without a handler ignores this signal, so a late or foreign one does no harm.
const SIGNAL: c_int = libc::SIGURG;

/// The time between two checks on the thread or its copy. Time is counted in checks, because the
/// process may have been stopped.
const POLL_INTERVAL: Duration = Duration::from_millis(5);
/// The number of checks for one backtrace, with all its attempts: ten seconds.
const MAX_POLLS: u32 = 2000;
/// The prober gives up after this many checks if the thread does not handle the signal, because it
/// may have blocked it.
const MAX_POLLS_FOR_HANDLER: u32 = 600;
/// The prober gives up after this many copies that hang or crash. If the thread holds a lock 90% of
/// the time, the chance that all of them inherit it is below one in a billion.
const MAX_COPIES: u32 = 200;

/// Held by the thread that asks.
static PROBE_LOCK: Mutex<()> = Mutex::new(());
/// The OS thread that is asked, or 0. Its handler resets this, and must then answer.
static PROBED_THREAD: AtomicUsize = AtomicUsize::new(0);
/// The descriptor of the file for the backtrace.
static BACKTRACE_FD: AtomicI32 = AtomicI32::new(-1);
/// The handler's answer: the id of the copy, or -1 if there is none. It is 0 until then.
static COPY_PID: AtomicI32 = AtomicI32::new(0);
/// The lab's thread that the handler has interrupted. From an `Arc`, or null.
static INTERRUPTED_THREAD: AtomicPtr<ThreadInfo> = AtomicPtr::new(ptr::null_mut());

/// Interrupts the thread. Returns false if it has ended.
fn interrupt(os_thread: usize) -> bool {
    let (process, signal) = (std::process::id() as usize, SIGNAL as usize);
    // SAFETY: the call accesses no memory, and the signal is handled or ignored.
    unsafe { libc::syscall(libc::SYS_tgkill, process, os_thread, signal) == 0 }
}

pub(crate) fn install() {
    // SAFETY: the action is zeroed, which is valid, then filled in. The handler is
    // async-signal-safe. It does not run on the alternate stack, which is too small for the copy.
    unsafe {
        let mut action: libc::sigaction = std::mem::zeroed();
        action.sa_sigaction = handle_signal as *const () as usize;
        action.sa_flags = libc::SA_SIGINFO | libc::SA_RESTART;
        // No other handler of the program runs in the copy.
        libc::sigfillset(&mut action.sa_mask);
        libc::sigaction(SIGNAL, &action, ptr::null_mut());
    }
}

/// What an OS thread was doing, as far as it has answered.
#[derive(Default)]
pub(crate) struct ProbeResult {
    /// The lab's thread that it was running.
    pub(super) info: Option<Arc<ThreadInfo>>,
    /// Its backtrace, as std prints it.
    pub(crate) backtrace: Option<String>,
}

/// Asks an OS thread what it is doing. This allocates only after a copy was able to, because the
/// thread may be stuck in the allocator.
pub(crate) fn probe(os_thread: usize) -> ProbeResult {
    // In a copy of the process, the holder of the lock may be gone.
    let Some(_asking) = PROBE_LOCK.try_lock_for(POLL_INTERVAL * MAX_POLLS) else {
        return ProbeResult::default();
    };
    let mut prober = Prober { os_thread, polls: 0, info: None };
    let backtrace = prober.backtrace();
    ProbeResult { info: prober.info, backtrace }
}

struct Prober {
    os_thread: usize,
    /// The number of checks so far.
    polls: u32,
    info: Option<Arc<ThreadInfo>>,
}

impl Prober {
    fn backtrace(&mut self) -> Option<String> {
        for _ in 0..MAX_COPIES {
            let output = file_in_memory();
            // Even without a file, the handler says which thread it has interrupted.
            let mut copy = self.request_copy(output.as_ref())?;
            let mut output = output?;
            if copy::wait_for_success(&mut copy, || self.wait_for_next_poll(MAX_POLLS))? {
                let mut text = String::new();
                output.rewind().and_then(|()| output.read_to_string(&mut text)).ok()?;
                return Some(text);
            }
        }
        None
    }

    /// Has the thread make a copy of the process.
    fn request_copy(&mut self, output: Option<&File>) -> Option<ChildProcess> {
        BACKTRACE_FD.store(output.map_or(-1, File::as_raw_fd), Ordering::Relaxed);
        COPY_PID.store(0, Ordering::Relaxed);
        PROBED_THREAD.store(self.os_thread, Ordering::Release);
        let limit = MAX_POLLS.min(self.polls + MAX_POLLS_FOR_HANDLER);
        let is_asked = || PROBED_THREAD.load(Ordering::Relaxed) != 0;
        while is_asked() && interrupt(self.os_thread) && self.wait_for_next_poll(limit) {}
        if PROBED_THREAD.swap(0, Ordering::Relaxed) == self.os_thread {
            return None;
        }
        while COPY_PID.load(Ordering::Acquire) == 0 {
            thread::sleep(POLL_INTERVAL);
        }
        let info = INTERRUPTED_THREAD.swap(ptr::null_mut(), Ordering::Relaxed);
        // SAFETY: the handler has made the pointer from an `Arc`, and only this call has taken it.
        self.info = (!info.is_null()).then(|| unsafe { Arc::from_raw(info.cast_const()) });
        ChildProcess::with_id(COPY_PID.load(Ordering::Relaxed))
    }

    /// Waits for the next check. Returns false if there have been `limit` checks.
    fn wait_for_next_poll(&mut self, limit: u32) -> bool {
        thread::sleep(POLL_INTERVAL);
        self.polls += 1;
        self.polls < limit
    }
}

fn file_in_memory() -> Option<File> {
    // SAFETY: the name is a valid C string.
    let descriptor = unsafe { libc::memfd_create(c"backtrace".as_ptr(), libc::MFD_CLOEXEC) };
    // SAFETY: the descriptor is open, and has no other owner.
    (descriptor >= 0).then(|| unsafe { File::from_raw_fd(descriptor) })
}

/// In this process, the handler uses only atomics, thread-locals without destructors, and system
/// calls. (The replaced `syscall` has already found the C library's, in `interrupt`.)
extern "C" fn handle_signal(_: c_int, _: *mut libc::siginfo_t, context: *mut c_void) {
    if PROBED_THREAD
        .compare_exchange(current_thread_id(), 0, Ordering::Acquire, Ordering::Relaxed)
        .is_err()
    {
        return;
    }
    // SAFETY: the address of `errno` is always valid on the calling thread.
    let errno = unsafe { *libc::__errno_location() };
    // If a thread of the lab is running here, `current` only increments a counter.
    if ThreadInfo::try_current().is_some() {
        INTERRUPTED_THREAD
            .store(Arc::into_raw(ThreadInfo::current()).cast_mut(), Ordering::Relaxed);
    }
    // SAFETY: the kernel passes this context to handlers with SA_SIGINFO.
    let id = unsafe { copy::start(context.cast(), BACKTRACE_FD.load(Ordering::Relaxed)) };
    COPY_PID.store(id, Ordering::Release);
    // SAFETY: as above.
    unsafe { *libc::__errno_location() = errno };
}
