//! A run's stream of events: the rules that check it, and the file that it is written to.

use super::{Directory, FIGURES, seeds_of, simulate, simulate_as};
use course::{Reached, Run, RunVerdict, Situation, TestRequest};
use harness::checks::broken;
use harness::{CauseId, Events, Figures};
use labrt::world;
use std::sync::Arc;
use trace::{Call, EventKind, Fact, Incarnation, Party, ShardFact, ShardRecorder};

const BROKEN: &str = "one vote a term: S2 voted for S0 in term 7 at 0.000 s and for S1 at 0.000 s \
                      (5.2; figure 2: votedFor)";

fn server(server: usize) -> Incarnation {
    Incarnation { server, number: 1 }
}

/// Records that S2 votes for this candidate in term 7.
fn vote(events: &Events, number: u64, candidate: usize) {
    let fact =
        Fact::RequestVote { term: 7, candidate: candidate as u64, last_index: 0, last_term: 0 };
    let call = Arc::new(Call {
        number,
        from: Some(Party::Server(server(candidate))),
        to: Some(2),
        rpc: "Raft.RequestVote".into(),
        fact: Some(fact),
    });
    let (arrival, by) = (10 + number, server(2));
    events.record(EventKind::Sent { call: call.clone(), contents: None });
    events.record(EventKind::Arrived { call: call.clone(), arrival, at_server: by });
    events.record(EventKind::Saved { server: by, state_bytes: 1, snapshot_bytes: 0 });
    let fact = Some(Fact::Vote { term: 7, granted: true });
    events.record(EventKind::Answered { call, arrival, by, fact, contents: None, denies: false });
}

fn begin() -> Events {
    let events = Events::begin(3, |violation| world::fail(violation.to_string()));
    (0..3).for_each(|number| _ = events.record(EventKind::Started { server: server(number) }));
    events
}

fn votes_twice() -> Figures {
    let events = begin();
    vote(&events, 1, 0);
    vote(&events, 2, 1);
    FIGURES
}

/// S2 breaks a rule while the servers are being ended, which does not count.
fn votes_twice_at_the_end() -> Figures {
    let events = begin();
    vote(&events, 1, 0);
    events.end().expect("the messages carry facts");
    vote(&events, 2, 1);
    FIGURES
}

fn tells_nothing() -> Figures {
    let events = begin();
    let (from, rpc) = (Some(Party::Server(server(0))), "Raft.RequestVote".into());
    let call = Arc::new(Call { number: 1, from, to: Some(2), rpc, fact: None });
    events.record(EventKind::Sent { call: call.clone(), contents: None });
    events.record(EventKind::Delivered { call, fact: None, contents: None });
    if let Err(problem) = events.end() {
        events.fail(problem, String::new());
    }
    // The problem is reported only once.
    assert!(events.end().is_ok());
    FIGURES
}

/// S2 votes, and restarts if the seed is even. After the end it restarts with any seed.
fn restarts_with_even_seeds() -> Figures {
    let events = begin();
    vote(&events, 1, 0);
    let restart = || {
        events.record(EventKind::Crashed { server: server(2) });
        events.record(EventKind::Started { server: Incarnation { server: 2, number: 2 } });
    };
    if world::seed().is_multiple_of(2) {
        restart();
    }
    events.end().expect("the messages carry facts");
    restart();
    FIGURES
}

fn reached(outcome: &Run) -> Option<Vec<Situation>> {
    let reached = outcome.simulated.as_ref().expect("the run was simulated").reached;
    reached.map(|reached: Reached| reached.iter().collect())
}

/// Asks for one seed, with its log and the files next to it in this directory.
fn logged(directory: &Directory) -> TestRequest {
    TestRequest { log_file: Some(directory.0.join("log.txt")), ..seeds_of("5..6") }
}

#[test]
fn a_broken_rule_fails_the_test_and_the_events_are_beside_the_log() {
    let directory = Directory::new();
    let left = simulate_as(&logged(&directory), &[], votes_twice);
    assert_eq!(left.ended[0].verdict, RunVerdict::Fail);
    assert_eq!(left.ended[0].what.as_deref(), Some(BROKEN));

    let trace = trace::file::read(&directory.0.join("events.jsonl")).unwrap();
    assert_eq!(trace.header.seed, 5);
    assert_eq!(trace.cut_off, None);
    assert_eq!(trace.events.len(), 3 + 2 * 4, "{:?}", trace.events);
    let options = invariants::Options { servers: 3, persistence: trace.header.persistence };
    let mut rules = invariants::Rules::new(options);
    let broken = trace.events.iter().find_map(|event| rules.see(event));
    assert_eq!(broken.unwrap().to_string(), BROKEN, "the file is judged as the run was");
}

/// With an even seed, fails a check that proves nothing. With an odd seed, breaks a rule.
fn fails_in_two_ways() -> Figures {
    let events = begin();
    match world::seed().is_multiple_of(2) {
        true => events.fail(harness::failure!(NoLeader, "nobody stood"), String::new()),
        false => {
            let what = "S0 and S1 both lead term 3";
            events.fail(broken(CauseId::ElectionSafety, None, what), String::new());
        }
    }
    FIGURES
}

#[test]
fn a_failure_says_whether_it_names_a_broken_rule() {
    let left = simulate("5..8", fails_in_two_ways);
    let broken =
        |outcome: &Run| outcome.cause.as_ref().map(|it| it.kind == harness::CauseKind::BrokenRule);
    let broken: Vec<_> = left.ended.iter().map(broken).collect();
    assert_eq!(broken, [Some(true), Some(false), Some(true)], "{}", left.output);
}

