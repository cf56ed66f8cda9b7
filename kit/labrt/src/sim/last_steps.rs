//! The running thread and the last events of a run, in memory that outlives the run's process.
//!
//! A run that crashes cannot write a report. So a copy of the process keeps these facts in a page
//! that it shares with the original. An event refers to its source line by address, which is the
//! same in both processes.

use std::io;
use std::ptr::{self, NonNull};
use std::sync::OnceLock;

use super::trace::{Event, KEPT_EVENTS};
use crate::simulate::callers;
use crate::spin_lock::SpinLock;
use crate::thread_info::{ThreadInfo, ThreadLabel};

/// One slot is never read, because the process may have ended while it wrote that slot.
const SLOTS: usize = KEPT_EVENTS + 1;

#[derive(Clone, Copy)]
struct Page {
    event_count: usize,
    events: [Option<Event>; SLOTS],
    /// The running thread, or `None` before the first thread runs.
    thread: Option<ThreadLabel>,
}

const EMPTY: Page = Page { event_count: 0, events: [None; SLOTS], thread: None };

/// The page, if this process exists for one run.
static OWN: OnceLock<SpinLock<LastSteps>> = OnceLock::new();

/// A page that all later copies of this process share.
pub(crate) struct LastSteps(NonNull<Page>);

// SAFETY: the page belongs to no thread.
unsafe impl Send for LastSteps {}

impl LastSteps {
    pub(crate) fn new() -> io::Result<LastSteps> {
        let access = libc::PROT_READ | libc::PROT_WRITE;
        let flags = libc::MAP_SHARED | libc::MAP_ANON;
        // SAFETY: a new mapping changes no memory that is in use.
        let page = unsafe { libc::mmap(ptr::null_mut(), size_of::<Page>(), access, flags, -1, 0) };
        let page = NonNull::new(page).filter(|page| page.as_ptr() != libc::MAP_FAILED);
        let steps = LastSteps(page.ok_or_else(io::Error::last_os_error)?.cast());
        steps.clear();
        Ok(steps)
    }

    /// Forgets the previous run, which must have ended.
    pub(crate) fn clear(&self) {
        // SAFETY: the page is mapped, and no run uses it.
        unsafe { self.0.write(EMPTY) };
    }

    /// From now on, this process records its steps here. It must never drop `self`.
    pub(crate) fn record_this_process(&self) {
        OWN.get_or_init(|| SpinLock::new(LastSteps(self.0)));
    }

    fn read(&self) -> Page {
        // SAFETY: the page is mapped, and its run has ended. A volatile read would be compiled byte
        // by byte, which takes the optimizer many seconds.
        unsafe { self.0.read() }
    }

    /// The thread that ran last.
    pub(crate) fn running_thread(&self) -> Option<ThreadLabel> {
        self.read().thread
    }

    /// The last events, oldest first, and the number of all events.
    pub(crate) fn events(&self) -> (Vec<Event>, usize) {
        let Page { event_count, events, .. } = self.read();
        let first = event_count.saturating_sub(KEPT_EVENTS);
        let last = (first..event_count).filter_map(|number| events[number % SLOTS]);
        (last.collect(), event_count)
    }
}

impl Drop for LastSteps {
    fn drop(&mut self) {
        // SAFETY: `new` mapped this much, and nothing else in this process refers to it.
        unsafe { libc::munmap(self.0.as_ptr().cast(), size_of::<Page>()) };
    }
}

pub(super) fn record_event(event: Event) {
    let Some(steps) = OWN.get().map(SpinLock::lock) else { return };
    let page = steps.0.as_ptr();
    // SAFETY: the page is mapped and locked. Volatile writes keep their order, so an event counts
    // only when it is complete.
    let number = unsafe {
        let count = (*page).event_count;
        (&raw mut (*page).events[count % SLOTS]).write_volatile(Some(event));
        (&raw mut (*page).event_count).write_volatile(count + 1);
        count
    };
    drop(steps);
    callers::on_event(number);
}

pub(super) fn record_running_thread(thread: &ThreadInfo) {
    let Some(steps) = OWN.get() else { return };
    let label = ThreadLabel::of(thread);
    let steps = steps.lock();
    // SAFETY: the page is mapped and locked.
    unsafe { (&raw mut (*steps.0.as_ptr()).thread).write_volatile(Some(label)) };
}
