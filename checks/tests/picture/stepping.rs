//! What a student does with the picture of a failure: stepping, reloading and searching.

use super::{done, drawn, of, played, shown, written};
use crate::browser::{Browser, HALF, LAPTOP, LARGE};
use crate::diagnosis::line;
use crate::lesson::spoil_read;
use crate::ring::all;
use crate::sample::{long, two_votes};
use crate::sharded::stuck;
use std::path::Path;
use viewer::diagnosis::{Diagnosis, Moment};

const CURSOR: &str = "page.view.chart.cursor";

fn is_in_window(browser: &mut Browser, selector: &str) -> bool {
    let test = "((box) => box.width > 0 && box.top >= 0 && box.bottom <= innerHeight
        && box.right <= innerWidth)(it.getBoundingClientRect())";
    all(browser, selector, test)[0] == "true"
}

/// Asserts that every step from the opening row moves, and that a reload stays at its row.
fn step_and_reload(name: &str, page: &Path) {
    for screen in [LAPTOP, HALF, LARGE] {
        let name = format!("{name}-{}", screen.width);
        let Some(mut browser) = Browser::start(&name) else { return };
        browser.open(page, screen);
        let (opening, rows) = (browser.number(CURSOR), browser.number("page.view.subject.count"));
        for (control, by) in
            [("#forward", 1.0), ("#back", -1.0), ("ArrowRight", 1.0), ("ArrowLeft", -1.0)]
        {
            browser.value(&format!("page.view.moveTo({opening})"));
            for _ in 0..5 {
                let before = browser.number(CURSOR);
                match control.starts_with('#') {
                    true => browser.click_on(control),
                    false => browser.press(control),
                }
                let is_at_end = !(0.0..rows).contains(&(before + by));
                let moved = (browser.number(CURSOR) - before) * by;
                assert_eq!(moved > 0.0, !is_at_end, "{name}: {control} at row {before}");
            }
        }
        let shown = format!("`${{{CURSOR}}} ${{page.byId('state').innerText}}`");
        let before = browser.text(&shown);
        browser.reload();
        assert_eq!(browser.text(&shown), before, "{name}");
        assert_ne!(browser.number(CURSOR), opening);
        browser.click_on("#more");
        for control in ["#play", "#search", "#help-button"] {
            assert!(is_in_window(&mut browser, control), "{name}: {control}");
        }
        browser.click_on("#more");
        browser.value(&format!("page.view.moveTo({opening})"));
        browser.frame();
        assert!(is_in_window(&mut browser, "table.state thead"), "{name}");
        done(&name, browser);
    }
}

#[test]
fn a_race() {
    step_and_reload("step-race", &drawn("step-race", "paused_start"));
}

#[test]
fn a_wrong_transition() {
    step_and_reload("step-wrong", &drawn("step-wrong", "early_trim"));
}

#[test]
fn a_double_apply() {
    let Some((mut trace, _)) = played("step-twice", "paper-retried-write") else { return };
    spoil_read(&mut trace, "aa");
    step_and_reload("step-twice", &written("step-twice", &of(trace)));
}

#[test]
fn a_stalled_shard() {
    step_and_reload("step-shard", &written("step-shard", &of(stuck())));
}

#[test]
fn one_step_back_from_a_wrong_transition_is_the_state_before_it() {
    let Some(mut browser) = Browser::start("before-wrong") else { return };
    browser.open(&drawn("before-wrong", "early_trim"), LAPTOP);
    assert_eq!(browser.text(&format!("page.view.subject.kind({CURSOR})")), "w");
    let (row, after) = (browser.number(CURSOR), browser.text("page.byId('state').innerText"));
    browser.click_on("#back");
    assert_eq!(browser.number(CURSOR), row - 1.0);
    assert_ne!(browser.text("page.byId('state').innerText"), after);
}

#[test]
fn the_line_of_a_change_in_a_race_leads_to_the_state_after_it() {
    let Some(mut browser) = Browser::start("after-change") else { return };
    browser.open(&drawn("after-change", "paused_start"), LAPTOP);
    browser.value(
        "[...document.querySelectorAll('.line')]
            .find((it) => it.textContent.includes('leader → follower')).click()",
    );
    let changed = all(&mut browser, ".state .changed", "it.textContent");
    assert!(changed.iter().any(|it| it.contains("follower")), "{changed:?}");
}

