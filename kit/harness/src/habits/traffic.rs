//! The budget of RPCs of a simulated run, and who sends most of them to whom from which line.

use super::{Site, Usual, students_line, usually, with_commas};
use crate::failing;
use crate::run_context::RunContext;
use crate::settings::current;
use crate::{Testbed, failure};
use course::{Note, NoteId, PartKey, SortedMap};
use labrt::time::Duration;
use labrt::{observer, world};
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

/// A request that follows a reply within this time counts as a reaction to the reply.
const AT_ONCE: Duration = Duration::from_millis(1);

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

/// The calls of one RPC from one sender to one receiver.
#[derive(Default)]
struct Flow {
    /// The names of the sender and the receiver.
    names: (String, String),
    is_between_peers: bool,
    calls: u64,
    calls_by_line: SortedMap<Site, u64>,
    /// The calls that followed a reply at once.
    reactions: u64,
    /// The largest term or index in any request, and the reactions since it first appeared.
    largest: u64,
    repeats: u64,
    refusals: u64,
    heartbeats: u64,
    asks_for_votes: bool,
    last_reply: Option<Duration>,
    last_heartbeat: Option<Duration>,
    /// How often each number of whole milliseconds has passed between two heartbeats.
    heartbeat_gaps: SortedMap<u128, u64>,
}

/// Counts the calls of a testbed.
pub(crate) struct TrafficWatcher {
    testbed: Weak<Testbed>,
    groups: Vec<(Group, Range<usize>)>,
    /// Weak, because the context keeps the stream.
    context: Weak<RunContext>,
    /// True only in the simulated tests of part 2B, whose disks and services are never slow.
    measures_delays: bool,
}

impl Watcher for TrafficWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        if self.measures_delays
            && let Some(context) = self.context.upgrade()
        {
            context.habits.lock().delays.see(&event.what, event.at);
        }
        match &event.what {
            EventKind::Sent { call } => self.on_sent(call, event.at),
            EventKind::Delivered { call, fact } => {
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
        TrafficWatcher { testbed, groups, context, measures_delays }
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
        let (line, testbed) = (traffic.busiest_line(), self.testbed.clone());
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
        Flow { names: (from, name(receiver)), is_between_peers, ..Flow::default() }
    }
}

impl Flow {
    fn count(&mut self, call: &Call, at: Duration) {
        self.calls += 1;
        self.asks_for_votes |= matches!(call.fact, Some(Fact::RequestVote { .. }));
        if let Some(site) = observer::operation_site() {
            *self.calls_by_line.entry(site).or_default() += 1;
        }
        let is_reaction = self.last_reply.is_some_and(|reply| at < reply + AT_ONCE);
        self.reactions += u64::from(is_reaction);
        match call.fact.as_ref().map(Fact::largest) {
            None | Some(0) => {}
            Some(largest) if largest > self.largest => {
                self.largest = largest;
                self.repeats = 0;
            }
            Some(_) => self.repeats += u64::from(is_reaction),
        }
        if let Some(Fact::AppendEntries { entry_terms, .. }) = &call.fact
            && entry_terms.is_empty()
        {
            self.heartbeats += 1;
            if let Some(last) = self.last_heartbeat.replace(at) {
                *self.heartbeat_gaps.entry(at.saturating_sub(last).as_millis()).or_default() += 1;
            }
        }
    }

    /// The median gap between heartbeats, if most calls were heartbeats.
    fn usual_gap(&self) -> Option<String> {
        let mut so_far = 0;
        let (millis, _) = self.heartbeat_gaps.iter().find(|(_, count)| {
            so_far += **count;
            so_far >= self.heartbeats / 2
        })?;
        let gap = if *millis == 0 { "under 1".to_owned() } else { millis.to_string() };
        (self.heartbeats > self.calls / 2)
            .then(|| format!(" The usual gap between its heartbeats was {gap} ms."))
    }

    fn line(&self) -> Option<String> {
        students_line(self.calls_by_line.iter().max_by_key(|(_, calls)| **calls)?.0)
    }

    /// What most of the calls have in common. Refusals have many causes, which the clues list.
    fn advice(&self) -> &'static str {
        let most = |count: u64| count > self.calls / 2;
        match (most(self.refusals), most(self.reactions), most(self.heartbeats)) {
            _ if !self.is_between_peers => " Does it retry without a pause?",
            _ if self.asks_for_votes => {
                " Does a new election reset the timer, and is each peer asked only once?"
            }
            (true, ..) => " Most were refused.",
            (_, true, true) => " Most had no entries: does each reply trigger the next request?",
            (_, true, false) => " Does each reply trigger the next request, without a pause?",
            (_, false, true) => " Most were heartbeats: about 10 per second are enough.",
            (_, false, false) => "",
        }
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
            Note::new(NoteId::ManyRpcs, text).at(self.busiest_line())
        })
    }

    fn busiest(&self) -> Option<(&FlowKey, &Flow)> {
        self.flows.iter().max_by_key(|(_, flow)| flow.calls)
    }

    pub(super) fn busiest_line(&self) -> Option<String> {
        self.busiest()?.1.line()
    }

    pub(super) fn describe(&self, usual: Usual) -> String {
        let (all, seconds) = (with_commas(self.calls()), self.elapsed.as_secs_f64());
        let total = format!("{all} calls in {seconds:.1} s{}.", usually(usual.rpcs));
        let Some(((.., rpc), flow)) = self.busiest() else { return total };
        let ((from, to), calls) = (&flow.names, with_commas(flow.calls));
        let line = flow.line().map(|line| format!(" at {line}")).unwrap_or_default();
        format!("{total} {from} sent {calls} {rpc} to {to}{line}.")
    }

    fn describe_with_advice(&self, usual: Usual) -> String {
        let Some((_, flow)) = self.busiest() else { return self.describe(usual) };
        self.describe(usual) + &flow.usual_gap().unwrap_or_default() + flow.advice()
    }
}

#[cfg(test)]
mod tests;
