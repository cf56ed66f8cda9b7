//! Truncated files, hostile strings, and a browser without scripts.

use super::{done, of, shown};
use crate::browser::LAPTOP;
use crate::sample::{told, two_votes};
use serde_json::json;
use viewer::Picture;

const HOSTILE: &str = "</script><script>document.title = 'mine'</script><!-- <b>bold</b> &amp;";

#[test]
fn a_note_may_hold_anything_and_shows_as_text() {
    let trace = told("many_elections_2a", &format!("S1 logged {HOSTILE}"));
    let Some(mut browser) = shown("hostile", &of(trace), LAPTOP) else { return };
    browser.press("End");
    let text = browser.text("document.querySelector('#event .text').textContent");
    assert_eq!(text, format!("S1 {HOSTILE}"));
    assert_eq!(browser.text("document.title"), "many_elections_2a, seed 7");
    done("hostile", browser);
}

#[test]
fn what_is_missing_is_said() {
    let mut trace = two_votes(true);
    trace.events.drain(..10);
    let Some(mut browser) = shown("last-events", &of(trace), LAPTOP) else { return };
    let notices = "document.querySelector('#notices').textContent";
    let said = browser.text(notices);
    assert!(said.starts_with("The first 10 events are missing"), "{said}");
    done("last-events", browser);

    let mut trace = two_votes(false);
    trace.cut_off = Some(String::from("line 30 is no event"));
    let Some(mut browser) = shown("cut-off", &of(trace), LAPTOP) else { return };
    let said = browser.text(notices);
    assert!(said.contains("is incomplete: it ends after 25 events"), "{said}");
    done("cut-off", browser);
}

#[test]
fn an_empty_run_says_so() {
    let mut trace = two_votes(false);
    trace.events.clear();
    let Some(mut browser) = shown("empty", &of(trace), LAPTOP) else { return };
    let title = browser.text("document.querySelector('h1').textContent");
    assert_eq!(title, "This file contains no events.");
    done("empty", browser);
}

#[test]
fn without_scripts_it_says_where_else_to_look() {
    let Some(mut browser) = shown("no-scripts", &Picture::default(), LAPTOP) else { return };
    browser.say("Emulation.setScriptExecutionDisabled", json!({"value": true}));
    let page = super::pictures().join("failure-without-scripts.html");
    std::fs::write(&page, of(two_votes(true)).html()).expect("cannot write to target/");
    browser.load(&page);
    let document = browser.say("DOM.getDocument", json!({"depth": 0}));
    let root = &document["root"]["nodeId"];
    let found = browser.say("DOM.querySelector", json!({"nodeId": root, "selector": "noscript p"}));
    assert_ne!(found["nodeId"], 0, "without scripts, the page must contain the sentence");
}

#[test]
fn it_can_be_printed() {
    let Some(mut browser) = shown("printed", &of(two_votes(true)), LAPTOP) else { return };
    let options = json!({"preferCSSPageSize": true, "printBackground": true});
    let printed = browser.say("Page.printToPDF", options);
    assert!(printed["data"].as_str().is_some_and(|data| data.len() > 10_000));
    done("printed", browser);
}
