//! The steps that cause and end faults of the network and the servers.

use super::{EVENT_TIMEOUTS, LAST_STEP, Stage};
use crate::interceptor::{Effect, Endpoints, MessageFault, Route};
use harness::{Promise, ServerGroup, ServerLife, Slow};
use labrt::sim::{self, Stall};
use labrt::time::Duration;
use labrt::{thread, world};
use scenario::{Action, CrashPoint, Message, Outage, Party, Role, Selection, Span, Step};

/// The time between two messages that are released, so that they arrive in order.
const RELEASE_GAP: Duration = Duration::from_micros(200);

/// How long a pause in a gap may reach into a step that settles. This is enough for a command to
/// reach the followers with the heartbeats, and little of the time that the step allows.
const LAST_MOMENT_OF_PAUSES: Duration = Duration::from_millis(300);

/// One of this many gaps pauses. A shard passes through the controller and two groups on its way,
/// and their pauses add up. With as many as in a single group, hardly any shard would arrive.
const GAP_SPACING: usize = 2;
const SHARDED_GAP_SPACING: usize = 8;

const SLOW_DISK: Slow = Slow { one_in: 2, longest: Duration::from_millis(10) };

const ANY_REQUEST: Message = Message { subject: None, is_reply: false };

/// A crash at a reply or a save that has not happened yet.
pub(super) struct PlannedCrash {
    step: usize,
    group: ServerGroup,
    server: usize,
    life: ServerLife,
    outage: Outage,
}

impl Stage {
    /// Carries out a step, and returns whether it had any effect. Returns `None` if the step is not
    /// a fault of the network or a server.
    pub(super) fn cause_fault(&mut self, step: &Step) -> Option<bool> {
        Some(match *step {
            Step::Elect { server } => {
                self.servers(server).first().is_some_and(|it| self.elect(*it))
            }
            Step::Isolate { server } => self.for_each(server, ServerGroup::isolate),
            Step::Cut { one, other } => {
                let others = self.servers(other);
                self.for_each(one, |group, one| {
                    others.iter().for_each(|other| group.cut_link(one, *other));
                })
            }
            Step::Intercept { action, selection, message, from, to } => {
                let effect = match action {
                    Action::Lose => Effect::Lose,
                    Action::Hold => Effect::Hold,
                    Action::Duplicate => Effect::Duplicate,
                };
                self.intercept(effect, selection, message, self.route(from, to))
            }
            Step::Delay { selection, message, from, to, span } => {
                let effect = Effect::Delay(self.duration(span));
                self.intercept(effect, selection, message, self.route(from, to))
            }
            Step::Scatter { message, from, to, span } => {
                let effect = Effect::DelayUpTo(self.duration(span));
                self.intercept(effect, Selection::Every, message, self.route(from, to))
            }
            Step::Confine { client, server } => {
                let (from, reached) = (Endpoints::Client(client.0 as usize), self.servers(server));
                let to = self.endpoints(self.group().servers().filter(|it| !reached.contains(it)));
                let mut interceptor = self.interceptor.lock();
                interceptor.faults.retain(|it| it.route.from != from || it.effect != Effect::Lose);
                drop(interceptor);
                self.block(Route { from, to })
            }
            Step::Release { from, to } => self.release(&self.route(from, to)),
            Step::MakeUnreliable {} => {
                self.group().testbed().network().set_reliable(false);
                true
            }
            Step::Pause { server, span } => self.stall(server, Stall::Pause, self.duration(span)),
            Step::Stall { server, span } => {
                self.stall(server, Stall::UpTo(self.duration(span)), LAST_STEP)
            }
            Step::Heal {} => self.heal(None),
            Step::Crash { outage: Outage::Crash, server } => {
                self.for_each(server, ServerGroup::crash)
            }
            Step::Crash { server, .. } => self.for_each(server, ServerGroup::restart),
            Step::CrashAt { outage, server, point } => self.plan_crash(outage, server, point),
            Step::SlowDisk { server } => self.for_each(server, |group, server| {
                group.set_slow_disk(server, SLOW_DISK);
                group.restart(server);
            }),
            _ => return None,
        })
    }

    /// Causes the fault for each server that plays the role. Returns whether any does.
    fn for_each(&self, role: Role, fault: impl Fn(&ServerGroup, usize)) -> bool {
        let servers = self.servers(role);
        servers.iter().for_each(|server| fault(self.group(), *server));
        !servers.is_empty()
    }

    /// A stalled thread may hold a lock that the player needs, so no stall outlasts the steps.
    fn stall(&self, role: Role, stall: Stall, duration: Duration) -> bool {
        let duration = duration.min(LAST_STEP.saturating_sub(world::elapsed()));
        self.for_each(role, |group, server| {
            sim::stall_server(&group.server_name(server), stall, duration);
        }) && world::simulated()
    }

    /// A paused thread may hold a lock that the player needs, so no pause outlasts the steps.
    pub(super) fn pause_in_gaps(&mut self, span: Span) -> bool {
        let spacing = if self.groups.len() > 1 { SHARDED_GAP_SPACING } else { GAP_SPACING };
        let remaining = LAST_STEP.saturating_sub(world::elapsed());
        sim::pause_in_gaps(spacing, self.duration(span), remaining);
        self.are_gaps_paused = true;
        world::simulated()
    }

