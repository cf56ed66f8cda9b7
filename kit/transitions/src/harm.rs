//! Which faults concern safety.

use crate::{Blame, Fault};
use trace::states::Variable;

/// What a fault makes unsafe.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    Term,
    /// A request of an earlier term has an effect.
    Stale,
    Vote,
    /// A server acts as a leader without the right to.
    Leadership,
    /// A candidate with too short a log can win.
    Choice,
    Log,
    /// A server acknowledges entries that it does not have.
    Acknowledgement,
    /// A request or `start` describes the log wrongly.
    Claim,
    Unsaved,
    Commit,
    Applying,
    Snapshot,
    Members,
}

impl Harm {
    /// Returns `None` for a fault that only delays a group. A slow server or a lost message does
    /// the same, and Raft is safe under those.
    pub fn of(fault: &Fault) -> Option<Harm> {
        Some(match fault.id {
            "unsaved" => Harm::Unsaved,
            "stale-request-accepted" | "stale-request-changes-log" | "vote-unasked" => Harm::Stale,
            "asks-without-standing" => Harm::Vote,
            "later-term-keeps-role"
            | "leads-without-majority"
            | "claims-to-lead"
            | "sends-without-leading"
            | "starts-without-leading"
            | "appends-as-follower" => Harm::Leadership,
            "vote-for-short-log" | "asks-with-other-log" => Harm::Choice,
            "wrong-entries" | "previous-entry-lacking" => Harm::Acknowledgement,
            "sends-other-entries" | "sends-other-snapshot" | "starts-at-other-index" => Harm::Claim,
            "changes-several-members" | "changes-members-twice" | "changes-members-too-early" => {
                Harm::Members
            }
            "no-own-vote" | "vote-not-noted" => Harm::Vote,
            "sends-other-term" => Harm::Term,
            "request-term-ignored" => Harm::Stale,
            "sends-other-commit" => Harm::Commit,
            "snapshot-stays" => Harm::Snapshot,
            "members-differ" | "members-of-lost-entry" => Harm::Members,
            "vote-refused" | "leader-stands" | "term-from-nowhere" => return None,
            _ if matches!(fault.blame, Blame::Missing(_)) => return None,
            _ => return Harm::to(fault.blame.variable()?),
        })
    }

    fn to(variable: Variable) -> Option<Harm> {
        match variable {
            Variable::Term => Some(Harm::Term),
            Variable::Vote => Some(Harm::Vote),
            Variable::Role => Some(Harm::Leadership),
            Variable::Log => Some(Harm::Log),
            Variable::SnapshotIndex | Variable::Snapshot => Some(Harm::Snapshot),
            Variable::Members => Some(Harm::Members),
            Variable::Match(_) | Variable::Commit => Some(Harm::Commit),
            Variable::Applied => Some(Harm::Applying),
            Variable::Next(_) | Variable::Timer => None,
        }
    }
}
