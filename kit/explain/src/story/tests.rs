use super::*;
use crate::Language;
use course::{Cause, CauseId, Run, RunVerdict};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use trace::file::Trace;
use trace::{About, EventKind, LockStep};

mod chain;
mod journal;
mod rules;
mod stalls;

/// The key "k2" is in shard 0.
const SHARDED: &str = r#"groups C:1 G1:3 G2:3
    client 0 called | query
    client 0 returned | configuration 1 [1, 1]
    client 1 called | put "k2" "v" at version 0
    client 1 -> G1.0 KV.Use silent | Put | NotLeader
    client 1 -> G1.1 KV.Use silent | Put | Ok
    client 1 returned | Ok"#;

/// Returns the values that the tests of the course record with such a text.
fn about(text: &str) -> Option<About> {
    let words: Vec<&str> =
        text.split(' ').map(|it| it.trim_matches(['"', '[', ']', ','])).collect();
    let lock = |step| About::Lock { client: 1, key: "A".into(), step };
    Some(match words[..] {
        ["get", key] => About::Get { key: key.into() },
        ["append", key, value] => About::Append { key: key.into(), value: value.into() },
        ["put", key, value, .., version] => {
            About::Put { key: key.into(), value: value.into(), version: version.parse().ok() }
        }
        [value, "with", _, version] => {
            About::Read { value: value.into(), version: version.parse().ok()? }
        }
        ["Ok" | "Maybe"] => About::Status { is_done: (text == "Ok").then_some(true) },
        ["configuration", number, owner, _] => {
            About::Configuration { number: number.parse().ok()?, owners: vec![owner.parse().ok()?] }
        }
        [_, _, "asks", _] => lock(LockStep::Asks),
        [_, _, "holds", _] => lock(LockStep::Holds),
        [_, _, "releases", _] => lock(LockStep::Releases),
        _ => return None,
    })
}

/// Reads steps in which the texts of operations, requests and replies follow bars.
fn annotated(steps: &str) -> Trace {
    let plain: Vec<&str> = steps.lines().filter_map(|line| line.split(" |").next()).collect();
    let mut texts = steps.lines().flat_map(|line| line.split(" |").skip(1));
    let mut next = || texts.next().expect("a text").trim().to_owned();
    let mut trace = trace_text::trace(&plain.join("\n"));
    for event in &mut trace.events {
        match &mut event.what {
            EventKind::Called { operation: text, about: values, .. }
            | EventKind::Returned { result: text, about: values, .. } => {
                *text = next();
                *values = about(text).map(Box::new);
            }
            EventKind::Sent { call, .. } if call.fact.is_none() => {
                _ = trace.requests.insert(call.number, next())
            }
            EventKind::Answered { fact: None, contents, .. } => *contents = Some(next()),
            EventKind::Saved { snapshot_bytes, .. } => *snapshot_bytes = 1,
            EventKind::Step { text, about: values, .. } => *values = about(text).map(Box::new),
            _ => {}
        }
    }
    trace
}

/// Returns the heading and the rows of a story, for a failure after five seconds.
fn told(steps: &str, id: CauseId, message: &str) -> Vec<String> {
    let trace = annotated(&format!("{steps}\nat 5000\n!! {message}"));
    let mut cause = Cause::new(CauseKind::Check, id, "");
    let values = message.split(", ").filter_map(|value| value.split_once('='));
    cause.values.extend(values.map(|(name, value)| (name.into(), value.into())));
    texts(&trace, cause)
}

fn texts(trace: &Trace, cause: Cause) -> Vec<String> {
    let Finding { seen, details, .. } = finding(trace, cause);
    let rows = [seen].into_iter().chain(details.into_iter().map(|row| row.text));
    rows.map(|row| row.text(Language::English)).collect()
}

/// Returns the story of a run in which a handler of S0 waits at the end.
fn finding(trace: &Trace, cause: Cause) -> Finding {
    let name = String::from("S0/KV.Wait (x2)");
    let seconds = trace.events.last().map_or(0.0, |last| last.at.as_secs_f64());
    let mut failed_at = course::FailedAt { seconds, ..course::FailedAt::default() };
    failed_at.waiting.rows.push(ThreadRow {
        name,
        place: Some("a.rs:7".into()),
        ..ThreadRow::default()
    });
    let failed_at = Some(failed_at);
    let run = Run { failed_at, verdict: RunVerdict::Fail, cause: Some(cause), ..Run::default() };
    let evidence = Evidence { run: &run, trace: Some(trace), folder: None, sources: "".as_ref() };
    find(&evidence).pop().expect("a story")
}

