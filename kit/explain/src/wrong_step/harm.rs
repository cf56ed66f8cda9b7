//! Which faults can lead to which failures.

use course::CauseId;
use step_rules::{Blame, Fault};
use trace::states::Variable;

/// What a fault makes unsafe.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Harm {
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

/// Where and when the cause of a broken rule lies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Scope {
    /// On the accused server, in the very message that breaks the rule.
    Message,
    /// On the accused server: in its present term, since the promise that it breaks, or with a
    /// value that it still has.
    Term,
    /// On a server that the evidence names.
    Servers,
    /// On any server, in the term that the accused server leads. If it leads none, on itself.
    Election,
    /// On any server.
    Group,
}

/// What keeps a group from electing a leader. As in the next lists, the strongest comes first.
pub(super) const NO_LEADER: [&str; 11] = [
    "majority-does-not-lead",
    "stands-as-follower",
    "vote-refused",
    "later-term-keeps-vote",
    "request-term-ignored",
    "no-election",
    "asks-with-other-log",
    "sends-other-term",
    "reply-term-ignored",
    "stale-request-resets-timer",
    "refused-vote-resets-timer",
];

/// What unseats leaders.
pub(super) const UNREST: [&str; 3] =
    ["leader-stands", "leader-keeps-timer", "candidate-ignores-leader"];

/// What keeps an entry from being applied everywhere, although the group has a leader.
pub(super) const STALL: [&str; 15] = [
    "members-differ",
    "matching-entries-refused",
    "sends-other-entries",
    "sends-other-snapshot",
    "snapshot-not-installed",
    "snapshot-term",
    "match-too-high",
    "next-outside-log",
    "next-stays",
    "match-stays",
    "commit-stays",
    "commit-not-adopted",
    "applied-beyond-commit",
    "next-stays-behind",
    "reply-term-ignored",
];

impl Harm {
    /// Returns `None` for a fault that only delays a group. A slow server or a lost message does
    /// the same, and Raft is safe under those.
    pub(super) fn of(fault: &Fault) -> Option<Harm> {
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

/// Returns what can break a safety property, and where. The tests check the rules at each message,
/// so a cause that is further away would have broken another rule first.
pub(super) fn behind(cause: CauseId) -> Option<(&'static [Harm], Scope)> {
    use CauseId as Id;
    use Harm::*;
    Some(match cause {
        Id::OneVotePerTerm => (&[Vote, Term, Stale, Leadership], Scope::Term),
        Id::ElectedByMajority | Id::LeaderWithoutMajority => (&[Leadership, Members], Scope::Term),
        Id::ElectionSafety => (&[Leadership, Vote, Members], Scope::Election),
        Id::TermsInMessages => (&[Term, Stale], Scope::Term),
        Id::MonotonicTerms | Id::Persistence => (&[Term], Scope::Group),
        Id::StaleRequestsRefused => (&[Stale, Term], Scope::Term),
        Id::SavedBeforeReply => (&[Unsaved, Acknowledgement, Vote, Stale], Scope::Message),
        Id::VoteUpToDate => (&[Choice, Log, Acknowledgement, Snapshot, Term], Scope::Term),
        Id::AckedEntriesKept => (&[Log, Acknowledgement, Choice, Snapshot, Term], Scope::Term),
        Id::AckMatchesLog => (&[Acknowledgement, Log, Snapshot], Scope::Term),
        Id::LeaderLogGrows | Id::LeaderAppendOnly | Id::IndexReused | Id::WrongIndex => {
            (&[Log, Claim, Choice, Leadership, Snapshot], Scope::Term)
        }
        Id::LogMatching => (&[Log, Acknowledgement, Claim, Leadership, Snapshot], Scope::Servers),
        Id::CommitsOwnTerm | Id::CommitsMajority | Id::CommitsMatched => {
            (&[Commit, Applying, Members], Scope::Term)
        }
        Id::AppliedOrder => (&[Applying, Snapshot], Scope::Term),
        Id::SnapshotMovesForward => (&[Snapshot, Applying, Commit], Scope::Term),
        Id::SnapshotsIntact => (&[Snapshot, Claim], Scope::Group),
        Id::NothingVanishes => (&[Choice, Snapshot, Applying], Scope::Election),
        Id::StateMachineSafety | Id::WrongCommand | Id::CommittedCommandLost => {
            (&[Commit, Log, Acknowledgement, Claim], Scope::Group)
        }
        Id::AppliedWithoutMajority => (&[Commit, Applying], Scope::Group),
        Id::OneServerPerChange
        | Id::OneChangeAtATime
        | Id::CommitsBeforeChange
        | Id::OverwrittenChangeUndone
        | Id::SnapshotHasMembers => (&[Members], Scope::Group),
        _ => return None,
    })
}

/// Returns the faults that a check is made to find.
pub(super) fn checked_by(cause: CauseId) -> Option<&'static [&'static str]> {
    Some(match cause {
        CauseId::TimerNotResetByVote => &["vote-keeps-timer"],
        CauseId::TimerResetByRefusal => &["refused-vote-resets-timer"],
        CauseId::TimerResetByOldLeader => &["stale-request-resets-timer"],
        CauseId::LaterTermAdopted => &["reply-term-ignored"],
        CauseId::LeaderStays => &["leader-stands"],
        CauseId::NeedlessElections | CauseId::UnstableTerm | CauseId::LeaderLost => &UNREST,
        CauseId::TooManyRpcBytes => &["next-stays-behind", "match-stays"],
        CauseId::LogTooLong => &["snapshot-not-taken"],
        _ => return None,
    })
}
