//! The test cases of the rules on logs, and a random model of Raft.

mod model;

use super::Claims;
use crate::Rules;
use crate::testing::{check, options};
use trace::Event;
use trace::file::Header;

#[test]
fn a_rule_is_broken_or_all_is_legal() {
    let files = [
        ("follower_commits.txt", include_str!("follower_commits.txt")),
        ("ack_matches_log.txt", include_str!("ack_matches_log.txt")),
        ("acked_entries_kept.txt", include_str!("acked_entries_kept.txt")),
        ("leader_commits.txt", include_str!("leader_commits.txt")),
        ("leader_logs.txt", include_str!("leader_logs.txt")),
        ("log_matching.txt", include_str!("log_matching.txt")),
        ("own_entries.txt", include_str!("own_entries.txt")),
        ("snapshots.txt", include_str!("snapshots.txt")),
        ("up_to_date.txt", include_str!("up_to_date.txt")),
    ];
    // Only the rules on logs, because these cases may break others.
    let begin = |header: &Header| Rules::new(options(header));
    let see = |rules: &mut Rules, event: &Event| {
        let now = rules.view.see(event)?;
        let claims = Claims { denies: event.what.denies(), term: rules.terms.shown(now.by.server) };
        rules.terms.see(&event.what, now);
        rules.logs.see(&event.what, now, claims)
    };
    check(&files, begin, see, |_, _| None);
}
