//! What each thread in a group is doing, and which threads wait for which others.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::names::{ThreadNames, name_without_server};
use super::{AwaitedLock, Site, Wait, WaitKind, WaitSlot, line_in_report};
use crate::source::{Owner, from_workspace_root, owner_of};
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::time::Instant;
use crate::world::World;

/// The maximum delay before a woken thread runs.
const MAX_WAKE_DELAY: Duration = Duration::from_millis(100);

/// A snapshot of what one thread is doing.
pub(super) struct ThreadSnapshot {
    pub(super) info: Arc<ThreadInfo>,
    /// The thread's name, with its id if the name is not unique.
    pub(super) name: String,
    /// The part of the thread's name that it shares with similar threads.
    pub(super) role: String,
    pub(super) activity: Activity,
    /// What the thread is doing.
    pub(super) description: String,
    /// `description`, in words that also fit the corresponding threads of other servers.
    pub(super) generic_description: String,
    pub(super) site: Option<Site>,
    pub(super) duration: Duration,
    pub(super) limit: Option<Duration>,
    /// Whether the thread is in a call, or sends to a channel.
    pub(super) is_communicating: bool,
    /// The type of the messages, if the thread receives from a channel.
    pub(super) received_type: Option<&'static str>,
    /// The lock that the thread is waiting for.
    pub(super) wanted_lock: Option<WantedLock>,
    /// The threads that this one is waiting for.
    pub(super) awaited_threads: Vec<ThreadNumber>,
    /// The number of threads that wait for this one, directly or indirectly.
    pub(super) awaited_by: usize,
    /// Whether this thread is among those.
    pub(super) is_in_cycle: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Activity {
    Runs,
    Waits,
    /// The lock's holder is listed above.
    WantsLock,
    /// A wait that ends by itself.
    WaitsForTime,
}

/// A lock that a thread is waiting for, and its holder.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct WantedLock {
    pub(super) holder: ThreadNumber,
    /// Such as `the Mutex<State> it took at raft/src/raft.rs:133`.
    pub(super) description: String,
    pub(super) taken_at: Option<Site>,
}

/// What these threads are doing, in the same order.
pub(super) fn snapshot_threads(threads: &[Arc<ThreadInfo>]) -> Vec<ThreadSnapshot> {
    let names = ThreadNames::of(threads);
    let mut snapshots: Vec<ThreadSnapshot> =
        threads.iter().map(|info| ThreadSnapshot::of_thread(info, &names)).collect();
    count_all_awaiting(&mut snapshots);
    snapshots
}

/// The number of threads in the world that wait for this one, directly or indirectly.
pub(crate) fn count_awaiting(world: &Arc<World>, info: &ThreadInfo) -> usize {
    let snapshots = snapshot_threads(&world.threads());
    snapshots
        .iter()
        .find(|thread| thread.info.number == info.number)
        .map_or(0, |thread| thread.awaited_by)
}

/// Counts for each thread the threads that wait for it, directly or indirectly. The last thread in
/// a chain has the most.
fn count_all_awaiting(snapshots: &mut [ThreadSnapshot]) {
    let awaits: BTreeMap<ThreadNumber, &[ThreadNumber]> =
        snapshots.iter().map(|thread| (thread.info.number, &thread.awaited_threads[..])).collect();
    let mut counts = BTreeMap::new();
    let mut in_cycles = BTreeSet::new();
    for thread in &*snapshots {
        let (mut seen, mut open) = (BTreeSet::new(), thread.awaited_threads.clone());
        while let Some(next) = open.pop() {
            if seen.insert(next) {
                open.extend(awaits.get(&next).copied().unwrap_or_default());
            }
        }
        in_cycles.extend(seen.get(&thread.info.number).copied());
        seen.into_iter().for_each(|awaited| *counts.entry(awaited).or_default() += 1);
    }
    for thread in snapshots {
        thread.awaited_by = counts.get(&thread.info.number).copied().unwrap_or(0);
        thread.is_in_cycle = in_cycles.contains(&thread.info.number);
    }
}

impl ThreadSnapshot {
    /// Whether a thread of the test waits in the code under test, however briefly: it may poll.
    pub(super) fn is_in_call(&self) -> bool {
        let owner = |site: Site| owner_of(&from_workspace_root(site.file()));
        let info = &self.info;
        let is_of_test =
            info.is_test_thread() || info.spawned_at.map(owner) == Some(Owner::Framework);
        is_of_test
            && !info.is_internal
            && !info.is_observer
            && self.site.map(owner) == Some(Owner::User)
    }

    /// Whether this is the handler of an RPC, and waits in the user's code for more than a lock.
    pub(super) fn is_waiting_handler(&self) -> bool {
        let owner = |site: Site| owner_of(&from_workspace_root(site.file()));
        self.info.is_internal
            && self.info.server.is_some()
            && !self.info.is_observer
            && matches!(self.activity, Activity::Waits | Activity::WaitsForTime)
            && self.site.map(owner) == Some(Owner::User)
    }

