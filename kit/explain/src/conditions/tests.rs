//! Each mistake is offered for a run in which it may be the cause, and not for one that refutes it.

use crate::{Evidence, explain, possibilities};
use course::{Cause, CauseId, CauseKind, Course, Run, RunVerdict};
use std::path::Path;

/// Returns the mistakes that the findings and the guide offer, if a check fails after these steps.
fn offered(id: CauseId, steps: &str) -> Vec<&'static str> {
    let trace = trace_text::trace(&format!("{steps}\n!! failed"));
    let cause = Some(Cause::new(CauseKind::Check, id, "failed"));
    let run = Run { verdict: RunVerdict::Fail, cause, ..Run::default() };
    let sources = Path::new("");
    let evidence = Evidence { run: &run, trace: Some(&trace), folder: None, sources };
    let findings = explain(&evidence);
    let rows = possibilities(&evidence, &findings, &Course::load(), "grow_and_shrink_5a");
    let named = findings.into_iter().flat_map(|finding| finding.mistakes);
    named.chain(rows.into_iter().flat_map(|row| row.mistakes)).collect()
}

#[test]
fn a_mistake_is_offered_only_if_the_run_has_what_it_needs() {
    let founded = "S0 asked S0 S1\nS0 changed 0(t0)";
    let removal = format!("{founded}\nS0 asked S0");
    for (id, mistake, steps) in [
        (CauseId::OneVotePerTerm, "vote-not-restored", "S0 restarted"),
        (CauseId::OneVotePerTerm, "vote-not-saved", "S0 restarted"),
        (CauseId::AckedEntriesKept, "snapshot-drops-tail", "S0 took snapshot 2"),
        (CauseId::NoAgreement, "snapshot-ignored", "S0 -> S1 InstallSnapshot t1 last 6(t1)"),
        (CauseId::ElectedByMajority, "old-vote-counted", "S0 said t2"),
        (CauseId::ElectedByMajority, "refusal-counted-as-vote", "S0 -> S1 RequestVote t1 refused"),
        (CauseId::NoLeader, "needs-too-many-votes", "S0 -> S1 RequestVote t1 granted"),
        (CauseId::CommitsMatched, "refused-request-commits", "S0 -> S1 AppendEntries t1 refused"),
        (CauseId::NoAgreement, "entries-not-sent", "S0 -> S1 AppendEntries t1 matched"),
        (CauseId::NoLeader, "votes-counted-on-reply", &removal),
        (CauseId::NoLeader, "leaver-does-not-stand", &removal),
        (CauseId::CommitsMajority, "non-members-counted", founded),
        (CauseId::MembersNotChanged, "joiner-not-sent-log", founded),
        (CauseId::MembersNotChanged, "joiner-left-behind", "S0 asked S0 S1\nS0 refused"),
    ] {
        let connected = "S0 S1 S2 connected";
        assert!(!offered(id, connected).contains(&mistake), "{mistake}");
        assert!(offered(id, &format!("{connected}\n{steps}")).contains(&mistake), "{mistake}");
    }
}

#[test]
fn a_timer_elapses_if_terms_rise() {
    let silent = "S0 S1 S2 connected\nat 5000";
    assert!(offered(CauseId::NoLeader, silent).contains(&"timer-never-elapses"));
    let offered = offered(CauseId::NoLeader, &format!("{silent}\nS0 said t21"));
    assert_eq!(offered[0], "no-vote-request");
    assert!(!offered.contains(&"timer-never-elapses"), "{offered:?}");
}

#[test]
fn a_single_server_needs_no_reply() {
    let steps = "1 servers\nS0 connected\nat 5000\nS0 said t21";
    assert_eq!(offered(CauseId::NoLeader, steps), ["votes-counted-on-reply"]);
}

#[test]
fn missing_events_and_missing_facts_refute_nothing() {
    let cut = "S0 S1 S2 connected\ncut\nS0 said t1";
    assert!(offered(CauseId::OneVotePerTerm, cut).contains(&"vote-not-restored"));
    let without_facts = "S0 S1 S2 connected\nS0 -> S1 Raft.RequestVote arrived";
    assert!(offered(CauseId::ElectedByMajority, without_facts).contains(&"old-vote-counted"));
}
