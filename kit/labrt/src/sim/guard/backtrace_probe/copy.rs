//! The copy of the process that writes the backtrace of an interrupted thread.
//!
//! The copy has only that thread, which may have been in the middle of anything. So the copy first
//! gives up the files of the original, and its result counts only if it exits normally.

use std::backtrace::Backtrace;
use std::ffi::{c_int, c_uint};
use std::fs::File;
use std::io::{Cursor, Read, Write};
use std::os::fd::FromRawFd;
use std::panic::catch_unwind;

use corosensei::stack::DefaultStack;
use libc::{mcontext_t, pid_t, ucontext_t};

use crate::fork::{ChildProcess, clone_process, exit_immediately};
use crate::sim::guard::bypass;

/// The stack on which the copy looks up source lines. The thread's own may be nearly used up.
const SYMBOLIZER_STACK_BYTES: usize = 1 << 20;

/// The copy's limit on CPU time, in seconds. It ends a copy that spins on an inherited lock.
const CPU_LIMIT_SECONDS: libc::rlim_t = 5;

/// Makes a copy that writes the backtrace to `output`. Returns its id, or -1. This is
/// async-signal-safe.
///
/// # Safety
/// The caller must be a signal handler, and `context` must be the one that it was given.
pub(super) unsafe fn start(context: *mut ucontext_t, output: c_int) -> pid_t {
    let original = std::process::id();
    let id = clone_process();
    if id != 0 {
        return id;
    }
    // SAFETY: this is the copy, which never returns to the code that owns the files or the context.
    let (output, machine) = unsafe { (isolate(output), &mut (*context).uc_mcontext) };
    // The original may have ended before the copy asked to end with it.
    let output = output.filter(|_| std::os::unix::process::parent_id() == original);
    move_into_instruction(machine);
    let written = bypass(|| catch_unwind(|| write_backtrace(output?)));
    exit_immediately(if matches!(written, Ok(Some(()))) { 0 } else { 1 })
}

/// Keeps a crash of the copy from printing anything or dumping core, and makes the copy end with
/// the original. Returns `output`, which is the only file that stays open.
///
/// # Safety
/// The owners of the open files must never use them again.
unsafe fn isolate(output: c_int) -> Option<File> {
    let limit = |limit| libc::rlimit { rlim_cur: limit, rlim_max: limit };
    // SAFETY: the calls read only the limits. The caller has given up all descriptors.
    unsafe {
        let is_kept = libc::dup2(output, 0) == 0;
        // Before Linux 5.9, only stdout and stderr are closed.
        libc::syscall(libc::SYS_close_range, 3_usize, c_uint::MAX as usize, 0_usize);
        libc::close(libc::STDOUT_FILENO);
        libc::close(libc::STDERR_FILENO);
        libc::setrlimit(libc::RLIMIT_CORE, &limit(0));
        libc::setrlimit(libc::RLIMIT_CPU, &limit(CPU_LIMIT_SECONDS));
        libc::prctl(libc::PR_SET_PDEATHSIG, libc::SIGKILL as usize);
        is_kept.then(|| File::from_raw_fd(0))
    }
}

fn write_backtrace(mut output: File) -> Option<()> {
    let backtrace = Backtrace::force_capture();
    let text = corosensei::on_stack(DefaultStack::new(SYMBOLIZER_STACK_BYTES).ok()?, || {
        backtrace.to_string()
    });
    output.write_all(text.as_bytes()).ok()
}

/// Pretends that the thread is in the middle of the instruction that it was about to run.
///
/// A frame's line is looked up one byte before its address, which is right for a frame that has
/// made a call. At the start of a loop, that would find the line before the loop.
#[cfg(target_arch = "x86_64")]
fn move_into_instruction(machine: &mut mcontext_t) {
    const RET_OPCODE: u8 = 0xc3;
    const LEAVE_OPCODE: u8 = 0xc9;
    let at = &mut machine.gregs[libc::REG_RIP as usize];
    // SAFETY: code that is running can be read.
    let code = unsafe { *(*at as *const u8) };
    // Pushes, pops and these two move the stack pointer, and may be one byte long.
    if !matches!(code, 0x50..=0x5f | RET_OPCODE | LEAVE_OPCODE) {
        // SAFETY: the pointer is a reference. The write is volatile, for the unwinder to read.
        unsafe { std::ptr::from_mut(at).write_volatile(*at + 1) };
    }
}

#[cfg(target_arch = "aarch64")]
fn move_into_instruction(machine: &mut mcontext_t) {
    // SAFETY: the pointer is to a field. The write is volatile, for the unwinder to read.
    unsafe { (&raw mut machine.pc).write_volatile(machine.pc + 1) };
}

/// On other systems, lines may be off by one.
#[cfg(not(any(target_arch = "x86_64", target_arch = "aarch64")))]
fn move_into_instruction(_: &mut mcontext_t) {}

/// Waits until the copy has ended or hangs, and returns whether it has succeeded. Returns `None` if
/// `pause` returns false first.
pub(super) fn wait_for_success(
    copy: &mut ChildProcess,
    mut pause: impl FnMut() -> bool,
) -> Option<bool> {
    let mut has_slept = false;
    loop {
        if let Some(ended) = copy.try_wait().transpose() {
            return Some(ended.is_ok_and(|status| status.success()));
        }
        let sleeps = is_asleep(copy).unwrap_or(false);
        if sleeps && has_slept {
            return Some(false);
        }
        has_slept = sleeps;
        pause().then_some(())?;
    }
}

/// A copy sleeps if it waits for a lock, which no thread is left to release. A copy that waits for
/// a core or for the disk is in another state. This does not allocate.
fn is_asleep(copy: &ChildProcess) -> Option<bool> {
    let (mut path, mut status) = (Cursor::new([0; 32]), [0; 64]);
    write!(path, "/proc/{}/stat", copy.id).ok()?;
    let path = str::from_utf8(&path.get_ref()[..path.position() as usize]).ok()?;
    let length = File::open(path).ok()?.read(&mut status).ok()?;
    // The line begins with `id (name) state`.
    Some(status[..length].rsplit(|byte| *byte == b')').next()?.starts_with(b" S"))
}
