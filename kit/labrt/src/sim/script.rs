//! Records the choices of a run, and follows those of another.
//!
//! On request, a script works alongside the [`Scheduler`](super::schedule::Scheduler), which
//! decides from the seed. For each thread, the script knows how far it has got
//! ([`ThreadProgress`]), so that it can find a choice again. It also knows since when the thread
//! has been runnable or waiting, which determines the plain order.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::choices::{Choice, ChoiceKind, Choices, RecordedThread, ThreadProgress};
use super::engine::TaskId;
use super::options::Schedule;
use super::schedule::STARVATION_LIMIT;
use crate::seed::mix;
use crate::thread_info::ThreadInfo;
use crate::wait::Site;

/// The maximum length of a record. Beyond that, recording stops, because the record would be
/// useless.
const MAX_RECORDED_CHOICES: usize = 1_000_000;

/// Choices to follow.
#[derive(Debug, Clone)]
pub struct Replay {
    /// The choices. Everything else follows the plain order.
    pub choices: Choices,
    /// What to do if a choice cannot be followed.
    pub otherwise: OnDivergence,
}

/// What to do if a choice cannot be followed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OnDivergence {
    /// The run departs from the recorded one: from then on, the world's own policy decides.
    Depart,
    /// The choice is skipped.
    LeaveOut,
}

/// How far a run followed the given choices.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Followed {
    /// The number of choices that were made as recorded.
    pub choices: usize,
    /// The total number of choices.
    pub of: usize,
    /// When and why the run departed from the record, if it did.
    pub departure: Option<(Duration, String)>,
}

/// What the script says about a choice.
#[derive(Debug, Clone, Copy)]
enum PlannedChoice {
    /// The script says nothing: the policy decides.
    Free,
    /// Follow the plain order.
    Plain,
    /// Choose this: a thread's identity, a number, or nanoseconds.
    Given(u64),
}

pub(super) struct Script {
    /// Indexed by the threads' slots in the engine.
    threads: Vec<Thread>,
    /// Incremented whenever a thread becomes runnable or starts to wait.
    sequence_number: u64,
    steady_clock: bool,
    pub(super) recorded: Option<Choices>,
    replay: Option<ReplayState>,
    /// The running thread is being interrupted: the place, and the plan for it.
    pending_preemption: Option<(ThreadProgress, PlannedChoice)>,
}

struct Thread {
    info: Arc<ThreadInfo>,
    /// The thread's number in the record, once it appears there.
    number: Option<u32>,
    point: u32,
    site: Option<Site>,
    queued_at: u64,
    /// How many times the thread took one of several ready operations.
    select_count: usize,
    /// How many choices and delays the thread has had since the last scheduling point.
    choices_since_point: [u32; 2],
    remaining_choices: RemainingChoices,
}

/// The remaining choices of a thread, with their numbers in the record. Lateness is separate, so
/// that the places of the other choices do not depend on it.
type RemainingChoices = [VecDeque<(usize, Choice)>; 2];

struct ReplayState {
    threads: Arc<Vec<RecordedThread>>,
    /// The choices of threads that have not begun.
    choices_of_unstarted: BTreeMap<u64, RemainingChoices>,
    otherwise: OnDivergence,
    /// The number of consecutive scheduling points that one thread has passed although another
    /// could run.
    contended_points: u32,
    followed: Followed,
}

impl ReplayState {
    fn new(Replay { choices, otherwise }: Replay) -> ReplayState {
        let Choices { threads, list } = choices;
        let followed = Followed { choices: 0, of: list.len(), departure: None };
        let mut unbegun: BTreeMap<u64, RemainingChoices> = BTreeMap::new();
        for (number, choice) in list.into_iter().enumerate() {
            let ahead = unbegun.entry(threads[choice.thread as usize].identity).or_default();
            ahead[queue_index(choice.kind)].push_back((number, choice));
        }
        ReplayState {
            threads,
            choices_of_unstarted: unbegun,
            otherwise,
            contended_points: 0,
            followed,
        }
    }

    fn diverge(&mut self, now: u64, why: String) {
        if self.otherwise == OnDivergence::Depart && self.followed.departure.is_none() {
            self.followed.departure = Some((Duration::from_nanos(now), why));
        }
    }

