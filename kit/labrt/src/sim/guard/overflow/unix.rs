//! The signal handler for a stack overflow.
//!
//! Touching the guard page below a stack raises an ordinary signal. Std's handler knows the stacks
//! of OS threads, but not the names that the lab gives them. It knows nothing about the stacks of
//! coroutines, so the process would die without a message. This handler runs before std's. At the
//! first signal that is not a stack overflow in one of the lab's threads, it gives way to std's.
//! Before that, and before an abort, it prints the seed.

use std::ffi::c_void;
use std::process;
use std::ptr;
use std::sync::OnceLock;

use crate::sim::guard::fatal::{thread_name, write_to_stderr};
use crate::sim::guard::{GUARD_PAGE, OWN_GUARD_PAGE, WorldMonitor};
use crate::thread_info::ThreadInfo;

const SIGNALS: [libc::c_int; 3] = [libc::SIGSEGV, libc::SIGBUS, libc::SIGABRT];

/// The previous handlers of these signals.
pub(super) static PREVIOUS_HANDLERS: OnceLock<[libc::sigaction; 3]> = OnceLock::new();

/// Installs the handler. Std has already installed its own, before `main`.
pub(crate) fn install() {
    let install = |signal| {
        // SAFETY: zeroed actions are valid. The handler keeps to what is safe in a signal handler,
        // on the alternate stack that std gives to each of its threads.
        unsafe {
            let (mut action, mut previous): (libc::sigaction, _) = std::mem::zeroed();
            action.sa_sigaction = handle_signal as *const () as usize;
            action.sa_flags = libc::SA_SIGINFO | libc::SA_ONSTACK;
            libc::sigaction(signal, &action, &mut previous);
            previous
        }
    };
    PREVIOUS_HANDLERS.get_or_init(|| SIGNALS.map(install));
}

extern "C" fn handle_signal(signal: libc::c_int, info: *mut libc::siginfo_t, _: *mut c_void) {
    crate::record::on_fatal_signal();
    // SAFETY: the kernel passes a valid description of the fault.
    let address = unsafe { (*info).si_addr() } as usize;
    if signal != libc::SIGABRT && is_in_guard_page(address) && super::report() {
        // SAFETY: the default action is valid. This handler has no room to run once more.
        unsafe { libc::signal(libc::SIGABRT, libc::SIG_DFL) };
        process::abort();
    }
    if let Some(WorldMonitor { test_name: name, seed, prints_seed_on_abort: true, .. }) =
        WorldMonitor::current()
    {
        write_to_stderr(format_args!(
            "{name}, seed {seed}: the process ends with signal {signal}, in thread {}; \
             `Simulation::new().run([{seed}], ..)` lists the last steps\n",
            thread_name(ThreadInfo::try_current())
        ));
    }
    // The faulting instruction runs again, and this time the previous handler gets the signal.
    let index = SIGNALS.iter().position(|other| *other == signal);
    if let (Some(previous), Some(index)) = (PREVIOUS_HANDLERS.get(), index) {
        // SAFETY: `install` got this action from the same function.
        unsafe { libc::sigaction(signal, &previous[index], ptr::null_mut()) };
    }
    if signal == libc::SIGABRT {
        // SAFETY: the call accesses no memory. The signal arrives when this handler has returned.
        unsafe { libc::raise(signal) };
    }
}

fn is_in_guard_page(address: usize) -> bool {
    let pages = [GUARD_PAGE.get(), OWN_GUARD_PAGE.get()];
    pages.into_iter().any(|(start, end)| (start..end).contains(&address))
}

/// The calling OS thread's own guard page. The C library puts the page below what it calls the
/// stack or, in older versions, inside it; both count.
#[cfg(target_os = "linux")]
pub(crate) fn own_guard_page() -> (usize, usize) {
    // SAFETY: the attributes are initialised by the first call, read, and destroyed.
    unsafe {
        let mut attributes: libc::pthread_attr_t = std::mem::zeroed();
        if libc::pthread_getattr_np(libc::pthread_self(), &mut attributes) != 0 {
            return (0, 0);
        }
        let (mut stack, mut size, mut guard) = (ptr::null_mut(), 0, 0);
        libc::pthread_attr_getstack(&attributes, &mut stack, &mut size);
        libc::pthread_attr_getguardsize(&attributes, &mut guard);
        libc::pthread_attr_destroy(&mut attributes);
        (stack as usize - guard, stack as usize + guard)
    }
}

/// On other systems, std's handler reports the overflow.
#[cfg(not(target_os = "linux"))]
pub(crate) fn own_guard_page() -> (usize, usize) {
    (0, 0)
}
