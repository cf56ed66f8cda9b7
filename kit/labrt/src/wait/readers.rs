//! The readers of an `RwLock`, and the writers that wait for them.
//!
//! As in parking_lot, a writer that is waiting for readers holds off all new readers. So if a
//! thread takes two read locks, the second may wait for a writer that is waiting for the first.

use parking_lot::Mutex;

use super::Site;
use super::lock::Acquisition;
use crate::scope_guard::ScopeGuard;
use crate::thread_info::{ThreadInfo, ThreadNumber};

/// The readers of a lock, and its waiting writers.
///
/// A thread is listed as a reader only while it holds the lock, and as a writer whenever it may
/// hold off readers.
pub(crate) struct Readers(Mutex<ReadersAndWriters>);

struct ReadersAndWriters {
    readers: Vec<Acquisition>,
    writers: Vec<Acquisition>,
}

impl Readers {
    pub(crate) const fn none() -> Readers {
        Readers(Mutex::new(ReadersAndWriters { readers: Vec::new(), writers: Vec::new() }))
    }

    /// Called when the calling thread has taken a read lock.
    pub(crate) fn add_reader(&self, site: Site) {
        self.0.lock().readers.push((ThreadInfo::current_number(), Some(site)));
    }

    /// Called when the calling thread is about to release a read lock. Returns where the thread
    /// took it.
    pub(crate) fn remove_reader(&self) -> Option<Site> {
        remove_current_thread(&mut self.0.lock().readers)?.1
    }

    /// Counts the calling thread as a waiting writer until the returned value is dropped.
    pub(crate) fn add_waiting_writer(&self, site: Site) -> ScopeGuard<impl FnMut()> {
        self.0.lock().writers.push((ThreadInfo::current_number(), Some(site)));
        ScopeGuard(|| _ = remove_current_thread(&mut self.0.lock().writers))
    }

    /// Is a writer waiting?
    pub(crate) fn has_waiting_writer(&self) -> bool {
        !self.0.lock().writers.is_empty()
    }

    /// The threads that `thread` is waiting for if it cannot read or write although no writer has
    /// the lock.
    ///
    /// A writer waits for each reader. A reader waits for a waiting writer. But unless the wait has
    /// `stood` for a while, that writer may only be about to wait, and the lock may already be
    /// free. If the thread already holds a read lock, this cannot happen, because no other writer
    /// can have taken and released the lock in the meantime.
    pub(super) fn blocking_threads(
        &self,
        thread: ThreadNumber,
        writes: bool,
        stood: bool,
    ) -> Vec<ThreadNumber> {
        let lists = self.0.lock();
        let reads = lists.readers.iter().any(|(reader, _)| *reader == thread);
        let awaited = match writes {
            true => &lists.readers,
            false if reads || stood => &lists.writers,
            false => return Vec::new(),
        };
        awaited.iter().map(|(thread, _)| *thread).collect()
    }

    /// A thread that keeps others from writing, or from reading although no thread is writing.
    pub(super) fn first_blocker(&self, writes: bool) -> Option<Acquisition> {
        let lists = self.0.lock();
        if writes { lists.readers.last().copied() } else { lists.writers.first().copied() }
    }
}

/// Removes one entry of the calling thread from a list.
fn remove_current_thread(list: &mut Vec<Acquisition>) -> Option<Acquisition> {
    let here = ThreadInfo::current_number();
    let at = list.iter().rposition(|(thread, _)| *thread == here)?;
    Some(list.remove(at))
}
