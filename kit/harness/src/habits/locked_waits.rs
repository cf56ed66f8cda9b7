//! Notes on threads that wait while they hold their server's lock. [`labrt::observer`] decides
//! which locks count.

use super::callers::Uses;
use super::students_line;
use crate::run_context::RunContext;
use course::{Note, NoteId, SortedMap, SortedSet};
use labrt::observer::{LockedWait, LockedWaitKind};

pub(super) fn record(wait: LockedWait) {
    let context = RunContext::current();
    if !context.has_passed_checks() {
        let mut habits = context.habits.lock();
        habits.locked_waits.entry(wait).or_insert_with(|| Uses::single(wait.waits_at));
    }
}

/// One note per line that waits. The kit's own waits, such as those of a slow disk, get none.
pub(super) fn notes(waits: &SortedMap<LockedWait, Uses>) -> Vec<Note> {
    let mut lines = SortedSet::new();
    let note = |(wait, uses): (&LockedWait, &Uses)| {
        let does = match wait.kind {
            LockedWaitKind::Sleep => "sleeps",
            LockedWaitKind::Call => "makes an RPC",
            LockedWaitKind::Thread => "waits for another thread",
            // A channel between the solution's own threads may be part of its design.
            LockedWaitKind::Send(created_at) if students_line(created_at).is_some() => return None,
            LockedWaitKind::Send(_) => "sends on the apply channel",
        };
        let (waits_at, locked_at) = (students_line(wait.waits_at)?, students_line(wait.locked_at)?);
        // A service may call Raft with its lock held, and Raft may ask one of its own threads.
        if wait.kind == LockedWaitKind::Thread && crate_of(&waits_at) != crate_of(&locked_at) {
            return None;
        }
        let line = uses.line(wait.waits_at)?;
        let waiter = uses.describe(wait.waits_at)?;
        lines.insert(line.clone()).then(|| {
            let text = format!(
                "lock held while waiting: {waiter} {does} with the lock from {locked_at}. The \
                 server cannot answer meanwhile, so release the lock first."
            );
            Note::new(NoteId::LockHeldWhileWaiting, text).at(line)
        })
    };
    waits.iter().filter_map(note).collect()
}

/// `raft` for `raft/src/lib.rs:88`.
fn crate_of(line: &str) -> Option<&str> {
    line.split(['/', '\\']).next()
}
