//! The stories of submits and of journals.

use super::*;
use trace::{Incarnation, JournalStep};

/// S0 and S1 start commands 7 and 8 at index 1, in different terms.
const RIVALS: &str = "S0 -> S2 RequestVote t1 granted
    -- 0 submits 7
    S0 saved
    -- 0 saves 7
    S1 -> S2 RequestVote t2 granted
    -- 1 submits 8
    S1 saved
    -- 1 saves 8
    -- 1 applies 8 1
    -- 1 returns 8 8";

/// Reads a server's number, a verb, and the numbers of the step.
fn note(text: &str, running: &BTreeMap<usize, Incarnation>) -> Option<About> {
    let words: Vec<&str> = text.split(' ').collect();
    let number = |position: usize| words.get(position)?.parse::<u64>().ok();
    let command = number(2)?;
    let step = match words[1] {
        "submits" => JournalStep::Submitted { command },
        "saves" => JournalStep::Saved { command },
        "returns" => JournalStep::Returned { command, answer: number(3) },
        "applies" => JournalStep::Applied { command, position: number(3)? as usize },
        "snapshots" => JournalStep::Snapshot { length: command as usize },
        _ => JournalStep::Restored { length: command as usize },
    };
    Some(About::Journal { server: running[&(number(0)? as usize)], step })
}

fn after_rivals(steps: &str, id: CauseId) -> Vec<String> {
    after(&format!("{RIVALS}\n{steps}"), id)
}

fn after(steps: &str, id: CauseId) -> Vec<String> {
    let mut trace = annotated(&format!("{steps}\n!! failed"));
    let mut running = BTreeMap::new();
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Started { server } => _ = running.insert(server.server, *server),
            EventKind::Saved { state_bytes, .. } => *state_bytes = event.number as usize,
            EventKind::Step { text, about, .. } => {
                *about = note(text, &running).map(Box::new);
            }
            _ => {}
        }
    }
    texts(&trace, Cause::new(CauseKind::Check, id, ""))
}

#[test]
fn a_submit_has_its_index_and_what_was_applied_there() {
    let expected = [
        "of submit(7)",
        "S0: submit(7) starts its command at index 1 in t1",
        "S1: submit(8) starts its command at index 1 in t2",
        "S0 applies command 8 (index 1, t2) at position 1",
        "S0: submit(7) returns the answer of command 8",
    ];
    assert_eq!(
        after_rivals("-- 0 applies 8 1\n-- 0 returns 7 8", CauseId::SubmitOwnAnswer),
        expected
    );
}

#[test]
fn a_waiting_submit_has_the_snapshot_that_its_server_has_restored() {
    let rows = after_rivals("-- 0 restores 1", CauseId::SubmitReturns);
    assert_shows(&rows, &["has not returned", "of 1 commands", "that started at index 1"]);
}

#[test]
fn an_entry_that_no_submit_has_saved_leaves_the_index_unknown() {
    let rows = after_rivals("S0 -> S2 AppendEntries t1 [1,1]", CauseId::SubmitReturns);
    assert_eq!(rows[1..], ["S0: submit(7) is called", "S0 has not applied command 7"]);
}

#[test]
fn a_conflict_says_whether_a_restart_has_restored_the_snapshot() {
    let restart = |steps| {
        let steps = format!("-- 1 snapshots 1\nS1 restarted\n{steps}");
        after_rivals(&steps, CauseId::SameCommands)
    };
    assert_shows(&restart("-- 1 applies 9 1"), &["`restore` is not called", "9 at position 1"]);
    let twice = restart("-- 1 restores 1\n-- 1 applies 8 2");
    assert_shows(&twice, &["on disk", "restores a snapshot of 1 commands", "at position 2"]);
}

#[test]
fn without_a_conflict_the_shortest_journal_is_named() {
    let rows = after_rivals("-- 0 applies 8 1", CauseId::EveryCommandApplied);
    assert_eq!(rows[0], "of S2. Stuck: its state machine has 0 commands");
}

#[test]
fn a_server_without_a_snapshot_has_nothing_to_restore() {
    let steps = "-- 1 snapshots 1\nS2 restarted\n-- 2 applies 9 1";
    let rows = after(&format!("-- 1 applies 8 1\n{steps}"), CauseId::SameCommands);
    assert_shows(&rows, &["S2 restarted", "9 at position 1"]);
    assert!(rows.iter().all(|row| !row.contains("`restore`")), "{rows:?}");
}
