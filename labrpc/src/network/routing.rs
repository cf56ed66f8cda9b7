//! The state of the network, and the route and the faults that it gives each call.

use crate::calls::{Call, CallId, InFlight, PendingCall, Route, fail_calls_where};
use crate::faults::{CallRng, Cut, FaultPlan, Faults, LinkFaults, Modes, draw_unreachable_delay};
use crate::interception::{Fate, Interception};
use crate::life::Life;
use crate::record::CallRecord;
use crate::server::Instance;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

pub(super) type Interceptor = dyn Fn(&trace::Call) -> Option<Interception> + Send;

pub(super) struct NetworkState {
    pub(super) interceptor: Option<Box<Interceptor>>,
    pub(super) modes: Modes,
    pub(super) faults: Faults,
    /// If true, the network accepts no more calls.
    pub(super) closed: bool,
    /// The client ends by number. A [`ClientEnd`] knows its number.
    pub(super) ends: Vec<End>,
    pub(super) end_numbers: BTreeMap<String, usize>,
    pub(super) servers: BTreeMap<String, Arc<Instance>>,
}

pub(super) struct End {
    pub(super) enabled: bool,
    /// The life of the server that sends over this end, if the network knows it. Once that life is
    /// over, no request is sent.
    pub(super) life: Option<Life>,
    pub(super) server: Option<String>,
    pub(super) link: LinkFaults,
    /// The seed of this link's random draws.
    pub(super) seed: u64,
    pub(super) calls: u64,
    pub(super) in_flight: InFlight,
}

impl NetworkState {
    pub(super) fn begin_call(
        &mut self,
        number: usize,
        outlives: bool,
        record: &CallRecord,
    ) -> Route {
        let modes = if labrt::sim::reliable_network() { Modes::FAULTLESS } else { self.modes };
        let NetworkState { faults, servers, .. } = self;
        let end = &mut self.ends[number];
        let call = end.calls;
        end.calls += 1;
        let rng = &mut CallRng::new(end.seed, call);
        let is_over = end.life.as_ref().is_some_and(Life::is_over);
        let reachable = end.enabled && !is_over && end.link.cut != Some(Cut::Requests);
        let server = end.server.as_ref().filter(|_| reachable);
        let Some(instance) = server.and_then(|server| servers.get(server)) else {
            return Route::Unreachable(draw_unreachable_delay(modes, faults, rng));
        };
        let mut plan = FaultPlan::draw(modes, faults, &end.link, rng);
        let interception = self.interceptor.as_ref().and_then(|choose| choose(record.call()?));
        let interception = interception.unwrap_or_default();
        let mut lost_after = || draw_unreachable_delay(modes, faults, rng);
        match interception.request {
            Some(Fate::Lost) => return Route::Unreachable(lost_after()),
            Some(Fate::Copied(_)) => plan.duplicate = Some(Duration::ZERO),
            Some(Fate::Held(_)) | None => {}
        }
        if matches!(interception.reply, Some(Fate::Lost)) {
            plan.reply_lost = Some(lost_after());
        }
        if labrt::world::simulated() {
            plan.add_latency(rng);
            plan.add_reordering(labrt::sim::reorder(), end.seed, rng);
        }
        let (waiting, outcome) = Call::new((!outlives).then(|| instance.clone()));
        end.in_flight.insert(call, waiting);
        let id = CallId { end: number, call };
        Route::Server(PendingCall { id, instance: instance.clone(), plan, interception, outcome })
    }

    pub(super) fn fail_calls_to(&mut self, instance: &Arc<Instance>) {
        let is_it = |receiver: &Arc<Instance>| Arc::ptr_eq(receiver, instance);
        for end in &mut self.ends {
            fail_calls_where(&mut end.in_flight, |call| call.receiver.as_ref().is_some_and(is_it));
        }
    }
}