/// Checks that rows end with these texts, in this order.
#[track_caller]
fn assert_shows(rows: &[String], expected: &[&str]) {
    let mut rest = rows.iter();
    for text in expected {
        assert!(rest.any(|row| row.ends_with(text)), "no row ends with `{text}`: {rows:#?}");
    }
}

/// Repeats steps 40 times, until the failure.
fn looped(steps: &str) -> String {
    (10..50).map(|round| format!("at {round}00\n{steps}\n")).collect()
}

#[test]
fn a_key_that_is_not_served_has_the_moves_and_restarts_of_its_shard() {
    let retries = looped("client 1 -> G2.0 KV.Use silent | Get | WrongGroup");
    let steps = format!(
        r#"{SHARDED}
        -- configuration 2 [2, 2]
        client 2 -> G1.1 KV.Move silent | Freeze {{ shard: 1, number: 0 }} | Keys
        client 2 -> G1.1 KV.Move silent | Freeze {{ shard: 0, number: 2 }} | Keys
        client 2 -> G2.0 KV.Move | Install(0, 2)
        G2.0 saved
        G2.0 restarted
        client 1 called | get "k2"
        client 1 -> C0 KV.Get silent | Get | "{{\"number\":2,".. (99 bytes)
        {retries}client 1 -> G2.0 KV.Use arrived | Get"#
    );
    let expected = [
        "of key \"k2\" in shard 0, which G2 owns in configuration 2. In a loop: client 1 keeps \
         asking",
        r#"client 1: put "k2" "v" at version 0 returns Ok"#,
        "client 2 to G1.1: Freeze{shard: 0, number: 2} -> Keys",
        "client 2 to G2.0: Install(0, 2), has not arrived",
        "G2.0 restarted, with a snapshot on disk",
        "client 1 last asks for a configuration; 41 requests follow",
        "shard 0 belongs to G2 in configuration 2 (in 1: G1)",
        "client 1 to G2.0: Get -> WrongGroup, 40 times",
    ];
    assert_eq!(told(&steps, CauseId::ClerkAnswered, "it waits"), expected);
}

#[test]
fn a_change_without_effect_has_the_lost_reply_of_its_controller() {
    let put = r#"Put("{\"number\":2,".. (99 bytes))"#;
    let steps = format!(
        "{SHARDED}\na: client 2 -> C0 KV.Put arrived | {put}\na answered silent | Ok\n\
         a lost reply\nclient 2 -> C0 KV.Put silent | {put} | Version"
    );
    let expected = [
        "client 2 to C0: Put(<config 2>) -> Ok, REPLY LOST",
        "client 2 to C0: Put(<config 2>) -> Version",
    ];
    assert_eq!(told(&steps, CauseId::ChangeTakesEffect, "no change")[1..], expected);
}

#[test]
fn a_waiting_controller_names_the_receiver_that_it_has_not_asked() {
    let told = |server| {
        let asks = looped(&format!("client 2 -> {server} KV.Move silent | Freeze | Keys"));
        let steps = format!("{SHARDED}\nclient 2 called | configuration 2 [2, 2]\n{asks}-- wait");
        told(&steps, CauseId::ClerkAnswered, "it waits").remove(0)
    };
    assert!(told("G1.1").ends_with("It has sent nothing to G2"), "{}", told("G1.1"));
    assert!(told("G2.1").ends_with("keeps asking"), "{}", told("G2.1"));
}

#[test]
fn a_repeated_append_has_its_attempts() {
    let steps = r#"client 1 called | append "a" "xx"
        a: client 1 -> S0 KV.Append arrived | Append(7)
        a answered silent | Ok
        a lost reply
        client 1 -> S1 KV.Append silent | Append(8) | Ok
        client 1 returned |
        client 1 called | append "a" "yy"
        client 1 returned |
        client 1 called | get "a"
        client 1 returned | 6 bytes"#;
    let expected =
        ["client 1 to S0: Append(7) -> Ok, REPLY LOST", "client 1 to S1: Append(8) -> Ok"];
    let surplus = "spoiled_byte=3, surplus_byte=4, surplus_text=xx";
    for value in ["repeated_append=xx", "spoiled_byte=1", surplus] {
        assert_eq!(told(steps, CauseId::ReadsLastWrite, value)[1..3], expected);
    }
}

