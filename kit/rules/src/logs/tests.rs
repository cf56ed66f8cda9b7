//! The test cases of the rules on logs, and a random model of Raft.

mod model;

use super::LogRules;
use crate::liveness::Liveness;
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
    let begin = |header: &Header| (Liveness::new(header.servers), LogRules::new(options(header)));
    let see = |(view, logs): &mut (Liveness, LogRules), event: &Event| {
        logs.see(&event.what, view.see(event)?)
    };
    check(&files, begin, see, |_, _| None);
}
