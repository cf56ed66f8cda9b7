//! The election timers of the servers that start no election, as their views show them.

use super::history::History;
use super::waits::is_present;
use crate::solution::{Observed, Solution};
use crate::{Finding, Sentence, sentence};
use std::path::Path;
use std::time::Duration;
use trace::file::Trace;
use trace::states::{Record, State, Step, Variable};
use trace::{Event, EventKind};
use viewer::words;

/// A server that has stood for election this recently still has a working timer.
const RECENT: Duration = Duration::from_secs(2);

/// A view may show the time of the reset instead of the deadline. That is never after its step.
const ROUNDING: Duration = Duration::from_millis(1);

/// The state in which a server first had its present timer.
struct Setting<'t> {
    /// The step that has changed the timer, and the state before it. `None` if the server has begun
    /// with that timer.
    change: Option<(&'t Step, &'t State)>,
    after: &'t State,
    at: Duration,
}

/// Adds a row for each connected server that has not asked for votes lately.
pub(super) fn add(finding: &mut Finding, history: &History<'_>, trace: &Trace, sources: &Path) {
    // The last reset is unknown unless the recording has lasted until the failure.
    let Some(Record::End { is_early: false, .. }) = trace.states.last() else { return };
    let Some(Record::View { place: view }) = trace.states.first() else { return };
    let is_idle = |server: &usize| {
        let mut recent = history.exchanges.iter().filter(|it| it.sent.at + RECENT > history.now());
        is_present(&history.servers[*server])
            && !recent.any(|it| it.from == *server && it.asks_for_vote())
    };
    let candidates = finding.details.len();
    let mut solution = None;
    for server in history.group.clone().filter(is_idle) {
        let Some(Setting { change, after, at }) = last_setting(trace, server) else { continue };
        let server = history.name(server);
        let deadline = deadline(after, at, history.now());
        let Some((step, before)) = change else {
            let text = sentence!("timer-untouched", server, at, deadline);
            finding.add_detail(sentence!("label-timer"), text, None);
            continue;
        };
        // A server that has just given its vote is right to wait.
        let has_voted =
            after.vote.is_some() && (before.term, before.vote) != (after.term, after.vote);
        if has_voted && at + RECENT > history.now() {
            continue;
        }
        let solution = solution.get_or_insert_with(|| Solution::read(sources, view));
        let event = trace.events.iter().find(|event| Some(event.number) == step.handles);
        let line = solution.line_of(Observed::new(step, before, after, event), Variable::Timer);
        let handling = event.and_then(|event| request_in(event, trace));
        let guess = line.as_ref().map(|_| sentence!("timer-line-guessed"));
        let text = match after.timer {
            Some(_) => sentence!("timer-set", server, at, handling, deadline, guess),
            None => sentence!("timer-stopped", server, at, guess),
        };
        finding.add_detail(sentence!("label-timer"), text, line.map(|line| line.place));
    }
    // The first timer says more than all rows about votes.
    if finding.details.len() > candidates {
        finding.details[..=candidates].rotate_right(1);
    }
}

fn request_in(event: &Event, trace: &Trace) -> Option<Sentence> {
    let EventKind::Arrived { call, .. } = &event.what else { return None };
    let peer = words::sender(call, &trace.header);
    Some(sentence!("timer-set-by", request = words::request(call), peer))
}

fn deadline(state: &State, set_at: Duration, now: Duration) -> Option<Sentence> {
    let deadline = Duration::from_nanos(state.timer?.try_into().ok()?);
    if deadline <= set_at + ROUNDING {
        None
    } else if deadline < now {
        Some(sentence!("timer-passed", deadline))
    } else {
        Some(sentence!("timer-ahead", deadline))
    }
}

fn last_setting(trace: &Trace, server: usize) -> Option<Setting<'_>> {
    let mut state = None;
    let mut last = None;
    for record in &trace.states {
        match record {
            Record::First { server: own, state: first, after, .. } if own.server == server => {
                let start = trace.events.iter().find(|event| event.number == *after);
                let at = start.map_or(Duration::ZERO, |event| event.at);
                state = Some(first);
                last = first.timer.map(|_| Setting { change: None, after: first, at });
            }
            Record::Step(step) if step.server.server == server => {
                let Some((before, after)) = state.zip(step.state.as_ref()) else { continue };
                if before.timer != after.timer {
                    let at = Duration::try_from_secs_f64(step.at).unwrap_or_default();
                    last = Some(Setting { change: Some((step, before)), after, at });
                }
                state = Some(after);
            }
            _ => {}
        }
    }
    last
}

#[test]
fn an_idle_server_shows_its_last_reset_and_its_deadline() {
    use crate::{Kind, Language};
    let told = |timer_at_two_seconds: i64, is_early| {
        let steps = "S0 S1 S2 connected\nat 9000\nS1 -> S2 RequestVote t1 refused\n!! no leader";
        let mut trace = trace_text::trace(steps);
        let state = |timer| State { timer: Some(timer), ..State::default() };
        let step = |at| Step { at, state: Some(state(timer_at_two_seconds)), ..Step::default() };
        let place = String::new();
        trace.states = vec![
            Record::View { place: place.clone() },
            Record::First { server: Default::default(), after: 0, place, state: state(0) },
            Record::Step(step(2.0)),
            Record::Step(step(3.0)),
            Record::End { after: 0, is_early, disorders: Vec::new() },
        ];
        let mut finding = Finding::new(Kind::Stuck, "nobody-leads", sentence!("label-timer"));
        add(&mut finding, &History::of(&trace, &trace.events, 0..3), &trace, Path::new(""));
        String::from_iter(finding.details.iter().map(|row| row.text.text(Language::English)))
    };
    let set = "S0 last set its election timer at 2.000 s";
    assert_eq!(told(2_000_000_000, false), set);
    assert_eq!(told(2_300_000_000, false), format!("{set}. Its deadline, 2.300 s, has passed"));
    assert_eq!(told(30_000_000_000, false), format!("{set}. Its deadline is 30.000 s"));
    assert_eq!(told(2_300_000_000, true), "");
    assert!(told(0, false).starts_with("S0 has not set its election timer since it began"));
}
