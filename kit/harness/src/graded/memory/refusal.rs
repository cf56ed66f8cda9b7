//! Reports the first allocation that the system refuses, and lets the test end in order.
//!
//! Std would print the size and abort, without saying how much memory is in use. With
//! `RUST_BACKTRACE`, std would look up source lines, which takes more memory. So the test binaries
//! have an allocator that passes everything on to [`Reusing`]. If an allocation is
//! refused, this allocator writes one line, releases the reserve and tries again. The thread can
//! then go on until the watching thread has ended the test. If the reserve is too small as well,
//! std aborts the process after that line.

use super::Usage;
use super::spare::Reusing;
use std::alloc::{GlobalAlloc, Layout};
use std::fmt;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

#[global_allocator]
static ALLOCATOR: Allocator = Allocator;

/// The cap of this process in MiB, for the message.
static CAP: AtomicU64 = AtomicU64::new(0);

/// Whether a thread has begun to describe the first refusal.
static CLAIMED: AtomicBool = AtomicBool::new(false);

/// The first refusal, once it is known whether the reserve was large enough. Only one thread sets
/// it, so setting it takes no lock.
static FIRST: OnceLock<Refusal> = OnceLock::new();

static ABORTS: AtomicBool = AtomicBool::new(false);

pub(super) fn set_cap(mebibytes: u64) {
    CAP.store(mebibytes, Ordering::Relaxed);
}

pub(super) fn first() -> Option<&'static Refusal> {
    FIRST.get()
}

/// Whether even the reserve was too small for an allocation. Std then aborts the process.
pub(super) fn aborts() -> bool {
    ABORTS.load(Ordering::Relaxed)
}

pub(super) struct Refusal {
    asked: u64,
    mebibytes: u64,
    threads: u64,
    cap: u64,
}

/// `lab` recognizes this line by its beginning.
impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Refusal { asked, mebibytes, threads, cap } = self;
        write!(
            f,
            "memory allocation of {asked} bytes refused: {mebibytes} MiB in use (cap {cap} MiB), \
             {threads} threads"
        )
    }
}

struct Allocator;

// SAFETY: every call is passed on unchanged to another allocator, once or twice. The second
// call is made only if the first returned null, and so changed nothing.
unsafe impl GlobalAlloc for Allocator {
    #[inline]
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller upholds the same contract.
        twice(layout.size(), || unsafe { Reusing.alloc(layout) })
    }

    #[inline]
    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        // SAFETY: the caller upholds the same contract.
        twice(layout.size(), || unsafe { Reusing.alloc_zeroed(layout) })
    }

    #[inline]
    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        // SAFETY: the caller upholds the same contract.
        twice(size, || unsafe { Reusing.realloc(pointer, layout, size) })
    }

    #[inline]
    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        // SAFETY: the caller upholds the same contract.
        unsafe { Reusing.dealloc(pointer, layout) }
    }
}

#[inline]
fn twice(size: usize, allocate: impl Fn() -> *mut u8) -> *mut u8 {
    let pointer = allocate();
    if pointer.is_null() { again(size as u64, allocate) } else { pointer }
}

/// Tries again after a refusal. Allocates nothing else, and takes no lock.
#[cold]
fn again(asked: u64, allocate: impl Fn() -> *mut u8) -> *mut u8 {
    labrt::world::release_reserve();
    let cap = CAP.load(Ordering::Relaxed);
    // Outside of graded tests, std's own message is enough.
    let first = (cap != 0 && !CLAIMED.swap(true, Ordering::Relaxed)).then(|| {
        let Usage { mebibytes, threads } = Usage::now().unwrap_or_default();
        let refusal = Refusal { asked, mebibytes, threads, cap };
        write_line(&refusal);
        refusal
    });
    let pointer = allocate();
    if pointer.is_null() {
        ABORTS.store(true, Ordering::Relaxed);
    }
    if let Some(first) = first {
        let _ = FIRST.set(first);
    }
    pointer
}

/// Writes to stderr without std's lock, because the thread that was refused memory may hold the
/// lock.
fn write_line(refusal: &Refusal) {
    let mut line = [0; 256];
    let mut rest = &mut line[..];
    // A line that is too long is truncated.
    let _ = writeln!(rest, "{refusal}");
    let left = rest.len();
    let length = line.len() - left;
    let stderr = io::stderr().as_fd().try_clone_to_owned();
    let _ = stderr.and_then(|stderr| File::from(stderr).write_all(&line[..length]));
}
