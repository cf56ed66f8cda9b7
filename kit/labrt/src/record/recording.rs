//! The record of a run that is under way. It is in memory, so that no thread waits for a disk.

use std::mem::MaybeUninit;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Instant;
use std::{ptr, slice};

use super::Operation;
use super::entry::{Encoder, Entry, MAX_ENTRY_BYTES};

/// The entries of a run so far. Any thread can read them at any time, even in a signal handler.
pub struct Recording {
    pub(super) began: Instant,
    /// Allocated once. The system provides a page only when it is first written.
    buffer: *mut [MaybeUninit<u8>],
    /// The bytes up to here are whole entries, and never change.
    length: AtomicUsize,
    is_full: AtomicBool,
    /// The locks are std's, because a thread that waits for one must not allocate.
    writer: Mutex<Writer>,
    /// Held during a [`Section`](super::Section).
    pub(super) sections: Mutex<()>,
}

// SAFETY: the buffer is owned. Only the holder of `writer` writes, and only beyond `length`.
unsafe impl Send for Recording {}
// SAFETY: as above.
unsafe impl Sync for Recording {}

#[derive(Default)]
pub(super) struct Writer {
    encoder: Encoder,
    has_ended: bool,
}

pub(super) type LockedWriter<'r> = MutexGuard<'r, Writer>;

impl Writer {
    /// The time of the last entry that has one.
    pub(super) fn time(&self) -> u64 {
        self.encoder.time
    }
}

impl Recording {
    /// Begins a recording that keeps its first `max_bytes`. The world's clock starts now.
    #[must_use]
    pub fn new(max_bytes: usize) -> Recording {
        Recording {
            began: Instant::now(),
            buffer: Box::into_raw(Box::new_uninit_slice(max_bytes)),
            length: AtomicUsize::new(0),
            is_full: AtomicBool::new(false),
            writer: Mutex::default(),
            sections: Mutex::default(),
        }
    }

    /// The entries so far.
    #[must_use]
    pub fn entries(&self) -> &[u8] {
        // SAFETY: these bytes were written before the length was stored, and never change.
        unsafe { slice::from_raw_parts(self.buffer.cast(), self.length.load(Ordering::Acquire)) }
    }

    /// Whether entries were left out because of the size limit.
    #[must_use]
    pub fn is_full(&self) -> bool {
        self.is_full.load(Ordering::Relaxed)
    }

    /// Nanoseconds since the world began.
    pub(super) fn now(&self) -> u64 {
        self.began.elapsed().as_nanos() as u64
    }

    pub(super) fn add(&self, thread: u32, operation: Operation, value: u64) -> LockedWriter<'_> {
        let mut locked = self.writer.lock().unwrap_or_else(PoisonError::into_inner);
        let writer = &mut *locked;
        let kind = operation.kind;
        let check = operation.stored_check();
        // The clock is read under the lock, so that time never goes back along the record.
        let time = if kind.has_time() { self.now() } else { 0 };
        let mut bytes = [0; MAX_ENTRY_BYTES];
        let count = writer.encoder.encode(&Entry { thread, kind, check, value, time }, &mut bytes);
        if writer.has_ended {
            return locked;
        }
        let length = self.length.load(Ordering::Relaxed);
        if length + count > self.buffer.len() {
            writer.has_ended = true;
            self.is_full.store(true, Ordering::Relaxed);
            return locked;
        }
        // SAFETY: the bytes fit into the buffer, and nobody reads beyond `length`.
        unsafe { ptr::copy(bytes.as_ptr(), self.buffer.cast::<u8>().add(length), count) };
        self.length.store(length + count, Ordering::Release);
        locked
    }

    /// Adds the last entry.
    pub(super) fn end_with(&self, thread: u32, operation: Operation) {
        self.add(thread, operation, 0).has_ended = true;
    }
}

impl Drop for Recording {
    fn drop(&mut self) {
        // SAFETY: the pointer came from a box, and no borrow of the entries is left.
        drop(unsafe { Box::from_raw(self.buffer) });
    }
}