    fn plan(
        &mut self,
        thread: &mut Thread,
        place: ThreadProgress,
        kind: ChoiceKind,
        now: u64,
    ) -> PlannedChoice {
        let ahead = &mut thread.remaining_choices[queue_index(kind)];
        while self.followed.departure.is_none() {
            let Some((number, choice)) = ahead.front().copied() else {
                return PlannedChoice::Plain;
            };
            if choice.place > place {
                return PlannedChoice::Plain;
            }
            ahead.pop_front();
            let is_meant = choice.place == place && choice.kind == kind;
            let in_order =
                self.otherwise == OnDivergence::LeaveOut || number == self.followed.choices;
            if is_meant && in_order {
                self.followed.choices += 1;
                return PlannedChoice::Given(match kind.has_thread_value() {
                    true => self.threads[choice.value as usize].identity,
                    false => choice.value,
                });
            }
            self.diverge(now, format!("{} behaves differently from the recorded run", thread.info));
        }
        PlannedChoice::Free
    }

    /// Called when the thread with this identity cannot be chosen.
    fn on_missing_thread(&mut self, identity: u64, kind: ChoiceKind, now: u64) -> PlannedChoice {
        let named = self.threads.iter().find(|named| named.identity == identity);
        let name = named.map_or("a thread", |named| &named.name);
        let what = if kind == ChoiceKind::Wakes { "be woken" } else { "run next" };
        self.followed.choices -= 1;
        self.diverge(now, format!("{name} should {what}, but cannot"));
        if self.followed.departure.is_some() { PlannedChoice::Free } else { PlannedChoice::Plain }
    }
}

fn queue_index(kind: ChoiceKind) -> usize {
    usize::from(kind == ChoiceKind::Late)
}

impl Script {
    /// `None` if no choices are recorded or followed, and clock readings need not be steady.
    pub(super) fn new(schedule: &mut Schedule) -> Option<Box<Script>> {
        let Schedule { records, steady_clock, ref mut follow, .. } = *schedule;
        let follow = follow.take();
        (records || steady_clock || follow.is_some()).then(|| {
            Box::new(Script {
                steady_clock,
                threads: Vec::new(),
                sequence_number: 0,
                recorded: records.then(Choices::default),
                replay: follow.map(ReplayState::new),
                pending_preemption: None,
            })
        })
    }

    pub(super) fn finish(self) -> (Option<Choices>, Option<Followed>) {
        let complete = |choices: &Choices| choices.len() < MAX_RECORDED_CHOICES;
        let followed = self.replay.map(|following| following.followed);
        (self.recorded.filter(complete), followed)
    }

    /// Called when a thread begins in this slot.
    pub(super) fn on_thread_start(&mut self, task: TaskId, info: &Arc<ThreadInfo>) {
        let following = self.replay.as_mut();
        let ahead =
            following.and_then(|following| following.choices_of_unstarted.remove(&info.seed));
        let thread = Thread {
            info: info.clone(),
            number: None,
            point: 0,
            site: None,
            queued_at: 0,
            select_count: 0,
            choices_since_point: [0, 0],
            remaining_choices: ahead.unwrap_or_default(),
        };
        match self.threads.get_mut(task as usize) {
            Some(place) => *place = thread,
            None => self.threads.push(thread),
        }
    }

    /// Called when the thread passes a scheduling point.
    pub(super) fn on_scheduling_point(&mut self, task: TaskId, site: Site) {
        let thread = &mut self.threads[task as usize];
        thread.point += 1;
        thread.site = Some(site);
        thread.choices_since_point = [0, 0];
    }

    /// Called when the thread becomes runnable, or starts to wait.
    pub(super) fn mark_queued(&mut self, task: TaskId) {
        self.sequence_number += 1;
        self.threads[task as usize].queued_at = self.sequence_number;
    }

    /// A number below `spread` that depends only on this thread and how far it has got, if the
    /// options ask for that.
    pub(super) fn steady_jitter(&self, task: TaskId, spread: usize) -> Option<usize> {
        let Thread { info, point, .. } = &self.threads[task as usize];
        let drawn = || mix(!info.seed, (*point).into()) % spread as u64;
        self.steady_clock.then(|| drawn() as usize)
    }

    /// Where the thread is, and the plan for that place.
    fn plan(
        &mut self,
        task: TaskId,
        kind: ChoiceKind,
        now: u64,
    ) -> (ThreadProgress, PlannedChoice) {
        let thread = &mut self.threads[task as usize];
        let turn = &mut thread.choices_since_point[queue_index(kind)];
        let place = ThreadProgress { point: thread.point, choice_number: *turn };
        *turn += 1;
        let plan = match &mut self.replay {
            Some(following) => following.plan(thread, place, kind, now),
            None => PlannedChoice::Free,
        };
        (place, plan)
    }

    /// May another thread run instead of the running one, at this scheduling point?
    pub(super) fn decide_preemption(
        &mut self,
        task: TaskId,
        now: u64,
        by_policy: impl FnOnce() -> bool,
    ) -> bool {
        let (place, plan) = self.plan(task, ChoiceKind::Interrupts, now);
        let preempts = match plan {
            PlannedChoice::Free => by_policy(),
            PlannedChoice::Plain => self.count_contended_point(),
            PlannedChoice::Given(_) => true,
        };
        self.pending_preemption = preempts.then_some((place, plan));
        preempts
    }

