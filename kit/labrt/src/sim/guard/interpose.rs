//! Intercepts the real std's calls into the C library, to find code that uses the OS without going
//! through the lab. Linux with glibc only.
//!
//! The functions here have the same names as the C library's, so the linker resolves std's calls to
//! them. Outside simulated threads, and within [`bypass`], they pass every call on. They must not
//! unwind, so a misuse is reported at the next scheduling point. A thread that waits forever never
//! reaches one, so it ends the process.

// Rust plans to compare such functions with std's declarations (rust-lang/rust#158522). `syscall`
// differs, because Rust 1.88 cannot define a variadic function. Older compilers lack the lints.
#![allow(unknown_lints)]
#![allow(invalid_runtime_symbol_definitions, suspicious_runtime_symbol_definitions)]

use std::backtrace::Backtrace;
use std::ffi::{CStr, c_int, c_long, c_uint, c_void};
use std::mem::{MaybeUninit, transmute};
use std::ptr;
use std::sync::atomic::{AtomicPtr, Ordering};

use libc::{clockid_t, pthread_attr_t, pthread_t, size_t, ssize_t, timespec};

use super::culprit_frame::culprit_frame;
use super::fatal::{abort, failure};
use super::foreign_threads::note_foreign_thread;
use super::{GUARD_MODE, GuardMode, PENDING_MISUSE, WorldMonitor, bypass};
use crate::seed::mix;
use crate::thread_info::ThreadInfo;
use crate::world::FailureKind;

mod futex;
mod static_link;
#[cfg(test)]
mod tests;

/// A function of the C library.
struct LibcFunction {
    name: &'static CStr,
    address: AtomicPtr<c_void>,
}

impl LibcFunction {
    const fn new(name: &'static CStr) -> LibcFunction {
        LibcFunction { name, address: AtomicPtr::new(ptr::null_mut()) }
    }

    #[inline(always)]
    fn address(&self) -> *mut c_void {
        // Relaxed: all threads find the same address.
        let address = self.address.load(Ordering::Relaxed);
        if address.is_null() { self.resolve() } else { address }
    }

    #[cold]
    fn resolve(&self) -> *mut c_void {
        // SAFETY: the name is a valid C string.
        let address = unsafe { libc::dlsym(libc::RTLD_NEXT, self.name.as_ptr()) };
        let address =
            if address.is_null() { static_link::fallback_for(self.name) } else { address };
        if address.is_null() {
            abort(format_args!("labrt cannot find {:?} in the C library\n", self.name));
        }
        self.address.store(address, Ordering::Relaxed);
        address
    }
}

/// Is the calling thread running this kind of code?
#[inline(always)]
fn is_guard_mode(code: GuardMode) -> bool {
    GUARD_MODE.get() == code
}

static CLOCK_GETTIME: LibcFunction = LibcFunction::new(c"clock_gettime");
static NANOSLEEP: LibcFunction = LibcFunction::new(c"nanosleep");
static CLOCK_NANOSLEEP: LibcFunction = LibcFunction::new(c"clock_nanosleep");
static GETRANDOM: LibcFunction = LibcFunction::new(c"getrandom");
static PTHREAD_CREATE: LibcFunction = LibcFunction::new(c"pthread_create");
static SYSCALL: LibcFunction = LibcFunction::new(c"syscall");

/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_gettime(clock: clockid_t, time: *mut timespec) -> c_int {
    if is_guard_mode(GuardMode::Simulated) {
        match clock {
            libc::CLOCK_MONOTONIC => record_misuse("the real std::time::Instant::now"),
            libc::CLOCK_REALTIME => record_misuse("the real std::time::SystemTime::now"),
            _ => {}
        }
    }
    type Function = unsafe extern "C" fn(clockid_t, *mut timespec) -> c_int;
    // SAFETY: the C library's function has this type, and the caller meets its conditions.
    unsafe { transmute::<*mut c_void, Function>(CLOCK_GETTIME.address())(clock, time) }
}

/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn nanosleep(time: *const timespec, left: *mut timespec) -> c_int {
    if is_guard_mode(GuardMode::Simulated) {
        record_misuse("the real std::thread::sleep");
        return 0;
    }
    type Function = unsafe extern "C" fn(*const timespec, *mut timespec) -> c_int;
    // SAFETY: as above.
    unsafe { transmute::<*mut c_void, Function>(NANOSLEEP.address())(time, left) }
}

/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn clock_nanosleep(
    clock: clockid_t,
    flags: c_int,
    time: *const timespec,
    left: *mut timespec,
) -> c_int {
    if is_guard_mode(GuardMode::Simulated) {
        record_misuse("the real std::thread::sleep");
        return 0;
    }
    type Function = unsafe extern "C" fn(clockid_t, c_int, *const timespec, *mut timespec) -> c_int;
    // SAFETY: as above.
    unsafe {
        transmute::<*mut c_void, Function>(CLOCK_NANOSLEEP.address())(clock, flags, time, left)
    }
}

