//! Locks and channels, as in `std::sync`.

mod barrier;
mod condvar;
pub mod mpsc;
mod mutex;
mod once;
mod rwlock;

pub use barrier::{Barrier, BarrierWaitResult};
pub use condvar::{Condvar, WaitTimeoutResult};
pub use labrt::sync::{LazyLock, OnceLock, atomic};
pub use mutex::{Mutex, MutexGuard};
pub use once::{Once, OnceState};
pub use rwlock::{RwLock, RwLockReadGuard, RwLockWriteGuard};
pub use std::sync::{Arc, LockResult, PoisonError, TryLockError, TryLockResult, Weak};

/// The guard of a lock, or an error that contains it if a thread has panicked while holding the
/// lock.
fn poisoned_if<G>(poisoned: bool, guard: G) -> LockResult<G> {
    if poisoned { Err(PoisonError::new(guard)) } else { Ok(guard) }
}

/// A [`Once`] whose function has not run.
#[deprecated = "use `Once::new` instead"]
#[expect(clippy::declare_interior_mutable_const, reason = "std has this constant")]
pub const ONCE_INIT: Once = Once::new();
