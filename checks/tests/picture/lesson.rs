//! The picture of an experiment: what it shows first, what it leaves out, and its harm.

use super::{done, played, shown};
use crate::browser::{Browser, LAPTOP, PHONE};
use crate::diagnosis::line;
use crate::ring::all;
use crate::sample::told;
use std::time::Duration;
use trace::file::Trace;
use trace::{About, EventKind};
use viewer::diagnosis::{Diagnosis, Moment};
use viewer::{Commentary, Picture};

const OPENING: &str = "S0 S1 S2 connected\n-- action 1: start 3 servers; A is S0, B is S1, C is S2";

fn experiment(trace: Trace) -> Picture {
    let diagnosis = Diagnosis {
        headline: "S2 broke a rule".into(),
        evidence: vec![line("the rule", Moment::Failure)],
        remarks: vec![line("S2 did harm", Moment::Harm)],
        ..Diagnosis::default()
    };
    let commentary = Commentary {
        diagnosis: Some(diagnosis),
        comments: vec!["The rule".into()],
        rule_broken_at: Some(Duration::from_millis(10)),
        is_lesson: true,
        ..Commentary::default()
    };
    Picture { trace: Some(trace), commentary, ..Picture::default() }
}

/// Returns a scenario of many screens, in which S0 leads term 1. It ends with this request from S2.
fn ending_with(request: &str, damaged: Option<u64>) -> Picture {
    let entries = "S0 -> S1 AppendEntries t1 [1,1] matched\n-- wait\n".repeat(60);
    let steps = format!("{OPENING}\n{entries}S2 -> S1 AppendEntries {request}\n!! a harm");
    let mut trace = told("lesson", &steps);
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Violated { index, .. } => *index = damaged,
            EventKind::Step { text, .. } if text.starts_with("action 1") => {
                let scene = About::Scene { number: Some(1), cast: vec![0, 1, 2] };
                event.what.set_about(Some(scene));
            }
            _ => {}
        }
    }
    experiment(trace)
}

fn replaced_entry() -> Picture {
    ending_with("t2 [1,2] matched", Some(2))
}

/// Waits until the rows have stopped moving.
fn is_cursor_in_view(browser: &mut Browser) -> bool {
    while browser.value("page.view.chart.rows.tops === page.view.chart.finalTops") == false {
        browser.frame();
    }
    let y = browser.number("page.view.chart.middle(page.view.chart.cursor)");
    (0.0..browser.number("page.view.chart.height")).contains(&y)
}

#[test]
fn opens_at_the_harm_with_the_damaged_entry_and_both_names() {
    let Some(mut browser) = shown("lesson", &replaced_entry(), LAPTOP) else { return };
    assert_eq!(all(&mut browser, ".harm", "it.textContent"), ["C (S2) did harm"]);
    assert_eq!(all(&mut browser, ".state tbody th", "it.textContent")[0], "A (S0)");
    assert_eq!(all(&mut browser, ".damaged", "it.textContent"), ["1", "2", "2"]);
    assert!(browser.number("page.byId('state').getBoundingClientRect().top") < 300.0);
    assert!(is_cursor_in_view(&mut browser));

    browser.click_on("#more");
    browser.click_on("#rewind");
    assert_eq!(all(&mut browser, ".damaged", "it").len(), 0);
    assert_eq!(browser.number("page.view.chart.rowHeight(0)"), 0.0);
    browser.click_on("[data-kinds=b]");
    assert!(browser.number("page.view.chart.rowHeight(0)") > 0.0);
    done("lesson", browser);
}

#[test]
fn two_leaders_of_a_term_are_marked_also_on_a_phone() {
    let picture = ending_with("t1 [1,1] matched", None);
    let Some(mut browser) = shown("two-leaders", &picture, PHONE) else { return };
    assert_eq!(all(&mut browser, ".damaged", "it.textContent"), ["t1 leader"; 2]);
    assert_eq!(browser.value("document.documentElement.scrollWidth <= innerWidth"), true);
    done("two-leaders", browser);
}

#[test]
fn the_timeline_follows_each_jump_although_its_rows_are_moving() {
    let mut own_scenario = replaced_entry();
    own_scenario.commentary.is_lesson = false;
    for picture in [replaced_entry(), own_scenario] {
        let Some(mut browser) = shown("jumps", &picture, LAPTOP) else { return };
        browser.allow_motion();
        browser.press("Home");
        for selector in [".harm", ".line"] {
            browser.click_on(selector);
            assert!(is_cursor_in_view(&mut browser), "{selector}");
            let label = browser.text("page.view.subject.label(page.view.chart.cursor)");
            assert_eq!(label == "the harm", selector == ".harm");
        }
        browser.press("x");
        assert!(is_cursor_in_view(&mut browser));
        done("jumps", browser);
    }
}

/// Makes client 2 read this value, and lets the run fail because of it.
pub fn spoil_read(trace: &mut Trace, value: &str) {
    let events = &mut trace.events;
    let is_read = |what: &EventKind| matches!(what, EventKind::Returned { client: 2, .. });
    let read = events.iter_mut().rfind(|event| is_read(&event.what)).expect("client 2 reads");
    read.what = EventKind::Returned { client: 2, result: format!("{value:?}"), about: None };
    let evidence = vec![read.number];
    let last = events.last_mut().expect("the run has events");
    last.what = EventKind::Violated {
        text: "no order".into(),
        evidence,
        index: None,
        about: None,
        cause: None,
    };
}

#[test]
fn a_wrong_read_is_described_with_short_values() {
    let Some((mut trace, _)) = played("letters", "paper-retried-write") else { return };
    spoil_read(&mut trace, "aa");
    let picture = experiment(trace);
    let harm = r#"Client 2's get of key "0" returned "aa" but the value was "a""#;
    assert_eq!(picture.wrong_read().as_deref(), Some(harm));
    let Some(mut browser) = shown("wrong-read", &picture, LAPTOP) else { return };
    let values = all(&mut browser, ".values :is(.wrong, .about)", "it.textContent");
    assert_eq!(values, [r#""aa""#, r#"before: "a""#]);
    done("wrong-read", browser);
}

#[test]
fn a_lesson_on_shards_shows_no_start_up_letters_long_ids_or_guesses() {
    let Some((_, mut browser)) = played("plain", "lesson-shard-old-owner") else { return };
    let confusing = r"[...page.view.chart.shown.keys()]
        .filter((row) => page.view.chart.rowHeight(row) > 10 || page.view.subject.kind(row) === 'r')
        .map((row) => page.view.subject.label(row))
        .filter((text) => /a client reaches|C is |\d{12}|\(guess\)/.test(text)).join()";
    assert_eq!(browser.text(confusing), "");
    done("plain", browser);
}