    /// Must another thread run now? A thread that spins while it waits for another thread must not
    /// starve it.
    fn count_contended_point(&mut self) -> bool {
        let Some(following) = &mut self.replay else { return false };
        following.contended_points += 1;
        let impatient = following.contended_points > STARVATION_LIMIT;
        if impatient {
            following.contended_points = 0;
        }
        impatient
    }

    /// Chooses one of these threads, of which there is at least one: the next to run, now that
    /// `task` is interrupted or stops, or the one that `task` wakes.
    pub(super) fn choose(
        &mut self,
        task: TaskId,
        kind: ChoiceKind,
        tasks: &[TaskId],
        now: u64,
        by_policy: impl FnOnce() -> usize,
    ) -> usize {
        if let Some(following) = self.replay.as_mut().filter(|_| kind != ChoiceKind::Wakes) {
            following.contended_points = 0;
        }
        let interrupting = self.pending_preemption.take();
        let (place, plan) = interrupting.unwrap_or_else(|| self.plan(task, kind, now));
        let thread = |at: &usize| &self.threads[tasks[*at] as usize];
        let plain = (0..tasks.len()).min_by_key(|at| thread(at).queued_at).expect("a thread");
        let given = match plan {
            PlannedChoice::Given(identity) => {
                (0..tasks.len()).find(|at| thread(at).info.seed == identity)
            }
            _ => None,
        };
        let plan = match (plan, given, &mut self.replay) {
            (PlannedChoice::Given(identity), None, Some(following)) => {
                following.on_missing_thread(identity, kind, now)
            }
            _ => plan,
        };
        let chosen = match plan {
            PlannedChoice::Free => by_policy(),
            PlannedChoice::Plain | PlannedChoice::Given(_) => given.unwrap_or(plain),
        };
        if interrupting.is_some() || chosen != plain {
            let value = self.record_thread(tasks[chosen]);
            self.record(task, place, kind, value.into(), now);
        }
        chosen
    }

    /// Chooses which of `count` ready operations the thread takes. The plain order takes turns,
    /// because a closed channel is always ready.
    pub(super) fn choose_ready_operation(
        &mut self,
        task: TaskId,
        count: usize,
        now: u64,
        by_policy: impl FnOnce() -> usize,
    ) -> usize {
        let (place, plan) = self.plan(task, ChoiceKind::Takes, now);
        let taken = &mut self.threads[task as usize].select_count;
        let plain = *taken % count;
        *taken += 1;
        let chosen = match plan {
            PlannedChoice::Free => by_policy(),
            PlannedChoice::Plain => plain,
            PlannedChoice::Given(number) => (number as usize).min(count - 1),
        };
        if chosen != plain {
            self.record(task, place, ChoiceKind::Takes, chosen as u64, now);
        }
        chosen
    }

    /// How late the thread is, if at all. An `imposed` lateness overrides the plan.
    pub(super) fn decide_lateness(
        &mut self,
        task: TaskId,
        now: u64,
        imposed: Option<u64>,
        by_policy: impl FnOnce() -> Option<u64>,
    ) -> Option<u64> {
        let (place, plan) = self.plan(task, ChoiceKind::Late, now);
        let late = match imposed.map_or(plan, PlannedChoice::Given) {
            PlannedChoice::Free => by_policy(),
            PlannedChoice::Plain => None,
            PlannedChoice::Given(nanos) => Some(nanos),
        };
        if let Some(nanos) = late {
            self.record(task, place, ChoiceKind::Late, nanos, now);
        }
        late
    }

    /// The thread's number in the record. Adds the thread if it is new.
    fn record_thread(&mut self, task: TaskId) -> u32 {
        let Thread { info, number, .. } = &mut self.threads[task as usize];
        *number.get_or_insert_with(|| {
            let Some(Choices { threads, .. }) = &mut self.recorded else { return 0 };
            Arc::make_mut(threads)
                .push(RecordedThread { identity: info.seed, name: info.to_string() });
            (threads.len() - 1) as u32
        })
    }

    fn record(
        &mut self,
        task: TaskId,
        place: ThreadProgress,
        kind: ChoiceKind,
        value: u64,
        at: u64,
    ) {
        let (thread, site) = (self.record_thread(task), self.threads[task as usize].site);
        if let Some(Choices { list, .. }) = &mut self.recorded
            && list.len() < MAX_RECORDED_CHOICES
        {
            list.push(Choice { thread, place, kind, value, elapsed_nanos: at, site });
        }
    }
}