#[test]
fn the_address_holds_the_filters_and_back_undoes_a_jump() {
    let Some(mut browser) = shown("address", &of(two_votes(true)), LAPTOP) else { return };
    let opening = browser.number(CURSOR);
    browser.press("Home");
    browser.value("new Promise((done) => (addEventListener('popstate', done), history.back()))");
    assert_eq!(browser.number(CURSOR), opening);
    browser.click_on("#more");
    browser.click_on("[data-kinds=v]");
    browser.click_on("[data-lane='4']");
    let rows = browser.text("page.view.chart.shown.join('')");
    browser.reload();
    assert_eq!(browser.text("page.view.chart.shown.join('')"), rows);
    assert_eq!(all(&mut browser, "[data-kinds=v]", "it.ariaPressed"), ["false"]);

    // The page may have been drawn again since the link was copied.
    browser.value("location.hash = 'view=9&row=9999&past=x&lanes=x&from=x'");
    browser.reload();
    assert!(browser.number(CURSOR) < browser.number("page.view.subject.count"));
    assert_eq!(browser.problems, [] as [String; 0]);
}

#[test]
fn the_search_finds_what_the_page_shows_and_counts_it() {
    let mut picture = of(two_votes(true));
    let evidence = vec![line("sent again", Moment::Event(20))];
    picture.commentary.diagnosis = Some(Diagnosis { evidence, ..Diagnosis::default() });
    let Some(mut browser) = shown("found", &picture, LAPTOP) else { return };
    let time = browser.text("page.view.subject.clock(5)");
    for wanted in ["SENT again", &time, "S1 -> S0", "S1 → S0"] {
        browser.press("/");
        wanted.chars().for_each(|letter| browser.press(&letter.to_string()));
        let count = browser.number("page.view.chart.hits.length");
        browser.press("Enter");
        let found = browser.text("page.byId('found').textContent");
        assert!(found.ends_with(&format!(" of {count}")), "{wanted}: {found}");
        browser.press("Escape");
        assert_eq!(browser.text("page.byId('found').textContent"), "");
    }
}

#[test]
fn a_time_may_have_a_comma_or_a_unit() {
    let Some(mut browser) = shown("times", &of(two_votes(true)), LAPTOP) else { return };
    let mut rows_from = |time: &str| {
        browser.text(&format!(
            "page.byId('from').value = {time:?}, page.filterByTime(),
            `${{page.byId('from').validity.valid}} ${{page.view.chart.shown.join('')}}`"
        ))
    };
    let (all, later) = (rows_from(""), rows_from("0.4"));
    assert_ne!(all, later);
    for time in ["0,4", "0.4s", " 0.4 s"] {
        assert_eq!(rows_from(time), later, "{time}");
    }
    assert_eq!(rows_from("soon"), all.replace("true", "false"));
    assert_ne!(browser.text("document.activeElement.id"), "from");
    browser.value("page.byId('from').value = '0.4', page.filterByTime()");
    browser.press("Home");
    assert!(browser.number(&format!("page.view.subject.times[{CURSOR}]")) >= 0.4);
}

#[test]
fn a_hidden_kind_of_message_does_not_fly() {
    let Some(mut browser) = shown("no-votes", &of(two_votes(true)), LAPTOP) else { return };
    let flying = "[...page.view.subject.times.keys()].filter((row) =>
        (page.view.go(row), document.querySelector('[data-sent]'))).length";
    let with_votes = browser.number(flying);
    browser.click_on("#more");
    browser.click_on("[data-kinds=v]");
    assert!(browser.number(flying) < with_votes);
    browser.press(" ");
    assert_eq!(all(&mut browser, "[data-kinds=v]", "it.ariaPressed"), ["false"]);
}

#[test]
fn a_long_run_keeps_the_whole_call_that_its_diagnosis_quotes() {
    let trace = long(200_000);
    let call = trace.events[500].what.call().expect("a message").number;
    let own = trace.events.iter().filter(|it| it.what.call().is_some_and(|it| it.number == call));
    let numbers = Vec::from_iter(own.map(|event| event.number));
    let mut picture = of(trace);
    let evidence = vec![line("an early reply", Moment::Event(numbers[3]))];
    picture.commentary.diagnosis = Some(Diagnosis { evidence, ..Diagnosis::default() });
    let Some(mut browser) = shown("quoted", &picture, LAPTOP) else { return };
    assert!(browser.text("page.byId('notices').textContent").contains("all before"));
    let has_all = format!("{numbers:?}.every((it) => page.view.subject.numbers.includes(it))");
    assert_eq!(browser.value(&has_all), true);
}
