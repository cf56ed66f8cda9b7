//! Which faults can lead to which failures.

use course::CauseId;
pub(super) use transitions::Harm;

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
