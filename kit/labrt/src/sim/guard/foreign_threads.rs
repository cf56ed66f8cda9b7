//! Notes about threads that a test on the OS starts without labrt. They work there, so they do not
//! fail the test. But reports do not list them, and in simulation they end the test.

use std::backtrace::Backtrace;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;

use super::bypass;
use super::culprit_frame::culprit_frame;
use crate::thread_info::ThreadInfo;

/// The maximum number of threads that are noted. One is not enough, because the first may not be
/// relevant to the caller.
const MAX_NOTED_THREADS: usize = 8;

static FOREIGN_THREAD_COUNT: AtomicUsize = AtomicUsize::new(0);

/// Who started each thread, and where. Looking up source lines is slow, so it is done only on
/// request.
static FOREIGN_SPAWNS: Mutex<Vec<(Arc<ThreadInfo>, Backtrace)>> = Mutex::new(Vec::new());

/// Notes that the calling thread is starting a thread without labrt. After the first few times this
/// costs almost nothing.
#[cold]
#[cfg_attr(not(std_guards), expect(dead_code, reason = "std is not intercepted"))]
pub(super) fn note_foreign_thread() {
    if FOREIGN_THREAD_COUNT.fetch_add(1, Ordering::Relaxed) >= MAX_NOTED_THREADS {
        return;
    }
    bypass(|| {
        let note = (ThreadInfo::current(), Backtrace::force_capture());
        FOREIGN_SPAWNS.lock().push(note);
    });
}

/// Could there be a thread that labrt does not know about? Always true where std is not
/// intercepted.
pub(crate) fn may_have_unknown_threads() -> bool {
    !cfg!(std_guards) || FOREIGN_THREAD_COUNT.load(Ordering::Relaxed) > 0
}

/// Describes the first of these threads that was started in a `relevant` place. The next call does
/// not report it again.
pub(crate) fn take_warning(relevant: impl Fn(&str) -> bool) -> Option<String> {
    let notes = std::mem::take(&mut *FOREIGN_SPAWNS.lock());
    notes.into_iter().find_map(|(by, backtrace)| {
        let culprit = culprit_frame(&backtrace);
        let place = culprit.place.as_ref().filter(|_| !culprit.through_labrt)?;
        let advice = culprit.advice();
        relevant(place)
            .then(|| format!("{by} starts a thread that the lab cannot see, in {place}; {advice}"))
    })
}
