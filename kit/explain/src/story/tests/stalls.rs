//! The rows that show how a stall began, and what a story may say if events are missing.

use super::*;

const CHANGE: &str = "client 2 called | configuration 2 [2, 2]";

const PUBLISHED: &str = "client 2 returned |
    client 0 called | query
    client 0 returned | configuration 2 [2, 2]";

const UNANSWERED_FREEZE: &str = "f: client 2 -> G1.1 KV.Move | Freeze { shard: 0 }\nf lost request";

const NO_INSTALL: &str = "configuration 2 was published with no request to G2 for shard 0";

/// Returns a run in which G2 refuses a client for ever after these steps.
fn refused_after(steps: &[&str]) -> Trace {
    let retries = looped("client 1 -> G2.0 KV.Use silent | Get | WrongGroup");
    let steps = steps.join("\n");
    annotated(&format!("{SHARDED}\n{steps}\nclient 1 called | get \"k2\"\n{retries}!! it waits"))
}

/// Returns the rows of a story, the most important first.
fn ranked(trace: &Trace, id: CauseId) -> Vec<String> {
    let mut details = finding(trace, Cause::new(CauseKind::Check, id, "")).details;
    details.sort_by_key(|detail| detail.rank);
    details.iter().map(|detail| detail.text.text(Language::English)).collect()
}

fn stall(trace: &Trace) -> Vec<String> {
    ranked(trace, CauseId::ClerkAnswered)
}

/// Removes the steps whose text is `missing`.
fn with_gap(mut trace: Trace) -> Trace {
    trace.events.retain(|event| {
        event.what != EventKind::Step { text: "missing".into(), label: None, about: None }
    });
    trace
}

#[test]
fn a_skipped_move_comes_right_after_the_refusal() {
    let expected = [
        "client 1 to G2.0: Get -> WrongGroup, 40 times",
        NO_INSTALL,
        "client 2 to G1.1: Freeze{shard: 0}, request lost",
    ];
    assert_eq!(stall(&refused_after(&[CHANGE, UNANSWERED_FREEZE, PUBLISHED]))[..3], expected);
}

#[test]
fn the_attempts_of_a_request_that_misses_the_leader_share_a_row() {
    let follower =
        |server| format!("client 2 -> {server} KV.Move silent | Freeze {{ shard: 0 }} | No");
    let attempts = [follower("G1.0"), follower("G1.2")].join("\n");
    let rows = stall(&refused_after(&[CHANGE, &attempts, UNANSWERED_FREEZE, PUBLISHED]));
    let row = "client 2 to G1.0 G1.2: Freeze{shard: 0} -> No, 2 times; 1 more got no reply";
    assert_eq!(rows[2], row);
}

#[test]
fn a_controller_that_gives_up_has_the_move_that_it_skipped_earlier() {
    let later = "client 2 called | configuration 3 [1, 1]
        client 2 -> G2.0 KV.Move silent | Freeze { shard: 0 } | Stale
        client 2 returned |";
    let steps = [SHARDED, CHANGE, UNANSWERED_FREEZE, PUBLISHED, later, "!! no change"].join("\n");
    let rows = ranked(&annotated(&steps), CauseId::ChangeTakesEffect);
    assert_eq!(rows[0], NO_INSTALL);
    assert_shows(&rows[..3], &["request lost", "Freeze{shard: 0} -> Stale"]);
}

#[test]
fn the_first_skipped_move_matters_more_than_the_refusal_that_it_causes() {
    let later = "client 2 called | configuration 3 [1, 1]
        client 2 -> G2.0 KV.Move silent | Freeze { shard: 0, number: 3 } | Stale";
    let published = PUBLISHED.replace("2 [2, 2]", "3 [1, 1]");
    let rows = stall(&refused_after(&[CHANGE, UNANSWERED_FREEZE, PUBLISHED, later, &published]));
    assert_shows(&rows[..5], &[NO_INSTALL, "request lost", "to G1 for shard 0", "-> Stale"]);
}

#[test]
fn an_install_at_a_third_group_is_named() {
    let steps = [SHARDED, CHANGE].join("\n").replace("G2:3", "G2:3 G3:1");
    let install = "client 2 -> G3.0 KV.Move silent | Install { shard: 0 } | Done";
    let waits = "client 1 called | get \"k2\"\nat 5000\n!! it waits";
    let rows = stall(&annotated(&[&steps, install, PUBLISHED, waits].join("\n")));
    assert_shows(&rows[..3], &[NO_INSTALL, "-> Done; G3 has no part in this move"]);
}

