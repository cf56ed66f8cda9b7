//! Checks that no two clients hold a lock at the same time.

use crate::client::Client;
use harness::log::step_about;
use harness::{failure, proved_wrong};
use kvsrv1::Lock;
use labrt::record::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::{About, LockStep};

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
        let number = client.number();
        announce(number, name, LockStep::Asks);
        lock.acquire(client);
        announce(number, name, LockStep::Holds);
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
        announce(client.number(), name, LockStep::Releases);
        lock.release(client);
    }
}

fn announce(client: usize, name: &str, step: LockStep) {
    let does = match step {
        LockStep::Asks => "asks for",
        LockStep::Holds => "has acquired",
        LockStep::Releases => "releases",
    };
    let about = About::Lock { client, key: name.to_owned(), step };
    step_about(Some(about), format_args!("client {client} {does} the lock {name:?}"));
}
