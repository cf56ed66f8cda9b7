use super::*;
use crate::Language;
use crate::catalogue::Catalogue;
use crate::sentence::first_gap;
use course::{Cause, CauseId, FailedAt, Run, RunVerdict};
use std::cell::RefCell;
use std::collections::BTreeSet;
use trace::states::{Disorder, Relation, Sender};

/// The cases of the rules, which have every fault.
const CASES: [(&str, &str); 4] = [
    ("elections.txt", include_str!("../../../transitions/src/elections.txt")),
    ("logs.txt", include_str!("../../../transitions/src/logs.txt")),
    ("commits.txt", include_str!("../../../transitions/src/commits.txt")),
    ("restarts.txt", include_str!("../../../transitions/src/restarts.txt")),
];

pub(crate) fn gaps(mut template: &str) -> BTreeSet<&str> {
    let mut names = BTreeSet::new();
    while let Some((_, name, rest)) = first_gap(template) {
        names.insert(name);
        template = rest;
    }
    names
}

/// Returns the ids of the catalogue's sentences for faults.
pub(crate) fn fault_ids() -> impl Iterator<Item = &'static str> {
    let catalogue = include_str!("../../catalogue/wrong_step.toml");
    let (_, faults) = catalogue.split_once("# Faults").expect("a heading");
    faults.lines().filter_map(|line| Some(line.split_once(".en =")?.0))
}

fn empty_trace(header: &trace::file::Header) -> Trace {
    trace::file::Trace::new(header.clone(), Vec::new())
}

fn add_event(trace: &mut Trace, event: &Event) {
    trace.events.push(event.clone());
}

fn finding(steps: &str) -> Finding {
    let trace = trace_text::trace(steps);
    let judgement =
        transitions::judge(&trace.header, &trace.events, &trace_text::states(&trace.events));
    match judgement {
        Judgement::Departs { departures, .. } => {
            wrong_step(&departures[0], &trace, &Solution::default())
        }
        judgement => note_on_view(judgement, &trace).expect("a finding"),
    }
}

fn rows(finding: &Finding) -> Vec<String> {
    let text = |sentence: &Sentence| sentence.text(Language::English);
    let details =
        finding.details.iter().map(|row| format!("{} {}", text(&row.label), text(&row.text)));
    std::iter::once(text(&finding.seen)).chain(details).collect()
}

#[test]
fn each_fault_has_a_sentence_whose_gaps_it_fills() {
    let checked = RefCell::new(BTreeSet::new());
    let judged = |trace: &Trace, _: &str| {
        let states = trace_text::states(&trace.events);
        let judgement = transitions::judge(&trace.header, &trace.events, &states);
        if let Judgement::Departs { departures, .. } = &judgement {
            let departure = &departures[0];
            let id = departure.fault.id;
            let names: BTreeSet<&str> =
                departure.fault.values.iter().map(|(name, _)| *name).collect();
            let words = Catalogue::get().template(id).unwrap_or_else(|| panic!("no sentence {id}"));
            let [english, chinese] = Language::ALL.map(|language| gaps(words.text(language)));
            assert!(english == chinese && english.is_subset(&names), "{id}");
            checked.borrow_mut().insert(id);
        }
        judgement.name().to_owned()
    };
    trace_text::check(&CASES, empty_trace, add_event, judged);
    let ids: BTreeSet<&str> = fault_ids().collect();
    assert_eq!(ids, checked.into_inner());
}

#[test]
fn a_wrong_step_has_its_message_and_its_changes() {
    let steps = "-- S0 term=1 vote=0 candidate\nS0 -> S1 RequestVote t1 granted\n\
        -- S0 leader log=1,1,1,1 match1=0 next1=1\nS0 -> S1 AppendEntries t1 [1] matched\n\
        -- S0 match1=4 next1=2 commit=4";
    let expected = [
        "S0 at 0.018 s: matchIndex of S1 is 4, but S1 has confirmed only 1 to it in t1 (5.3)",
        "handling S1's reply to a request of t1: entry 1 accepted, t1",
        "changed matchIndex[S1]: 0 -> 4",
        "changed nextIndex[S1]: 1 -> 2",
        "changed commitIndex: 0 -> 4",
    ];
    assert_eq!(rows(&finding(steps)), expected);
}

