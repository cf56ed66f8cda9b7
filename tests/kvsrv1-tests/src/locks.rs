//! Checks that no two clients hold a lock at the same time.

use crate::client::Client;
use harness::{failure, proved_wrong, step};
use kvsrv1::Lock;
use labrt::record::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The client that holds each lock. A client is listed only after `acquire` has returned and before
/// `release` is called, so a correct lock never has two. Clones share the list.
#[derive(Clone, Default)]
pub struct Holders(Arc<Mutex<BTreeMap<String, Holder>>>);

#[derive(Clone, Copy)]
struct Holder {
    client: usize,
    /// The event in which its last put has returned.
    last_put: Option<u64>,
}

impl Holders {
    #[track_caller]
    pub fn acquire(&self, name: &str, lock: &mut Lock, client: &mut Client) {
        lock.acquire(client);
        let number = client.number();
        step!(LockAcquired, "client {number} has acquired the lock {name:?}");
        let holder = Holder { client: number, last_put: client.last_put };
        let earlier = self.0.lock().insert(name.to_owned(), holder);
        if let Some(Holder { client: other, last_put }) = earlier {
            proved_wrong();
            let failure = failure!(
                LockExclusive,
                "client {number} has acquired the lock {name:?}, which client {other} holds"
            );
            client.fail(failure.with_evidence(last_put.into_iter().chain(holder.last_put)));
        }
    }

    pub fn release(&self, name: &str, lock: &mut Lock, client: &mut Client) {
        self.0.lock().remove(name);
        step!(LockReleased, "client {} releases the lock {name:?}", client.number());
        lock.release(client);
    }
}
