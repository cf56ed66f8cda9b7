//! The values of each thread's thread-locals.
//!
//! An OS thread carries many of the lab's threads, at the same time or one after another. So the
//! values are stored in the `ThreadInfo`. Only the thread that made a value sees it and drops it.

use std::any::Any;
use std::error::Error;
use std::fmt;
use std::mem;

use super::CurrentThread;
use crate::spin_lock::SpinLock;

/// Identifies a thread-local: the address of its `LocalKey`.
pub(crate) type LocalId = usize;

/// A thread's own values. The lock is never contended: only the thread itself takes it.
#[derive(Default)]
pub(crate) struct Locals(SpinLock<Values>);

#[derive(Default)]
struct Values {
    /// The values, in the order of their creation.
    values: Vec<Local>,
    /// The values that the ending thread has already dropped.
    dropped: Vec<LocalId>,
}

struct Local {
    id: LocalId,
    value: Box<dyn Any>,
    /// Does dropping the value do more than free memory?
    has_destructor: bool,
}

// SAFETY: only the thread that created a value reads or drops it (see `Drop` below).
unsafe impl Send for Local {}

/// The thread is ending, and has already dropped the value; see
/// [`LocalKey::try_with`](crate::thread::LocalKey::try_with).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct AccessError;

impl fmt::Display for AccessError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("already destroyed")
    }
}

impl Error for AccessError {}

impl Locals {
    /// A pointer to the calling thread's value, if it has one. Valid until the thread ends.
    pub(crate) fn get<T: 'static>(&self, id: LocalId) -> Result<Option<*const T>, AccessError> {
        let state = self.0.lock();
        if state.dropped.contains(&id) {
            return Err(AccessError);
        }
        let local = state.values.iter().find(|local| local.id == id);
        Ok(local.map(|local| {
            let value: &T = local.value.downcast_ref().expect("each key has one type");
            std::ptr::from_ref(value)
        }))
    }

    /// Stores a value for the calling thread. Replaces the old value, if creating the new one has
    /// already stored one.
    pub(crate) fn put<T: 'static>(&self, id: LocalId, value: T) {
        let has_destructor = mem::needs_drop::<T>();
        let local = Local { id, value: Box::new(value), has_destructor };
        let mut state = self.0.lock();
        let former = state.values.iter().position(|local| local.id == id);
        let former = former.map(|at| state.values.remove(at));
        state.values.push(local);
        drop(state);
        drop(former);
    }

    /// Drops the locals of the calling thread, which is ending. The last one created is dropped
    /// first. Their destructors may use other locals, and even create new ones. Locals without a
    /// destructor are dropped last.
    pub(crate) fn drop_all(&self) {
        let mut state = self.0.lock();
        while let Some(last) = state.values.iter().rposition(|local| local.has_destructor) {
            let local = state.values.remove(last);
            state.dropped.push(local.id);
            drop(state);
            drop(local);
            state = self.0.lock();
        }
        *state = Values::default();
    }
}

impl Drop for Locals {
    /// The remaining values belong to a thread that could not end, and only that thread may drop
    /// them.
    fn drop(&mut self) {
        mem::forget(mem::take(self.0.get_mut()));
    }
}

/// Runs the body of the calling thread, and drops its thread-locals before any thread that is
/// waiting for it to end goes on.
pub(crate) fn with_thread_locals<T>(body: impl FnOnce() -> T) -> T {
    let _ends = DropLocalsGuard;
    body()
}

struct DropLocalsGuard;

impl Drop for DropLocalsGuard {
    fn drop(&mut self) {
        CurrentThread::get().locals.drop_all();
    }
}
