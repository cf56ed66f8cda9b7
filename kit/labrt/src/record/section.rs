//! Short critical sections of the kit itself. They are in the record, but they are not scheduling
//! points of a simulation.

use std::ops::{Deref, DerefMut};
use std::sync::{self, PoisonError, TryLockError};

use super::{IS_OFF, Kind, Operation, SECTION_TIME, Side, current};

/// While this exists, no other thread of the world is in a section, and the clock stands still.
/// Reads inside a section need no entries. Its thread must not wait for another one, or take one of
/// labrt's locks.
pub struct Section {
    _outermost: Option<Outermost>,
}

struct Outermost {
    was_off: bool,
    _lock: Option<sync::MutexGuard<'static, ()>>,
}

/// Orders what the calling thread does until it drops the result.
#[must_use]
#[inline(always)]
#[track_caller]
pub fn section() -> Section {
    if super::is_on() { enter(Operation::new(Kind::Section)) } else { Section { _outermost: None } }
}

/// Runs `record` in a section. A replay departs if the event has another digest than the recorded
/// one. An event without a digest is only for readers, and has no entry.
pub fn in_event(digest: Option<u64>, record: &mut dyn FnMut()) {
    let in_section = |operation, record: &mut dyn FnMut()| {
        let _section = enter(operation);
        record();
    };
    match digest {
        Some(digest) => in_section(Operation::new(Kind::Event).checking(digest), record),
        None => super::off_the_record(|| in_section(Operation::new(Kind::Section), record)),
    }
}

fn enter(operation: Operation) -> Section {
    let (Some(thread), None) = (current(), SECTION_TIME.get()) else {
        return Section { _outermost: None };
    };
    let _lock = match &thread.record.side {
        Side::Recording(recording) => {
            Some(recording.sections.lock().unwrap_or_else(PoisonError::into_inner))
        }
        Side::Replay(_) => None,
    };
    let time = match thread.add(operation, 0)._writer {
        Some(writer) => writer.time(),
        None => thread.record.elapsed().as_nanos() as u64,
    };
    SECTION_TIME.set(Some(time));
    Section { _outermost: Some(Outermost { was_off: IS_OFF.replace(true), _lock }) }
}

impl Drop for Outermost {
    fn drop(&mut self) {
        SECTION_TIME.set(None);
        IS_OFF.set(self.was_off);
    }
}

/// A mutex that is held only in a [`Section`]. It ignores panics, and works outside worlds, too.
#[derive(Debug, Default)]
pub struct Mutex<T>(sync::Mutex<T>);

/// Guards of several mutexes must be dropped in the reverse order of their creation.
pub struct MutexGuard<'m, T> {
    // The section ends last.
    guard: sync::MutexGuard<'m, T>,
    _section: Section,
}

impl<T> Mutex<T> {
    /// Creates a mutex that is free.
    pub const fn new(value: T) -> Mutex<T> {
        Mutex(sync::Mutex::new(value))
    }

    /// Waits for the mutex.
    #[inline]
    #[track_caller]
    pub fn lock(&self) -> MutexGuard<'_, T> {
        let _section = section();
        MutexGuard { guard: self.0.lock().unwrap_or_else(PoisonError::into_inner), _section }
    }

    /// For reports, which must not wait. It leaves no entry, so the run must not depend on it.
    pub fn try_lock(&self) -> Option<sync::MutexGuard<'_, T>> {
        match self.0.try_lock() {
            Ok(guard) => Some(guard),
            Err(TryLockError::Poisoned(poisoned)) => Some(poisoned.into_inner()),
            Err(TryLockError::WouldBlock) => None,
        }
    }
}

impl<T> Deref for MutexGuard<'_, T> {
    type Target = T;

    #[inline(always)]
    fn deref(&self) -> &T {
        &self.guard
    }
}

impl<T> DerefMut for MutexGuard<'_, T> {
    #[inline(always)]
    fn deref_mut(&mut self) -> &mut T {
        &mut self.guard
    }
}
