//! Which server a thread works for, and which of the kit's operations it is in: for logs and
//! reports.

use std::fmt;
use std::panic::Location;
use std::sync::Arc;

use crate::scope_guard::ScopeGuard;
use crate::thread_info::ThreadInfo;
use crate::wait::KitOperation;

/// Runs `body` on behalf of a server: its log lines and the threads that it spawns belong to that
/// server, unless they name another.
pub fn for_server<T>(label: impl Into<Arc<str>>, body: impl FnOnce() -> T) -> T {
    let info = ThreadInfo::current();
    let mut before = info.on_behalf_of.lock().replace(label.into());
    let _restores = ScopeGuard(|| *info.on_behalf_of.lock() = before.take());
    body()
}

/// Marks the calling thread as being in one of the kit's operations, until this is dropped; see
/// [`operation`].
#[must_use = "the operation lasts as long as this is kept"]
pub struct Operation {
    info: Arc<ThreadInfo>,
    before: Option<KitOperation>,
}

/// Called when the calling thread begins one of the kit's operations, such as a `call` of
/// `Raft.RequestVote`. Until the operation ends, reports show its name and source line instead of
/// what the thread is waiting for inside it.
#[track_caller]
pub fn operation(name: &'static str, object: &'static str) -> Operation {
    let info = ThreadInfo::current();
    let operation = KitOperation { name, object, since: info.now(), site: Location::caller() };
    let before = info.wait_slot.lock().operation.replace(operation);
    Operation { info, before }
}

impl Drop for Operation {
    fn drop(&mut self) {
        self.info.wait_slot.lock().operation = self.before.take();
    }
}

impl fmt::Debug for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Operation { .. }")
    }
}
