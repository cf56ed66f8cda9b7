//! Compares the ring with the events and states of real runs, and uses its player.

use super::{done, of, played, shown};
use crate::browser::{Browser, LAPTOP};
use crate::diagnosis::line;
use crate::sample::two_votes;
use std::collections::BTreeMap;
use std::time::Duration;
use trace::file::Trace;
use trace::states::{Record, State};
use trace::{Event, EventKind, Role};
use viewer::diagnosis::{Diagnosis, Moment};
use viewer::{Commentary, Picture};

pub fn all(browser: &mut Browser, selector: &str, property: &str) -> Vec<String> {
    let script =
        format!("[...document.querySelectorAll({selector:?})].map((it) => `${{{property}}}`)");
    serde_json::from_value(browser.value(&script)).expect("a list of texts")
}

fn go_to_text(browser: &mut Browser, text: &str) {
    go_to_match(browser, text, 0);
}

/// A negative position counts from the last match.
fn go_to_match(browser: &mut Browser, text: &str, position: i32) {
    browser.value(&format!(
        "page.search.field.value = {text:?}, page.search.run(),
        page.view.go(page.view.chart.hits.at({position})),
        page.search.field.value = '', page.search.run()"
    ));
}

/// What the view of a server has shown last before an event.
fn state_at<'t>(trace: &'t Trace, number: usize, event: &Event) -> &'t State {
    let states = trace.states.iter().filter_map(|record| match record {
        Record::First { server, after, state, .. } => Some((server, *after, state)),
        Record::Step(step) => Some((&step.server, step.until, step.state.as_ref()?)),
        _ => None,
    });
    let mut earlier = states.filter(|(by, after, _)| by.server == number && *after < event.number);
    earlier.next_back().expect("the server has started").2
}

/// The events that have sent the messages which are on their way after an event, and will arrive.
fn in_flight(trace: &Trace, now: u64) -> Vec<String> {
    let mut sent = BTreeMap::new();
    let mut flying = Vec::new();
    for Event { number, what, .. } in &trace.events {
        match what {
            EventKind::Sent { call, .. } | EventKind::Answered { call, .. } => {
                sent.insert(call.number, *number);
            }
            EventKind::Arrived { call, .. } | EventKind::Delivered { call, .. } => {
                flying.extend(Some(sent[&call.number]).filter(|it| (*it..*number).contains(&now)));
            }
            _ => {}
        }
    }
    flying.sort_unstable();
    flying.iter().map(u64::to_string).collect()
}

fn compare_server(browser: &mut Browser, trace: &Trace, number: usize, now: &Event) {
    let mut is_up = true;
    let mut is_connected = true;
    let earlier = trace.events.iter().take_while(|event| event.number <= now.number);
    for event in earlier.filter(|event| event.what.server() == Some(number)) {
        match event.what {
            EventKind::Started { .. } => is_up = true,
            EventKind::Crashed { .. } => is_up = false,
            EventKind::Connected { .. } => is_connected = true,
            EventKind::Disconnected { .. } => is_connected = false,
            _ => {}
        }
    }
    let state = state_at(trace, number, now);
    let role = if is_up { format!("{:?}", state.role).to_lowercase() } else { "crashed".into() };
    let away = if is_up && !is_connected { "disconnected" } else { "" };
    let server = format!("[data-server='{number}']");
    let words = all(browser, &format!("{server} text:not(.name)"), "it.textContent");
    assert_eq!(words, [&format!("t{}", state.term), &role, away], "S{number} at {now:?}");
    let left = state.timer.unwrap_or(0) as f64 / 1e9 - now.at.as_secs_f64();
    let arcs = all(
        browser,
        &format!("{server} .timer"),
        "parseFloat(it.getAttribute('stroke-dasharray'))",
    );
    if !is_up || state.role == Role::Leader {
        assert_eq!(arcs.len(), 0, "S{number} at {now:?}");
    } else if left > 0.01 && now.what.server() != Some(number) {
        let share: f64 = arcs[0].parse().expect("a number");
        let is_reset_now = share > 0.999;
        assert!(is_reset_now || (0.299..0.601).contains(&(left / share)), "S{number} at {now:?}");
    }
}

#[test]
fn the_ring_agrees_with_the_events_whenever_a_request_is_sent() {
    for test in ["paper-figure-8", "persist_1_2c"] {
        let Some((trace, mut browser)) = played(test, test) else { return };
        browser.value("page.view.hiddenKinds.clear(), page.view.filter()");
        let last = browser.number("page.view.subject.times.at(-1)") - 0.01;
        let is_sent = |event: &&Event| {
            matches!(event.what, EventKind::Sent { .. }) && event.at.as_secs_f64() < last
        };
        assert!(trace.events.iter().filter(is_sent).count() > 20);
        for event in trace.events.iter().filter(is_sent) {
            let number = event.number;
            browser.value(&format!("page.view.go(page.view.subject.numbers.indexOf({number}))"));
            let flying =
                all(&mut browser, "[data-sent]", "page.view.subject.numbers[it.dataset.sent]");
            assert_eq!(flying, in_flight(&trace, number), "at {event:?}");
            (0..3).for_each(|server| compare_server(&mut browser, &trace, server, event));
        }
        done(test, browser);
    }
}