#[test]
fn what_is_done_after_the_end_is_not_judged() {
    let directory = Directory::new();
    let left = simulate_as(&logged(&directory), &[], votes_twice_at_the_end);
    assert_eq!(left.ended[0].verdict, RunVerdict::Pass, "{}", left.output);
}

#[test]
fn a_message_without_a_fact_is_an_open_task_unless_facts_are_optional() {
    let directory = Directory::new();
    let left = simulate_as(&logged(&directory), &[("RULES", "optional")], tells_nothing);
    assert_eq!(left.ended[0].verdict, RunVerdict::Pass, "{}", left.output);
    let note = "rules not checked: no fact for Raft.RequestVote";
    assert!(left.ended[0].notes.iter().any(|it| it.starts_with(note)), "{:?}", left.ended[0]);
    assert_eq!(left.ended[0].notes.len(), 1);
    assert_eq!(reached(&left.ended[0]), None, "it is not known what was reached");

    for settings in [&[][..], &[("RULES", "required")]] {
        let left = simulate_as(&logged(&directory), settings, tells_nothing);
        assert_eq!(left.ended[0].verdict, RunVerdict::Fail);
        let task = left.ended[0].open_task().unwrap_or_default();
        assert!(task.starts_with("no fact for Raft.RequestVote (docs/"), "{task}");
        assert_eq!(left.ended[0].missing_facts().count(), 1);
    }
}

fn reports_to_a_default_recorder() -> Figures {
    let events = begin();
    for shard in 0..3 {
        ShardRecorder::default().record(ShardFact::Deleted { shard, configuration: 1 });
    }
    events.end().expect("no message lacks a fact");
    FIGURES
}

#[test]
fn each_run_notes_the_line_of_its_first_lost_report() {
    let left = simulate("5..7", reports_to_a_default_recorder);
    assert_eq!(left.ended.len(), 2, "{}", left.output);
    for run in &left.ended {
        assert_eq!(run.verdict, RunVerdict::Pass, "{}", left.output);
        let [note] = &run.notes[..] else { panic!("{:?}", run.notes) };
        assert!(note.contains(&format!("the recorder at {}:", file!())), "{note}");
    }
}

#[test]
fn each_seed_leaves_what_it_reached_until_its_servers_are_ended() {
    let left = simulate("5..8", restarts_with_even_seeds);
    let reached: Vec<_> = left.ended.iter().map(reached).collect();
    let voter_restarted = Some(vec![Situation::VotersRestarted]);
    assert_eq!(reached, [Some(vec![]), voter_restarted, Some(vec![])], "{}", left.output);
}

const REPORTING_LINE: u32 = line!() + 3;

fn adopt(recorder: &ShardRecorder, owner: u64) {
    recorder.record(ShardFact::Configured { configuration: 1, owners: vec![owner] });
}

/// Two servers report different contents for one configuration, under an applier's lock.
fn adopts_different_configurations() -> Figures {
    // A pointer has no caller, so the place of the failure is in the kit, as in a graded test.
    let fail: fn(String) = world::fail;
    let broken = move |violation: harness::BrokenInvariant| fail(violation.to_string());
    let group = |name: &str| trace::file::Group { name: name.to_owned(), servers: 1 };
    let events = Events::begin_groups(2, vec![group("100"), group("101")], broken);
    let applier = labrt::sync::Mutex::new(());
    let _applying = applier.lock();
    for number in 0..2 {
        events.record(EventKind::Started { server: server(number) });
        adopt(&ShardRecorder::new(events.stream(), server(number)), 100 + number as u64);
    }
    FIGURES
}

#[test]
fn a_broken_rule_on_shards_names_the_line_that_reported_the_fact() {
    let left = simulate("5..6", adopts_different_configurations);
    let failed_at = left.ended[0].failed_at.as_ref().expect(&left.output);
    assert_eq!(failed_at.your_line, Some(format!("{}:{REPORTING_LINE}", file!())));
}

/// Ends its servers as a cluster does, even while a panic unwinds.
struct Cluster(Events);

impl Drop for Cluster {
    fn drop(&mut self) {
        let _ = self.0.end();
        self.0.record(EventKind::Crashed { server: server(0) });
    }
}

fn panics() -> Figures {
    let _cluster = Cluster(begin());
    panic!("index 7 is not in the log");
}

#[test]
fn a_panic_is_recorded_before_the_servers_are_ended() {
    let directory = Directory::new();
    simulate_as(&logged(&directory), &[], panics);
    let trace = trace::file::read(&directory.0.join(trace::file::NAME)).unwrap();
    let [.., failure, crash] = trace.events.as_slice() else { panic!("{:?}", trace.events) };
    let EventKind::Violated { text, .. } = &failure.what else { panic!("{failure:?}") };
    assert!(text.starts_with("panicked at ") && text.ends_with(": index 7 is not in the log"));
    assert!(matches!(crash.what, EventKind::Crashed { .. }));
}

#[test]
fn the_cause_of_a_failure_does_not_depend_on_its_words() {
    let cause = |text: &'static str| {
        let scenario = move || {
            let failure = harness::failure!(NoAgreement, "{text}").at_index(4);
            Events::begin(1, |_| {}).fail(failure, String::new());
        };
        harness::simulated_cause(1, scenario).expect("the scenario fails")
    };
    let expected = cause("no agreement on 7");
    assert_eq!((&*expected.id, expected.value("index")), ("no-agreement", Some("4")));
    for text in ["panicked at a.rs:1: not yet implemented: 2A: x", "one vote a term: no", ""] {
        let cause = cause(text);
        assert_eq!((cause.kind, cause.key()), (expected.kind, expected.key()));
    }
}
