//! The test cases of the rules on shards, and a random model of a sharded service.

mod model;

use super::ShardRules;
use crate::testing::check;
use trace::file::Header;

#[test]
fn a_rule_is_broken_or_all_is_legal() {
    let files = [
        ("configurations.txt", include_str!("configurations.txt")),
        ("moves.txt", include_str!("moves.txt")),
        ("writes.txt", include_str!("writes.txt")),
    ];
    let begin = |header: &Header| ShardRules::new(&header.groups);
    let tells = |rules: &ShardRules, expected: &str| {
        let about = expected.split(": ").next()?;
        let what = match about {
            "suspicion" => rules.suspicion().map(|it| it.what.clone()),
            "untold" => rules.missing_facts(),
            _ => return None,
        };
        Some(format!("{about}: {}", what.as_deref().unwrap_or("nothing")))
    };
    check(&files, begin, |rules, event| rules.see(event), tells);
}

/// A damaged file may contain such numbers.
#[test]
fn absurd_numbers_do_no_harm() {
    let numbers = [0, 1, u64::MAX];
    for (configuration, other) in numbers.into_iter().flat_map(|it| numbers.map(|at| (it, at))) {
        let deeds = [
            "configured".to_owned(),
            format!("wrote request {other}"),
            format!("installed shard {other} digest {other}"),
            format!("deleted shard {other}"),
        ];
        let lines = deeds.map(|deed| format!("100.0 101.1 {deed} c{configuration}\n")).concat();
        let trace = trace_text::trace(&format!("groups C 100 101\n{lines}"));
        // In the second pass, the rules do not know these servers.
        for groups in [&trace.header.groups[..], &trace.header.groups[..1]] {
            let mut rules = ShardRules::new(groups);
            for event in trace.events.iter().chain(&trace.events) {
                rules.see(event);
                rules.is_broken = false;
            }
        }
    }
}
