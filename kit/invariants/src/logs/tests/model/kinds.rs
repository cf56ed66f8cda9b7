//! The ways in which servers differ.

/// A kind of server. Those from `CutsAlways` on have a planted bug, and the others are correct.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Kind {
    #[default]
    Plain,
    /// The commit index survives a crash.
    KeepsCommit,
    /// A snapshot is installed long after it was answered.
    InstallsLate,
    /// The tests do not see which commands are applied and which snapshots are taken.
    UnseenService,
    /// A refusal contains term 0.
    RefusesWithTermZero,
    /// A leader saves its own entries only when it sends something.
    SavesToSend,
    /// The members change, one at a time.
    ChangesMembers,
    /// A leader commits an entry from any term if every server has it.
    CommitsOnAll,
    /// A candidate that crashes has saved neither its term nor its vote, unless it has replied.
    SavesAfterAsking,
    /// Like `CommitsOnAll`, but every message names its sender's last entry and last committed
    /// entry. In a group of three, a follower commits without being told.
    TellsAll,
    /// Both `TellsAll` and `UnseenService`.
    TellsAllUnseen,
    /// Like `TellsAll`, but a follower takes one entry per request, and refuses it if it has more.
    TakesAPart,
    /// Like `TakesAPart`, but no refusal is a denial.
    DeniesNothing,
    /// Each AppendEntries truncates the log after the entries that it carries.
    CutsAlways,
    /// An entry stays in the log even if a request carries a different one for its index.
    KeepsConflicts,
    /// A crash loses the last entry.
    LosesLog,
    /// A server votes for a candidate without comparing the logs.
    VotesForAll,
    /// The previous entry is not checked.
    MatchesAll,
    /// A leader counts entries from older terms.
    CommitsOld,
    /// A leader commits every entry that it has.
    CommitsAlone,
    /// A follower adopts the leader's commit index unchecked, also if it refuses the request.
    CommitsAll,
    /// A server passes every snapshot to its service, even an old one.
    OldSnapshot,
    /// A leader replaces entries from older terms with its own.
    ChangesLog,
    /// A leader adds new commands with the previous term.
    OldTerms,
    /// A leader does not save its own entries.
    SavesNothing,
}

impl Kind {
    /// Whether this kind behaves like the other one.
    pub(crate) fn includes(self, other: Kind) -> bool {
        self == other
            || match self {
                Kind::TellsAll => other == Kind::CommitsOnAll,
                Kind::TellsAllUnseen => {
                    other == Kind::UnseenService || Kind::TellsAll.includes(other)
                }
                Kind::TakesAPart => Kind::TellsAll.includes(other),
                Kind::DeniesNothing => Kind::TakesAPart.includes(other),
                _ => false,
            }
    }
}
