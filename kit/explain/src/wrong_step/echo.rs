//! Some faults only restate the rule that the test has found broken. The failure's message says
//! that, so the finding says what only the view knows.

use super::words::{self, Words};
use crate::{Sentence, sentence};
use course::CauseId;
use trace::file::Header;
use trace::states::{State, Variable};
use transitions::Departure;

/// Whether the sentence of a departure says the same as the failure.
pub(super) fn repeats(cause: Option<CauseId>, departure: &Departure) -> bool {
    use CauseId as Id;
    let faults: &[&str] = match cause {
        Some(Id::OneVotePerTerm) => &["second-vote", "grants-second-vote"],
        Some(Id::ElectedByMajority | Id::LeaderWithoutMajority) => &["leads-without-majority"],
        Some(Id::VoteUpToDate) => &["vote-for-short-log"],
        Some(Id::StaleRequestsRefused) => &["stale-request-accepted"],
        Some(Id::MonotonicTerms) => &["term-goes-back"],
        Some(Id::CommitsOwnTerm) => &["commits-earlier-term"],
        Some(Id::CommitsMajority) => &["commits-minority"],
        Some(Id::AppliedOrder | Id::SnapshotMovesForward) => &["delivers-out-of-order"],
        Some(Id::OneServerPerChange) => &["changes-several-members"],
        Some(Id::OneChangeAtATime) => &["changes-members-twice"],
        Some(Id::CommitsBeforeChange) => &["changes-members-too-early"],
        _ => &[],
    };
    faults.contains(&departure.fault.id)
}

/// Describes such a departure by the state in which it has happened.
pub(super) fn instead(departure: &Departure, header: &Header) -> Sentence {
    let words = Words::new(header, departure.first_of_group);
    let listed = |state| words.values(deciding(departure, state), state);
    let fault = match &departure.step {
        Some((_, before, _)) => of_delivery(departure)
            .unwrap_or_else(|| sentence!("breaks-in-step", state = listed(before))),
        None => sentence!("breaks-in-state", state = listed(&departure.state)),
    };
    let server = header.server_name(departure.server);
    sentence!("wrong-step", server, at = words::time(departure.at), fault)
}

/// The step that has moved lastApplied may be right, and the code that sends may be wrong.
fn of_delivery(departure: &Departure) -> Option<Sentence> {
    let fault = Some(&departure.fault).filter(|fault| fault.id == "delivers-out-of-order")?;
    let index = fault.number_called("index")?;
    let last = fault.number_called("last")?;
    Some(if index > last {
        sentence!("taken-not-delivered", index = last + 1)
    } else {
        sentence!("taken-delivered-late", index)
    })
}

/// Returns the variables on which the decision depends.
fn deciding(departure: &Departure, state: &State) -> Vec<Variable> {
    use Variable::{Applied, Commit, Log, Match, Members, Role, Term, Vote};
    match departure.fault.blame.variable() {
        Some(Commit) => {
            let peers = state.matched.iter().take(words::MAX_SERVERS);
            [Log].into_iter().chain(peers.map(|(peer, _)| Match(*peer))).collect()
        }
        // A view may leave lastApplied out.
        Some(Applied) if state.applied == 0 => vec![Log, Commit],
        Some(Applied) => vec![Log, Commit, Applied],
        Some(Members) => vec![Members, Log, Commit],
        _ if departure.fault.id == "vote-for-short-log" => vec![Term, Log],
        _ => vec![Role, Term, Vote],
    }
}
