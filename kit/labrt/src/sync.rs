//! Locks that record their holder. Mirrors `parking_lot` (without poisoning, except for [`Once`]),
//! `std::sync::atomic`, and std's [`OnceLock`] and [`LazyLock`].
//!
//! `Arc` is std's.

pub mod atomic;
mod condvar;
mod fair_mutex;
mod lazy_lock;
mod mutex;
mod once;
mod once_lock;
mod poison;
mod raw_mutex;
mod raw_rwlock;
mod reentrant_mutex;
mod reply_slot;
mod rwlock;

pub use condvar::{Condvar, WaitTimeoutResult};
pub use fair_mutex::{FairMutex, FairMutexGuard, MappedFairMutexGuard, RawFairMutex};
pub use lazy_lock::LazyLock;
pub use mutex::{MappedMutexGuard, Mutex, MutexGuard};
pub use once::{Once, OnceState};
pub use once_lock::OnceLock;
pub use parking_lot::lock_api;
pub use poison::{Poison, PoisonWatch};
pub use raw_mutex::RawMutex;
pub use raw_rwlock::RawRwLock;
pub use reentrant_mutex::{
    MappedReentrantMutexGuard, RawThreadId, ReentrantMutex, ReentrantMutexGuard,
};
pub use reply_slot::ReplySlot;
pub use rwlock::{
    MappedRwLockReadGuard, MappedRwLockWriteGuard, RwLock, RwLockReadGuard,
    RwLockUpgradableReadGuard, RwLockWriteGuard,
};
