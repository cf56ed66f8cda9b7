//! The waiting threads of a failure. In a simulation, a long wait gets the student's callers,
//! because the waiting line alone says little if it is in a helper.

use crate::panics::{Frame, frames_of_thread};
use crate::run_context::RunContext;
use course::{SortedMap, WaitingThreads, sorted};
use labrt::world::{CycleThread, Failure, FailureKind, ThreadRow, ThreadTable};
use std::backtrace::Backtrace;
use std::path::Path;

/// A row shows at most this many callers.
const MAX_CALLERS: usize = 3;

/// The student's frames of each long wait, the innermost first, by the index of its row.
pub(crate) type FramesOfRows = SortedMap<usize, Vec<Frame>>;

/// Runs on the stack of the thread that this row of the failure's table describes.
pub(crate) fn record_callers(row: usize) {
    let context = RunContext::current();
    if context.frames_of_rows.lock().contains_key(&row) {
        return;
    }
    let mut frames = frames_of_thread(&Backtrace::force_capture().to_string());
    // The closure that a thread begins with is in the thread's name or role.
    frames.pop_if(|frame| frame.is_closure);
    context.frames_of_rows.lock().insert(row, frames);
}

impl RunContext {
    /// Returns the failure with the callers in its table. If the test has waited in a call until
    /// its time limit, the message names that call.
    pub(crate) fn with_callers(&self, mut failure: Failure) -> Failure {
        let frames = self.frames_of_rows.lock();
        if frames.is_empty() {
            return failure;
        }
        if failure.kind == FailureKind::TimeLimit {
            failure.message +=
                &describe_call_of_test(&failure.threads, &frames).unwrap_or_default();
        }
        Failure { threads: add_callers(failure.threads, &frames), ..failure }
    }

    /// The table of the failure, as the run's record contains it. It must not have callers yet.
    pub(crate) fn waiting_threads(&self, failure: &Failure) -> WaitingThreads {
        // A cycle of locks ends the run at once, and has no table.
        if let Some(cycle) = &failure.cycle {
            return WaitingThreads { rows: rows_of_cycle(cycle.threads()), remarks: Vec::new() };
        }
        let frames = self.frames_of_rows.lock();
        let table = &failure.threads;
        let callers_of = |row: &ThreadRow| {
            let is_same = |own: &ThreadRow| own.name == row.name && own.place == row.place;
            let own = table.rows.iter().position(is_same).and_then(|index| frames.get(&index));
            let places = own.into_iter().flatten().map(|frame| frame.place.clone());
            places.filter(|place| Some(place) != row.place.as_ref()).collect()
        };
        let table = add_callers(table.clone(), &frames);
        let convert = |row: ThreadRow| course::ThreadRow {
            callers: callers_of(&row),
            is_idle_applier: is_idle_applier(&row),
            is_call: row.is_call,
            is_long_wait: row.long_wait.is_some() && !row.is_call,
            servers: row.servers,
            name: row.name,
            family: row.family,
            doing: row.doing,
            waited: row.waited,
            place: row.place,
            details: row.details,
            held_locks: row.held_locks,
            waits_for_lock: row.waits_for_lock,
            is_in_cycle: row.is_in_cycle,
            waits_for_itself: false,
        };
        WaitingThreads {
            rows: table.rows.into_iter().map(convert).collect(),
            remarks: table.remarks,
        }
    }
}

fn rows_of_cycle(threads: Vec<CycleThread>) -> Vec<course::ThreadRow> {
    let waits_for_itself = threads.len() == 1;
    let row = |(CycleThread { took_at, waits_at, wanted_lock, call }, number)| course::ThreadRow {
        name: format!("thread {number}"),
        doing: match &wanted_lock {
            Some(lock) => format!("waits for the {lock}, in {waits_at}"),
            None => format!("waits for a thread to end, in {waits_at}"),
        },
        place: Some(waits_at),
        callers: Vec::from_iter(call.map(|(place, _)| place)),
        held_locks: Vec::from_iter(took_at),
        waits_for_lock: wanted_lock.is_some(),
        is_in_cycle: true,
        waits_for_itself,
        ..course::ThreadRow::default()
    };
    threads.into_iter().zip(1..).map(row).collect()
}

