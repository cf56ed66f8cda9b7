//! What the waiting threads say about a failure. A thread that merely waits is usually a victim, so
//! a diagnosis quotes only those that keep others waiting.

use crate::report::diagnosis::{Diagnosis, Reason, Section, SourceLine};
use crate::report::language::say;
use course::{CauseId, CauseKind, NoteId, Run, ThreadRow};

const MAX_STUCK_THREADS: usize = 3;

fn rows(run: &Run) -> impl Iterator<Item = &ThreadRow> {
    run.failed_at.iter().flat_map(|failed_at| &failed_at.waiting.rows)
}

/// Adds the threads that wait for each other in a cycle, if the test has failed for that reason.
pub(crate) fn add_deadlock(diagnosis: &mut Diagnosis, run: &Run) -> bool {
    // Threads may also form a cycle for a moment, while the test fails for another reason.
    let has_lasted = run.failure_cause().has_deadlock();
    let is_of_learner = |row: &&ThreadRow| waiting_line(row).is_some();
    let cycle = Vec::from_iter(rows(run).filter(|row| row.is_in_cycle).filter(is_of_learner));
    let Some(first) = cycle.first().filter(|_| has_lasted) else { return false };
    let mut functions = Vec::new();
    for row in &cycle {
        let function = SourceLine::name_of(waiting_line(row).unwrap_or_default());
        functions.extend((!functions.contains(&function)).then_some(function));
    }
    let functions = functions.join(", ");
    let caller = call_under_lock(first).map(SourceLine::name_of);
    diagnosis.headline = match (first.waits_for_itself && first.waits_for_lock, caller) {
        (true, Some(caller)) => say!(
            "deadlock: {caller} calls {functions}, which takes a lock that its thread holds",
            "死锁：{caller} 调用了 {functions}，而后者去加一把该线程已经持有的锁"
        ),
        (true, None) => say!(
            "deadlock: {functions} takes a lock that its thread already holds",
            "死锁：{functions} 去加一把它的线程已经持有的锁"
        ),
        (false, _) => say!(
            "deadlock: threads wait for each other, in {functions}",
            "死锁：线程互相等待，位于 {functions}"
        ),
    };
    for row in &cycle {
        quote_wait(diagnosis, row, Reason::Cause);
    }
    for row in &cycle {
        quote_locks(diagnosis, row, Reason::Cause);
    }
    if !first.waits_for_itself {
        diagnosis.sections.push(waits(say!("these threads wait:", "这些线程在等待："), &cycle));
    }
    true
}

/// If the test has waited in vain, quotes the lines that may have held up the servers.
pub(crate) fn add_suspects(diagnosis: &mut Diagnosis, run: &Run) {
    let cause = run.failure_cause();
    // No waiting thread explains a wrong result.
    let is_wrong_result = CauseId::from_id(&cause.id).is_some_and(is_wrong_result);
    if !matches!(cause.kind, CauseKind::Check | CauseKind::Hang) || is_wrong_result {
        return;
    }
    let is_blocking = |row: &&ThreadRow| !row.held_locks.is_empty() && !row.waits_for_lock;
    let holders = Vec::from_iter(rows(run).filter(is_blocking));
    for holder in &holders {
        quote_wait(diagnosis, holder, Reason::Guess);
        quote_locks(diagnosis, holder, Reason::Guess);
    }
    if !holders.is_empty() {
        let heading = say!("these threads keep others waiting:", "这些线程让别的线程一直等待：");
        diagnosis.sections.push(waits(heading, &holders));
    }
    // The limit is only the harm of a wait that has lasted until then.
    let lasting = holders.iter().find(|row| row.is_long_wait).and_then(|row| waiting_line(row));
    if let Some(function) =
        lasting.filter(|_| cause.is(CauseId::TimeLimit)).map(SourceLine::name_of)
    {
        diagnosis.lead_with(say!(
            "{function} waits with a lock held, and keeps other threads waiting",
            "{function} 持有锁时等待，让别的线程一直等待"
        ));
    }
    // A test that cannot even end has met threads that never go on.
    let is_stuck =
        |row: &&ThreadRow| row.is_long_wait && !row.is_idle_applier && !row.servers.is_empty();
    let stuck = Vec::from_iter(rows(run).filter(is_stuck).take(MAX_STUCK_THREADS));
    if holders.is_empty() && cause.is(CauseId::TimeLimit) && !stuck.is_empty() {
        stuck.iter().for_each(|row| quote_wait(diagnosis, row, Reason::Harm));
        let heading = say!("these threads have waited for long:", "这些线程已经等待了很久：");
        let mut section = waits(heading, &stuck);
        for (row, thread) in section.rows.iter_mut().zip(&stuck) {
            row.margin = if thread.name.contains(".rs:") {
                String::new()
            } else {
                format!("{}: ", thread.name)
            };
        }
        diagnosis.sections.push(section);
    }
    for note in &run.notes {
        let text = match note.id {
            NoteId::LockHeldWhileWaiting => say!("waits with a lock held", "持有锁时等待"),
            NoteId::BusyThread => say!("loops without waiting", "不停地循环，从不等待"),
            _ => continue,
        };
        diagnosis.quote(note.place.as_deref().unwrap_or_default(), Reason::Guess, text);
    }
}