    fn of_thread(info: &Arc<ThreadInfo>, names: &ThreadNames) -> ThreadSnapshot {
        let (slot, now) = (info.wait_slot.lock(), info.now());
        let wait = slot.wait.as_ref();
        let late = info.late_until();
        let late = late.map(|until| format!("late until {:.6} s", until.as_secs_f64()));
        let in_words = |name: &dyn Fn(ThreadNumber) -> String| match (&late, wait) {
            (None, _) => slot.describe(now, name),
            (Some(late), None) => format!("can run, but is {late}"),
            (Some(late), Some(_)) => format!("{}, woken, but is {late}", slot.describe(now, name)),
        };
        let wants = wait.and_then(|wait| wait.wanted_lock(now));
        let operation = slot.operation.as_ref();
        let began = operation.map(|it| (it.since, it.site)).or(wait.map(|it| (it.since, it.site)));
        let state = match (operation, wait) {
            (Some(_), _) => Activity::WaitsForTime,
            (None, None) => Activity::Runs,
            (None, Some(it)) if it.is_timed() && it.lock(now).is_none() => Activity::WaitsForTime,
            _ if wants.is_some() => Activity::WantsLock,
            _ => Activity::Waits,
        };
        ThreadSnapshot {
            name: names.name(info.number),
            role: name_without_server(info.name()),
            activity: state,
            description: in_words(&|other| names.name(other)),
            generic_description: in_words(&|other| names.name_relative_to(other, info)),
            site: began.map(|(_, site)| site),
            duration: began.map_or(Duration::ZERO, |(since, _)| now.duration_since(since)),
            limit: wait
                .filter(|_| state == Activity::WaitsForTime && operation.is_none())
                .and_then(|wait| wait.limit),
            is_communicating: operation.is_some()
                || wait.is_some_and(|wait| matches!(wait.kind, WaitKind::Send(_))),
            received_type: wait.and_then(|wait| match &wait.kind {
                WaitKind::Receive(channel) => Some(channel.message_type),
                _ => None,
            }),
            wanted_lock: wants,
            awaited_threads: wait.map(|wait| wait.blocking_threads(now)).unwrap_or_default(),
            awaited_by: 0,
            is_in_cycle: false,
            info: info.clone(),
        }
    }
}

impl WaitSlot {
    /// Describes what the thread is doing. `name` gives the names of other threads.
    fn describe(&self, now: Instant, name: &dyn Fn(ThreadNumber) -> String) -> String {
        match (&self.operation, &self.wait) {
            (Some(operation), _) => format!("is in `{}` of {}", operation.name, operation.object),
            (None, Some(wait)) => {
                let may_end = wait.is_timed() || !wait.blocking_threads(now).is_empty();
                let endless = if may_end { "" } else { ", no deadline" };
                let lock = wait.lock(now).map(|lock| lock.describe(name));
                format!("{}{endless}", lock.unwrap_or_else(|| wait.kind.describe(name)))
            }
            (None, None) => "runs".into(),
        }
    }
}

impl Wait {
    /// The lock that the thread is really waiting for. On the OS, a timed condvar wait ends only
    /// when the thread has its mutex again. So if the time limit has passed and another thread has
    /// the mutex, this thread is waiting for the mutex.
    fn lock(&self, now: Instant) -> Option<&AwaitedLock> {
        match (&self.kind, self.limit) {
            (WaitKind::Lock(lock), _) => Some(lock),
            (WaitKind::Condvar(mutex), Some(limit)) => {
                let is_over = now.duration_since(self.since) > limit.saturating_add(MAX_WAKE_DELAY);
                Some(mutex).filter(|mutex| is_over && mutex.owner().is_some())
            }
            _ => None,
        }
    }

    /// The threads that this one is waiting for, as far as known.
    fn blocking_threads(&self, now: Instant) -> Vec<ThreadNumber> {
        if let Some(lock) = self.lock(now) {
            return lock.owner().map(|(owner, _)| owner).into_iter().collect();
        }
        match &self.kind {
            WaitKind::End(of) => vec![of.number],
            WaitKind::Scope(threads) => threads.iter().map(|info| info.number).collect(),
            WaitKind::Send(to) => to.only_receiver().into_iter().collect(),
            _ => Vec::new(),
        }
    }

    fn wanted_lock(&self, now: Instant) -> Option<WantedLock> {
        let lock = self.lock(now)?;
        let (holder, taken_at) = lock.owner()?;
        let site = taken_at.map(|site| format!(" at {}", line_in_report(site))).unwrap_or_default();
        let what = format!("the {} it took{site}", lock.name());
        Some(WantedLock { holder, description: what, taken_at })
    }
}
