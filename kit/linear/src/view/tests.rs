use super::*;
use crate::format::{FailedCas, read};
use crate::limits::Limits;

fn viewed(text: &str) -> Value {
    let recording = read(text.as_bytes(), FailedCas::NotDone).unwrap();
    let checked = recording.history.check(&Limits::default());
    serde_json::from_str(&view(&recording, &checked)).expect("the view is JSON")
}

fn places(view: &Value) -> Vec<Option<u64>> {
    let operations = view["operations"].as_array().unwrap();
    operations.iter().map(|operation| operation["place"].as_u64()).collect()
}

#[test]
fn every_operation_has_its_place_and_the_state_after_it() {
    let view = viewed(
        r#"{"client":1,"call":1000000000,"return":1500000000,"op":"append","key":"k","value":"x"}
{"client":2,"call":1200000000,"return":1300000000,"op":"get","key":"k","value":"xy"}
{"client":3,"call":1250000000,"op":"append","key":"k","value":"y"}
{"client":4,"call":1260000000,"op":"get","key":"k"}
{"client":4,"call":1270000000,"return":1280000000,"op":"get","key":"other","value":""}"#,
    );
    assert_eq!((&view["verdict"], &view["unit"]), (&"linearizable".into(), &"s".into()));
    assert_eq!(places(&view), [Some(0), Some(2), Some(1), None, Some(0)]);
    let get = &view["operations"][1];
    assert_eq!((&get["says"], &get["state"]), (&"get k -> \"xy\"".into(), &"xy".into()));
    assert_eq!((&get["call"], &get["return"]), (&1.2.into(), &1.3.into()));
    assert!(view["operations"][2]["return"].is_null());
}

#[test]
fn the_operation_without_a_place_is_marked_and_explained() {
    let view = viewed(
        "0 :invoke :write 1\n0 :ok :write 1\n:nemesis :info :start nil\n0 :invoke :write 2\n\
         0 :fail :write 2\n1 :invoke :read nil\n1 :ok :read 2\n\
         2 :invoke :read nil\n2 :ok :read 1\n",
    );
    assert_eq!((&view["verdict"], &view["unit"]), (&"illegal".into(), &"line".into()));
    assert_eq!(places(&view), [Some(0), None, None]);
    let stuck: Vec<bool> =
        (0..3).map(|number| view["operations"][number]["stuck"] == true).collect();
    assert_eq!(stuck, [false, true, false]);
    let reason = "Client 1, line 6: read -> 2, where the state was 1 in the longest order found. \
                  write 2 (line 4) is recorded as failed, so it counts as not done";
    assert_eq!(view["reason"], reason);
    assert_eq!(view["events"][0]["says"], "nemesis: start nil");
    assert_eq!(view["events"][1]["says"], "recorded as failed: write 2");
}

#[test]
fn of_too_many_operations_those_near_the_failure_stay() {
    let mut history = kv::History::new();
    let mut record = |key, action, time: u64| {
        let (call, returned) = (Duration::from_millis(time), Some(Duration::from_millis(time + 1)));
        history.record(kv::Operation { client: 1, key, action, call, returned });
    };
    for time in 0..20_000 {
        record(if time % 2 == 0 { "good" } else { "bad" }, Action::Append("x"), 2 * time);
    }
    record("bad", Action::Get("y"), 50_000);
    let checked = history.check(&Limits::default());
    let text = history.view(&checked);
    assert!(text.len() < 1_500_000, "{}", text.len());
    let view: Value = serde_json::from_str(&text).unwrap();
    let operations = view["operations"].as_array().unwrap();
    assert_eq!(view["left_out"], 20_001 - operations.len());
    let of_bad = operations.iter().filter(|operation| operation["key"] == "bad").count();
    assert!(of_bad == operations.len().min(10_001), "{of_bad} of {}", operations.len());
    assert!(operations.iter().any(|operation| operation["stuck"] == true));
}
