//! The budget of RPCs of a simulated run, and who sends most of them to whom from which line.

mod flow;

use super::{Usual, usually, with_commas};
use crate::failing;
use crate::run_context::RunContext;
use crate::settings::current;
use crate::{Testbed, failure};
use course::{Note, NoteId, PartKey, SortedMap};
use flow::Flow;
use labrt::time::Duration;
use labrt::world;
use std::borrow::Cow;
use std::ops::Range;
use std::sync::{Arc, Weak};
use trace::file::Group;
use trace::{Call, Event, EventKind, Fact, Party, Reaction, Watcher};

/// The fixed part of the budget for calls within a group, and the part per second. The unoptimized
/// build simulates about 5,000 calls per second of CPU time.
const PEER_BUDGET: (u64, u64) = (150_000, 1_000);

/// The budget for the calls of clerks. Without a pause, they make up to 100,000 per second while a
/// service has no leader.
const CLERK_BUDGET: u64 = 10_000_000;

/// A run gets a note if it makes this many times the usual number of calls, and this many more.
const WITHOUT_NOTE: (f64, f64) = (4.0, 100.0);

/// A run gets no note unless one sender makes more calls per second than this to one receiver. Some
/// tests give commands to many servers, and a leader may send each command to every peer.
const CALM_CALLS_PER_SECOND: f64 = 40.0;

/// The reference solution sends many commands in one call. In a test with many commands, the
/// scheduling points say better how many calls a solution needs that sends each by itself.
const POINTS_PER_UNBATCHED_CALL: u64 = 25;

/// With `LAB_ENDS_REPEATS`, a run ends after this many reactions without a new term or index.
const MAX_REPEATS: u64 = 500;

#[derive(Default)]
pub(super) struct Traffic {
    peer_calls: u64,
    clerk_calls: u64,
    /// The time of the last call.
    elapsed: Duration,
    flows: SortedMap<FlowKey, Flow>,
}

/// The sender, the receiver, and the name of the RPC.
type FlowKey = (Sender, usize, Cow<'static, str>);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Sender {
    Server(usize),
    Client(usize),
}

/// Counts the calls of a testbed.
pub(crate) struct TrafficWatcher {
    testbed: Weak<Testbed>,
    groups: Vec<(Group, Range<usize>)>,
    /// Weak, because the context keeps the stream.
    context: Weak<RunContext>,
    /// True only in the simulated tests of part 2B, whose disks and services are never slow.
    measures_delays: bool,
    /// True only in the simulated tests of Raft itself.
    watches_silence: bool,
}

impl Watcher for TrafficWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        if self.measures_delays
            && let Some(context) = self.context.upgrade()
        {
            context.habits.lock().delays.see(&event.what, event.at);
        }
        if self.watches_silence
            && let Some(context) = self.context.upgrade()
        {
            context.habits.lock().silence.see(&event.what, event.at);
        }
        match &event.what {
            EventKind::Sent { call, .. } => self.on_sent(call, event.at),
            EventKind::Delivered { call, fact, .. } => {
                let context = self.context.upgrade()?;
                let mut habits = context.habits.lock();
                let flow = habits.traffic.flows.get_mut(&key_of(call)?)?;
                flow.last_reply = Some(event.at);
                flow.refusals +=
                    u64::from(matches!(fact, Some(Fact::Appended { matched: false, .. })));
                None
            }
            _ => None,
        }
    }
}

fn key_of(call: &Call) -> Option<FlowKey> {
    let sender = match call.from? {
        Party::Server(incarnation) => Sender::Server(incarnation.server),
        Party::Client(number) => Sender::Client(number),
    };
    Some((sender, call.to?, call.rpc.clone()))
}

impl TrafficWatcher {
    pub(crate) fn new(
        testbed: Weak<Testbed>,
        groups: Vec<(Group, Range<usize>)>,
    ) -> TrafficWatcher {
        let is_replication = crate::running_part().is_some_and(|it| it.key == PartKey::REPLICATION);
        let has_usual_traffic = current().is_some_and(|it| it.usual.rpcs > 0);
        let context = Arc::downgrade(&RunContext::current());
        let measures_delays = is_replication && has_usual_traffic && world::simulated();
        let watches_silence = world::simulated() && !Usual::of_this_test().has_service;
        TrafficWatcher { testbed, groups, context, measures_delays, watches_silence }
    }

    fn on_sent(&self, call: &Arc<Call>, at: Duration) -> Option<Reaction> {
        let context = self.context.upgrade().filter(|context| !context.has_passed_checks())?;
        let (mut habits, usual) = (context.habits.lock(), Usual::of_this_test());
        let traffic = &mut habits.traffic;
        let flow = traffic.flows.entry(key_of(call)?).or_insert_with_key(|key| self.new_flow(key));
        flow.count(call, at);
        let is_cut_short =
            flow.repeats > MAX_REPEATS && current().is_some_and(|it| it.request.ends_repeats);
        match flow.is_between_peers {
            true => traffic.peer_calls += 1,
            false => traffic.clerk_calls += 1,
        }
        traffic.elapsed = at;
        if !world::simulated() || !(is_cut_short || traffic.is_over_budget(usual)) {
            return None;
        }
        let failure = failure!(MessageStorm, "{}", traffic.describe_with_advice(usual));
        let (line, testbed) = (traffic.line(usual), self.testbed.clone());
        habits.is_over_budget = true;
        Some(Box::new(move || {
            failing::blame_line(line);
            testbed.upgrade().inspect(|testbed| testbed.report(failure));
        }))
    }

