//! A lock for clients on different machines. Its key holds the identity of its holder, or is empty.
//!
//! The lock is neither reentrant nor fair. If its holder dies, it is held for ever.

use std::thread;
use std::time::Duration;

use crate::clerk::KvClerk;

// FROM 2B
/// The pause before a client looks again at a lock that another client holds.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// One client's handle on the lock with a certain name.
///
/// Only the key says who holds the lock. A handle remembers nothing from `acquire` to `release`,
/// not even a version: each of them reads the key.
#[derive(Debug)]
pub struct Lock {
    /// The key that stores the lock. The lock is free if the key is missing, or its value is empty.
    name: String,
    /// The exact value of the key while this handle holds the lock. It never changes.
    identity: String,
}

impl Lock {
    /// Creates a handle on the lock with this name. It does not hold the lock.
    #[must_use]
    pub fn new(name: &str) -> Lock {
        Lock { name: name.to_owned(), identity: unique_identity() }
    }

    /// Waits until this handle holds the lock.
    pub fn acquire(&mut self, clerk: &mut dyn KvClerk) {
        // TASK 2B: write your identity when the lock is free; after `Maybe`, find out who holds it
        loop {
            let (holder, version) = clerk.get(&self.name).unwrap_or_default();
            if holder == self.identity {
                // The last put said `Maybe`, and was done.
                return;
            }
            if !holder.is_empty() {
                thread::sleep(POLL_INTERVAL);
            } else if clerk.put(&self.name, &self.identity, version).is_ok() {
                return;
            }
        }
    }

    /// Gives the lock back, if this handle holds it.
    pub fn release(&mut self, clerk: &mut dyn KvClerk) {
        // TASK 2B: mark the lock as free, but never while another handle holds it
        let (holder, version) = clerk.get(&self.name).unwrap_or_default();
        if holder == self.identity {
            // Nobody else writes a lock that is held. So `Maybe` can only mean that it was done.
            let _ = clerk.put(&self.name, "", version);
        }
    }
}

/// Returns a text that is not empty, and that no other handle has, on this machine or another.
fn unique_identity() -> String {
    // TASK 2B: choose an identity that differs from all others, without asking anyone
    format!("{:032x}", rand::random::<u128>())
}
