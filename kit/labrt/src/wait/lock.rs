//! The lock that a thread is waiting for, and its holder.

use std::ptr;
use std::sync::atomic::{AtomicU64, Ordering};

use super::readers::Readers;
use super::{LastSite, Site};
use crate::thread_info::{ThreadInfo, ThreadNumber};

/// The lock that a thread is waiting for.
pub(crate) struct AwaitedLock {
    /// The type of the data that the lock guards.
    data_type_name: &'static str,
    /// The exclusive holder.
    owner: *const Owner,
    /// The readers, if it is an `RwLock`, or null.
    readers: *const Readers,
    /// Whether the thread wants exclusive access.
    pub(super) is_exclusive: bool,
}

/// Which thread took a lock, and where.
pub(super) type Acquisition = (ThreadNumber, Option<Site>);

// SAFETY: the pointers are followed only in `owner` and `readers`, which say why they are valid.
unsafe impl Send for AwaitedLock {}

impl AwaitedLock {
    pub(crate) fn new(
        data: &'static str,
        owner: &Owner,
        readers: Option<&Readers>,
        writes: bool,
    ) -> AwaitedLock {
        AwaitedLock {
            data_type_name: data,
            owner,
            readers: readers.map_or(ptr::null(), ptr::from_ref),
            is_exclusive: writes,
        }
    }

    /// The lock's name in reports, such as `Mutex<State>`.
    pub(super) fn name(&self) -> String {
        let kind = if self.readers.is_null() { "Mutex" } else { "RwLock" };
        format!("{kind}<{}>", without_modules(self.data_type_name))
    }

    pub(super) fn owner(&self) -> Option<Acquisition> {
        // SAFETY: the owner is part of the real lock. An `AwaitedLock` exists only while its thread
        // borrows the real lock in `with_recorded_wait`. Other threads read it only while they hold
        // the lock of its `WaitSlot`, which the thread must take to end its wait. So the real lock
        // and its owner still exist.
        unsafe { self.owner.as_ref() }?.get()
    }

    fn readers(&self) -> Option<&Readers> {
        // SAFETY: the pointer is null, or part of the real lock, which still exists: see `owner`.
        unsafe { self.readers.as_ref() }
    }

    /// The threads that all have to do something before `thread` gets the lock. Includes uncertain
    /// ones only if the wait has `stood` for a while.
    pub(super) fn blocking_threads(&self, thread: ThreadNumber, stood: bool) -> Vec<ThreadNumber> {
        match (self.owner(), self.readers()) {
            (Some((owner, _)), _) => vec![owner],
            (None, Some(readers)) => readers.blocking_threads(thread, self.is_exclusive, stood),
            (None, None) => Vec::new(),
        }
    }

    /// A thread that is in the way, the source line where it took or wants the lock, and what it is
    /// doing with it.
    fn first_blocker(&self) -> Option<(Acquisition, &'static str)> {
        let does = if self.is_exclusive { "reads" } else { "waits to write" };
        let shared = || Some((self.readers()?.first_blocker(self.is_exclusive)?, does));
        self.owner().map(|owner| (owner, "took")).or_else(shared)
    }

    /// Where the lock was taken, or where an earlier thread is waiting for it.
    pub(super) fn taken_at(&self) -> Option<Site> {
        self.first_blocker()?.0.1
    }

    /// Describes what a thread that waits for this lock is doing. `name` gives the names of other
    /// threads.
    pub(super) fn describe(&self, name: &dyn Fn(ThreadNumber) -> String) -> String {
        match self.first_blocker() {
            Some(((thread, _), does)) => {
                format!("waits for the {} that {} {does}", self.name(), name(thread))
            }
            None => format!("waits for the {}", self.name()),
        }
    }
}

/// A type's name as in the source code: `State`, not `raft::state::State`.
fn without_modules(name: &str) -> String {
    let mut short = String::new();
    for part in name.split_inclusive(|character: char| !is_path_character(character)) {
        // A part may include its delimiter: `alloc::vec::Vec<`.
        let last = part.rfind("::").map_or(0, |at| at + "::".len());
        short += &part[last..];
    }
    short
}

fn is_path_character(character: char) -> bool {
    character.is_alphanumeric() || character == '_' || character == ':'
}

/// Which thread holds a lock exclusively, and where it took the lock.
pub(crate) struct Owner {
    // Relaxed throughout: these guard no data, and are read only for reports. See `cycle` for why
    // deadlock reports are still correct.
    thread: AtomicU64,
    /// Where the lock was last taken exclusively.
    pub(crate) site: LastSite,
}

impl Owner {
    pub(crate) const fn none() -> Owner {
        Owner { thread: AtomicU64::new(0), site: LastSite::none() }
    }

    #[inline]
    pub(crate) fn set(&self, site: Site) {
        self.site.set(site);
        self.thread.store(ThreadInfo::current_number(), Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn clear(&self) {
        self.thread.store(0, Ordering::Relaxed);
    }

    pub(crate) fn is_set(&self) -> bool {
        self.thread.load(Ordering::Relaxed) != 0
    }

    fn get(&self) -> Option<Acquisition> {
        let thread = self.thread.load(Ordering::Relaxed);
        (thread != 0).then_some((thread, self.site.get()))
    }
}

#[cfg(test)]
mod tests {
    use super::without_modules;

    #[test]
    fn types_are_named_without_their_modules() {
        for (full, short) in [
            ("()", "()"),
            ("u8", "u8"),
            ("raft::state::State", "State"),
            ("alloc::vec::Vec<(raft::log::Entry, u8)>", "Vec<(Entry, u8)>"),
            ("alloc::boxed::Box<dyn core::fmt::Debug>", "Box<dyn Debug>"),
            ("[core::option::Option<&str>; 3]", "[Option<&str>; 3]"),
        ] {
            assert_eq!(without_modules(full), short);
        }
    }
}
