//! The rows for the end of a chain of waits.

use super::*;

/// A client waits for the key "2" in shard 0, which configuration 2 moves from 100 to 101.
const MOVE: &str = r#"groups C:1 100:2 101:2 102:1
    C0 -> C0 AppendEntries t1 matched
    101.0 -> 101.1 AppendEntries t1 matched
    102.0 -> 102.0 AppendEntries t1 matched
    100.0 101.0 configured c1 [100]
    100.0 configured c2 [101]
    100.0 released c2 shard 0
    client 1 called | get "2""#;

const ASKS: &str = "client 1 -> 101.0 KV.Get silent | Get | WrongGroup";

/// Returns the story of a run in which these steps repeat for ten seconds.
fn stalled(once: &str, repeated: &str) -> Vec<String> {
    let rounds = (1..=100).map(|round| format!("at {round}00\n{ASKS}\n{repeated}\n"));
    let trace = annotated(&format!("{MOVE}\n{once}\n{}!! it waits", String::from_iter(rounds)));
    texts(&trace, Cause::new(CauseKind::Check, CauseId::ClerkAnswered, ""))
}

#[test]
fn a_transfer_names_the_servers_that_have_really_got_it() {
    let sent_to = |server| {
        let transfer =
            format!("100.0 -> {server} KV.Move silent | Install {{ shard: 0 }} | NotYet");
        stalled("101.0 configured c2 [101]", &transfer)
    };
    assert_shows(&sent_to("101.0"), &["100 to 101.0: Install{shard: 0} -> NotYet, 100 times"]);
    assert_shows(&sent_to("101.1"), &["100 times; none went to the leader, 101.0"]);
    assert_shows(&sent_to("102.0"), &["; 102 has no part in this move"]);
}

#[test]
fn a_single_transfer_to_a_third_group_is_shown_if_it_names_the_shard() {
    let after = |request: &str| {
        let transfer = format!("100.0 -> 102.0 KV.Move silent | {request} | Installed");
        stalled(&format!("{transfer}\n101.0 configured c2 [101]"), "-- wait")
    };
    let stray = "Install{shard: 0} -> Installed; 102 has no part in this move";
    assert_shows(&after("Install { shard: 0 }"), &[stray]);
    let other_shard = after("Install { shard: 5 }");
    assert!(other_shard.iter().all(|row| !row.contains("no part")), "{other_shard:?}");
}

#[test]
fn a_group_that_is_behind_shows_its_last_request_to_the_controllers() {
    let query = "101.0 -> C0 Ctrler.Query silent | Query(1) | Config(1)";
    let once = stalled(query, "-- wait");
    assert_shows(&once, &["101 adopts configuration 1", "to the controllers is recorded"]);
    let always = stalled("-- wait", query);
    assert_shows(&always, &["Query(1) -> Config(1); it still asks the controllers"]);
}

#[test]
fn a_configuration_that_only_the_client_has_read_begins_a_chain() {
    let query = "client 1 -> C0 Ctrler.Query silent | Query | Config({ number: 7, shards: (102) })";
    let arrives = "101.0 configured c2 [101]\n101.0 installed c2 shard 0";
    let rows = stalled(arrives, &format!("{query}\n102.0 -> C0 Ctrler.Query silent | Newest | 7"));
    assert!(rows[0].contains("which 102 owns in configuration 7"), "{rows:?}");
    assert_shows(&rows, &["102 to C0: Newest -> 7; it still asks the controllers"]);
}
