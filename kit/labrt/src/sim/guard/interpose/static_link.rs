//! Stand-ins for the C library's functions in a program that is linked statically.
//!
//! If the whole build is static, `build.rs` turns the interception off. But `cargo rustc` passes
//! its flags to the last crate only. The linker then takes our functions instead of the C
//! library's, and `dlsym` finds nothing.

use std::arch::{asm, global_asm};
use std::ffi::{CStr, c_int, c_long, c_uint, c_void};
use std::ptr;

use libc::{clockid_t, size_t, ssize_t, timespec};

// The static library has a second name for `pthread_create`. The shared one does not export it, so
// the reference is weak, which stable Rust cannot express. A weak reference does not make the
// linker include the function. The reference to `thrd_create`, which calls it, does.
global_asm!(
    ".weak __pthread_create_2_1",
    ".pushsection .data.rel.ro.labrt_pthread_create, \"aw\"",
    ".balign 8",
    ".globl labrt_pthread_create",
    "labrt_pthread_create:",
    ".quad __pthread_create_2_1",
    ".quad thrd_create",
    ".popsection",
);

// SAFETY: the lines above define this pointer, and nothing changes it.
unsafe extern "C" {
    safe static labrt_pthread_create: *mut c_void;
}

/// Returns a function with the type and the conditions of the C library's function, or null.
pub(super) fn fallback_for(name: &CStr) -> *mut c_void {
    match name.to_bytes() {
        b"clock_gettime" => clock_gettime as *mut c_void,
        b"nanosleep" => nanosleep as *mut c_void,
        b"clock_nanosleep" => clock_nanosleep as *mut c_void,
        b"getrandom" => getrandom as *mut c_void,
        b"pthread_create" => labrt_pthread_create,
        b"syscall" => syscall as *mut c_void,
        _ => ptr::null_mut(),
    }
}

unsafe extern "C" fn clock_gettime(clock: clockid_t, time: *mut timespec) -> c_int {
    // SAFETY: the system call has the same conditions as the function.
    unsafe { syscall(libc::SYS_clock_gettime, clock.into(), time as c_long, 0, 0, 0, 0) as c_int }
}

unsafe extern "C" fn nanosleep(time: *const timespec, left: *mut timespec) -> c_int {
    // SAFETY: as above.
    unsafe { syscall(libc::SYS_nanosleep, time as c_long, left as c_long, 0, 0, 0, 0) as c_int }
}

/// Unlike the others, this function returns the number of the error.
unsafe extern "C" fn clock_nanosleep(
    clock: clockid_t,
    flags: c_int,
    time: *const timespec,
    left: *mut timespec,
) -> c_int {
    let arguments = [clock.into(), flags.into(), time as c_long, left as c_long, 0, 0];
    // SAFETY: as above.
    -unsafe { raw_syscall(libc::SYS_clock_nanosleep, arguments) } as c_int
}

unsafe extern "C" fn getrandom(bytes: *mut c_void, length: size_t, flags: c_uint) -> ssize_t {
    let (bytes, length) = (bytes as c_long, length as c_long);
    // SAFETY: as above.
    unsafe { syscall(libc::SYS_getrandom, bytes, length, flags.into(), 0, 0, 0) as ssize_t }
}

unsafe extern "C" fn syscall(
    number: c_long,
    a: c_long,
    b: c_long,
    c: c_long,
    d: c_long,
    e: c_long,
    f: c_long,
) -> c_long {
    // SAFETY: as above.
    let result = unsafe { raw_syscall(number, [a, b, c, d, e, f]) };
    if !(-4095..0).contains(&result) {
        return result;
    }
    // SAFETY: the address of `errno` is always valid on the calling thread.
    unsafe { *libc::__errno_location() = -result as c_int };
    -1
}

/// Makes a system call. Returns its result, or the negated number of its error.
///
/// # Safety
/// The caller must meet the conditions of the system call.
unsafe fn raw_syscall(number: c_long, [a, b, c, d, e, f]: [c_long; 6]) -> c_long {
    let result;
    #[cfg(target_arch = "x86_64")]
    // SAFETY: these are the registers that Linux reads and changes.
    unsafe {
        asm!(
            "syscall",
            inlateout("rax") number => result,
            in("rdi") a, in("rsi") b, in("rdx") c, in("r10") d, in("r8") e, in("r9") f,
            lateout("rcx") _, lateout("r11") _,
        );
    }
    #[cfg(target_arch = "aarch64")]
    // SAFETY: as above.
    unsafe {
        asm!(
            "svc 0",
            in("x8") number,
            inlateout("x0") a => result,
            in("x1") b, in("x2") c, in("x3") d, in("x4") e, in("x5") f,
        );
    }
    result
}

#[test]
fn the_stand_ins_report_results_and_errors_like_the_c_library() {
    let errno = || std::io::Error::last_os_error().raw_os_error();
    let (mut time, wrong) =
        (timespec { tv_sec: 0, tv_nsec: 1 }, timespec { tv_sec: 0, tv_nsec: -1 });
    let (mut bytes, none) = ([0_u8; 32], ptr::null_mut());
    // SAFETY: each pointer is valid, or null where that is allowed.
    unsafe {
        assert_eq!(nanosleep(&time, none), 0);
        assert_eq!((nanosleep(&wrong, none), errno()), (-1, Some(libc::EINVAL)));
        assert_eq!(clock_nanosleep(libc::CLOCK_MONOTONIC, 0, &time, none), 0);
        assert_eq!(clock_nanosleep(libc::CLOCK_MONOTONIC, 0, &wrong, none), libc::EINVAL);
        assert_eq!(clock_gettime(libc::CLOCK_REALTIME, &mut time), 0);
        assert_eq!(getrandom(bytes.as_mut_ptr().cast(), bytes.len(), 0), 32);
    }
    assert!(time.tv_sec > 0 && bytes != [0; 32]);
}
