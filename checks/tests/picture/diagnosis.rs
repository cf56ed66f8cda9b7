//! The diagnosis at the top of the page, and what the first view shows around it.

use super::{done, of, shown};
use crate::browser::{Browser, LAPTOP};
use crate::history::stale_read;
use crate::ring::all;
use crate::sample::two_votes;
use viewer::Picture;
use viewer::diagnosis::{Diagnosis, Line, Moment, Pause, PauseAction, Quote};

const MAX_CONTROLS: u64 = 10;

/// Asserts that a failure opens with few controls, and with only its headline and one mark.
#[track_caller]
pub fn assert_calm(browser: &mut Browser) {
    let counts = browser.value(include_str!("first_view.js"));
    assert!(counts["controls"].as_u64() <= Some(MAX_CONTROLS), "{counts}");
    assert_eq!(counts["statements"], 2);
}

pub fn line(text: &str, moment: Moment) -> Line {
    Line { text: text.into(), moment: Some(moment), ..Line::default() }
}

/// Returns a run in which a handler of S1 is paused while another one votes.
fn race() -> Picture {
    let trace = two_votes(true);
    let action = |event: usize, thread: &str, text: &str| PauseAction {
        thread: thread.into(),
        seconds: trace.events[event - 1].at.as_secs_f64(),
        text: text.into(),
    };
    let pause = Pause {
        before: action(16, "test", "1. released a lock"),
        during: Some(action(19, "S1/other", "meanwhile, took the lock")),
        after: action(23, "test", "2. took the lock"),
    };
    let quote = |code: &str, moment| Quote {
        place: "raft/src/election.rs:7".into(),
        code: vec![code.into()],
        label: "cause, in `vote`".into(),
        is_cause: true,
        moment,
    };
    let diagnosis = Diagnosis {
        headline: "race: a second thread ran between two lines of `vote`".into(),
        cause: Moment::AfterPause,
        quotes: vec![quote("check();", Moment::BeforePause), quote("act();", Moment::AfterPause)],
        evidence: vec![line("between 1 and 2", Moment::DuringPause)],
        remarks: vec![line("S1 voted twice", Moment::Harm)],
        pause: Some(pause),
    };
    let mut picture = of(trace);
    picture.commentary.diagnosis = Some(diagnosis);
    picture
}

fn at_cursor(browser: &mut Browser) -> String {
    browser.text("page.view.subject.label(page.view.chart.cursor)")
}

#[test]
fn a_race_is_in_the_lane_of_its_server_and_its_lines_lead_there() {
    let Some(mut browser) = shown("race", &race(), LAPTOP) else { return };
    assert_eq!(all(&mut browser, ".quote pre", "it.textContent"), ["check();", "act();"]);
    let font = all(&mut browser, ".quote pre", "getComputedStyle(it).fontFamily");
    assert!(font[0].ends_with("monospace"), "{font:?}");
    let marks = browser.text(
        "page.view.chart.worded.filter(({ row }) => page.view.subject.isCause(row))
            .map(({ row }) => page.view.subject.text(row)).join('|')",
    );
    assert_eq!(marks, "S1 1. released a lock|S1 meanwhile, took the lock|S1 2. took the lock");

    browser.click_on(".quote");
    assert_eq!(at_cursor(&mut browser), "1. released a lock");
    let vote = "document.querySelectorAll('.state tbody tr:not(.books)')[1].cells[2].textContent";
    let first_vote = browser.text(vote);
    browser.press("ArrowDown");
    assert_eq!(at_cursor(&mut browser), "2. took the lock");
    assert_eq!([first_vote, browser.text(vote)], ["S0", "S2"]);
    browser.click_on(".harm");
    assert_eq!(at_cursor(&mut browser), "the test fails");
    done("race", browser);
}

#[test]
fn a_failure_with_every_view_opens_calmly_and_a_line_moves_them_all() {
    let passing = Some(two_votes(false));
    let picture = Picture { passing, history: Some(stale_read()), ..race() };
    let Some(mut browser) = shown("calm", &picture, LAPTOP) else { return };
    assert_calm(&mut browser);
    browser.click_on(".quote");
    let time = "page.view.subject.times[page.view.chart.cursor]";
    let paused_at = browser.number(time);
    browser.click_on("#views button:nth-child(2)");
    assert_eq!(browser.number(time), paused_at);
    browser.click_on("#views button:nth-child(3)");
    let first_later = format!("page.view.subject.times.find((it) => it >= {paused_at})");
    assert_eq!(browser.number(time), browser.number(&first_later));
    done("calm", browser);
}

#[test]
fn the_lines_stay_text_and_lead_to_their_events() {
    let text = "</script><b>bold</b>";
    let mut picture = of(two_votes(true));
    let evidence = vec![line(text, Moment::Event(20))];
    picture.commentary.diagnosis = Some(Diagnosis { evidence, ..Diagnosis::default() });
    picture.commentary.warning = Some(text.into());
    let Some(mut browser) = shown("lines", &picture, LAPTOP) else { return };
    assert_eq!(all(&mut browser, ".line, #warning", "it.textContent"), [text, text]);
    browser.press("End");
    browser.click_on(".line");
    assert_eq!(browser.number("page.view.subject.numbers[page.view.chart.cursor]"), 20.0);
    done("lines", browser);
}
