//! A message's facts fit the message (figure 2, the arguments and results of the RPCs).
//!
//! - A request's candidate or leader is the server that sends it.
//! - A request carries a request's fact. Its reply carries the matching fact, or else
//!   [`Fact::Other`], which says nothing.
//! - Terms and indexes are numbers that grow from 0. A value above 2^63 comes from a subtraction
//!   that went below 0 and wrapped around.
//!
//! Each message is judged on its own, so the order of events does not matter. The other rules rely
//! on this rule.

use crate::broken::BrokenInvariant;
use crate::liveness::Actor;
use course::CauseId;
use trace::{Call, EventKind, Fact};

/// The largest valid term or index.
const MAX_TERM_OR_INDEX: u64 = u64::MAX / 2;

pub(crate) fn see(what: &EventKind, now: Actor) -> Option<BrokenInvariant> {
    let problem = match what {
        EventKind::Sent { call, .. } => request_problem(call, call.fact.as_ref()?, now),
        EventKind::Answered { call, fact: Some(fact), .. } => reply_problem(call, fact, now),
        _ => None,
    }?;
    Some(BrokenInvariant::of(CauseId::FactsFitMessage, problem, []))
}

fn request_problem(call: &Call, fact: &Fact, Actor { by, at, .. }: Actor) -> Option<String> {
    let (rpc, kind) = (&call.rpc, fact.kind());
    if kind.reply().is_none() {
        return Some(format!(
            "{by} sent the request {rpc} at {at} with the fact {kind:?}, which belongs to a reply: \
             correct its `fact`"
        ));
    }
    if let Some((role, named)) = claimed_sender(fact)
        && usize::try_from(named) != Ok(by.server)
    {
        return Some(format!(
            "{by} sent the request {rpc} at {at} with S{named} as its {role}, which must be the \
             sender"
        ));
    }
    out_of_range(fact).map(|problem| format!("{by} sent the request {rpc} at {at} with {problem}"))
}

fn reply_problem(call: &Call, fact: &Fact, Actor { by, at, .. }: Actor) -> Option<String> {
    let rpc = &call.rpc;
    let (told, expected) = (fact.kind(), call.fact.as_ref()?.kind().reply()?);
    if told != expected && *fact != Fact::Other {
        return Some(format!(
            "{by} answered {rpc} at {at} with the fact {told:?} instead of {expected:?}: correct \
             its `reply_fact`"
        ));
    }
    out_of_range(fact).map(|problem| format!("{by} answered {rpc} at {at} with {problem}"))
}

/// Returns the role and the number of the server that a request names as its sender.
fn claimed_sender(fact: &Fact) -> Option<(&'static str, u64)> {
    match *fact {
        Fact::RequestVote { candidate, .. } => Some(("candidate", candidate)),
        Fact::AppendEntries { leader, .. } | Fact::InstallSnapshot { leader, .. } => {
            Some(("leader", leader))
        }
        _ => None,
    }
}

fn out_of_range(fact: &Fact) -> Option<String> {
    let largest = fact.largest();
    (largest > MAX_TERM_OR_INDEX).then(|| {
        format!(
            "the term or index {largest} (limit {MAX_TERM_OR_INDEX}): did a subtraction go below 0?"
        )
    })
}
