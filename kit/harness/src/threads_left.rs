//! Warns about threads of killed servers that do not end. They do not fail the test, because figure
//! 2 says nothing about threads. But each incarnation of a server leaves more threads behind.

use crate::note;
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::{self, ServerThread};
use std::collections::BTreeMap;

/// How long threads may take to end under simulation: a call to an unreachable server takes up to 7
/// s.
const SIMULATED_GRACE_PERIOD: Duration = Duration::from_secs(8);

/// How long threads may take to end on the OS, where the test really has to wait. Only threads that
/// could have ended by then are reported.
const OS_GRACE_PERIOD: Duration = Duration::from_secs(1);

/// How often a thread may go to sleep again after its server was killed. A thread that checks for
/// the kill does so when it wakes, so a thread that sleeps more often does not check.
const MAX_SLEEPS_AFTER_KILL: u64 = 2;

/// The maximum number of threads that the warning names.
const MAX_NAMED_THREADS: usize = 4;

/// Warns about server threads that do not end. Must be called when all servers have been killed.
pub fn note_threads_left() {
    let (patience, poll) = match world::simulated() {
        true => (SIMULATED_GRACE_PERIOD, Duration::from_millis(250)),
        false => (OS_GRACE_PERIOD, Duration::from_millis(10)),
    };
    let rounds = |thread: ServerThread| (thread.id, thread.rounds);
    let before: BTreeMap<u64, u64> = world::server_threads().into_iter().map(rounds).collect();
    let began = Instant::now();
    while began.elapsed() < patience && world::server_threads().iter().any(is_worth_waiting_for) {
        thread::sleep(poll);
    }
    let mut left = world::server_threads();
    if !world::simulated() {
        left.retain(|thread| keeps_running(thread, before.get(&thread.id).copied()));
    }
    if !left.is_empty() {
        note(describe_threads(&left, patience));
    }
}

/// Whether to wait for the end of this thread. On the OS, the test does not wait for a thread in a
/// call.
fn is_worth_waiting_for(thread: &ServerThread) -> bool {
    world::simulated() || !thread.calls
}

/// Whether the thread will keep running. `before` is its number of rounds when the servers were
/// killed, if it existed then.
fn keeps_running(thread: &ServerThread, before: Option<u64>) -> bool {
    let goes_on = before.is_some_and(|before| thread.rounds > before + MAX_SLEEPS_AFTER_KILL);
    !thread.calls && (goes_on || thread.waits_for_ever)
}

fn describe_threads(left: &[ServerThread], patience: Duration) -> String {
    let more = if left.len() > MAX_NAMED_THREADS { ", ..." } else { "" };
    let names = left.iter().take(MAX_NAMED_THREADS).map(|thread| thread.name.as_str());
    let names = names.collect::<Vec<_>>().join(", ");
    let one = left.len() == 1;
    let (threads, them) =
        if one { ("thread still runs", "it") } else { ("threads still run", "them") };
    format!(
        "{} {threads} {} s after every server was killed ({names}{more}): kill should end {them}",
        left.len(),
        patience.as_secs()
    )
}
