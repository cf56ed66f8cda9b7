//! Keeps copies of clients' requests in the network, and delivers them when the test says so.

use crate::client::Client;
use crate::cluster::Cluster;
use harness::step;
use labrpc::{Fate, Hold, Interception};
use labrt::sync::{Mutex, ReplySlot};
use labrt::thread::sleep;
use labrt::time::Duration;
use std::sync::Arc;
use trace::Party;

/// On a reliable network, a leader has applied a request by then. A slower one is not accused: the
/// test only misses the effect of its copy.
const TIME_TO_APPLY: Duration = Duration::from_millis(500);

#[must_use = "the copies arrive only when they are delivered"]
pub struct LateCopies(Arc<Mutex<Vec<Arc<ReplySlot<()>>>>>);

impl Cluster {
    /// Runs a client's operation, and keeps a copy of each request that it sends. From now on, the
    /// network is reliable, so that no copy is lost.
    pub fn with_late_copies(&self, operation: impl FnOnce()) -> LateCopies {
        let releases = Arc::new(Mutex::internal(Vec::new()));
        let copies = LateCopies(releases.clone());
        self.network().set_reliable(true);
        self.network().set_interceptor(move |call| {
            matches!(call.from, Some(Party::Client(_))).then(|| {
                let release = Arc::new(ReplySlot::empty());
                releases.lock().push(release.clone());
                let request = Some(Fate::Copied(Hold { release, limit: None }));
                Interception { request, reply: None }
            })
        });
        operation();
        self.network().set_interceptor(|_| None);
        step!("the network keeps a copy of the client's last request");
        copies
    }
}

impl LateCopies {
    /// Lets the copies arrive, and waits until they can have had an effect.
    pub fn deliver(self) {
        step!("the copy of the earlier request arrives");
        let releases = std::mem::take(&mut *self.0.lock());
        releases.iter().for_each(|release| release.put(()));
        sleep(TIME_TO_APPLY);
    }
}

/// Checks that a late copy of a put or an append changes nothing, whether or not its client has
/// written since. Nobody else may use the key.
pub fn repeat_each_write(cluster: &Cluster, [writer, other]: [&mut Client; 2], key: &str) {
    for (round, write) in [Client::put, Client::append].repeat(2).into_iter().enumerate() {
        let copies = cluster.with_late_copies(|| write(writer, key, &format!("earlier {round}")));
        let later = format!("later {round}");
        let overwriter = if round < 2 { &mut *other } else { &mut *writer };
        overwriter.put(key, &later);
        copies.deliver();
        other.check(key, &later);
    }
}
