//! The picture of a history of operations, without a trace: their order, and the operation that
//! does not fit into any order.

use super::{done, shown};
use crate::browser::LAPTOP;
use linear::versioned::{Action, Operation, Status, view};
use serde_json::{Value, json};
use std::time::Duration;
use viewer::Picture;

fn operation(client: u64, key: &str, times: [f64; 2], says: &str, place: Option<u64>) -> Value {
    json!({
        "client": client, "process": client.to_string(), "key": key, "call": times[0],
        "return": times[1], "says": says, "place": place, "state": place.map(|_| "x"),
    })
}

/// Returns a history with a stale read, which misses a write that returned before the read began.
pub fn stale_read() -> Value {
    let mut stale = operation(2, "7", [0.5, 0.6], "get 7 -> \"\"", None);
    stale["stuck"] = json!(true);
    let mut lost = operation(3, "7", [0.55, 0.0], "append 7 \"y\"", None);
    lost["return"] = Value::Null;
    json!({
        "raftlab_history": 1, "verdict": "illegal", "key": "7", "unit": "s",
        "reason": "Client 2 reads \"\", and \"x\" was put before.",
        "operations": [
            operation(0, "7", [0.1, 0.3], "put 7 \"x\"", Some(0)),
            operation(1, "7", [0.2, 0.4], "get 7 -> \"x\"", Some(1)),
            stale, lost,
            operation(1, "8", [0.7, 0.8], "get 8 -> \"\"", Some(0)),
        ],
        "events": [{"at": 0.45, "says": "nemesis: start partition"}],
        "left_out": 0,
    })
}

#[test]
fn the_first_operation_without_a_place_is_where_it_opens() {
    let picture = Picture { history: Some(stale_read()), ..Picture::default() };
    let Some(mut browser) = shown("history", &picture, LAPTOP) else { return };
    let title = browser.text("document.querySelector('h1').textContent");
    assert_eq!(title, "Client 2 reads \"\", and \"x\" was put before.");
    assert_eq!(
        browser.number("page.view.subject.operations.length"),
        4.0,
        "the operations on key 7"
    );
    let text = browser.text("document.querySelector('#event').textContent");
    assert!(text.contains("The first operation that does not fit into any order."), "{text}");
    let order = browser.text("page.view.subject.order.map((it) => it.operation.says).join('|')");
    assert_eq!(order, "put 7 \"x\"|get 7 -> \"x\"");
    let in_bars = browser.text(
        "(() => { const { chart } = page.view; const texts = [];
        chart.context.fillText = (text, x) => x < chart.textX && texts.push(text);
        chart.paint(); delete chart.context.fillText; chart.paint(); return texts.join('|'); })()",
    );
    assert!(in_bars.contains("put 7 \"x\"") && in_bars.contains("get 7 -> \"\""), "{in_bars}");
    done("history", browser);
}

#[test]
fn another_key_has_an_order_of_its_own() {
    let picture = Picture { history: Some(stale_read()), ..Picture::default() };
    let Some(mut browser) = shown("keys", &picture, LAPTOP) else { return };
    browser.value(
        "(() => { const it = document.querySelector('#kinds select');
        it.value = '8'; it.onchange(); })()",
    );
    browser.frame();
    assert_eq!(browser.number("page.view.subject.operations.length"), 1.0);
    done("keys", browser);
}

#[test]
fn a_versioned_history_stops_at_each_operation_of_its_proof() {
    let put = |client, value: &str| Operation {
        client,
        key: String::from("k"),
        action: Action::Put { value: value.to_owned(), version: 0, status: Status::Ok },
        call: Duration::from_millis(10 * client),
        returned: Some(Duration::from_millis(10 * client + 5)),
    };
    let history = serde_json::from_str(&view(&[put(1, "a"), put(2, "b")])).expect("a view is JSON");
    let picture = Picture { history: Some(history), ..Picture::default() };
    let Some(mut browser) = shown("versioned", &picture, LAPTOP) else { return };
    let title = browser.text("document.querySelector('h1').textContent");
    assert!(title.contains("two puts said Ok"), "{title}");
    assert_eq!(browser.number("page.view.subject.stops.length"), 2.0);
    let text = browser.text("document.querySelector('#event').textContent");
    assert!(text.contains("One of the operations that no order explains."), "{text}");
    done("versioned", browser);
}
