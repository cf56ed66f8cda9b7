//! The picture of a service: its clients, the values of its keys, its locks and its shards.

use super::{done, of, played, shown};
use crate::browser::{Browser, LAPTOP};
use crate::ring::all;
use crate::sample::told;
use crate::sharded::stuck;
use std::time::Duration;
use trace::file::Trace;
use trace::{About, Event, EventKind, LockStep};
use viewer::Picture;

/// Builds the events that the tests of a service record. All operations use one key.
struct Clients(Trace);

impl Clients {
    fn after(steps: &str) -> Clients {
        Clients(told("service", steps))
    }

    fn add(&mut self, mut what: EventKind, about: Option<About>) -> u64 {
        what.set_about(about);
        let number = self.0.events.len() as u64 + 1;
        let at = Duration::from_millis(10 * number);
        self.0.events.push(Event { number, at, thread: None, what });
        number
    }

    fn call(&mut self, client: usize, text: &str, about: Option<About>) -> u64 {
        self.add(EventKind::Called { client, operation: text.into(), about: None }, about)
    }

    fn answer(&mut self, client: usize, text: &str, about: Option<About>) -> u64 {
        self.add(EventKind::Returned { client, result: text.into(), about: None }, about)
    }

    fn put(&mut self, value: &str, version: u64, is_done: Option<bool>) -> u64 {
        let put = About::Put { key: "k2".into(), value: value.into(), version: Some(version) };
        self.call(1, "put", Some(put));
        self.answer(1, "", Some(About::Status { is_done }))
    }

    fn begin_append(&mut self, client: usize, value: &str) {
        self.call(client, "append", Some(About::Append { key: "k2".into(), value: value.into() }));
    }

    fn fail(&mut self, evidence: Vec<u64>) -> u64 {
        self.add(
            EventKind::Violated {
                text: "a check fails".into(),
                evidence,
                index: None,
                about: None,
                cause: None,
            },
            None,
        )
    }

    fn shown(self, name: &str) -> Option<Browser> {
        shown(name, &Picture { trace: Some(self.0), ..Picture::default() }, LAPTOP)
    }
}

/// Goes to an event, and returns the text of these parts of the service's tables.
fn text_at(browser: &mut Browser, event: u64, selector: &str) -> String {
    browser.text(&format!(
        "page.view.go(page.view.subject.rowOf({event})),
        [...document.querySelectorAll('#service {selector}')]
            .map((part) => part.innerText.replace(/\\s+/g, ' ').trim()).join('|')"
    ))
}

