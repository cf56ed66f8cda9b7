//! Votes go to logs that are up to date (5.4.1; figure 2, RequestVote 2): a voter refuses a
//! candidate whose last entry has a lower term than its own, or the same term and a lower index.
//!
//! From the arrival of the request until the answer, the voter had the last entry that it held
//! (module [`acknowledged`](super::acknowledged)). So its own log was at least as up to date as
//! that entry. All its acknowledgements must be in terms below the candidate's. Otherwise the voter
//! may have voted for the candidate, then acknowledged its entries, and granted a late duplicate of
//! the request.

use super::acknowledged::{AckHistory, AckedEntries, AckedEntry, Handler};
use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use trace::Fact;

/// Returns the claim by which the answer to this request will be judged. `last` is the candidate's
/// last entry: the term, then the index.
pub(crate) fn claim(term: u64, last: (u64, u64), logs: &AckHistory) -> Option<AckedEntry> {
    logs.before(term).map(AckedEntries::last).filter(|own| last < (own.term, own.index))
}

pub(crate) fn on_granted(handler: &Handler, now: Actor) -> Option<BrokenInvariant> {
    let claim = handler.claim?;
    let Some(Fact::RequestVote { term, candidate, last_index, last_term }) = handler.call.fact
    else {
        return None;
    };
    let does = format!(
        " it voted in term {term} for S{candidate}, whose last entry is {last_index} of term \
         {last_term}"
    );
    Some(claim.violation(CauseId::VoteUpToDate, &does, now))
}