#[test]
fn a_story_ends_with_the_operation_that_was_wrong() {
    let steps = format!(
        "{SHARDED}\nclient 1 called | get \"k2\"\nclient 1 returned | no key\nG1.1 restarted"
    );
    let rows = told(&steps, CauseId::ReadsLastWrite, "lost");
    assert_eq!(rows.len(), 4);
    assert!(rows[3].starts_with("client 1: get \"k2\" returns no key, although"), "{rows:?}");
}

#[test]
fn a_repetition_with_another_reply_outlasts_later_moves() {
    let later: String = (3..30)
        .map(|it| format!("client 2 -> G2.0 KV.Move silent | Move(0, {it}) | Done\n"))
        .collect();
    let steps = format!(
        r#"{SHARDED}
        a: client 2 -> G1.1 KV.Move arrived | Freeze(0)
        a answered silent | Keys([1])
        a lost reply
        client 2 -> G1.1 KV.Move silent | Freeze(0) | Keys([])
        {later}client 1 called | get "k2"
        client 1 returned | no key"#
    );
    let rows = told(&steps, CauseId::ReadsLastWrite, "lost");
    assert_eq!(rows[4], "client 2 to G1.1: Freeze(0) -> Keys([])");
    assert_eq!(rows.len(), 1 + MAX_ROWS);
}

#[test]
fn a_read_without_a_round_and_a_handler_that_hangs_are_named() {
    let round = "S0 -> S1 AppendEntries t1 matched";
    let asks = "client 1 called | get \"a\"\na: client 1 -> S0 KV.Get arrived | Get";
    let answers = "a answered silent | Old\nclient 1 returned | 3 bytes";
    let read =
        |steps: [&str; 3]| told(&steps.join("\n"), CauseId::ReadsLastWrite, "stale").remove(2);
    assert_eq!(read([asks, round, answers]), "client 1: get \"a\" returns 3 bytes from S0");
    assert!(read([round, asks, answers]).ends_with("answered before a majority replied"));
    let own_round = format!("{asks}\nS0 -> S1 other other");
    assert!(read([round, &own_round, answers]).ends_with("from S0"));
    assert!(told(asks, CauseId::ClerkAnswered, "it waits")[1].ends_with("has not returned"));
}

#[test]
fn a_lock_names_the_writer_of_its_value_and_its_holder() {
    let put = "client 1 called | put \"A\" \"me\" at version 0\nclient 1 returned | Maybe";
    let polls = looped("client 2 called | get \"A\"\nclient 2 returned | \"me\" with version 1");
    let acquired = "-- client 1 holds \"A\"\n";
    let released = format!("{acquired}-- client 1 releases \"A\"\n");
    for (steps, holder, end) in [
        ("", "nobody", ", and who is still in `acquire`"),
        (acquired, "client 1", ""),
        (&released, "nobody", ""),
    ] {
        let rows = told(
            &format!("-- client 1 asks A\n{put}\n{steps}{polls}at 4999"),
            CauseId::LockAcquired,
            "it waits",
        );
        let value = "Its value is from client 1, whose put said Maybe";
        assert_eq!(rows[0], format!("{holder} holds \"A\". {value}{end}"));
        assert!(rows[rows.len() - 1].ends_with("with version 1, 40 times"), "{rows:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(200)
    })]

    #[test]
    fn a_key_has_the_shard_that_the_handout_gives_it(key in "[a-z0-9-]{0,9}") {
        let trace = annotated(SHARDED);
        let shard = Timeline::of(&trace, &[]).shard_of(&key);
        prop_assert_eq!(shard, Some(shardcfg::shard_of(&key)));
    }

    #[test]
    fn any_contents_become_short(text in r#"[a1é"\\(){}\[\]:, ]{0,300}"#) {
        prop_assert!(contents::shortened(&text, &[]).chars().count() <= 98);
    }
}