    /// Lets all late threads go on. After pauses in gaps, they may take a moment, whose end is
    /// returned. A thread that is about to wait can then miss the wake-up for the settling command,
    /// which no later command makes up for.
    pub(super) fn end_pauses(&mut self) -> Option<Duration> {
        if !std::mem::take(&mut self.are_gaps_paused) {
            sim::release_late_threads();
            return None;
        }
        sim::pause_in_gaps(GAP_SPACING, Duration::ZERO, Duration::ZERO);
        sim::release_late_threads_within(LAST_MOMENT_OF_PAUSES);
        Some(world::elapsed() + LAST_MOMENT_OF_PAUSES)
    }

    /// Loses the requests of the other servers until this one leads. It wins only if its log is up
    /// to date, and if it reaches a majority.
    ///
    /// At first, the others' timers are held too, or they would spend their votes on themselves.
    /// Later they run again, because a solution may need a timer to answer a request.
    fn elect(&mut self, server: usize) -> bool {
        let group = self.group();
        if group.has_crashed(server) || !group.is_connected(server) {
            return false;
        }
        let (from, to) = (self.endpoints(group.others(server)), self.endpoints(group.servers()));
        let others: Vec<String> = group.others(server).map(|it| group.server_name(it)).collect();
        self.block(Route { from, to });
        let leads = |stage: &Stage| stage.leads_latest_term(server);
        // The first timeout of any server sets the pace.
        self.wait_for_event(|stage| stage.pace.is_measured() || leads(stage));
        let half = self.pace.longest_timeout() * EVENT_TIMEOUTS / 2;
        sim::hold_timers(&others, half);
        let has_won_at_once = self.wait_at_most(half, leads);
        sim::release_timers();
        let has_won = has_won_at_once || self.wait_at_most(half, leads);

        self.interceptor.lock().faults.pop();
        has_won
    }

    fn intercept(
        &mut self,
        effect: Effect,
        which: Selection,
        message: Message,
        route: Route,
    ) -> bool {
        let (Message { subject, is_reply }, is_once) = (message, which == Selection::Next);
        let fault =
            MessageFault { step: self.step_number, route, subject, is_reply, is_once, effect };
        self.interceptor.lock().faults.push(fault);
        self.planning_steps.insert(self.step_number);
        true
    }

    /// Loses every request on this route. It does not matter whether any is sent.
    fn block(&mut self, route: Route) -> bool {
        self.intercept(Effect::Lose, Selection::Every, ANY_REQUEST, route);
        self.planning_steps.remove(&self.step_number)
    }

    fn release(&self, route: &Route) -> bool {
        let held = self.interceptor.lock().take_held(route);
        for release in &held {
            release.put(());
            thread::sleep(RELEASE_GAP);
        }
        !held.is_empty()
    }

    fn plan_crash(&mut self, outage: Outage, role: Role, point: CrashPoint) -> bool {
        let mut servers = self.servers(role);
        servers.retain(|server| !self.group().has_crashed(*server));
        for &server in &servers {
            match point {
                CrashPoint::Save => self.group().crash_after_saves(server, 1),
                CrashPoint::Vote => self.group().crash_at_reply(server, Promise::Vote),
                CrashPoint::Acknowledgement => {
                    self.group().crash_at_reply(server, Promise::Entries)
                }
                CrashPoint::Compaction => self.group().crash_at_smaller_save(server),
            }
            let (step, group) = (self.step_number, self.group().clone());
            let life = group.life(server);
            self.planned_crashes.push(PlannedCrash { step, group, server, life, outage });
            self.planning_steps.insert(step);
        }
        !servers.is_empty()
    }

    /// Notes the planned crashes that have happened, and restarts the servers that were to restart
    /// at once.
    pub(super) fn follow_planned_crashes(&mut self) {
        for crash in self.planned_crashes.extract_if(.., |crash| crash.life.is_over()) {
            let PlannedCrash { step, group, server, outage, .. } = crash;
            // Otherwise, a later step has crashed or restarted the server first.
            if group.has_crashed(server) && group.is_up(server) {
                self.planning_steps.remove(&step);
                if outage == Outage::Restart {
                    group.restart(server);
                }
            }
        }
    }

    /// Ends the faults of the network and the stalls, and restarts all servers that have crashed,
    /// except `absent`.
    pub(super) fn heal(&self, absent: Option<usize>) -> bool {
        sim::end_stalls();
        self.interceptor.lock().faults.clear();
        self.group().testbed().network().set_reliable(true);
        for (index, group) in self.groups.iter().enumerate() {
            group.fix_links();
            for server in group.servers().filter(|it| (index, Some(*it)) != (self.focus, absent)) {
                if group.has_crashed(server) {
                    group.restart(server);
                } else if !group.is_connected(server) {
                    group.rejoin(server);
                }
            }
        }
        true
    }

    fn route(&self, from: Party, to: Party) -> Route {
        let [from, to] = [from, to].map(|party| match party {
            Party::Anyone => Endpoints::Anyone,
            Party::Server(role) => self.endpoints(self.servers(role)),
            Party::Client(client) => Endpoints::Client(client.0 as usize),
            Party::Group(name) => {
                Endpoints::Servers(self.groups[name.index()].numbers_in_events().collect())
            }
        });
        Route { from, to }
    }

    fn endpoints(&self, servers: impl IntoIterator<Item = usize>) -> Endpoints {
        let first = self.group().numbers_in_events().start;
        Endpoints::Servers(servers.into_iter().map(|server| first + server).collect())
    }
}
