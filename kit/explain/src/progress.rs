//! Says why a test has waited in vain: its Raft was slow, was stuck, or repeated an exchange.
//!
//! [`waits`] finds what the group was waiting for at each moment. The other modules describe the
//! last of these waits, or the one that took the most time. They state only what the events show,
//! and name no culprit: a follower may refuse rightly or wrongly, and the rows are the same.

use crate::{Evidence, Finding, Kind, Sentence, sentence};
use course::{Cause, CauseId, ClueId};
use history::History;
use std::path::Path;
use std::time::Duration;
use trace::Event;
use trace::file::Trace;
use waits::Wait;

mod applying;
mod elections;
mod exchange;
mod history;
mod replication;
mod slow;
#[cfg(test)]
mod tests;
mod timers;
mod waits;

/// A group is still making progress if it has made some this recently.
const RECENT: Duration = Duration::from_secs(1);

/// The tests allow this long for one agreement, so a shorter wait has not used up a test's time.
const LONGEST_AGREEMENT: Duration = Duration::from_secs(10);

/// Under a service, a shorter wait may be an ordinary election, or a delayed message.
const LONG_UNDER_SERVICE: Duration = Duration::from_secs(3);

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let cause = evidence.run.failure_cause();
    Vec::from_iter(evidence.trace.and_then(|trace| progress(trace, &cause, evidence.sources)))
}

fn progress(trace: &Trace, cause: &Cause, sources: &Path) -> Option<Finding> {
    let id = CauseId::from_id(&cause.id).filter(|id| is_lack_of_progress(*id))?;
    let events = crate::until_failure(&trace.events)?;
    let groups = trace.header.all_groups().into_iter();
    let mut histories = groups.map(|(_, group)| History::of(trace, events, group));
    if matches!(id, CauseId::MessageStorm | CauseId::Livelock) {
        return histories.find_map(|history| replication::storm(&history));
    }
    let with_timers = |history: &History<'_>, mut finding: Finding| {
        if finding.id == "nobody-leads" {
            timers::add(&mut finding, history, trace, sources);
        }
        finding
    };
    if crate::is_of_service(cause, events) {
        return histories.find_map(|history| Some(with_timers(&history, under_service(&history)?)));
    }
    let history = histories.next()?;
    let mut finding = with_timers(&history, of_raft(&history, id)?);
    // The table of threads explains these failures, and needs the room.
    if are_threads_blocked(cause) {
        finding.id = "threads-blocked";
        finding.details.clear();
    }
    Some(finding)
}

/// Whether threads wait for each other, or for a lock whose holder is in a call.
pub fn are_threads_blocked(cause: &Cause) -> bool {
    let blocking = [CauseId::Deadlock.as_str(), ClueId::LockHeldInCall.as_str()];
    cause.suspects.iter().any(|suspect| blocking.contains(&suspect.as_str()))
}

fn is_lack_of_progress(id: CauseId) -> bool {
    use CauseId::*;
    let of_raft = [NoLeader, NoAgreement, NotApplied, SteadyLeader];
    let of_members = [NoAgreementOnMembers, LastMemberCommits];
    let of_any_test = [TimeLimit, MessageStorm, Livelock];
    of_raft.contains(&id)
        || of_members.contains(&id)
        || of_any_test.contains(&id)
        || id == EveryCommandApplied
        // A submit must return even if Raft makes no progress.
        || (id.is_of_open_call() && id != SubmitReturns)
}

fn of_raft(history: &History<'_>, id: CauseId) -> Option<Finding> {
    let now = history.now();
    let last_command = history.waits.commands.last();
    let was_agreeing = last_command.is_some_and(|command| command.end + LONGEST_AGREEMENT > now);
    if id == CauseId::TimeLimit
        && was_agreeing
        && let Some(slow) = slow::describe(history, history.events[0].at)
    {
        return Some(slow);
    }
    let since = history.beginning_of_wait();
    if let Some(unrest) = elections::unrest(history, since) {
        return Some(unrest);
    }
    if id == CauseId::NoLeader {
        return Some(elections::no_leader(history));
    }
    // A fast exchange fills the file of events, so its standstill may seem to be a short one.
    let last = last_wait(history);
    if last.as_ref().is_some_and(|finding| finding.kind == Kind::Repeating) {
        return last;
    }
    let has_finished_one = last_command.is_some_and(|command| command.start >= since);
    let is_recent = history.waits.last_progress + RECENT > now;
    let is_slow = is_recent || (has_finished_one && history.awaits_agreement());
    let slow = is_slow.then(|| slow::describe(history, since)).flatten();
    slow.or(last).or_else(|| Some(applying::nothing_pending(history)))
}

/// A service's story explains its failure, unless its Raft has stood still for a long time.
fn under_service(history: &History<'_>) -> Option<Finding> {
    let since = history.waits.last_progress.max(history.last_fault());
    let stands_still = since + LONG_UNDER_SERVICE < history.now();
    if !stands_still || history.exchanges.is_empty() || history.has_cut_links(since) {
        return None;
    }
    last_wait(history)
}

fn last_wait(history: &History<'_>) -> Option<Finding> {
    let spell = history.waits.current().filter(|spell| history.can_tell(spell.wait))?;
    let finding = match spell.wait {
        Wait::Leader => return Some(elections::no_leader(history)),
        Wait::Commit => applying::not_committed(history, spell),
        Wait::Apply => applying::not_applied(history, spell),
        Wait::Request | Wait::Reply | Wait::Match | Wait::Notice => {
            replication::describe(history, spell)
        }
    };
    Some(finding)
}

impl Finding {
    /// Adds a row below the time of the event that it describes.
    fn add_event(&mut self, event: &Event, text: Sentence) {
        let label = sentence!("verbatim", text = format!("{:.3}", event.at.as_secs_f64()));
        self.add_detail(label, text, None);
        self.cite(Some(event));
    }

    /// Names the event that the last row describes.
    fn cite(&mut self, event: Option<&Event>) {
        if let Some(row) = self.details.last_mut() {
            row.event = event.map(|event| event.number);
        }
    }
}
