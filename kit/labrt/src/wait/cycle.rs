//! Deadlocks: threads that wait for each other in a cycle.
//!
//! A thread can wait for a lock that another thread holds, or for another thread to end. A cycle of
//! such waits is certainly a deadlock, and the thread that closes it reports it. A thread that
//! sends to a full channel waits for the channel's receiver. That thread is known only if no other
//! thread has ever received from the channel, and even then another thread could still receive from
//! it. So a cycle through a channel is reported only after it has stood for a while. On the OS, the
//! same holds for a cycle through a reader that a waiting writer holds off.

use std::backtrace::Backtrace;
use std::collections::BTreeSet;
use std::fmt::Write;
use std::io::{self, Write as _};
use std::process;
use std::sync::Arc;
use std::sync::atomic::{Ordering, fence};
use std::time::Duration;

use super::names::ThreadNames;
use super::{AwaitedLock, CycleThread, WaitCycle, WaitKind, file_line, line_in_report};
use crate::record::{self, Kind, Operation};
use crate::runtime::current_sim;
use crate::sim::guard::bypass;
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::world::{FailureKind, World};

/// A thread of a cycle, and the number of its wait for the next one.
type CycleMember = (Arc<ThreadInfo>, u64);
type Cycle = Vec<CycleMember>;

/// Ends the test if the thread's wait has closed a cycle. Outside a world, it prints the cycle and
/// aborts: a panic would leave a scope, or release a lock that the thread does not hold.
#[cold]
pub(crate) fn fail_on_cycle(info: &Arc<ThreadInfo>) {
    // If several threads close a cycle at the same time, the last to get here sees them all
    // waiting.
    fence(Ordering::SeqCst);
    let Some(cycle) = find_cycle(info, None) else { return };
    record::note(Operation::new(Kind::Deadlock), 0);
    let threads = match &info.world {
        Some(world) => world.threads(),
        None => cycle.iter().map(|(info, _)| info.clone()).collect(),
    };
    let names = ThreadNames::of(&threads);
    let message =
        format!("{}\n{}", headline(&cycle, &names), describe_waits(&cycle, &names).trim_end());
    match &info.world {
        Some(world) => world.fail_here(FailureKind::Deadlock, message, None),
        None => {
            // Not `eprintln`, because the test framework would capture the output.
            let _ = io::stderr().write_all(format!("{message}\n").as_bytes());
            process::abort()
        }
    }
}

/// Returns the cycle that the calling thread has closed, if there is one.
pub(crate) fn cycle_of_this_thread() -> Option<WaitCycle> {
    let start = ThreadInfo::find(ThreadInfo::try_current()?.number)?;
    let cycle = find_cycle(&start, None)?;
    let mut threads = vec![CycleThread::default(); cycle.len()];
    for (index, (info, _)) in cycle.iter().enumerate() {
        let slot = info.wait_slot.lock();
        let wait = slot.wait.as_ref()?;
        threads[index].waits_at = file_line(wait.site);
        if let WaitKind::Lock(lock) = &wait.kind {
            threads[index].wanted_lock = Some(lock.name());
            threads[(index + 1) % cycle.len()].took_at = lock.taken_at().map(file_line);
        }
    }
    Some(WaitCycle { threads, stack: Arc::new(bypass(Backtrace::force_capture)) })
}

impl AwaitedLock {
    pub(crate) fn is_held_by(&self, thread: ThreadNumber) -> bool {
        self.owner().is_some_and(|(owner, _)| owner == thread)
    }
}

/// Describes, in one line, a cycle that has stood for at least this long.
pub(crate) fn describe_lasting_cycle(world: &Arc<World>, at_least: Duration) -> Option<String> {
    let threads = world.threads();
    let may_close_one = |info: &&Arc<ThreadInfo>| match info
        .wait_slot
        .lock()
        .wait
        .as_ref()
        .map(|wait| &wait.kind)
    {
        Some(WaitKind::Send(_)) => true,
        Some(WaitKind::Lock(lock)) => !lock.is_exclusive,
        _ => false,
    };
    let cycle =
        threads.iter().filter(may_close_one).find_map(|info| find_cycle(info, Some(at_least)))?;
    Some(headline(&cycle, &ThreadNames::of(&threads)))
}

