//! A lock whose key holds the identity of its holder, or nothing.

use std::thread;
use std::time::Duration;

use crate::KvClerk;

const FREE: &str = "";

/// One client's handle on the lock with a certain name.
pub struct Lock {
    name: String,
    identity: String,
    /// The key's version while this handle holds the lock.
    held_at: Option<u64>,
}

impl Lock {
    /// Creates a handle on the lock with this name. It does not hold the lock.
    pub fn new(name: &str) -> Lock {
        let identity = format!("{:032x}", rand::random::<u128>());
        Lock { name: name.to_owned(), identity, held_at: None }
    }

    /// Waits until this handle holds the lock.
    pub fn acquire(&mut self, clerk: &mut dyn KvClerk) {
        loop {
            let (holder, version) = clerk.get(&self.name).unwrap_or_default();
            if holder == self.identity {
                self.held_at = Some(version);
                return;
            }
            if holder == FREE {
                // The next read tells whether this put has won.
                let _ = clerk.put(&self.name, &self.identity, version);
            } else {
                thread::sleep(Duration::from_millis(rand::random_range(20..=90)));
            }
        }
    }

    /// Gives the lock back.
    pub fn release(&mut self, clerk: &mut dyn KvClerk) {
        if let Some(version) = self.held_at.take() {
            // Only the holder writes at this version, so `Maybe` means done.
            let _ = clerk.put(&self.name, FREE, version);
        }
    }
}
