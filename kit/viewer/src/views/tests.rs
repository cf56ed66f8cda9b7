//! The real states in the log, in the report and in the picture.

use super::StepNotes;
use crate::{Entry, FailureFocus, Picture, RunEnding};
use std::rc::Rc;
use std::time::Duration;
use trace::file::Trace;
use trace::states::{Record, State, Step, Variable, ViewProblem};
use trace::{Incarnation, Role};

const S0: Incarnation = Incarnation { server: 0, number: 1 };

/// Returns a run in which S0 goes through these states after event 3, and no message shows them.
fn run(states: &[State], end: Option<Record>) -> Trace {
    let mut trace = trace_text::trace("-- wait\n-- wait more\n!! broken");
    let place = String::from("raft/src/lib.rs:7");
    trace.states.push(Record::First { server: S0, after: 3, place, state: State::default() });
    trace.states.extend(states.iter().map(|state| {
        let places = vec![String::from("raft/src/progress.rs:213")];
        let state = Some(state.clone());
        Record::Step(Step { server: S0, after: 3, until: 3, places, state, ..Step::default() })
    }));
    trace.states.extend(end);
    trace
}

fn end() -> Option<Record> {
    Some(Record::End { after: 6, is_early: false, disorders: Vec::new() })
}

fn candidate() -> State {
    State { term: 2, vote: Some(0), role: Role::Candidate, ..State::default() }
}

fn leader(matched: u64) -> State {
    let mut state = State { role: Role::Leader, ..candidate() };
    state.log.terms = [2; 4].into_iter().collect();
    state.matched = vec![(0, 4), (1, matched), (2, 0)];
    state
}

fn first_server(trace: &Trace) -> String {
    let ending = RunEnding::of(trace, FailureFocus::Check, Duration::from_secs(9));
    let server = crate::tests::described(&ending.servers[0]).replace(", disconnected", "");
    server.split(", applied").next().unwrap_or_default().to_owned()
}

#[test]
fn the_log_has_each_change_with_its_line_but_not_those_of_the_timer() {
    let states = [candidate(), State { timer: Some(5), ..candidate() }, leader(0), leader(4)];
    let mut entries = Entry::of_trace(&run(&states, end()), None);
    entries.retain(|entry| entry.topic == "change");
    let texts: Vec<&str> = entries.iter().map(|entry| entry.text.as_str()).collect();
    let expected = [
        "currentTerm: 0 -> 2, votedFor: none -> S0, role: follower -> candidate  progress.rs:213",
        "role: candidate -> leader, log: empty -> to 4 (t2), matchIndex[S1 S2]: 0  progress.rs:213",
        "matchIndex[S1]: 0 -> 4  progress.rs:213",
    ];
    assert_eq!(texts, expected);
}

#[test]
fn a_report_shows_the_real_state_only_if_it_was_recorded_to_the_end() {
    assert_eq!(first_server(&run(&[leader(4)], end())), "t2 leader, log to 4 (t2), commit 0");
    let problem = Record::Problem { place: String::new(), problem: ViewProblem::Blocked };
    for end in
        [None, Some(Record::End { after: 4, is_early: true, disorders: Vec::new() }), Some(problem)]
    {
        assert_eq!(first_server(&run(&[leader(4)], end)), "t0 follower, log to 0, commit 0");
    }
}

#[test]
fn a_variable_that_the_view_leaves_out_comes_from_the_events() {
    let mut trace = run(&[candidate()], end());
    trace.events = trace_text::trace("S0 applied 1\n!! broken").events;
    assert_eq!(first_server(&trace), "t2 candidate, log to 0, commit 1");
}

#[test]
fn the_picture_has_a_row_for_each_change_and_the_real_indexes() {
    let trace = Some(run(&[leader(0), leader(4)], end()));
    let html = Picture { trace, ..Picture::default() }.html();
    assert!(html.contains(r#""kinds":"uuurrttx""#));
    assert!(html.contains("matchIndex[S1]: 0 → 4  progress.rs:213"));
    assert!(html.contains(r#""matched":[[4,1,4]]"#));
}

#[test]
fn servers_and_indexes_that_cannot_exist_are_shown_as_they_are() {
    let mut state = State { vote: Some(usize::MAX), ..leader(u64::MAX) };
    state.next = vec![(99, 1)];
    state.log.snapshot_index = u64::MAX;
    let trace = Some(run(&[state], end()));
    assert!(Picture { trace, ..Picture::default() }.html().contains("nextIndex[99]: 1"));
}

#[test]
fn the_wrong_step_is_marked_even_if_it_only_resets_the_timer() {
    #[derive(Debug)]
    struct Notes;
    impl StepNotes for Notes {
        fn is_wrong(&self, step: &Step) -> bool {
            step.state.as_ref().is_some_and(|state| state.timer.is_some())
        }

        fn line_of(&self, _: &Step, _: [&State; 2], variable: Variable) -> Option<String> {
            (variable == Variable::Timer).then(|| String::from("raft/src/timer.rs:9"))
        }
    }
    let trace = run(&[candidate(), State { timer: Some(5), ..candidate() }], end());
    let mut entries = Entry::of_trace(&trace, Some(&Notes));
    entries.retain(|entry| entry.topic == "wrong-step");
    assert_eq!(entries[0].text, "WRONG TRANSITION: election timer: reset  timer.rs:9");
    let picture = Picture { trace: Some(trace), notes: Some(Rc::new(Notes)), ..Picture::default() };
    assert!(picture.html().contains(r#""kinds":"uuurwttx""#));
}

#[test]
fn a_server_keeps_the_state_in_which_it_crashed() {
    let mut trace = run(&[leader(4)], None);
    trace.events = trace_text::trace("S0 crashed\n-- wait\n!! broken").events;
    let state = Some(State { role: Role::Follower, ..leader(4) });
    trace.states.push(Record::Step(Step {
        server: S0,
        after: 4,
        until: 4,
        state,
        ..Step::default()
    }));
    trace.states.extend(end());
    let ending = RunEnding::of(&trace, FailureFocus::Check, Duration::from_secs(9));
    assert_eq!(ending.servers[0].role, Role::Leader);
}