#[test]
fn a_key_follows_the_answers_and_a_stale_read_is_marked() {
    let mut clients = Clients::after("S0 connected");
    clients.put("a", 0, Some(true));
    let written = clients.put("b", 1, Some(true));
    let refused = clients.put("c", 7, Some(false));
    let doubted = clients.put("d", 2, None);
    let asked = clients.call(2, "get", Some(About::Get { key: "k2".into() }));
    let stale = clients.answer(2, "a", Some(About::Read { value: "a".into(), version: 1 }));
    let later = clients.put("e", 3, Some(true));
    clients.fail(vec![written, later, stale]);
    let Some(mut browser) = clients.shown("stale-read") else { return };
    let value = ".values td:last-child";
    for (event, selector, expected) in [
        (written - 1, value, r#""a", version 1"#),
        (refused, value, r#""b", version 2"#),
        (doubted, value, r#""b", version 2 or maybe "d", version 3"#),
        (asked, ".clients tr:last-child td", "2|get|waiting"),
        (asked, ".evidence", ""),
        (stale, value, r#""a", version 1 before: "b", version 2"#),
        (stale, ".evidence", "1 put done|2 get a ✕ does not fit"),
    ] {
        assert_eq!(text_at(&mut browser, event, selector), expected);
    }
    done("stale-read", browser);
}

#[test]
fn concurrent_appends_are_given_no_order() {
    let mut clients = Clients::after("S0 connected");
    clients.begin_append(1, "a");
    clients.answer(1, "", None);
    clients.begin_append(1, "b");
    let ordered = clients.answer(1, "", None);
    clients.begin_append(1, "c");
    clients.begin_append(2, "d");
    clients.answer(1, "", None);
    let unordered = clients.answer(2, "", None);
    let Some(mut browser) = clients.shown("appends") else { return };
    assert_eq!(text_at(&mut browser, ordered, ".values b"), r#""a" + "b""#);
    assert_eq!(text_at(&mut browser, unordered, ".values b"), r#"… + "d""#);
    done("appends", browser);
}

#[test]
fn a_wrong_read_names_the_right_value_only_if_no_write_overlaps_it() {
    for overlaps in [false, true] {
        let mut clients = Clients::after("S0 connected");
        clients.begin_append(1, "a");
        clients.answer(1, "", None);
        if overlaps {
            clients.begin_append(1, "b");
        }
        clients.call(2, "get", Some(About::Get { key: "k2".into() }));
        let read = clients.answer(2, r#""aa""#, None);
        clients.fail(vec![read]);
        let picture = Picture { trace: Some(clients.0), ..Picture::default() };
        assert_eq!(picture.wrong_read().is_none(), overlaps);
    }
}

#[test]
fn a_lock_with_two_holders_is_marked_instead_of_an_answer() {
    let mut clients = Clients::after("S0 connected");
    let taken = clients.put("held", 0, Some(true));
    for client in [1, 2] {
        let about = About::Lock { client, key: "k2".into(), step: LockStep::Holds };
        clients.add(
            EventKind::Step { text: "acquired".into(), label: None, about: None },
            Some(about),
        );
    }
    let end = clients.fail(vec![taken]);
    let Some(mut browser) = clients.shown("lock") else { return };
    assert_eq!(text_at(&mut browser, end, ".wrong b"), "client 1, client 2");
    done("lock", browser);
}

#[test]
fn without_reports_an_owner_is_only_proposed_until_a_query_returns_it() {
    let configuration = |number| Some(About::Configuration { number, owners: vec![number; 12] });
    let mut clients = Clients::after("groups C G1 G2");
    clients.call(0, "store", configuration(1));
    clients.answer(0, "", None);
    clients.put("a", 0, Some(true));
    clients.call(0, "change", configuration(2));
    let changed = clients.answer(0, "", None);
    clients.call(0, "query", None);
    let seen = clients.answer(0, "", configuration(2));
    let Some(mut browser) = clients.shown("owners") else { return };
    let shard_and_owner = ".values td:nth-child(n+3)";
    assert_eq!(text_at(&mut browser, changed, shard_and_owner), "0|G1 G2 proposed");
    assert_eq!(text_at(&mut browser, seen, shard_and_owner), "0|G2");
    done("owners", browser);
}

#[test]
fn no_label_of_a_film_is_cut_off() {
    let Some((_, mut browser)) = played("labels", "paper-stale-read") else { return };
    assert_eq!(browser.text(include_str!("cut_off.js")), "");
    assert!(browser.text("page.byId('service').innerText").contains("get \"0\""));
    done("labels", browser);
}

#[test]
fn groups_report_the_owners_and_leave_room_for_every_label() {
    let Some(mut browser) = shown("group-labels", &of(stuck()), LAPTOP) else { return };
    assert_eq!(browser.text("document.querySelector('.owners td:last-child').innerText"), "102");
    assert_eq!(browser.text(include_str!("cut_off.js")), "");
    done("group-labels", browser);
}

#[test]
fn the_log_shows_an_append_that_a_retry_has_added_again() {
    let Some((_, mut browser)) = played("commands", "paper-retried-write") else { return };
    browser.press("End");
    let commands = all(&mut browser, ".commands td:last-child", "it.innerText");
    let append = r#"append "0" "a""#;
    let first = commands.iter().position(|it| it == append).expect("the append is in the log");
    assert_eq!(commands[first + 1], format!("{append}\nsame operation as 2"));
    done("commands", browser);
}

#[test]
fn the_log_of_a_sharded_service_leaves_out_the_queries_of_its_clerks() {
    let Some((_, mut browser)) = played("queries", "lesson-shard-retried-write") else { return };
    let groups = "[...new Set(page.view.subject.service.commands.map((it) => it.group))].sort()";
    assert_eq!(browser.value(groups), serde_json::json!([1, 2]), "group 0 is the controller");
    done("queries", browser);
}
