//! When shards count as stuck, and what the finding says.

use super::*;
use crate::Language;
use course::{FailedAt, Run, RunVerdict};
use std::path::Path;

/// Group 102 begins to wait for shard 1 of group 100.
const MOVE: &str = "groups C:1 100:3 102:1 103:1
    100.0 102.0 103.0 configured c1 [100,100,100]
    100.0 100.1 100.2 connected
    102.0 configured c2 [100,102,100]";

const GIVEN_UP: &str = "100.0 configured c2 [100,102,100]\n100.0 released c2 shard 1";

/// Returns the finding for a run that fails a minute after it began.
fn finding(steps: &[&str]) -> Option<Finding> {
    finding_for(None, steps)
}

fn finding_for(wanted: Option<Wanted>, steps: &[&str]) -> Option<Finding> {
    let steps = format!("{MOVE}\n{}\nat 60000\n!! a clerk waits", steps.join("\n"));
    let trace = trace_text::trace(&steps);
    let leader_statuses = vec![String::from("100.0  configuration 1")];
    let failed_at = Some(FailedAt { seconds: 60.0, leader_statuses, ..FailedAt::default() });
    let run = Run { verdict: RunVerdict::Fail, failed_at, ..Run::default() };
    let evidence =
        Evidence { run: &run, trace: Some(&trace), folder: None, sources: Path::new("") };
    find(&evidence, wanted).map(|(_, finding)| finding)
}

fn rows(finding: &Finding) -> Vec<String> {
    let details = finding.details.iter().map(|detail| &detail.text);
    [&finding.seen].into_iter().chain(details).map(|row| row.text(Language::English)).collect()
}

#[test]
fn a_leader_without_an_entry_of_its_term_holds_its_group_up() {
    let leads = "100.0 -> 100.1 AppendEntries t6 after 0(t0) [3,3] commit 0 matched";
    let finding = finding(&[leads]).expect("shard 1 is stuck");
    let rows = rows(&finding);
    assert!(rows[0].starts_with("configuration 2 moves shard 1 from 100 to 102, "), "{rows:?}");
    assert!(rows[0].ends_with(": 100 is still in configuration 1"), "{rows:?}");
    let reason = "100.0, leader of t6, commits nothing until it has an entry of t6 (5.4.2)";
    assert_eq!(rows[2..], [reason, "100.0  configuration 1"]);
    assert_eq!(finding.mistakes, ["no-entry-of-own-term", "controllers-not-asked"]);
}

#[test]
fn a_move_that_has_had_its_time_is_stuck_even_if_its_group_is_shut_down_afterwards() {
    let finding = finding(&["at 10000\n100.0 100.1 100.2 crashed\n-- wait"]).expect("stuck");
    assert!(rows(&finding)[0].ends_with("100 is still in configuration 1"), "{finding:?}");
}

#[test]
fn a_group_that_wakes_up_still_waits_for_a_partner_that_was_shut_down_while_it_was_stuck() {
    let needs_it = "103.0 configured c2 [100,102,100]\n103.0 configured c3 [103,102,100]";
    let stuck =
        finding(&[needs_it, "at 10000\n102.0 crashed", GIVEN_UP]).expect("shard 0 is stuck");
    assert!(rows(&stuck)[0].contains("moves shard 0 from 100 to 103"), "{stuck:?}");
    assert!(rows(&stuck)[1].contains("moves shard 1 from 100 to 102"), "{stuck:?}");
    assert_eq!(finding(&[needs_it, "at 3000\n102.0 crashed", GIVEN_UP]), None);
}

#[test]
fn a_shard_that_is_deleted_before_it_arrives_is_lost() {
    let loses = "102.0 installed c2 shard 1
        100.0 102.0 configured c3 [102,102,100]
        100.0 released c3 shard 0
        100.0 deleted c3 shard 0";
    let finding = finding(&[GIVEN_UP, loses]).expect("shard 0 is lost");
    assert!(rows(&finding)[0].contains("100 has deleted the contents"), "{finding:?}");
}

#[test]
fn a_sender_that_has_gone_on_took_the_configuration_early() {
    let finding = finding(&[GIVEN_UP, "100.0 configured c3 [100,102,100]"]).expect("stuck");
    let seen = "configuration 2 moves shard 1 from 100 to 102, without progress since";
    assert!(rows(&finding)[0].starts_with(seen), "{finding:?}");
    assert_eq!(finding.mistakes[0], "configuration-taken-early");
}

#[test]
fn a_shard_that_is_sent_again_and_again_to_a_later_configuration_is_refused() {
    let goes_on = "102.0 installed c2 shard 1\n102.0 configured c3 [102,102,100]";
    let sends = "at 59000\n100.0 -> 102.0 other other";
    let finding = finding(&[GIVEN_UP, goes_on, sends]).expect("shard 0 is stuck");
    assert!(rows(&finding)[1].ends_with("100 has reported no deletion"), "{finding:?}");
    assert_eq!(finding.mistakes[0], "old-transfer-refused");
}