/// The cycle of threads, each waiting for the next, that begins and ends with `start`; `None` if
/// there is none. With `standing`, the cycle may include channels, if every wait has lasted at
/// least that long.
///
/// Walks the cycle twice. The first walk may see a state that never existed, because threads move
/// in the meantime. If the second walk sees the same waits, none of these threads has moved in
/// between, so each held its locks all the time.
fn find_cycle(start: &Arc<ThreadInfo>, standing: Option<Duration>) -> Option<Cycle> {
    let cycle = walk_wait_graph(start, standing)?;
    let again = walk_wait_graph(start, standing)?;
    let waits = |(info, wait): &CycleMember| (info.number, *wait);
    cycle.iter().map(waits).eq(again.iter().map(waits)).then_some(cycle)
}

fn walk_wait_graph(start: &Arc<ThreadInfo>, standing: Option<Duration>) -> Option<Cycle> {
    let (mut cycle, mut seen) = (Vec::new(), BTreeSet::new());
    leads_back(start, start, standing, &mut cycle, &mut seen).then_some(cycle)
}

/// Does `from` wait for `start`, directly or indirectly? Then `cycle` contains all threads in
/// between. A cycle that does not lead back to `start` is found by the thread that closed it.
fn leads_back(
    from: &Arc<ThreadInfo>,
    start: &Arc<ThreadInfo>,
    standing: Option<Duration>,
    cycle: &mut Cycle,
    seen: &mut BTreeSet<u64>,
) -> bool {
    if !seen.insert(from.number) {
        return false;
    }
    let Some((awaited, wait)) = blocking_threads(from, standing) else { return false };
    cycle.push((from.clone(), wait));
    let found = awaited
        .iter()
        .any(|next| next.number == start.number || leads_back(next, start, standing, cycle, seen));
    if !found {
        cycle.pop();
    }
    found
}

/// The threads that all have to do something before this one can go on, and the number of this
/// thread's wait.
fn blocking_threads(
    info: &ThreadInfo,
    standing: Option<Duration>,
) -> Option<(Vec<Arc<ThreadInfo>>, u64)> {
    let slot = info.wait_slot.lock();
    let wait = slot.wait.as_ref().filter(|wait| wait.limit.is_none())?;
    if standing.is_some_and(|at_least| info.now().duration_since(wait.since) < at_least) {
        return None;
    }
    let threads = match &wait.kind {
        WaitKind::Lock(lock) => {
            // In a simulation, no other thread runs during this check.
            let stood = standing.is_some() || current_sim().is_some();
            lock.blocking_threads(info.number, stood)
                .into_iter()
                .filter_map(ThreadInfo::find)
                .collect()
        }
        WaitKind::End(of) => vec![of.clone()],
        WaitKind::Scope(threads) => threads.clone(),
        WaitKind::Send(to) if standing.is_some() => vec![ThreadInfo::find(to.only_receiver()?)?],
        _ => return None,
    };
    Some((threads, slot.number))
}

fn headline(cycle: &Cycle, names: &ThreadNames) -> String {
    let for_lock = |(info, _): &CycleMember| {
        let slot = info.wait_slot.lock();
        slot.wait.as_ref().is_some_and(|wait| matches!(wait.kind, WaitKind::Lock(_)))
    };
    let only_locks = cycle.iter().all(for_lock);
    let what = if only_locks { "each other's locks" } else { "each other" };
    let threads: Vec<_> = cycle.iter().map(|(info, _)| names.name(info.number)).collect();
    match &threads[..] {
        [one] if only_locks => format!("deadlock: {one} waits for a lock that it already holds"),
        [one] => format!("deadlock: {one} waits for itself"),
        [one, other] => format!("deadlock: {one} and {other} wait for {what}"),
        more => format!("deadlock: {} threads wait for {what}", more.len()),
    }
}

/// A line for each thread: what it is waiting for, and where the lock was taken.
fn describe_waits(cycle: &Cycle, names: &ThreadNames) -> String {
    let mut text = String::new();
    for (info, _) in cycle {
        if let Some(wait) = &info.wait_slot.lock().wait {
            let what = wait.kind.describe(&|number| names.name(number));
            let taken = wait.kind.taken_at().map(|site| format!(" at {}", line_in_report(site)));
            let (taken, site) = (taken.unwrap_or_default(), line_in_report(wait.site));
            writeln!(text, "  {} {what}{taken}, in {site}", names.name(info.number))
                .expect("writing to a string");
        }
    }
    text
}
