//! Follows docs/reading-a-failure.md step by step, and makes its screenshots: `GUIDE=1 cargo test
//! -p checks --test picture guide` writes them into `docs/pictures`. The failure is real. It is
//! `rejoin_2b` of a Raft with `staff/zoo/bugs/conflicts-kept.patch`, next to the same seed without
//! that bug.

use super::{done, drawn, of, pictures, shown};
use crate::browser::{Browser, LAPTOP, Screen};
use crate::diagnosis::assert_calm;
use crate::history::stale_read;
use crate::sharded::stuck;
use std::{env, fs};
use viewer::Picture;

const SCREEN: Screen = Screen { width: 1280, height: 660, is_dark: false, is_phone: false };

fn keep(browser: &mut Browser, name: &str, selector: &str) {
    let name = format!("{name}.webp");
    browser.screenshot(selector, &pictures().join(&name));
    if env::var_os("GUIDE").is_some() {
        let docs = course::root().join("docs/pictures");
        fs::copy(pictures().join(&name), docs.join(&name)).expect("cannot write to docs/");
    }
}

/// Returns the terms of a server's entries, as the table shows them.
fn log(browser: &mut Browser, server: usize) -> String {
    browser.text(&format!(
        "[...[...document.querySelectorAll('.state tbody tr:not(.books)')][{server}]
            .querySelectorAll('.cell')].map((it) => it.textContent).join('')"
    ))
}

#[test]
fn the_guide_says_what_there_is_to_see() {
    let folder = course::root().join("checks/tests/picture/rejoin_2b");
    let picture = Picture::read(&folder).expect("a readable kept failure");
    let Some(mut browser) = shown("guide", &picture, SCREEN) else { return };
    let title = browser.text("document.querySelector('h1').textContent");
    assert!(title.contains("at index 2 S1 applied 103, and S2 102"), "{title}");

    let line = "document.querySelector('#event .text').textContent";
    browser.press("ArrowUp");
    assert_eq!(browser.text(line), "S2 applies 2");
    browser.press("ArrowUp");
    assert_eq!(browser.text(line), "S2 → S0 entry 2 accepted, t3");
    assert_eq!(log(&mut browser, 2), "12", "the log that S2 claims to have");
    keep(&mut browser, "accepted", "#panel");
    browser.press("ArrowUp");
    assert!(browser.text(line).starts_with("S0 → S2 arrives: AppendEntries t3, entry 2 (t2)"));
    assert_eq!(log(&mut browser, 2), "111", "the log that S2 had before");
    keep(&mut browser, "arrived", "#panel");

    browser.click_on("#views button:nth-child(2)");
    keep(&mut browser, "beside", "body");
    assert_eq!(browser.problems, [] as [String; 0]);
}

/// The files are those of the first experiment in docs/locking-and-threads.md.
#[test]
fn a_race_for_the_guide() {
    let Some(mut browser) = Browser::start("guide-race") else { return };
    browser.open(&drawn("paused-start", "paused_start"), LAPTOP);
    let title = browser.text("document.querySelector('h1').textContent");
    assert_eq!(title, "race: request_vote ran between two lines of start");
    let lanes = "page.view.subject.causeRows.map((row) => page.view.subject.lane(row))
        .map((lane) => page.view.subject.laneName(lane)).join()";
    assert_eq!(browser.text(lanes), "A (S1),A (S1),A (S1)");
    let text = browser.text("document.body.innerText");
    assert!(text.contains("if !self.state().1 {") && !text.contains("reply_fact"), "{text}");
    assert_calm(&mut browser);
    // The warning is about the copy, whose code is not in this tree.
    browser.value("page.byId('warning').remove()");
    browser.frame();
    keep(&mut browser, "race", "body");
    done("guide-race", browser);
}

/// For docs/5a-members.md: a run of a Raft with `staff/zoo/bugs/changes-before-own-entry.patch`, in
/// which links fail as the page says.
#[test]
fn two_majorities_for_the_guide() {
    let folder = course::root().join("checks/tests/picture/bug_of_2015");
    let picture = Picture::read(&folder).expect("a readable kept failure");
    let Some(mut browser) = shown("guide-members", &picture, LAPTOP) else { return };
    keep(&mut browser, "two-majorities", "body");
}

#[test]
fn shards_for_the_guide() {
    let screen = Screen { width: 1280, height: 620, ..SCREEN };
    let Some(mut browser) = shown("guide-shards", &of(stuck()), screen) else { return };
    keep(&mut browser, "shards", "body");
}

#[test]
fn a_history_for_the_guide() {
    let picture = Picture { history: Some(stale_read()), ..Picture::default() };
    let Some(mut browser) = shown("guide-history", &picture, Screen { height: 470, ..SCREEN })
    else {
        return;
    };
    keep(&mut browser, "history", "body");
}