fn describe_call_of_test(table: &ThreadTable, frames: &FramesOfRows) -> Option<String> {
    let index = table.rows.iter().position(|row| row.is_test)?;
    let Frame { place, function, .. } = frames.get(&index)?.last()?;
    let seconds = table.rows[index].long_wait?.1.as_secs_f64();
    // A call that polls has only just begun its last wait.
    let text =
        format!("\nthe test's call of `{function}` has waited at {place} for {seconds:.1} s");
    (seconds > 0.5).then_some(text)
}

fn add_callers(mut table: ThreadTable, frames: &FramesOfRows) -> ThreadTable {
    let mut has_callers = false;
    for (index, row) in table.rows.iter_mut().enumerate() {
        let callers = frames.get(&index).into_iter().flatten().skip(1).take(MAX_CALLERS);
        let callers: Vec<_> =
            callers.map(|frame| format!("{} ({})", frame.place, frame.function)).collect();
        if !callers.is_empty() {
            row.details.insert(0, format!("called from {}", callers.join(", from ")));
            has_callers = true;
        }
    }
    if has_callers {
        // A thread that waits in its main loop is probably idle. The rows that say more come first.
        sorted::sort_by_key(&mut table.rows, |row| !row.is_test && row.details.is_empty());
    }
    table
}

/// Whether the threads wait only because they have no work. The receiver of an
/// empty apply channel cannot have missed a wake-up. A thread of Raft can, so it counts only if it
/// rests on several servers alike.
fn is_idle_applier(row: &ThreadRow) -> bool {
    let receives_entries = row.received_type.is_some_and(|name| name.contains("::ApplyMsg"));
    let is_in_raft = row.place.as_ref().is_some_and(|place| Path::new(place).starts_with("raft"));
    row.is_resting && (receives_entries || is_in_raft && row.servers.len() > 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use labrt::time::Duration;

    fn frames(frames: &[(&str, &str)]) -> Vec<Frame> {
        let frame = |&(place, function): &(&str, &str)| Frame {
            place: place.into(),
            function: function.into(),
            is_closure: false,
        };
        frames.iter().map(frame).collect()
    }

    #[test]
    fn a_wait_in_a_helper_gets_its_callers_and_comes_before_idle_threads() {
        let row = |name: &str| ThreadRow {
            name: name.into(),
            is_test: name == "test",
            long_wait: Some((1, Duration::from_secs(9))),
            ..ThreadRow::default()
        };
        let table =
            ThreadTable { rows: ["test", "applier", "node"].map(row).into(), remarks: vec![] };
        let frames = FramesOfRows::from_iter([
            (0, frames(&[("l.rs:3", "start")])),
            (1, frames(&[("a.rs:1", "run")])),
            (2, frames(&[("m.rs:1", "ask"), ("n.rs:2", "compact")])),
        ]);
        let call = "\nthe test's call of `start` has waited at l.rs:3 for 9.0 s";
        assert_eq!(describe_call_of_test(&table, &frames).as_deref(), Some(call));
        let rows = add_callers(table, &frames).rows;
        let names: Vec<&str> = rows.iter().map(|row| &*row.name).collect();
        assert_eq!(names, ["test", "node", "applier"]);
        assert_eq!(rows[1].details, ["called from n.rs:2 (compact)"]);
    }

    #[test]
    fn a_thread_that_may_have_missed_a_wake_up_is_not_an_idle_applier() {
        let resting = |place: &str, servers, received_type| ThreadRow {
            place: Some(place.into()),
            servers: vec![String::new(); servers],
            received_type,
            is_resting: true,
            ..ThreadRow::default()
        };
        let applier = resting("rsm/src/lib.rs:75", 1, Some("raft::api::ApplyMsg"));
        assert!(is_idle_applier(&applier));
        assert!(is_idle_applier(&resting("raft/src/lib.rs:43", 3, None)));
        assert!(!is_idle_applier(&ThreadRow { is_resting: false, ..applier }));
        assert!(!is_idle_applier(&resting("raft/src/lib.rs:43", 1, None)));
        assert!(!is_idle_applier(&resting("shardkv/src/lib.rs:9", 3, Some("shardkv::Reply"))));
    }
}