#[test]
fn a_view_that_is_missing_or_doubted_is_only_a_note() {
    let missing = finding("S0 -> S1 RequestVote t1");
    assert_eq!((missing.id, missing.kind), ("view-missing", Kind::Note));
    let doubted = finding("-- S0 starts log=0\n-- S0 term=1 vote=0\nS0 -> S1 RequestVote t1");
    assert_eq!((doubted.id, doubted.kind), ("view-doubted", Kind::Note));
    assert!(rows(&doubted)[0].contains("src/view.rs:1 may be filled wrongly: `log_terms`"));
}

#[test]
fn a_panic_in_a_step_has_the_state_before_it_and_its_message() {
    let steps = "S0 -> S1 AppendEntries t1 [1] arrived\n-- S1 term=1 log=1\n\
        S0 -> S1 AppendEntries t1 after 5(t1) arrived\n-- S1";
    let mut trace = trace_text::trace(steps);
    trace.states = trace_text::states(&trace.events);
    assert_eq!(panic_in_step("S1/handler", &trace, "".as_ref()), None);
    let Record::Step(step) = trace.states[2].clone() else { panic!("no step") };
    trace.states[2] = Record::Unfinished(step);
    assert_eq!(panic_in_step("S2/handler", &trace, "".as_ref()), None);
    let expected = [
        "before the transition that panicked, S1 had: role follower, currentTerm 1, log [1:t1], \
         commitIndex 0, lastApplied 0",
        "handling AppendEntries t1, no entries after 5 (t1), commit 0, from S0",
    ];
    assert_eq!(
        rows(&panic_in_step("S1/handler", &trace, "".as_ref()).expect("a finding")),
        expected
    );
}

#[test]
fn a_panic_in_a_legal_step_shows_its_changes_without_blame() {
    let trace = trace_text::trace("-- S0 term=1 vote=0 candidate\n-- S0 term=2 panics");
    let findings = findings_with(trace, CauseId::Panic, None);
    assert_eq!(findings.iter().map(|it| it.kind).collect::<Vec<_>>(), [Kind::Clue]);
    assert_eq!(rows(&findings[0])[1..], ["changed currentTerm: 1 -> 2"]);
}

#[test]
fn an_assertion_after_a_step_is_tied_only_to_the_last_step_of_its_thread() {
    let is_blamed = |steps: &str, thread: &str| {
        let trace = trace_text::trace(steps);
        let findings = findings_in_thread(trace, CauseId::Panic, None, thread, None);
        findings.iter().any(|finding| finding.kind == Kind::Wrong)
    };
    let wrong = "-- S0 term=1 vote=0 candidate\n-- S0 leader";
    assert!(is_blamed(wrong, "thread"));
    assert!(!is_blamed(wrong, "another thread"));
    assert!(!is_blamed(&format!("{wrong}\n-- S0 panics"), "thread"));
    assert!(!is_blamed("-- S0 term=1 vote=0 candidate", "thread"));
}

#[test]
fn only_an_invariant_is_tied_to_a_wrong_value_that_its_server_still_has() {
    let is_blamed = |then: &str, thread: &str, place: &str| {
        let steps = format!("-- S0 term=1 vote=0 candidate\n-- S0 leader\n{then}\n-- S0 panics");
        let trace = trace_text::trace(&steps);
        let findings = findings_in_thread(trace, CauseId::Panic, None, thread, Some(place));
        findings.iter().any(|finding| finding.kind == Kind::Wrong)
    };
    let invariant = "raft/src/invariants.rs:9";
    assert!(is_blamed("-- wait", "S0/ticker", invariant));
    assert!(is_blamed("-- wait", "test", invariant));
    assert!(!is_blamed("-- wait", "S1/ticker", invariant));
    assert!(!is_blamed("-- wait", "S0/ticker", "raft/src/log.rs:9"));
    assert!(!is_blamed("-- S0 follower", "S0/ticker", invariant));
}

fn findings_with(trace: Trace, id: CauseId, disorder: Option<Disorder>) -> Vec<Finding> {
    findings_in_thread(trace, id, disorder, "S0/ticker", None)
}