#[test]
fn a_scenario_opens_at_its_start_and_plays_with_its_captions() {
    let Some((_, mut browser)) = played("film", "paper-figure-8") else { return };
    assert_eq!(browser.text("document.title"), "paper-figure-8, seed 0");
    let top = all(&mut browser, "h1, .line", "it.textContent");
    assert!(top[0].contains("either the rule is still in your code, or"), "{top:?}");
    assert!(top[1].starts_with("Figure 8 and"), "{top:?}");
    assert!(all(&mut browser, "#event .text", "it.textContent")[0].starts_with("action 1: "));
    assert_eq!(browser.number("page.player.playing"), 0.0);
    assert_eq!(all(&mut browser, "[data-lane='2']", "it.textContent"), ["A (S0)"]);
    for key in ["]", "]", "]", "]", " "] {
        browser.press(key);
    }
    while browser.number("page.player.playing") != 0.0 {
        browser.frame();
    }
    assert_eq!(browser.text("page.byId('caption').textContent"), "after the last action: settle");
    browser.click_on("#more");
    browser.click_on("#rewind");
    browser.click_on("#forward");
    assert_eq!(all(&mut browser, "#event .text", "it.textContent"), ["action 2: elect A"]);
    go_to_text(&mut browser, "action 11:");
    assert!(browser.text("page.byId('caption').textContent").ends_with("must not commit it"));
    done("film", browser);
}

#[test]
fn a_film_stops_at_the_broken_rule_and_then_plays_on_to_the_harm() {
    let mut trace = two_votes(true);
    let broken = trace.events.last().expect("the run has failed").clone();
    let what = EventKind::Violated {
        text: "two leaders".into(),
        evidence: vec![],
        index: None,
        about: None,
        cause: None,
    };
    let at = broken.at + Duration::from_millis(100);
    trace.events.push(Event { number: broken.number + 1, at, thread: None, what });
    let diagnosis = Diagnosis {
        headline: "the verdict".into(),
        evidence: vec![line("the rule", Moment::Failure)],
        remarks: vec![line("two leaders", Moment::Harm)],
        ..Diagnosis::default()
    };
    let commentary = Commentary {
        diagnosis: Some(diagnosis),
        rule_broken_at: Some(broken.at),
        ..Commentary::default()
    };
    let Some(mut browser) = shown("harm", &Picture { commentary, ..of(trace) }, LAPTOP) else {
        return;
    };
    let event = "page.view.subject.numbers[page.view.chart.cursor]";
    assert_eq!(browser.number(event), (broken.number + 1) as f64);
    ["]", "]", "]", "]"].into_iter().for_each(|key| browser.press(key));
    for stop in [broken.number, broken.number + 1] {
        browser.press(" ");
        while browser.number("page.player.playing") != 0.0 {
            browser.frame();
        }
        assert_eq!(browser.number(event), stop as f64);
    }
    browser.click_on(".line");
    assert_eq!(browser.number(event), broken.number as f64);
    done("harm", browser);
}

#[test]
fn links_are_cut_from_their_step_until_they_are_healed() {
    for (test, during, after, count) in [
        ("paper-stale-read", "elect B", "fix all links", 4),
        ("one_partition_3a", "partition: ", "connect all", 12),
    ] {
        let Some((_, mut browser)) = played(test, test) else { return };
        assert_eq!(all(&mut browser, "[data-cut]", "it").len(), 0);
        go_to_match(&mut browser, after, -1);
        assert_eq!(all(&mut browser, "[data-cut]", "it").len(), 0);
        go_to_text(&mut browser, during);
        assert_eq!(all(&mut browser, "[data-cut]", "it").len(), count);
        done(test, browser);
    }
}

#[test]
fn without_a_view_or_the_first_events_the_ring_shows_only_what_is_known() {
    let mut trace = two_votes(true);
    trace.events.drain(..10);
    let Some(mut browser) = shown("unknown", &of(trace), LAPTOP) else { return };
    assert_eq!(all(&mut browser, ".timer", "it").len(), 0);
    browser.press("Home");
    assert_eq!(all(&mut browser, "[data-server='2'] .role", "it.textContent"), ["unknown"]);
    done("unknown", browser);
}
