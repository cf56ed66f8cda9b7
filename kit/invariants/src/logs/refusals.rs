//! What a server may have done with a request that it has not acknowledged.
//!
//! A refusal does not say that nothing was taken. The server may have had room for only some of the
//! entries, and any later message may tell the leader how many. So a refused request counts as
//! accepted in the upper bounds on what may be committed, with two exceptions:
//!
//! - The server had shown a later term before the request arrived. Its term never goes back, and it
//!   must not accept a stale request (5.1).
//! - The server lacks the previous entry, so it cannot append (5.3). Either it says so, or that
//!   entry has [never reached it](super::ack_matches_log). But it may keep the request until the
//!   gap is filled. So the request counts from the moment at which the previous entry may be there.

use super::ServerLogState;
use super::acked_entries_kept;
use super::acknowledged::Handler;
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::SortedMap;
use std::sync::Arc;
use trace::{Append, Call, Entries as _};

/// For each term: the requests that a server may keep until it has their previous entries.
#[derive(Debug, Default, Clone)]
pub(super) struct KeptRequests(SortedMap<u64, Kept>);

/// The gaps between the kept requests of a term count as filled, so this is an upper bound.
#[derive(Debug, Clone)]
struct Kept {
    /// The lowest previous index of the requests.
    gap_end: u64,
    /// The highest index of their entries, and the request that has it.
    last: u64,
    furthest: Arc<Call>,
}

impl KeptRequests {
    fn keep(&mut self, append: &Append, call: &Arc<Call>) {
        let new =
            || Kept { gap_end: append.previous_index, last: append.last(), furthest: call.clone() };
        let kept = self.0.entry(append.term).or_insert_with(new);
        kept.gap_end = kept.gap_end.min(append.previous_index);
        if append.last() > kept.last {
            kept.last = append.last();
            kept.furthest = call.clone();
        }
    }

    /// Returns the request up to whose end the log may match once the server accepts this one.
    pub(super) fn furthest<'c>(&'c self, call: &'c Call) -> &'c Call {
        let completed = Append::of_call(call).and_then(|append| {
            let kept = self.0.get(&append.term)?;
            (kept.gap_end..kept.last).contains(&append.last()).then_some(&*kept.furthest)
        });
        completed.unwrap_or(call)
    }

    /// Called when the log may match that of this term's leader up to an index. Returns a request
    /// that the server may append now.
    pub(super) fn release(&mut self, term: u64, index: u64) -> Option<Arc<Call>> {
        self.0.get(&term).filter(|kept| kept.gap_end <= index)?;
        self.0.remove(&term).map(|kept| kept.furthest)
    }
}

impl ServerLogState {
    /// Called when the server has said, in the request's term, that it lacks the previous entry.
    pub(super) fn on_denied(
        &mut self,
        handler: &Handler,
        sees_applied_commands: bool,
        now: Actor,
    ) -> Option<BrokenInvariant> {
        let lost = handler.claim.filter(|it| !self.may_deny(it.index, sees_applied_commands));
        self.on_gap(&handler.call);
        Some(acked_entries_kept::on_denied(lost?, now))
    }

    /// Called when the server has neither acknowledged a request nor denied its previous entry.
    /// `leaders` contains the leader of each term.
    pub(super) fn on_refused(
        &mut self,
        handler: &Handler,
        leaders: &SortedMap<u64, usize>,
        now: Actor,
    ) {
        let Some(append) = Append::of_call(&handler.call).filter(|_| !handler.is_stale) else {
            return;
        };
        if self.has.creator_if_missing(&append, leaders, self.known.snapshot, now).is_some() {
            return self.on_gap(&handler.call);
        }
        self.may_append_later.add(&append);
        self.on_request_accepted(&handler.call);
    }

    /// Called when the server has lacked the previous entry of a request. Another handler, or a
    /// request that was refused earlier, may have filled the gap since then.
    fn on_gap(&mut self, call: &Arc<Call>) {
        let Some(append) = Append::of_call(call) else { return };
        if append.last() > append.previous_index {
            self.kept.keep(&append, call);
            let accepted = self.last_acknowledged.reportable_entry(append.term, std::iter::empty());
            let is_queued = self.may_append_later.has_previous_entry(&append);
            let queued = if is_queued { append.previous_index } else { 0 };
            self.on_log_reaches(append.term, accepted.0.max(self.known.snapshot).max(queued));
        }
    }

    /// Called when the log may match that of this term's leader up to an index.
    pub(super) fn on_log_reaches(&mut self, term: u64, index: u64) {
        if let Some(call) = self.kept.release(term, index) {
            self.on_request_accepted(&call);
        }
    }

    /// Whether the server may deny an entry that it has, because the entry is below its commit
    /// index.
    fn may_deny(&self, index: u64, sees_applied_commands: bool) -> bool {
        let committed = index + u64::from(sees_applied_commands);
        index <= self.known.snapshot
            || committed <= self.snapshots.latest.0
            || self.may_apply(committed)
            // An unseen snapshot may cover whatever the server could know to be committed.
            || !sees_applied_commands && index <= self.known_by_now().committed()
            // A leader's log contains everything that it knew to be committed in earlier terms.
            || self.leader_commits.has_led() && committed <= self.known.told_or_counted()
    }
}
