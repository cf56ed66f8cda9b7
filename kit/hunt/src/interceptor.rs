//! Faults of single messages: the network asks here what to do with each call.

use labrpc::{Fate, Hold, Interception};
use labrt::rand::{random_bool, random_range};
use labrt::sync::ReplySlot;
use labrt::time::Duration;
use scenario::Subject;
use std::collections::BTreeSet;
use std::sync::Arc;
use trace::{Call, Fact, Party};

/// The shortest delay of scattered messages, as a fraction of the longest.
const SHORTEST_SCATTER: f64 = 0.002;

/// A scenario repeats at most this many requests, because each copy waits on a thread.
const MAX_REPEATS: usize = 2000;

/// A set of senders or receivers.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Endpoints {
    Anyone,
    /// These servers, by their numbers in the events.
    Servers(Vec<usize>),
    Client(usize),
}

/// The messages from some endpoints to others.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Route {
    pub(crate) from: Endpoints,
    pub(crate) to: Endpoints,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Effect {
    Lose,
    Hold,
    Duplicate,
    Delay(Duration),
    DelayUpTo(Duration),
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct MessageFault {
    /// The number of the step that caused it.
    pub(crate) step: usize,
    pub(crate) route: Route,
    pub(crate) subject: Option<Subject>,
    pub(crate) is_reply: bool,
    /// Whether the fault ends with the first message that it affects.
    pub(crate) is_once: bool,
    pub(crate) effect: Effect,
}

/// Repeats some requests of servers that no other fault affects.
#[derive(Clone, Copy)]
pub(crate) struct Repetition {
    pub(crate) step: usize,
    pub(crate) chance: f64,
    pub(crate) longest: Duration,
}

/// A message that the network holds or delays.
struct HeldMessage {
    from: Endpoint,
    to: Endpoint,
    /// Whether it arrives by itself after some time.
    is_delayed: bool,
    release: Arc<ReplySlot<()>>,
}

#[derive(Clone, Copy)]
enum Endpoint {
    Server(usize),
    Client(usize),
}

/// The faults that are in force, and the messages that they have stopped.
#[derive(Default)]
pub(crate) struct Interceptor {
    /// If several faults fit a message, the last one applies.
    pub(crate) faults: Vec<MessageFault>,
    pub(crate) repetition: Option<Repetition>,
    repeats: usize,
    held: Vec<HeldMessage>,
    /// The steps whose faults have met a message.
    pub(crate) effective_steps: BTreeSet<usize>,
}

impl Interceptor {
    /// Decides what happens to a call. The fate of its reply is decided now, too.
    pub(crate) fn intercept(&mut self, call: &Call) -> Option<Interception> {
        let caller = match call.from? {
            Party::Server(incarnation) => Endpoint::Server(incarnation.server),
            Party::Client(number) => Endpoint::Client(number),
        };
        let server = Endpoint::Server(call.to?);
        let request = self.decide_fate(call, (caller, server), false);
        let request = request.or_else(|| self.repeat(caller, server));
        let reply = match request {
            Some(Fate::Lost) => None,
            _ => self.decide_fate(call, (server, caller), true),
        };
        (request.is_some() || reply.is_some()).then_some(Interception { request, reply })
    }

    fn decide_fate(
        &mut self,
        call: &Call,
        (from, to): (Endpoint, Endpoint),
        is_reply: bool,
    ) -> Option<Fate> {
        let index = self.faults.iter().rposition(|fault| {
            fault.is_reply == is_reply
                && fault.route.contains((from, to))
                && is_about(call, fault.subject)
        })?;
        let MessageFault { step, is_once, effect, .. } = self.faults[index];
        self.effective_steps.insert(step);
        if is_once {
            self.faults.remove(index);
        }
        let limit = match effect {
            Effect::Lose => return Some(Fate::Lost),
            Effect::Hold | Effect::Duplicate => None,
            Effect::Delay(delay) => Some(delay),
            Effect::DelayUpTo(longest) => Some(scattered(longest)),
        };
        let hold = self.hold(from, to, limit);
        Some(if effect == Effect::Duplicate { Fate::Copied(hold) } else { Fate::Held(hold) })
    }

    /// A clerk with versions cannot notice a copy, so the requests of clients are left alone.
    fn repeat(&mut self, from: Endpoint, to: Endpoint) -> Option<Fate> {
        let Repetition { step, chance, longest } = self.repetition?;
        let is_of_server = matches!(from, Endpoint::Server(_));
        if !is_of_server || self.repeats == MAX_REPEATS || !random_bool(chance) {
            return None;
        }
        self.repeats += 1;
        self.effective_steps.insert(step);
        Some(Fate::Copied(self.hold(from, to, Some(scattered(longest)))))
    }

    fn hold(&mut self, from: Endpoint, to: Endpoint, limit: Option<Duration>) -> Hold {
        let release = Arc::new(ReplySlot::empty());
        let is_delayed = limit.is_some();
        self.held.push(HeldMessage { from, to, is_delayed, release: release.clone() });
        Hold { release, limit }
    }

    /// Whether a fault is still waiting for its one message.
    pub(crate) fn awaits_message(&self) -> bool {
        self.faults.iter().any(|fault| fault.is_once)
    }

    /// Returns what releases the messages that are held on this route, oldest first. They are then
    /// forgotten. Faults that would hold more messages on this same route end.
    pub(crate) fn take_held(&mut self, route: &Route) -> Vec<Arc<ReplySlot<()>>> {
        let holds = |fault: &MessageFault| matches!(fault.effect, Effect::Hold | Effect::Duplicate);
        self.faults.retain(|fault| !(holds(fault) && route.covers(&fault.route)));
        let is_meant = |it: &mut HeldMessage| !it.is_delayed && route.contains((it.from, it.to));
        self.held.extract_if(.., is_meant).map(|message| message.release).collect()
    }

    /// Lets all messages go on, whether they are held or delayed.
    pub(crate) fn release_all(&mut self) {
        self.held.drain(..).for_each(|message| message.release.put(()));
    }
}

impl Route {
    fn contains(&self, (from, to): (Endpoint, Endpoint)) -> bool {
        self.from.contains(from) && self.to.contains(to)
    }

    fn covers(&self, other: &Route) -> bool {
        let covers = |ours: &Endpoints, theirs| *ours == Endpoints::Anyone || ours == theirs;
        covers(&self.from, &other.from) && covers(&self.to, &other.to)
    }
}

impl Endpoints {
    fn contains(&self, endpoint: Endpoint) -> bool {
        match (self, endpoint) {
            (Endpoints::Anyone, _) => true,
            (Endpoints::Servers(servers), Endpoint::Server(server)) => servers.contains(&server),
            (Endpoints::Client(client), Endpoint::Client(number)) => *client == number,
            _ => false,
        }
    }
}

/// A delay for which all orders of magnitude are equally likely.
fn scattered(longest: Duration) -> Duration {
    longest.mul_f64(SHORTEST_SCATTER.powf(random_range(0.0..1.0)))
}

/// Whether a call has this subject. A server's request without a fact may have any subject.
fn is_about(call: &Call, subject: Option<Subject>) -> bool {
    match (subject, &call.fact) {
        (None, _) => true,
        (Some(_), None) => call.sender().is_some(),
        (Some(Subject::Vote), Some(Fact::RequestVote { .. }))
        | (Some(Subject::Snapshot), Some(Fact::InstallSnapshot { .. })) => true,
        (Some(Subject::Entries), Some(Fact::AppendEntries { entry_terms, .. })) => {
            !entry_terms.is_empty()
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use trace::Incarnation;

    fn fault(step: usize, effect: Effect, is_reply: bool) -> MessageFault {
        let route = Route { from: Endpoints::Anyone, to: Endpoints::Anyone };
        MessageFault { step, route, subject: None, is_reply, is_once: false, effect }
    }

    fn intercept(faults: &[MessageFault]) -> Option<Interception> {
        let from = Some(Party::Server(Incarnation::default()));
        let call = Call { number: 1, from, to: Some(1), rpc: "Raft.Any".into(), fact: None };
        Interceptor { faults: faults.to_vec(), ..Interceptor::default() }.intercept(&call)
    }

    #[test]
    fn only_requests_of_servers_are_repeated_and_not_without_end() {
        let repetition = Some(Repetition { step: 2, chance: 1.0, longest: Duration::from_secs(1) });
        let mut interceptor = Interceptor { repetition, ..Interceptor::default() };
        let server = Endpoint::Server(0);
        assert!(interceptor.repeat(Endpoint::Client(1), server).is_none());
        let copies = (0..2 * MAX_REPEATS).filter_map(|_| interceptor.repeat(server, server));
        assert_eq!(copies.filter(|fate| matches!(fate, Fate::Copied(_))).count(), MAX_REPEATS);
    }

    #[test]
    fn a_request_and_its_reply_each_meet_their_own_last_fault() {
        let lost_reply = fault(3, Effect::Lose, true);
        let both = intercept(&[fault(2, Effect::Lose, false), lost_reply.clone()]);
        assert!(matches!(both, Some(Interception { request: Some(Fate::Lost), reply: None })));
        let faults = [fault(2, Effect::Lose, false), lost_reply, fault(4, Effect::Hold, false)];
        let Some(Interception { request, reply }) = intercept(&faults) else { panic!("no fault") };
        assert!(matches!((request, reply), (Some(Fate::Held(_)), Some(Fate::Lost))));
    }
}