#[test]
fn a_shard_that_a_solution_never_deletes_does_not_hold_its_group_up() {
    let goes_on = "102.0 installed c2 shard 1\n102.0 configured c3 [102,102,100]";
    let pulls = "at 59000\n102.0 -> 100.0 other other";
    let finding = finding(&[GIVEN_UP, goes_on, pulls]).expect("shard 0 is stuck");
    assert!(rows(&finding)[1].starts_with("no group owes 100 a shard"), "{finding:?}");
}

#[test]
fn the_chain_ends_at_the_group_that_waits_for_nobody() {
    // Shard 1 goes on to 103, which waits for 102, which waits for 100.
    let later = "103.0 configured c2 [100,102,100]\n103.0 configured c3 [100,103,100]";
    let wanted = Wanted { shard: 1, owner: 103, configuration: 3 };
    let finding = finding_for(Some(wanted), &[later]).expect("stuck");
    assert!(rows(&finding)[0].starts_with("configuration 2 moves shard 1 from 100 to 102"));
    let end = "no group owes 100 a shard, but it stays in configuration 1";
    assert_eq!((finding.kind, &*rows(&finding)[1]), (Kind::Clue, end));
}

#[test]
fn the_chain_continues_through_a_configuration_without_groups() {
    let arrives = "102.0 installed c2 shard 1";
    let later = "103.0 configured c3 [0,0,0]\n103.0 configured c4 [103,103,103]";
    let wanted = Wanted { shard: 0, owner: 103, configuration: 4 };
    let rows = rows(&finding_for(Some(wanted), &[GIVEN_UP, arrives, later]).expect("stuck"));
    assert!(rows[0].starts_with("configuration 4 moves shards 0 2 from 100 to 103"), "{rows:?}");
    assert!(rows[0].ends_with("100 is still in configuration 2"), "{rows:?}");
}

#[test]
fn the_chain_of_a_client_begins_at_its_own_shard() {
    let later = "103.0 configured c2 [100,102,100]\n103.0 configured c3 [100,102,102]
        103.0 configured c4 [100,103,102]";
    let wanted = Wanted { shard: 2, owner: 102, configuration: 4 };
    let rows = rows(&finding_for(Some(wanted), &[GIVEN_UP, later]).expect("stuck"));
    assert!(rows[0].starts_with("configuration 2 moves shard 1 from 100 to 102"), "{rows:?}");
    assert!(rows[1].starts_with("no request between 100 and 102 is recorded after"), "{rows:?}");
}

#[test]
fn a_group_that_the_test_has_shut_down_is_named_but_not_blamed() {
    let wanted = Wanted { shard: 1, owner: 102, configuration: 2 };
    let finding = finding_for(Some(wanted), &["100.0 100.1 crashed\n-- wait"]).expect("old");
    assert_eq!((finding.kind, finding.mistakes.len()), (Kind::Hunch, 0));
    assert!(rows(&finding)[2].starts_with("a majority of 100 was down"), "{finding:?}");
}

#[test]
fn a_group_that_has_skipped_a_configuration_is_not_called_idle() {
    let wanted = Wanted { shard: 0, owner: 103, configuration: 6 };
    let steps = [GIVEN_UP, "102.0 installed c2 shard 1", "103.0 configured c5 [100,102,100]"];
    assert!(finding_for(Some(wanted), &steps).is_some());
    let waits = "100.0 released c2 shard 0\n103.0 configured c5 [103,102,100]";
    assert_eq!(finding_for(Some(wanted), &[steps[0], steps[1], waits]), None);
}

#[test]
fn a_move_is_not_stuck_if_correct_groups_could_be_where_these_are() {
    let waits_for_103 = "102.0 installed c2 shard 1
        100.0 102.0 configured c3 [100,102,103]
        100.0 released c3 shard 2
        102.0 configured c4 [102,102,103]
        103.0 crashed";
    let innocent: [&[&str]; 8] = [
        &[GIVEN_UP, "102.0 installed c2 shard 1"],
        &["at 58000", GIVEN_UP],
        &["100.0 100.1 crashed\n-- wait"],
        &["100.0 100.1 crashed\nat 58000\n100.0 100.1 started"],
        &["C0 crashed\n-- wait"],
        &[GIVEN_UP, waits_for_103, "-- wait"],
        // These solutions do not report every shard that arrives.
        &[GIVEN_UP, "100.0 deleted c2 shard 1"],
        &[GIVEN_UP, "102.0 configured c3 [100,102,100]"],
    ];
    for steps in innocent {
        assert_eq!(finding(steps), None, "{steps:?}");
    }
}
