//! Cases that the original libraries pass, one file per module.

mod atomic;
mod channel;
mod condvar;
mod hash_map;
mod hash_set;
mod mpsc;
mod mutex;
mod once;
mod once_lock;
mod parking_lot;
mod parking_lot_kinds;
mod rand;
mod rwlock;
mod select;
mod sync;
mod thread;
mod thread_local;
mod time;
