//! Each fault, and the nearest legal behavior (`kit/trace-text/src/states.rs` explains the lines).

use super::*;

#[test]
fn the_cases_are_judged_as_they_say() {
    let files = [
        ("elections.txt", include_str!("elections.txt")),
        ("logs.txt", include_str!("logs.txt")),
        ("commits.txt", include_str!("commits.txt")),
        ("restarts.txt", include_str!("restarts.txt")),
        ("cut_short.txt", include_str!("cut_short.txt")),
    ];
    trace_text::check(
        &files,
        |header| (header.clone(), Vec::new()),
        |(_, events), event| {
            events.push(event.clone());
        },
        |(header, events), _| judge(header, events, &trace_text::states(events)).name().to_owned(),
    );
}

#[test]
fn nothing_is_judged_after_a_gap_in_the_events_or_the_end_of_the_records() {
    let mut trace =
        trace_text::trace("-- S0 term=1 vote=0 candidate\n-- wait\n-- wait\n-- S0 term=0");
    let records = trace_text::states(&trace.events);
    let judged =
        |events: &[Event], records: &[Record]| judge(&trace.header, events, records).name();
    assert_eq!(judged(&trace.events, &records), "term-goes-back");
    assert_eq!(judged(&trace.events, &records[..2]), "follows");
    trace.events.remove(trace.events.len() - 2);
    assert_eq!(judged(&trace.events, &records), "follows");
}

#[test]
fn a_step_is_judged_if_the_run_ends_in_the_next_one() {
    let trace = trace_text::trace("-- S0 term=1 vote=0 candidate\n-- S0 term=0");
    let mut records = trace_text::states(&trace.events);
    let Record::Step(last) = records[2].clone() else { panic!("no step") };
    records.insert(3, Record::Unfinished(Step { after: last.until, state: None, ..last }));
    assert_eq!(judge(&trace.header, &trace.events, &records).name(), "term-goes-back");
}

#[test]
fn the_largest_numbers_in_a_view_cause_no_panic() {
    let huge = u64::MAX;
    for variables in ["term", "vote", "commit", "applied", "snapshot", "next1", "match1", "members"]
    {
        for role in ["follower", "leader"] {
            let steps = format!(
                "1 servers\n-- S0 term=1 vote=0 {role} log=1\n-- S0 {variables}={huge}\n\
                 S0 applied 1\nS0 restarted\n-- S0 starts {variables}={huge}"
            );
            let trace = trace_text::trace(&steps);
            let judgement = judge(&trace.header, &trace.events, &trace_text::states(&trace.events));
            assert_ne!(judgement, Judgement::NoView);
        }
    }
}
