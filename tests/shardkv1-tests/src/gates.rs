//! Faults at the n-th request of one client.

use crate::deployment::STORE_SERVER;
use labrpc::{Fate, Hold, Interception, Network};
use labrt::sync::{Mutex, ReplySlot};
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::{Call, Party};

/// Further requests are lost. A client with timeouts keeps sending, and each held request keeps a
/// thread.
const MOST_HELD: usize = 16;

/// What happens to a certain request. Requests that are held arrive when the gate is opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trouble {
    /// It is held, and so are all later ones.
    Hold,
    /// It arrives, but its reply is lost. Nothing happens to later ones.
    LoseReply,
    /// It arrives, but its reply is lost. All later ones are held.
    LoseReplyThenHold,
    /// It is lost. All later ones are held.
    LoseThenHold,
}

/// The gate of each client that has one. Clones share the gates.
#[derive(Clone)]
pub(crate) struct Gates(Arc<Mutex<BTreeMap<usize, Gate>>>);

struct Gate {
    trouble: Trouble,
    /// The number of the request that meets the trouble, from 0.
    at: usize,
    requests_seen: usize,
    /// Whether the count begins with the first request to a group.
    lets_query_pass: bool,
    held: Vec<Arc<ReplySlot<()>>>,
}

impl Gates {
    pub(crate) fn install(network: &Network) -> Gates {
        let gates = Gates(Arc::new(Mutex::internal(BTreeMap::new())));
        let shared = gates.clone();
        network.set_interceptor(move |call| shared.intercept(call));
        gates
    }

    /// Lets `at` requests of the client pass. The next one meets the trouble.
    pub(crate) fn close(&self, client: usize, at: usize, trouble: Trouble) {
        self.0.lock().insert(client, Gate::new(at, trouble));
    }

    /// Holds the client's first request to a group, and all later requests. So a clerk acts on an
    /// old configuration, even if it reads the configuration before each operation.
    pub(crate) fn hold_after_query(&self, client: usize) {
        self.0.lock().insert(client, Gate { lets_query_pass: true, ..Gate::new(0, Trouble::Hold) });
    }

    /// Whether all that was planned for the client has happened.
    pub(crate) fn is_reached(&self, client: usize) -> bool {
        self.0.lock().get(&client).is_some_and(|gate| match gate.trouble {
            Trouble::LoseReply => gate.requests_seen > gate.at,
            _ => !gate.held.is_empty(),
        })
    }

    pub(crate) fn open(&self, client: usize) {
        let gate = self.0.lock().remove(&client);
        gate.into_iter().flat_map(|gate| gate.held).for_each(|request| request.put(()));
    }

    fn intercept(&self, call: &Call) -> Option<Interception> {
        let Party::Client(client) = call.from? else { return None };
        self.0.lock().get_mut(&client)?.intercept(call)
    }
}

impl Gate {
    fn new(at: usize, trouble: Trouble) -> Gate {
        Gate { trouble, at, requests_seen: 0, lets_query_pass: false, held: Vec::new() }
    }

    fn intercept(&mut self, call: &Call) -> Option<Interception> {
        let is_first_query = self.requests_seen == 0 && call.to == Some(STORE_SERVER);
        if self.lets_query_pass && is_first_query {
            return None;
        }
        self.requests_seen += 1;
        let since_trouble = (self.requests_seen - 1).checked_sub(self.at)?;
        let (request, reply) = match (self.trouble, since_trouble) {
            (Trouble::LoseReply | Trouble::LoseReplyThenHold, 0) => (None, Some(Fate::Lost)),
            (Trouble::LoseThenHold, 0) => (Some(Fate::Lost), None),
            (Trouble::LoseReply, _) => return None,
            _ if self.held.len() >= MOST_HELD => (Some(Fate::Lost), None),
            _ => {
                let release = Arc::new(ReplySlot::empty());
                self.held.push(release.clone());
                (Some(Fate::Held(Hold { release, limit: None })), None)
            }
        };
        Some(Interception { request, reply })
    }
}
