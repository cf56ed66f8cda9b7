//! The caller's side of a network: a client end, which sends to one server.

use crate::Rpc;
use crate::calls::{CallDeadline, Route, perform_call, sleep_for};
use crate::contents::describe;
use crate::in_flight::{CounterGuard, UNREACHABLE_CALLS};
use crate::network::Inner;
use crate::record::Parties;
use crate::transport::{Answer, Transport};
use labgob::DecodeError;
use labrt::channel::bounded;
use labrt::thread;
use labrt::time::Duration;
use log::error;
use std::fmt;
use std::sync::{Arc, Weak};
use trace::{EventKind, Fact, Failure};

/// How long a call over a closed network takes to fail. Without this pause, a caller that retries
/// in a loop would stop the simulation: no other thread would run, and the clock would stand still.
const CLOSED_NETWORK_DELAY: Duration = Duration::from_millis(1);

/// Sends calls to one server. Clones are cheap handles. Any number of calls may be in flight at
/// once, and they may arrive in any order.
#[derive(Clone)]
pub struct ClientEnd {
    link: Link,
}

#[derive(Clone)]
enum Link {
    Simulated(SimulatedEnd),
    Other(Arc<dyn Transport>),
}

/// A client end of the simulated network.
#[derive(Clone)]
struct SimulatedEnd {
    /// Weak, because a server's handlers often own client ends. A strong handle would be a cycle.
    network: Weak<Inner>,
    /// The network's number for this end.
    number: usize,
    /// The sender and the receiver of its calls, if the network knows them.
    parties: Option<Parties>,
}

impl ClientEnd {
    pub(crate) fn new(network: Weak<Inner>, number: usize, parties: Option<Parties>) -> ClientEnd {
        ClientEnd { link: Link::Simulated(SimulatedEnd { network, number, parties }) }
    }

    /// Creates a client end that sends its calls over `transport`.
    #[must_use]
    pub fn over(transport: impl Transport) -> ClientEnd {
        ClientEnd { link: Link::Other(Arc::new(transport)) }
    }

    /// Sends the request and blocks until the reply arrives. Returns `None` if the request or the
    /// reply was lost, or if the server was unreachable or crashed. In all these cases the handler
    /// may have run.
    ///
    /// # Panics
    /// If the server has no handler for this RPC, or if the handler's reply is not an `R::Reply`.
    /// Over TCP, neither causes a panic, because the other program may have been built from
    /// different sources.
    #[track_caller]
    pub fn call<R: Rpc>(&self, request: &R) -> Option<R::Reply> {
        self.send(request, None)
    }

    /// Like [`call`](ClientEnd::call), but gives up after `limit` and returns `None`. The request
    /// may still arrive, and its handler may still run.
    ///
    /// An unreachable server cannot answer, and `call` may take seconds to notice. To retry sooner,
    /// use this method. Do not start a thread per attempt, because each thread lives as long as its
    /// call.
    ///
    /// # Panics
    /// If the server has no handler for this RPC, or if the handler's reply is not an `R::Reply`.
    #[track_caller]
    pub fn call_within<R: Rpc>(&self, request: &R, limit: Duration) -> Option<R::Reply> {
        self.send(request, Some(limit))
    }

    #[track_caller]
    fn send<R: Rpc>(&self, request: &R, limit: Option<Duration>) -> Option<R::Reply> {
        let _call = thread::operation("call", R::NAME);
        let answer = match (&self.link, limit) {
            (Link::Simulated(port), _) => {
                let contents = || describe(request);
                port.call(limit, R::NAME, &|| request.fact(), &contents, &|| {
                    labgob::encode(request)
                })
            }
            (Link::Other(transport), None) => {
                transport.call(R::NAME, &labgob::encode(request), request.fact().as_ref())
            }
            (Link::Other(transport), Some(limit)) => {
                let request = (labgob::encode(request), request.fact());
                call_on_a_thread(transport.clone(), limit, R::NAME, request)
            }
        };
        self.decode::<R>(answer?)
    }

