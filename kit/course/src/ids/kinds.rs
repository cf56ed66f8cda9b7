//! The kinds of causes that reports treat differently.

use super::{CauseGroup, CauseId};

impl CauseId {
    /// Whether this rule is checked on messages and facts, so that it can fail before any harm.
    pub fn is_rule_on_messages(self) -> bool {
        matches!(self.group(), CauseGroup::Messages | CauseGroup::ShardFacts)
    }

    /// Whether this check compares random timeouts. A correct solution may fail it in one seed of a
    /// thousand.
    pub fn is_statistical(self) -> bool {
        use CauseId::*;
        matches!(self, TimerNotResetByVote | TimerResetByRefusal | TimerResetByOldLeader)
    }

    /// Whether this is a property of a service above Raft.
    pub fn is_of_service(self) -> bool {
        use CauseGroup::*;
        matches!(self.group(), ShardFacts | Clerks | Submits | Shards | Versions)
    }

    /// Whether a call of the test has not returned in time.
    pub fn is_of_open_call(self) -> bool {
        use CauseId::*;
        [
            ClerkAnswered,
            DoneAfterHealing,
            SubmitReturns,
            ServesOwnShards,
            LockAcquired,
            ControllerReturns,
        ]
        .contains(&self)
    }

    /// Whether the claim states what should hold. The other claims state the fault.
    pub(crate) fn claims_a_property(self) -> bool {
        let faults = [
            CauseId::NeedlessElections,
            CauseId::TimersElapseTogether,
            CauseId::TimerNotResetByVote,
            CauseId::TimerResetByRefusal,
            CauseId::TimerResetByOldLeader,
            CauseId::LastMemberCommits,
            CauseId::MessageStorm,
        ];
        !self.claim().is_empty() && !faults.contains(&self)
    }
}
