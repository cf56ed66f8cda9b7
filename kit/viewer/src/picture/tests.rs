//! The data that the page receives.

use super::*;
use serde_json::json;

/// Returns the picture of two servers, which start before these steps.
fn picture(steps: &str) -> Picture {
    Picture { trace: Some(trace_text::trace(&format!("2 servers\n{steps}"))), ..Picture::default() }
}

fn data(picture: &Picture) -> Value {
    serde_json::to_value(picture.data(MAX_ROWS)).expect("valid JSON")
}

/// Returns the text of all rows.
fn told(data: &Value) -> Vec<String> {
    let run = &data["runs"][0];
    let place = |at: &Value| usize::try_from(at.as_u64().expect("a place")).expect("a place");
    let texts = run["texts"].as_array().expect("a column");
    texts.iter().map(|at| run["words"][place(at)].as_str().unwrap_or_default().to_owned()).collect()
}

#[test]
fn servers_that_are_shut_down_at_the_end_are_no_part_of_the_story() {
    let mut picture = picture("S1 crashed\nS1 started\nS0 S1 crashed\n!! broken");
    let last = "one vote a term: S0 voted twice\n  S0 in term 1";
    let violation = picture.trace.as_mut().and_then(|trace| trace.events.last_mut());
    violation.expect("a violation").what = EventKind::Violated {
        text: last.to_owned(),
        evidence: Vec::new(),
        index: None,
        about: None,
        cause: None,
    };
    let data = data(&picture);
    assert_eq!(told(&data), ["starts", "starts", "crashes", "restarts", last]);
    assert_eq!(data["failure"], last);
}

#[test]
fn a_page_holds_any_text() {
    let mut picture = picture("-- </script><!-- & \u{2028}.");
    picture.trace.as_mut().expect("the picture has a trace").header.test = String::from("<b>");
    let html = picture.html();
    assert!(html.contains("<title>&lt;b>, seed 0</title>"));
    assert!(html.contains(r#""seed":"0""#), "JavaScript would round a long number");
    assert!(html.contains("\\u003c/script>\\u003c!-- & \u{2028}"));
    // Every kept run has a page, so the scripts must stay small.
    assert!(html.len() < 115_000, "an almost empty page has {} bytes", html.len());
}

#[test]
fn a_wrong_operation_is_where_it_opens() {
    let opens = |evidence: &str| {
        let steps = format!("client 3 returned\nS1 restarted\n!! wrong {evidence}");
        data(&picture(&steps))["wrong_result"].clone()
    };
    assert_eq!(opens("[2,3]"), 2);
    assert_eq!(opens("[3,4]"), Value::Null);
}

#[test]
fn two_runs_part_at_their_first_difference() {
    let passing = picture("S1 restarted").trace;
    let picture = Picture { passing, ..picture("S0 crashed\n!! broken") };
    assert_eq!(data(&picture)["parts"], json!([2, 2]));
}

#[test]
fn of_too_many_events_those_near_the_end_are_kept_and_before_them_what_matters() {
    let picture = picture(&format!("{}!! broken", "S1 logged hm\n".repeat(10)));
    let data = serde_json::to_value(picture.data(6)).expect("valid JSON");
    assert_eq!(told(&data)[..3], ["starts", "starts", "hm"]);
    assert_eq!(told(&data).len(), 5);
    let notice = data["notices"][0].as_str().expect("the data has a notice");
    assert!(notice.starts_with("8 of 13 events are omitted"), "{notice}");
}

#[test]
fn a_line_of_the_log_follows_from_what_its_thread_did_last() {
    let mut picture = picture("S1 logged hm\nS1 logged hm");
    let events = &mut picture.trace.as_mut().expect("the picture has a trace").events;
    for (event, thread) in events.iter_mut().zip(["S1/ticker", "test", "S1/ticker", "S1/other"]) {
        event.thread = Some(thread.to_owned());
    }
    assert_eq!(data(&picture)["runs"][0]["causes"], json!([0, 0, 2, 0]));
}

#[test]
fn the_kind_of_a_step_decides_how_it_is_drawn_and_its_text_does_not() {
    let drawn = |[one, two, three]: [&str; 3]| {
        let mut picture = picture(&format!("-- {one}\n-- {two}\n-- {three}\nS1 crashed"));
        let trace = picture.trace.as_mut().expect("the picture has a trace");
        let kinds = ["partition", "check-held", "crash"]
            .map(|kind| trace::file::StepLabel { kind: kind.into(), server: Some("S1".into()) });
        for (event, kind) in trace.events[2..].iter_mut().zip(kinds) {
            let EventKind::Step { label, .. } = &mut event.what else { panic!("{event:?}") };
            *label = Some(kind);
        }
        let data = data(&picture);
        json!([data["runs"][0]["kinds"], data["runs"][0]["bars"]])
    };
    let expected = json!(["uutkf", [[2, 4, "partition"]]]);
    assert_eq!(drawn(["partition: S0 | S1", "no leader", "crash S1"]), expected);
    assert_eq!(drawn(["no leader", "fix this", "other words"]), expected);
}