    #[track_caller]
    fn decode<R: Rpc>(&self, answer: Answer) -> Option<R::Reply> {
        match labgob::decode(&answer.reply) {
            Ok(reply) => Some(reply),
            Err(error) => {
                self.report_undecodable_reply(R::NAME, &error);
                None
            }
        }
    }

    #[cold]
    #[track_caller]
    fn report_undecodable_reply(&self, rpc: &str, error: &DecodeError) {
        let problem = format!("{rpc}: cannot decode the reply: {error}");
        assert!(self.may_differ(), "{problem}");
        error!("{problem}; build all programs from the same sources");
    }
}

/// Returns after `limit`, even if the transport is still blocked, for example on a connection that
/// accepts no bytes. The transport knows the limit, so the thread ends soon afterwards.
#[track_caller]
fn call_on_a_thread(
    transport: Arc<dyn Transport>,
    limit: Duration,
    rpc: &'static str,
    (bytes, fact): (Vec<u8>, Option<Fact>),
) -> Option<Answer> {
    let (answer, answered) = bounded(1);
    let calls = thread::Builder::new().pooled().spawn(move || {
        let _ = answer.send(transport.call_within(limit, rpc, &bytes, fact.as_ref()));
    });
    if let Err(problem) = calls {
        error!("{rpc} not sent: cannot start a thread: {problem}");
        // Take as long as a lost request would, so that a caller that retries does not spin.
        sleep_for(limit);
        return None;
    }
    answered.recv_timeout(limit).ok().flatten()
}

/// Sends messages that are already encoded.
impl Transport for ClientEnd {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        match &self.link {
            Link::Simulated(port) => {
                port.call(None, rpc, &|| fact.cloned(), &|| None, &|| request.to_vec())
            }
            Link::Other(transport) => transport.call(rpc, request, fact),
        }
    }

    fn call_within(
        &self,
        limit: Duration,
        rpc: &'static str,
        request: &[u8],
        fact: Option<&Fact>,
    ) -> Option<Answer> {
        match &self.link {
            Link::Simulated(port) => {
                port.call(Some(limit), rpc, &|| fact.cloned(), &|| None, &|| request.to_vec())
            }
            Link::Other(transport) => transport.call_within(limit, rpc, request, fact),
        }
    }

    fn may_differ(&self) -> bool {
        match &self.link {
            Link::Simulated(_) => false,
            Link::Other(transport) => transport.may_differ(),
        }
    }
}

impl SimulatedEnd {
    #[track_caller]
    fn call(
        &self,
        limit: Option<Duration>,
        rpc: &'static str,
        fact: &dyn Fn() -> Option<Fact>,
        contents: &dyn Fn() -> Option<String>,
        request: &dyn Fn() -> Vec<u8>,
    ) -> Option<Answer> {
        let deadline = CallDeadline::of(limit);
        let Some(network) = self.network.upgrade() else {
            sleep_for(CLOSED_NETWORK_DELAY);
            return None;
        };
        let record = network.recorder.record_sent(self.parties, rpc, fact, contents);
        let request = request();
        labrt::record::check_message(&request);
        labrt::sim::scheduling_point();
        let outcome = match network.begin_call(self.number, request.len(), &record) {
            Route::Closed => {
                sleep_for(CLOSED_NETWORK_DELAY);
                Err(Failure::Closed)
            }
            Route::Unreachable(delay) => {
                drop(request);
                let _counted = CounterGuard::new(&UNREACHABLE_CALLS, 1);
                deadline.sleep_for(delay).and(Err(Failure::Unreachable))
            }
            Route::Server(call) => perform_call(&network, deadline, call, rpc, request, &record),
        };
        // Dropping the last handle shuts down the network's servers. Record their events before the
        // end of this call.
        drop(network);
        match &outcome {
            Ok(answer) => record.add(|call| EventKind::Delivered {
                call,
                fact: answer.fact.clone(),
                contents: None,
            }),
            Err(why) => record.add(|call| EventKind::Failed { call, why: *why }),
        }
        outcome.ok()
    }
}

impl fmt::Debug for ClientEnd {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.link {
            Link::Simulated(port) => write!(f, "ClientEnd({})", port.number),
            Link::Other(_) => f.write_str("ClientEnd(another network)"),
        }
    }
}
