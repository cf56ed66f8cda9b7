//! States a failure in two parts: what the test has observed, and what it has expected.

use crate::{CauseId, Run};
use serde::{Deserialize, Serialize};
use std::fmt;

/// What a failed check has said, without the claim of its id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Evidence {
    pub observed: String,
    /// The place in the paper or in the lab that demands something else.
    pub source: Option<String>,
    /// An earlier violation that did not fail the test, but may be the reason.
    pub earlier: Option<String>,
}

/// The message of a failure, in the parts that a diagnosis shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Statement {
    pub observed: String,
    /// `None` if no test expects such a thing, as with a panic.
    pub expected: Option<String>,
    /// What the rules have noticed before the failure, and suspect.
    pub earlier: Option<String>,
}

impl Statement {
    /// Returns `None` if the run has no message.
    pub fn of(run: &Run) -> Option<Statement> {
        let plain = |observed| Statement { observed, expected: None, earlier: None };
        if let Some(task) = run.open_task() {
            return Some(plain(task));
        }
        let message = run.what.as_deref()?;
        let cause = run.failure_cause();
        let expected = CauseId::from_id(&cause.id).and_then(|id| Some((id, expectation(id)?)));
        let Some((id, expected)) = expected else { return Some(plain(message.to_owned())) };
        let is_repeated = cause.value("repeated_append").is_some();
        let expected = if is_repeated { "each append takes effect exactly once" } else { expected };
        // The results store only the whole message.
        let whole = || {
            let observed = run.after_claim(id.claim()).unwrap_or(message).to_owned();
            Evidence { observed, ..Evidence::default() }
        };
        let Evidence { observed, source, earlier } =
            run.failed_at.as_ref().and_then(|it| it.evidence.clone()).unwrap_or_else(whole);
        let expected = match source {
            Some(source) => format!("{expected} ({source})"),
            None => expected.to_owned(),
        };
        Some(Statement { observed, expected: Some(expected), earlier })
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.observed)?;
        if let Some(earlier) = &self.earlier {
            write!(formatter, "; before that, {earlier}")?;
        }
        match &self.expected {
            Some(expected) if self.observed.ends_with(['.', '?']) => {
                write!(formatter, " Expected: {expected}")
            }
            Some(expected) => write!(formatter, ". Expected: {expected}"),
            None => Ok(()),
        }
    }
}

/// Returns what a check demands. Stored results contain the claims, so those stay as they are. This
/// table replaces each claim that states a fault, or that names a cause which no test can see.
fn expectation(id: CauseId) -> Option<&'static str> {
    use CauseId::*;
    Some(match id {
        NoLeader => "the connected servers elect one leader",
        LeaderWithoutMajority => "no leader is elected without a majority",
        TermsDiffer => "connected servers agree on the term",
        TermZero => "an election begins a term of at least 1",
        UnstableTerm | LeaderLost | NeedlessElections => "a leader stays while there is no fault",
        NoAgreement | NotApplied => "the connected servers apply the command in time",
        AppliedWithoutMajority => "nothing is applied without a majority",
        WrongIndex => "a leader puts a command at the next free index",
        WrongCommand => "a command is applied at the index that `start` has returned",
        CommandsMissing => "a leader that stays commits each of its commands",
        CommittedCommandLost => "a committed command stays in the log",
        IndexReused => "a committed entry keeps its index after a restart",
        TooManyRpcBytes => "the leader sends each command to each follower about once",
        TooManyElectionRpcs | TooManyAgreementRpcs | TooManyIdleRpcs | MessageStorm => {
            "the servers send about as many RPCs as their work needs"
        }
        TimersElapseTogether => "election timeouts differ at random",
        TimerNotResetByVote => "a granted vote postpones the voter's own election",
        TimerResetByRefusal => "a refused vote does not postpone an election",
        TimerResetByOldLeader => "a heartbeat of an earlier term does not postpone an election",
        OperationSpeed => "operations return within the limit",
        SnapshotSize => "a snapshot stays below the limit",
        UnwantedSnapshot => "no snapshot is taken if the Raft state has no limit",
        NoAgreementOnMembers | LastMemberCommits => "the members commit a change in time",
        MembersNotChanged => "a leader begins a change that is allowed",
        OutputRight => "at the end of the job, the output equals that of a sequential run",
        _ => Some(id.claim()).filter(|claim| !claim.is_empty())?,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Cause, CauseKind, RunVerdict};

    fn stated(id: CauseId, evidence: &str) -> Statement {
        Statement::of(&failed(id, evidence)).expect("a message")
    }

    fn failed(id: CauseId, evidence: &str) -> Run {
        let what = match id.claim() {
            "" => evidence.to_owned(),
            claim => format!("{claim}: {evidence}"),
        };
        let cause = Some(Cause::new(CauseKind::Check, id, id.claim()));
        Run { verdict: RunVerdict::Fail, what: Some(what), cause, ..Run::default() }
    }

    #[test]
    fn each_check_begins_with_its_observation_and_has_an_expectation() {
        let without_check = [crate::CauseGroup::KnownPanics, crate::CauseGroup::Runtime];
        for id in CauseId::ALL.iter().copied() {
            let Statement { observed, expected, .. } = stated(id, "S1 did this (limit 3)");
            assert_eq!(observed, "S1 did this (limit 3)", "{id:?}");
            assert!(
                expected.is_some() || without_check.contains(&id.group()),
                "say what {id:?} expects, in the function `expectation` of this file"
            );
            let states_fault = !id.claims_a_property() && expected.as_deref() == Some(id.claim());
            assert!(!states_fault, "{id:?}");
        }
    }

    #[test]
    fn the_section_of_the_paper_belongs_to_the_expectation() {
        let (source, earlier) = (Some("5.2".into()), Some("S1 crashed".into()));
        let evidence = Some(Evidence { observed: "S0 voted twice".into(), source, earlier });
        let failed_at = Some(crate::FailedAt { evidence, ..Default::default() });
        let run = Run { failed_at, ..failed(CauseId::OneVotePerTerm, "other words") };
        let expected = "S0 voted twice; before that, S1 crashed. Expected: one vote a term (5.2)";
        assert_eq!(Statement::of(&run).expect("a message").to_string(), expected);
    }

    #[test]
    fn slow_operations_are_not_blamed_on_heartbeats() {
        let statement = stated(CauseId::OperationSpeed, "an operation takes 41ms");
        assert!(!statement.to_string().contains("heartbeat"), "{statement}");
    }
}
