//! Unit tests for the steps of the guide, without points. `make next` runs them in order, and
//! `cargo test -p shardctrler part_4a::step_4` runs those of one step.
//!
//! They call only what was given. If you change that, adapt them or delete them.

mod part_4a {
    use std::collections::BTreeMap;

    use rsm::{ClientId, RequestId, Sequence, StateMachine};

    use crate::config::{Config, Gid, SHARDS};
    use crate::history::History;
    use crate::message::{Command, Join, Leave, Move, Query};
    use crate::rebalance::rebalance;

    fn request(sequence: u64) -> RequestId {
        RequestId { client: ClientId(1), sequence: Sequence(sequence) }
    }

    fn groups(gids: &[u64]) -> BTreeMap<Gid, Vec<String>> {
        gids.iter().map(|gid| (Gid(*gid), vec![format!("{gid}.0")])).collect()
    }

    fn query(history: &mut History, number: Option<u64>) -> Config {
        history.apply(Command::Query(Query { number }))
    }

    #[test]
    fn step_3_the_first_configuration_has_no_groups() {
        for number in [Some(0), None, Some(u64::MAX)] {
            assert_eq!(query(&mut History::new(), number), Config::default(), "query {number:?}");
        }
    }

    #[test]
    fn step_3_each_change_makes_a_configuration_and_all_are_kept() {
        let mut history = History::new();
        history.apply(Command::Join(Join { request: request(1), groups: groups(&[1, 2]) }));
        let shard = query(&mut history, None).shards.iter().position(|gid| *gid == Gid(1));
        let shard = shard.expect("a Join must call `rebalance`");
        history.apply(Command::Move(Move { request: request(2), shard, gid: Gid(2) }));
        history.apply(Command::Leave(Leave { request: request(3), gids: vec![Gid(2)] }));
        let [joined, moved, left] = [1, 2, 3].map(|number| query(&mut history, Some(number)));
        assert_eq!([joined.number, moved.number, left.number], [1, 2, 3]);
        assert_eq!(joined.groups, groups(&[1, 2]));
        let mut expected = joined.shards;
        expected[shard] = Gid(2);
        assert_eq!(moved.shards, expected, "a Move changes only shard {shard}");
        assert_eq!((left.groups, left.shards), (groups(&[1]), [Gid(1); SHARDS]));
    }

    #[test]
    fn step_4_the_shards_are_divided_evenly_and_as_few_as_possible_move() {
        let mut before = [Gid::NONE; SHARDS];
        for (gids, fewest) in [(&[1][..], 10), (&[1, 2], 5), (&[1, 2, 3], 3), (&[1, 2, 3, 4], 2)] {
            let after = rebalance(before, &groups(gids));
            let load = |gid: &u64| after.iter().filter(|owner| owner.0 == *gid).count();
            let (least, most) = (SHARDS / gids.len(), SHARDS.div_ceil(gids.len()));
            assert!(gids.iter().all(|gid| (least..=most).contains(&load(gid))), "{after:?}");
            let moved = before.iter().zip(&after).filter(|(from, to)| from != to).count();
            assert_eq!(moved, fewest, "the number of moved shards, from {before:?} to {after:?}");
            assert_eq!(rebalance(before, &groups(gids)), after, "each server gets the same result");
            before = after;
        }
        assert_eq!(rebalance(before, &groups(&[])), [Gid::NONE; SHARDS]);
    }

    #[test]
    fn step_5_a_late_retry_changes_nothing() {
        let mut history = History::new();
        let leave = || Command::Leave(Leave { request: request(2), gids: vec![Gid(1)] });
        history.apply(Command::Join(Join { request: request(1), groups: groups(&[1, 2]) }));
        history.apply(leave());
        history.apply(Command::Join(Join { request: request(3), groups: groups(&[1]) }));
        history.apply(leave());
        assert_eq!(query(&mut history, None).groups, groups(&[1, 2]), "group 1 left twice");
    }
}
