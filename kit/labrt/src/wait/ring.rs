//! Deadlocks: threads that wait for each other in a ring.
//!
//! A thread can wait for a lock that another thread holds, or for another thread to end. A ring of
//! such waits is certainly a deadlock, and the thread that closes it reports it. A thread that
//! sends to a full channel waits for the channel's receiver. That thread is known only if no other
//! thread has ever received from the channel, and even then another thread could still receive from
//! it. So a ring through a channel is reported only after it has stood for a while. On the OS, the
//! same holds for a ring through a reader that a waiting writer holds off.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::io::{self, Write as _};
use std::process;
use std::sync::Arc;
use std::sync::atomic::{Ordering, fence};
use std::time::Duration;

use super::names::Names;
use super::{Lock, WaitKind, file_line};
use crate::runtime::current_sim;
use crate::thread_info::{ThreadInfo, ThreadNumber};
use crate::world::{FailureKind, World};

/// A thread of a ring, and the number of its wait for the next one.
type Link = (Arc<ThreadInfo>, u64);
type Ring = Vec<Link>;

/// Ends the test if the thread's wait has closed a ring. Outside a world, it prints the ring and
/// aborts: a panic would leave a scope, or release a lock that the thread does not hold.
#[cold]
pub(super) fn refuse(info: &Arc<ThreadInfo>) {
    // If several threads close a ring at the same time, the last to get here sees them all waiting.
    fence(Ordering::SeqCst);
    let Some(ring) = ring(info, None) else { return };
    let threads = match &info.world {
        Some(world) => world.threads(),
        None => ring.iter().map(|(info, _)| info.clone()).collect(),
    };
    let names = Names::of(&threads);
    let message = format!("{}\n{}", headline(&ring, &names), waits(&ring, &names).trim_end());
    match &info.world {
        Some(world) => world.fail_here(FailureKind::Deadlock, message, None),
        None => {
            // Not `eprintln`, because the test framework would capture the output.
            let _ = io::stderr().write_all(format!("{message}\n").as_bytes());
            process::abort()
        }
    }
}

impl Lock {
    pub(crate) fn is_held_by(&self, thread: ThreadNumber) -> bool {
        self.owner().is_some_and(|(owner, _)| owner == thread)
    }
}

/// Describes, in one line, a ring that has stood for at least this long.
pub(crate) fn standing_ring(world: &Arc<World>, at_least: Duration) -> Option<String> {
    let threads = world.threads();
    let may_close_one =
        |info: &&Arc<ThreadInfo>| match info.waits.lock().wait.as_ref().map(|wait| &wait.what) {
            Some(WaitKind::Send(_)) => true,
            Some(WaitKind::Lock(lock)) => !lock.writes,
            _ => false,
        };
    let ring = threads.iter().filter(may_close_one).find_map(|info| ring(info, Some(at_least)))?;
    Some(headline(&ring, &Names::of(&threads)))
}

/// The ring of threads, each waiting for the next, that begins and ends with `start`; `None` if
/// there is none. With `standing`, the ring may include channels, if every wait has lasted at least
/// that long.
///
/// Walks the ring twice. The first walk may see a state that never existed, because threads move in
/// the meantime. If the second walk sees the same waits, none of these threads has moved in
/// between, so each held its locks all the time.
fn ring(start: &Arc<ThreadInfo>, standing: Option<Duration>) -> Option<Ring> {
    let ring = walk(start, standing)?;
    let again = walk(start, standing)?;
    let waits = |(info, wait): &Link| (info.number, *wait);
    ring.iter().map(waits).eq(again.iter().map(waits)).then_some(ring)
}

fn walk(start: &Arc<ThreadInfo>, standing: Option<Duration>) -> Option<Ring> {
    let (mut ring, mut seen) = (Vec::new(), BTreeSet::new());
    leads_back(start, start, standing, &mut ring, &mut seen).then_some(ring)
}

/// Does `from` wait for `start`, directly or indirectly? Then `ring` contains all threads in
/// between. A ring that does not lead back to `start` is found by the thread that closed it.
fn leads_back(
    from: &Arc<ThreadInfo>,
    start: &Arc<ThreadInfo>,
    standing: Option<Duration>,
    ring: &mut Ring,
    seen: &mut BTreeSet<u64>,
) -> bool {
    if !seen.insert(from.number) {
        return false;
    }
    let Some((awaited, wait)) = awaited(from, standing) else { return false };
    ring.push((from.clone(), wait));
    let found = awaited
        .iter()
        .any(|next| next.number == start.number || leads_back(next, start, standing, ring, seen));
    if !found {
        ring.pop();
    }
    found
}

/// The threads that all have to do something before this one can go on, and the number of this
/// thread's wait.
fn awaited(info: &ThreadInfo, standing: Option<Duration>) -> Option<(Vec<Arc<ThreadInfo>>, u64)> {
    let slot = info.waits.lock();
    let wait = slot.wait.as_ref().filter(|wait| wait.limit.is_none())?;
    if standing.is_some_and(|at_least| info.now().duration_since(wait.since) < at_least) {
        return None;
    }
    let threads = match &wait.what {
        WaitKind::Lock(lock) => {
            // In a simulation, no other thread runs during this check.
            let stood = standing.is_some() || current_sim().is_some();
            lock.awaited(info.number, stood).into_iter().filter_map(ThreadInfo::find).collect()
        }
        WaitKind::End(of) => vec![of.clone()],
        WaitKind::Scope(threads) => threads.clone(),
        WaitKind::Send(to) if standing.is_some() => vec![ThreadInfo::find(to.receiver()?)?],
        _ => return None,
    };
    Some((threads, slot.number))
}

fn headline(ring: &Ring, names: &Names) -> String {
    let for_lock = |(info, _): &Link| {
        let slot = info.waits.lock();
        slot.wait.as_ref().is_some_and(|wait| matches!(wait.what, WaitKind::Lock(_)))
    };
    let only_locks = ring.iter().all(for_lock);
    let what = if only_locks { "each other's locks" } else { "each other" };
    let threads: Vec<_> = ring.iter().map(|(info, _)| names.name(info.number)).collect();
    match &threads[..] {
        [one] if only_locks => format!("deadlock: {one} waits for a lock that it already holds"),
        [one] => format!("deadlock: {one} waits for itself"),
        [one, other] => format!("deadlock: {one} and {other} wait for {what}"),
        more => format!("deadlock: {} threads wait for {what}", more.len()),
    }
}

/// A line for each thread: what it is waiting for, and where the lock was taken.
fn waits(ring: &Ring, names: &Names) -> String {
    let mut text = String::new();
    for (info, _) in ring {
        if let Some(wait) = &info.waits.lock().wait {
            let what = wait.what.in_words(&|number| names.name(number));
            let taken = wait.what.taken_at().map(|site| format!(" at {}", file_line(site)));
            let (taken, site) = (taken.unwrap_or_default(), file_line(wait.site));
            writeln!(text, "  {} {what}{taken}, in {site}", names.name(info.number))
                .expect("writing to a string");
        }
    }
    text
}
