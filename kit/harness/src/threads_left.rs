//! Warns about threads of killed servers that do not end. They do not fail the test, because figure
//! 2 says nothing about threads. But each incarnation of a server leaves more threads behind.

use crate::run_context::RunContext;
use crate::students_code::students_line;
use course::{Note, NoteId, SortedMap, SortedSet};
use labrt::thread;
use labrt::time::{Duration, Instant};
use labrt::world::{self, ServerThreadDetails};

/// How long threads may take to end under simulation: a call to an unreachable server takes up to 7
/// s.
const SIMULATED_GRACE_PERIOD: Duration = Duration::from_secs(8);

/// How long threads may take to end on the OS, where the test really has to wait. Only threads that
/// could have ended by then are reported.
const OS_GRACE_PERIOD: Duration = Duration::from_secs(1);

/// How often a thread may go to sleep again after its server was killed. A thread that checks for
/// the kill does so when it wakes, so a thread that sleeps more often does not check.
const MAX_SLEEPS_AFTER_KILL: u64 = 2;

/// Warns about server threads that do not end, once per line of code. Must be called when all
/// servers have been killed.
pub fn note_threads_left() {
    note_threads_left_except(&[]);
}

/// Like [`note_threads_left`], but ignores the threads of the servers with these names.
pub(crate) fn note_threads_left_except(excused: &[String]) {
    let (patience, poll) = match world::simulated() {
        true => (SIMULATED_GRACE_PERIOD, Duration::from_millis(250)),
        false => (OS_GRACE_PERIOD, Duration::from_millis(10)),
    };
    let rounds = |thread: world::ServerThread| (thread.id, thread.rounds);
    let before: SortedMap<u64, u64> = world::server_threads().into_iter().map(rounds).collect();
    let began = Instant::now();
    while began.elapsed() < patience && world::server_threads().iter().any(is_worth_waiting_for) {
        thread::sleep(poll);
    }
    let mut counts: SortedMap<(String, Option<String>), usize> = SortedMap::new();
    let mut left = world::server_thread_details();
    left.retain(|thread| !excused.iter().any(|server| *server == *thread.server));
    for thread in culprits(&left, &before) {
        *counts.entry((whereabouts(thread), spawning_line(thread))).or_default() += 1;
    }
    for ((whereabouts, line), count) in counts {
        let (threads, them) = if count == 1 { ("thread", "it") } else { ("threads", "them") };
        let spawned = line.as_ref().map(|line| format!(", spawned at {line}")).unwrap_or_default();
        let text = format!(
            "still running after kill: {count} {threads} {whereabouts}{spawned}, {} s after every \
             server was killed. kill should end {them}.",
            patience.as_secs()
        );
        RunContext::current().note(Note::new(NoteId::StillRunningAfterKill, text).at(line));
    }
}

/// Whether to wait for the end of this thread. On the OS, the test does not wait for a thread in a
/// call.
fn is_worth_waiting_for(thread: &world::ServerThread) -> bool {
    world::simulated() || !thread.calls
}

/// The threads that `kill` should have ended. `before` has the rounds of the threads that existed
/// when the servers were killed.
fn culprits<'t>(
    left: &'t [ServerThreadDetails],
    before: &SortedMap<u64, u64>,
) -> Vec<&'t ServerThreadDetails> {
    let (calling, others): (Vec<_>, Vec<_>) = left.iter().partition(|left| left.thread.calls);
    // A call ends by itself, and so may the wait of a thread that collects the replies.
    let calling: SortedSet<&str> = calling.iter().map(|caller| &*caller.server).collect();
    let keeps_running = |ServerThreadDetails { thread, server, .. }: &&ServerThreadDetails| {
        world::simulated()
            || thread.rounds > before[&thread.id] + MAX_SLEEPS_AFTER_KILL
            || thread.waits_for_ever && !calling.contains(&**server)
    };
    let (old, young): (Vec<_>, Vec<_>) =
        others.into_iter().partition(|other| before.contains_key(&other.thread.id));
    // Younger threads exist only because an older one goes on, unless each starts its successor.
    if old.is_empty() && world::simulated() {
        return young;
    }
    old.into_iter().filter(keeps_running).collect()
}

/// `at raft/src/election.rs:34`, or `named ticker` for a thread that is not waiting.
fn whereabouts(thread: &ServerThreadDetails) -> String {
    match &thread.waits_at {
        Some(line) => format!("at {line}"),
        None => format!("named {}", thread.own_name),
    }
}

/// The student's line that spawned the thread. The thread may wait in another crate, which cannot
/// know that the server was killed.
fn spawning_line(thread: &ServerThreadDetails) -> Option<String> {
    students_line(thread.spawned_at?)
}