/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn getrandom(bytes: *mut c_void, length: size_t, flags: c_uint) -> ssize_t {
    // A null pointer is allowed if the length is 0. Otherwise, the kernel reports the error.
    if is_guard_mode(GuardMode::Simulated) && !bytes.is_null() {
        // SAFETY: the caller guarantees that the buffer has this many bytes. They need not be
        // initialized.
        fill_from_seed(unsafe { std::slice::from_raw_parts_mut(bytes.cast(), length) });
        return length.cast_signed();
    }
    type Function = unsafe extern "C" fn(*mut c_void, size_t, c_uint) -> ssize_t;
    // SAFETY: as above.
    unsafe { transmute::<*mut c_void, Function>(GETRANDOM.address())(bytes, length, flags) }
}

/// Fills the buffer from the world's seed. Before an OS thread runs a simulated thread, std asks
/// for the keys of its hash maps. They are the same on all OS threads of the world.
fn fill_from_seed(bytes: &mut [MaybeUninit<u8>]) {
    let world = WorldMonitor::current().expect("guarded code runs within a world");
    let seed = ThreadInfo::try_current().map_or(world.seed, |info| {
        mix(info.seed, world.entropy_requests.fetch_add(1, Ordering::Relaxed))
    });
    for (number, chunk) in (0..).zip(bytes.chunks_mut(size_of::<u64>())) {
        let random = mix(seed, number).to_le_bytes().map(MaybeUninit::new);
        chunk.copy_from_slice(&random[..chunk.len()]);
    }
}

/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn pthread_create(
    thread: *mut pthread_t,
    attributes: *const pthread_attr_t,
    start: StartRoutine,
    argument: *mut c_void,
) -> c_int {
    if is_guard_mode(GuardMode::Simulated) {
        record_misuse("the real std::thread::spawn");
    }
    if is_guard_mode(GuardMode::Noted) {
        note_foreign_thread();
    }
    type Function = unsafe extern "C" fn(
        *mut pthread_t,
        *const pthread_attr_t,
        StartRoutine,
        *mut c_void,
    ) -> c_int;
    let create = PTHREAD_CREATE.address();
    // SAFETY: as above.
    unsafe { transmute::<*mut c_void, Function>(create)(thread, attributes, start, argument) }
}

type StartRoutine = extern "C" fn(*mut c_void) -> *mut c_void;

/// The C library's function is variadic. Here, unused arguments contain arbitrary values, which are
/// passed on unread.
///
/// # Safety
/// Callers must meet the conditions of the C library's function.
#[unsafe(no_mangle)]
unsafe extern "C" fn syscall(
    number: c_long,
    a: c_long,
    b: c_long,
    c: c_long,
    d: c_long,
    e: c_long,
    f: c_long,
) -> c_long {
    if is_guard_mode(GuardMode::Simulated) {
        match (number, b as c_int & libc::FUTEX_CMD_MASK) {
            (libc::SYS_futex, libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET) => {
                // SAFETY: the address and the timeout come from the caller. The timeout may be
                // null.
                return unsafe { futex::wait(a, b as c_int, c, (d as *const timespec).as_ref()) };
            }
            (libc::SYS_getrandom, _) => {
                // SAFETY: the caller keeps the system call's contract.
                return unsafe { getrandom(a as *mut c_void, b as size_t, c as c_uint) } as c_long;
            }
            _ => {}
        }
    }
    // SAFETY: as above.
    unsafe { real_syscall(number, [a, b, c, d, e, f]) }
}

/// # Safety
/// Callers must meet the conditions of the system call.
#[inline(always)]
unsafe fn real_syscall(number: c_long, [a, b, c, d, e, f]: [c_long; 6]) -> c_long {
    type Function =
        unsafe extern "C" fn(c_long, c_long, c_long, c_long, c_long, c_long, c_long) -> c_long;
    // SAFETY: on x86-64 and AArch64 Linux, variadic integers are passed like fixed ones. The caller
    // meets the conditions.
    unsafe { transmute::<*mut c_void, Function>(SYSCALL.address())(number, a, b, c, d, e, f) }
}

/// Records a misuse for the next scheduling point. Only the first one counts.
#[cold]
fn record_misuse(what: &str) {
    bypass(|| {
        if !PENDING_MISUSE.get().is_null() {
            return;
        }
        let world = WorldMonitor::current().expect("guarded code runs within a world");
        let culprit = culprit_frame(&Backtrace::force_capture());
        let message = format!("{what} inside the simulation; {}", culprit.advice());
        let info = ThreadInfo::try_current();
        let failure = failure(world, FailureKind::Misuse, message, info, culprit);
        PENDING_MISUSE.set(Box::into_raw(Box::new(failure)));
    })
}