fn is_wrong_result(id: CauseId) -> bool {
    use CauseId::*;
    let waits = [OperationSpeed, LeaderAnswers, EveryCommandApplied, OldShardDeleted];
    id.is_of_service() && !id.is_of_open_call() && !waits.contains(&id)
}

/// Returns the innermost line of the learner on a thread's stack. A wrapper around a lock counts
/// only if its thread holds a lock, because the call of the wrapper is then quoted too.
fn waiting_line(row: &ThreadRow) -> Option<&str> {
    let mut places = row.place.iter().chain(&row.callers).map(String::as_str);
    let is_telling = |line: SourceLine| !line.is_in_wrapper || !row.held_locks.is_empty();
    let telling = places.clone().find(|place| SourceLine::at(place).is_some_and(is_telling));
    telling.or_else(|| places.find(|place| SourceLine::at(place).is_some()))
}

fn quote_wait(diagnosis: &mut Diagnosis, row: &ThreadRow, reason: Reason) {
    let Some(place) = waiting_line(row) else { return };
    // The function that waits is often a correct helper, and its caller holds the lock.
    if let Some(call) = call_under_lock(row) {
        let function = SourceLine::name_of(place);
        let text = say!("calls {function} with the lock held", "持有锁时调用 {function}");
        diagnosis.quote(call, reason, text);
    }
    let text = match (row.waits_for_lock, row.held_locks.is_empty()) {
        (true, true) => say!("waits for the lock", "等待这把锁"),
        (true, false) if row.waits_for_itself => say!("takes the lock again", "再次加锁"),
        (true, false) => say!("waits for a lock, and holds another", "持有一把锁，等待另一把"),
        (false, true) => say!("waits here", "在这里等待"),
        (false, false) => say!("waits with the lock held", "持有锁时等待"),
    };
    diagnosis.quote(place, reason, text);
}

/// If a thread waits in another function than the one that took its lock, returns the call that
/// leads there. The holder may also have called a closure, which then has that call.
fn call_under_lock(row: &ThreadRow) -> Option<&str> {
    let holder = SourceLine::at(row.held_locks.first()?)?;
    let is_in_holder = |place: &&String| {
        SourceLine::at(place)
            .is_some_and(|line| line.file == holder.file && line.function == holder.function)
    };
    if row.place.iter().any(|place| is_in_holder(&place)) {
        return None;
    }
    // A wrapper that is not on the stack has returned its guard, to an unknown function.
    let nearest = row.callers.first().filter(|_| !holder.is_in_wrapper);
    row.callers.iter().find(is_in_holder).or(nearest).map(String::as_str)
}

fn quote_locks(diagnosis: &mut Diagnosis, row: &ThreadRow, reason: Reason) {
    let is_telling = |place: &&String| SourceLine::at(place).is_some_and(|it| !it.is_in_wrapper);
    for place in row.held_locks.iter().filter(is_telling) {
        diagnosis.quote(place, reason, say!("took the lock", "加锁"));
    }
}

/// Returns all waiting threads, for the details of a report.
pub(crate) fn in_full(run: &Run) -> Option<Section> {
    let table = &run.failed_at.as_ref()?.threads;
    let heading = say!(
        "these threads were waiting, which may be normal:",
        "这些线程在等待，这可能是正常的："
    );
    (!table.trim().is_empty()).then(|| Section::new(heading).with_lines(table.lines()))
}

/// Says what some threads do. It names them by their functions, because the name of an unnamed
/// thread is the line that has spawned it, which would look like a line to open.
fn waits(heading: String, rows: &[&ThreadRow]) -> Section {
    let mut section = Section::new(heading);
    for row in rows {
        let function = waiting_line(row).map_or(row.name.clone(), SourceLine::name_of);
        let place = format!(", in {}", row.place.as_deref().unwrap_or_default());
        section.add("", format!("{function} {}", row.doing.trim_end_matches(&place)));
    }
    section
}