/// Returns the findings of a run that fails after these events. A broken rule names the last one.
fn findings_in_thread(
    mut trace: Trace,
    id: CauseId,
    disorder: Option<Disorder>,
    thread: &str,
    place: Option<&str>,
) -> Vec<Finding> {
    let kind = match id {
        CauseId::Panic => CauseKind::Panic,
        CauseId::Deadlock => CauseKind::Hang,
        _ if harm::behind(id).is_some() => CauseKind::BrokenRule,
        _ => CauseKind::Check,
    };
    let last = trace.events.last().expect("an event").clone();
    let what = EventKind::Violated {
        text: String::new(),
        evidence: vec![last.number],
        index: None,
        about: None,
        cause: None,
    };
    trace.events.push(Event { number: last.number + 1, what, ..last });
    trace.states = trace_text::states(&trace.events);
    if let Some(Record::End { disorders, .. }) = trace.states.last_mut() {
        disorders.extend(disorder);
    }
    let failed_at = Some(FailedAt { thread: thread.into(), ..FailedAt::default() });
    let cause = Some(Cause { place: place.map(String::from), ..Cause::new(kind, id, "") });
    let run = Run { verdict: RunVerdict::Fail, cause, failed_at, ..Run::default() };
    find(&Evidence { run: &run, trace: Some(&trace), folder: None, sources: "".as_ref() })
}

fn findings_after(trace: Trace, id: CauseId) -> String {
    let findings = findings_with(trace, id, None);
    let texts: Vec<String> = findings.iter().map(|it| it.seen.text(Language::English)).collect();
    format!("{} [{}]", id.as_str(), texts.join(" | "))
}

#[test]
fn only_a_step_that_leads_to_the_failure_is_wrong() {
    trace_text::check(
        &[("tie.txt", include_str!("tie.txt")), ("restart.txt", include_str!("restart.txt"))],
        empty_trace,
        add_event,
        |trace, expected| {
            let id = expected.split(' ').next().and_then(CauseId::from_id).expect("an id");
            findings_after(trace.clone(), id)
        },
    );
}

#[test]
fn a_departure_at_the_same_moment_is_not_called_unrelated() {
    let steps = "-- S2 term=2 candidate\n-- S2 leader\nS2 -> S1 AppendEntries t2";
    let mut trace = trace_text::trace(steps);
    let apart = findings_after(trace.clone(), CauseId::ElectedByMajority);
    assert!(apart.contains("| may be unrelated: S2 at "), "{apart}");
    for event in &mut trace.events {
        event.at = std::time::Duration::from_millis(300);
    }
    let together = findings_after(trace, CauseId::ElectedByMajority);
    assert!(together.contains("| at the same moment, S2 at 0.300 s: "), "{together}");
}

/// Returns the rows for a service that gets index 2 first.
fn rows_of_gap(relation: Option<Relation>) -> Vec<String> {
    let steps = "a: S1 -> S0 AppendEntries t1 [1,1] commit 2 arrived\n\
        -- S0 term=1 log=1,1 commit=2\na answered matched\n-- S0 applied=2\nS0 applied 2";
    let trace = trace_text::trace(steps);
    let event = trace.events.last().expect("an event").number;
    let sender = Sender { thread: "S0/applier".into(), place: Some("a.rs:7".into()) };
    let other = relation.map(|relation| (relation, sender.clone()));
    let disorder = Disorder { event, index: 2, last: 0, sender, other };
    findings_with(trace, CauseId::AppliedOrder, Some(disorder)).iter().flat_map(rows).collect()
}

#[test]
fn a_race_of_two_senders_names_both_and_blames_no_step() {
    let rows = rows_of_gap(Some(Relation::TookEarlier));
    assert!(rows[0].ends_with("one has overtaken the other"), "{rows:?}");
    let senders = [
        "senders S0/applier sent index 2",
        "senders another S0/applier took index 1 earlier, and has not delivered it",
    ];
    assert_eq!(rows[1..], senders);
}

#[test]
fn a_single_sender_keeps_the_step_that_skips() {
    let rows = rows_of_gap(None);
    assert!(rows[0].ends_with("covers index 1, which the service has not received"), "{rows:?}");
    assert_eq!(rows[2..], ["changed lastApplied: 0 -> 2", "senders S0/applier sent index 2"]);
}
