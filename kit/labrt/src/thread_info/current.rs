//! Which thread is the calling one.

use std::cell::Cell;
use std::marker::PhantomData;
use std::mem::ManuallyDrop;
use std::ops::Deref;
use std::sync::Arc;

use super::{ThreadInfo, ThreadNumber};

thread_local! {
    /// The `ThreadInfo` of the thread that runs here. Kept alive by `REGISTRATION`, or by the
    /// backend of the simulated thread.
    static CURRENT: Cell<*const ThreadInfo> = const { Cell::new(std::ptr::null()) };
    // Separate from CURRENT, and cheaper to read, because locks need only the number.
    static CURRENT_NUMBER: Cell<ThreadNumber> = const { Cell::new(0) };
}

/// The `ThreadInfo` of the calling thread, borrowed without changing its reference count. It must
/// not outlive the operation that asked for it. To keep it longer, use [`ThreadInfo::current`].
pub(crate) struct CurrentThread {
    info: ManuallyDrop<Arc<ThreadInfo>>,
    /// The `ThreadInfo` was created for this value, which therefore counts as a reference.
    is_counted: bool,
    /// Not `Send`: the thread keeps its `ThreadInfo` alive.
    thread: PhantomData<*const ()>,
}

impl CurrentThread {
    #[inline]
    pub(crate) fn get() -> CurrentThread {
        let current = CURRENT.get();
        let is_counted = current.is_null();
        let info = match is_counted {
            true => ThreadInfo::for_foreign_thread(),
            // SAFETY: the pointer came from an `Arc`, which lives as long as the thread (see
            // `set_current`). This `Arc` is never dropped, so the reference count stays correct.
            false => unsafe { Arc::from_raw(current) },
        };
        CurrentThread { info: ManuallyDrop::new(info), is_counted, thread: PhantomData }
    }
}

impl Deref for CurrentThread {
    type Target = Arc<ThreadInfo>;

    #[inline]
    fn deref(&self) -> &Arc<ThreadInfo> {
        &self.info
    }
}

impl Drop for CurrentThread {
    #[inline]
    fn drop(&mut self) {
        if self.is_counted {
            // SAFETY: the field is not used again.
            unsafe { ManuallyDrop::drop(&mut self.info) };
        }
    }
}

impl ThreadInfo {
    /// Makes this the `ThreadInfo` of the calling OS thread.
    ///
    /// # Safety
    /// It must live until [`clear_current`](ThreadInfo::clear_current), or until another takes its
    /// place.
    #[inline]
    pub(crate) unsafe fn set_current(info: &Arc<ThreadInfo>) {
        CURRENT_NUMBER.set(info.number);
        CURRENT.set(Arc::as_ptr(info));
    }

    /// Records that the calling OS thread is no longer running a thread of the lab.
    pub(crate) fn clear_current() {
        CURRENT_NUMBER.set(0);
        CURRENT.set(std::ptr::null());
    }

    /// A counted reference to the `ThreadInfo` of the calling thread.
    #[inline]
    pub(crate) fn current() -> Arc<ThreadInfo> {
        Arc::clone(&CurrentThread::get())
    }

    /// Like [`current`](ThreadInfo::current), but creates no `ThreadInfo` and changes no reference
    /// count. The caller must not keep it: the `ThreadInfo` may end with its thread.
    #[inline]
    pub(crate) fn try_current() -> Option<&'static ThreadInfo> {
        // SAFETY: the pointer is null, or came from an `Arc` that is alive as long as the thread
        // (see `set_current`).
        unsafe { CURRENT.get().as_ref() }
    }

    /// The number of the calling thread.
    #[inline]
    pub(crate) fn current_number() -> ThreadNumber {
        match CURRENT_NUMBER.get() {
            0 => ThreadInfo::current().number,
            number => number,
        }
    }
}