#[test]
fn no_request_is_called_missing_if_the_shard_may_have_moved() {
    let request =
        |from: &str, to: &str, text: &str| format!("{from} -> {to} KV.Move silent | {text} | Done");
    let install = request("client 2", "G2.0", "Install { shard: 0 }");
    let unnamed = request("client 2", "G2.0", "Install { number: 2, keys: [] }");
    let pushed = request("G1.1", "G2.0", "Install { shard: 0 }");
    let pulled = request("G2.0", "G1.1", "Fetch(0)");
    let by_rival = request("client 3", "G2.0", "Install { shard: 0 }");
    for steps in [
        [CHANGE, &install, PUBLISHED],
        [CHANGE, &unnamed, PUBLISHED],
        [CHANGE, &pushed, PUBLISHED],
        [CHANGE, &pulled, PUBLISHED],
        [CHANGE, &by_rival, PUBLISHED],
        [CHANGE, PUBLISHED, &install],
        [CHANGE, "-- missing", PUBLISHED],
        [CHANGE, UNANSWERED_FREEZE, "-- not published"],
    ] {
        let rows = stall(&with_gap(refused_after(&steps)));
        assert!(!rows.contains(&NO_INSTALL.into()), "{steps:?}: {rows:#?}");
    }
}

#[test]
fn omitted_routine_is_not_a_gap() {
    let mut trace = with_gap(refused_after(&[CHANGE, "-- missing", PUBLISHED]));
    trace.thinned.push(1..=1_000);
    assert_eq!(stall(&trace)[1], NO_INSTALL);
}

#[test]
fn a_group_that_refuses_its_own_shard_shows_its_last_steps_with_that_shard() {
    let steps = [
        "client 2 -> G2.0 KV.Move silent | Freeze { shard: 0, number: 1 } | Keys",
        CHANGE,
        "client 2 -> G1.1 KV.Move silent | Freeze { shard: 0, number: 2 } | Keys",
        "client 2 -> G2.0 KV.Move silent | Install { shard: 0, number: 2 } | Done",
        "client 2 -> G1.1 KV.Move silent | Delete { shard: 0, number: 2 } | Done",
        PUBLISHED,
    ];
    let expected = [
        "client 1 to G2.0: Get -> WrongGroup, 40 times",
        "client 2 to G2.0: Install{shard: 0, number: 2} -> Done",
        "client 2 to G2.0: Freeze{shard: 0, number: 1} -> Keys",
        "shard 0 belongs to G2 in configuration 2 (in 1: G1)",
    ];
    assert_eq!(stall(&refused_after(&steps))[..4], expected);
}

#[test]
fn a_gap_makes_counts_lower_bounds_and_may_hide_a_query() {
    let refusal = "client 1 -> G2.0 KV.Use silent | Get | WrongGroup";
    let steps = format!(
        "{SHARDED}\nclient 1 called | get \"k2\"\nclient 1 -> C0 KV.Get silent | Get | Config
        {refusal}\n-- missing\n{}!! it waits",
        looped(refusal)
    );
    let expected = [
        "client 1 to G2.0: Get -> WrongGroup, 41+ times",
        "client 1 asks for no configuration in its last 40 requests",
    ];
    assert_eq!(stall(&with_gap(annotated(&steps)))[..2], expected);
}

#[test]
fn a_handler_that_hangs_shows_when_its_server_lost_the_lead() {
    let steps = "S0 -> S1 AppendEntries t1 matched\nclient 1 called | get \"a\"
        client 1 -> S0 KV.Get arrived | Get\nS0 said t2\nat 5000\n!! it waits";
    assert_eq!(stall(&annotated(steps))[1], "S0 says that it is in t2, and does not lead");
}

#[test]
fn a_wait_whose_beginning_is_missing_says_so() {
    let trace = with_gap(annotated("-- missing\nat 3000\n-- wait\nat 5000\n!! it waits"));
    let note = finding(&trace, Cause::new(CauseKind::Check, CauseId::ClerkAnswered, ""));
    assert_eq!((note.kind, note.id), (Kind::Note, "story-missing"));
}
