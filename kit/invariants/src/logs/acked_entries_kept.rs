//! A server keeps what it acknowledged (5.3; figure 2, AppendEntries 3 and 4): it deletes an entry
//! only if a request brings a different one at that index.
//!
//! A follower breaks this rule if it denies the previous entry of a request, in the request's own
//! term, although it had that entry the whole time. That is, the server held the entry when the
//! request arrived (so it had acknowledged it before), and the entry was not truncated before the
//! answer (module [`acknowledged`](super::acknowledged)). Only `Rpc::denies_previous_entry` makes a
//! reply a denial. Any other refusal may have a reason of its own.
//!
//! There is one exception: a server may deny entries below its own commit index, because it may
//! have compacted them, or because it knows that no leader changes them. It is not enough that a
//! leader sent it a higher commit index, because a follower commits only entries that it accepted
//! ([`follower_commits`](super::follower_commits)). The exception does not cover the last committed
//! entry, because a server that denied it could never accept the next one. But if the rules do not
//! see the service, a snapshot may cover any entry that the server [could know](super::knowledge)
//! to be committed, so it may deny all of these.
//!
//! A candidate breaks this rule if its log is less up to date than what it acknowledged, and all
//! its acknowledgements were in earlier terms. A server's term never goes back, so it acknowledged
//! the entries before it became a candidate in this term. Requests that arrived since then, or were
//! being handled, have truncated `held`.
//!
//! A leader breaks this rule if it sends a different entry at an index from the one that it
//! acknowledged there, and all its acknowledgements were in earlier terms. It has had the held
//! entries since before it became the leader, so its messages must show the same log. A delayed
//! message belongs to its own term, and is not compared with what the server acknowledged in a
//! later term.

use super::acknowledged::{AckHistory, AckedEntry};
use super::snapshots::Snapshots;
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use course::SortedSet;
use trace::{Append, Entries};

/// Returns the claim by which the answer to this request will be judged.
pub(crate) fn claim(append: &Append, logs: &AckHistory) -> Option<AckedEntry> {
    let claim = logs.before(u64::MAX)?.claim(append.previous_index)?;
    (claim.index > 0 && claim.term == append.previous_term).then_some(claim)
}

/// Reports that a server denied the previous entry of a request, although it must still have it.
pub(crate) fn on_denied(claim: AckedEntry, now: Actor) -> BrokenInvariant {
    claim.violation(CauseId::AckedEntriesKept, " it denied having this entry", now)
}

/// Called when a server asks for votes in a term. `last` is its last entry: the term, then the
/// index.
pub(crate) fn on_candidacy(
    term: u64,
    last: (u64, u64),
    (logs, snapshots): (&AckHistory, &Snapshots),
    now: Actor,
) -> Option<BrokenInvariant> {
    let claim = logs.before(term)?.last();
    if last >= (claim.term, claim.index) {
        return None;
    }
    let (last_term, last_index) = last;
    let does = format!(
        " it started an election in term {term} with entry {last_index} of term {last_term} as its \
         last"
    );
    let Some(question) = snapshot_question(last_index, claim.index, &snapshots.received) else {
        return Some(claim.violation(CauseId::AckedEntriesKept, &does, now));
    };
    let does = format!("{does}; {question}");
    Some(claim.violation(CauseId::AckedEntriesKept, &does, now))
}

/// What to ask if a candidate's log ends at or before the end of a snapshot that it took or
/// received. `snapshots` are their last indexes.
fn snapshot_question(last: u64, acknowledged: u64, snapshots: &SortedSet<u64>) -> Option<String> {
    let end = *snapshots.range(last.max(1)..).next()?;
    let question = match (end == last, last < acknowledged) {
        (true, false) => "is the snapshot's term kept, and used when no entry follows it?",
        (true, true) => "were the entries after it dropped?",
        (false, _) => "does its last index count the entries in the snapshot?",
    };
    Some(format!(
        "index {end} is the last index of a snapshot that it took or received: {question}"
    ))
}

/// Called when a leader sends entries of its log.
pub(crate) fn on_leader_entries(
    append: &Append,
    logs: &AckHistory,
    now: Actor,
) -> Option<BrokenInvariant> {
    let held = logs.before(append.term)?;
    let index = held.log.first_difference(append)?;
    let (claim, sent) = (held.claim(index)?, append.term_at(index)?);
    let term = append.term;
    let does = format!(", as the leader of term {term}, it sent entry {index} of term {sent}");
    Some(claim.violation(CauseId::AckedEntriesKept, &does, now))
}

#[test]
fn a_log_that_ends_with_a_snapshot_gets_a_question_about_it() {
    let ask =
        |last, acknowledged| snapshot_question(last, acknowledged, &SortedSet::from_iter([9]));
    assert!(ask(9, 9).unwrap().contains("the snapshot's term"));
    assert!(ask(9, 12).unwrap().contains("dropped"));
    assert!(ask(0, 9).unwrap().starts_with("index 9 is the last index of a snapshot"));
    assert_eq!(ask(10, 12), None);
}