    fn new_flow(&self, (sender, receiver, _): &FlowKey) -> Flow {
        let group_of = |server| self.groups.iter().find(|(_, numbers)| numbers.contains(server));
        let name = |server| {
            let name = |(group, all): &(Group, Range<usize>)| group.server_name(server - all.start);
            group_of(server).map(name).unwrap_or_default()
        };
        let (from, is_between_peers) = match sender {
            Sender::Client(number) => (format!("client {number}"), false),
            Sender::Server(server) => {
                (name(server), group_of(server).is_some_and(|(_, all)| all.contains(receiver)))
            }
        };
        let receivers_group = group_of(receiver).map(|(_, all)| all.clone()).unwrap_or_default();
        Flow { names: (from, name(receiver)), is_between_peers, receivers_group, ..Flow::default() }
    }
}

impl Traffic {
    pub(super) fn calls(&self) -> u64 {
        self.peer_calls + self.clerk_calls
    }

    /// A test that the course does not list has no budget, because it may give any number of
    /// commands.
    fn is_over_budget(&self, usual: Usual) -> bool {
        let (fixed, per_second) = PEER_BUDGET;
        let for_peers = 10 * usual.rpcs + usual.budget(fixed, per_second, self.elapsed);
        usual.points > 0 && (self.peer_calls > for_peers || self.clerk_calls > CLERK_BUDGET)
    }

    /// A solution with slow timers needs longer, so it may send more in proportion.
    pub(super) fn note(&self, usual: Usual) -> Option<Note> {
        let (times, more) = WITHOUT_NOTE;
        let slowness = self.elapsed.div_duration_f64(usual.time).max(1.0);
        let needed = usual.rpcs.max(usual.points / POINTS_PER_UNBATCHED_CALL);
        let is_many = self.calls() as f64 > needed as f64 * slowness * times + more;
        let calm = CALM_CALLS_PER_SECOND * self.elapsed.as_secs_f64();
        (usual.rpcs > 0 && is_many && self.busiest()?.1.calls as f64 > calm).then(|| {
            let text = format!("many RPCs: {}", self.describe_with_advice(usual));
            Note::new(NoteId::ManyRpcs, text).at(self.line(usual))
        })
    }

    fn busiest(&self) -> Option<(&FlowKey, &Flow)> {
        self.flows.iter().max_by_key(|(_, flow)| flow.calls)
    }

    /// Returns the busiest flow if it is Raft's, and only replicates the commands of a service.
    fn replication(&self, usual: Usual) -> Option<&Flow> {
        let (_, flow) = self.busiest()?;
        (usual.has_service && flow.keeps_up_with_entries()).then_some(flow)
    }

    /// Returns the most frequent requests to the group that replicates, if its requests account for
    /// at least half of its new entries.
    fn requests_behind(&self, replication: &Flow) -> Option<(&FlowKey, &Flow)> {
        let to_group = self.flows.iter().filter(|(_, flow)| {
            !flow.is_between_peers && flow.receivers_group == replication.receivers_group
        });
        let requests: u64 = to_group.clone().map(|(_, flow)| flow.calls).sum();
        let are_enough = requests * 2 >= replication.calls_with_new_entries;
        to_group.max_by_key(|(_, flow)| flow.calls).filter(|_| are_enough)
    }

    /// Returns the flow that a report describes. It is never one that only replicates.
    fn reported(&self, usual: Usual) -> Option<(&FlowKey, &Flow)> {
        match self.replication(usual) {
            Some(replication) => self.requests_behind(replication),
            None => self.busiest(),
        }
    }

    pub(super) fn line(&self, usual: Usual) -> Option<String> {
        let (_, flow) = self.reported(usual)?;
        let (site, uses) = flow.busiest_line()?;
        uses.line(site)
    }

    pub(super) fn describe(&self, usual: Usual) -> String {
        let all = with_commas(self.calls());
        let seconds = self.elapsed.as_secs_f64();
        let mut text = format!("{all} calls in {seconds:.1} s{}.", usually(usual.rpcs));
        if let Some(replication) = self.replication(usual) {
            let (leader, _) = &replication.names;
            let times = with_commas(replication.calls_with_new_entries);
            text += &format!(" {leader} replicated new commands {times} times.");
        }
        if let Some(((.., rpc), flow)) = self.reported(usual) {
            let (from, to) = &flow.names;
            let calls = with_commas(flow.calls);
            let line = flow.busiest_line().and_then(|(site, uses)| uses.describe(site));
            let line = line.map(|line| format!(" at {line}")).unwrap_or_default();
            text += &format!(" {from} sent {calls} {rpc} to {to}{line}.");
        }
        text
    }

    fn describe_with_advice(&self, usual: Usual) -> String {
        let text = self.describe(usual);
        match self.reported(usual) {
            Some((_, flow)) => text + &flow.usual_gap().unwrap_or_default() + flow.advice(),
            None => text + " Does the service submit commands without a pause?",
        }
    }
}

#[cfg(test)]
mod tests;
