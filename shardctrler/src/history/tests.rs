use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

/// A request from a client that makes no other.
fn once(client: u64) -> RequestId {
    RequestId { client: ClientId(client), sequence: Sequence(1) }
}

fn groups(gids: &[u64]) -> BTreeMap<Gid, Vec<String>> {
    gids.iter().map(|gid| (Gid(*gid), vec![format!("{gid}.0"), format!("{gid}.1")])).collect()
}

fn join(request: RequestId, gids: &[u64]) -> Command {
    Command::Join(Join { request, groups: groups(gids) })
}

fn leave(request: RequestId, gids: &[u64]) -> Command {
    Command::Leave(Leave { request, gids: gids.iter().copied().map(Gid).collect() })
}

fn move_to(request: RequestId, shard: usize, gid: u64) -> Command {
    Command::Move(Move { request, shard, gid: Gid(gid) })
}

fn query(history: &mut History, number: Option<u64>) -> Config {
    history.apply(Command::Query(Query { number }))
}

/// Groups 1 and 2, with five shards each.
fn two_groups() -> History {
    let mut history = History::new();
    history.apply(join(once(1), &[1, 2]));
    history
}

#[test]
fn every_configuration_is_kept() {
    let mut history = two_groups();
    history.apply(move_to(once(2), 0, 2));
    history.apply(leave(once(3), &[1]));
    let all: Vec<Config> = (0..4).map(|number| query(&mut history, Some(number))).collect();

    assert_eq!(all[0], Config::default());
    assert_eq!(all.iter().map(|config| config.number).collect::<Vec<_>>(), [0, 1, 2, 3]);
    assert_eq!(all[1].groups, groups(&[1, 2]));
    assert_eq!(all[3].shards, [Gid(2); SHARDS]);
    for beyond in [None, Some(4), Some(u64::MAX)] {
        assert_eq!(query(&mut history, beyond), all[3]);
    }
}

#[test]
fn when_the_last_group_leaves_no_shard_has_one() {
    let mut history = two_groups();
    let left = history.apply(leave(once(2), &[1, 2]));
    assert_eq!(left, Config { number: 2, ..Config::default() });
    assert_eq!(history.apply(join(once(3), &[2])).shards, [Gid(2); SHARDS]);
}

#[test]
fn what_cannot_be_done_changes_nothing() {
    let mut history = two_groups();
    // The division is uneven, so that a needless rebalancing would show.
    for shard in 0..SHARDS {
        history.apply(move_to(once(10 + shard as u64), shard, 1));
    }
    let before = history.clone().configs;
    let owner_of_0 = before.last().unwrap().shards[0].0;
    let join_with = |gid: u64, servers: &[&str]| {
        let servers = servers.iter().map(|name| (*name).to_owned()).collect();
        Command::Join(Join { request: once(2), groups: [(Gid(gid), servers)].into() })
    };
    for (what, command) in [
        ("a group that is there joins", join_with(1, &["other"])),
        ("group 0 joins", join_with(0, &["0.0"])),
        ("a group without servers joins", join_with(3, &[])),
        ("no group joins", join(once(2), &[])),
        ("no group leaves", leave(once(2), &[])),
        ("a group that is not there leaves", leave(once(2), &[0, 3])),
        ("a shard moves to a group that is not there", move_to(once(2), 0, 3)),
        ("a shard moves to no group", move_to(once(2), 0, 0)),
        ("a shard that is not there moves", move_to(once(2), SHARDS, 1)),
        ("a shard moves to its owner", move_to(once(2), 0, owner_of_0)),
    ] {
        let mut after = history.clone();
        after.apply(command);
        assert_eq!(after.configs, before, "{what}");
    }
}

#[test]
fn of_several_groups_those_that_can_join_and_leave() {
    let mut history = two_groups();
    let mut joining = groups(&[0, 1, 3]);
    joining.insert(Gid(1), vec!["other".to_owned()]);
    let joined = history.apply(Command::Join(Join { request: once(2), groups: joining }));
    assert_eq!(joined.groups, groups(&[1, 2, 3]));
    assert_eq!(history.apply(leave(once(3), &[1, 4])).groups, groups(&[2, 3]));
}

#[test]
fn bytes_that_are_no_snapshot_are_refused() {
    let snapshot = two_groups().snapshot();
    assert!(History::new().restore(&snapshot[1..]).is_err());
    assert!(History::new().restore(b"no snapshot").is_err());
}

fn commands() -> impl Strategy<Value = Vec<Command>> {
    let gids = prop::collection::vec(0u64..14, 0..4);
    let command = (0u64..3, 1u64..6, 0..3, gids, 0..SHARDS + 1).prop_map(
        |(client, sequence, what, gids, shard)| {
            let request = RequestId { client: ClientId(client), sequence: Sequence(sequence) };
            match what {
                0 => join(request, &gids),
                1 => leave(request, &gids),
                _ => move_to(request, shard, gids.first().copied().unwrap_or(0)),
            }
        },
    );
    prop::collection::vec(command, 0..40)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    /// A server that starts from a snapshot ends up like a server that applied everything, and a
    /// repeated request changes nothing, no matter how late it arrives.
    #[test]
    fn a_snapshot_equals_the_commands_that_it_covers(commands in commands(), cut in 0usize..40) {
        let (before, after) = commands.split_at(cut.min(commands.len()));
        let mut all = History::new();
        before.iter().for_each(|command| drop(all.apply(command.clone())));
        let mut restarted = History::new();
        restarted.restore(&all.snapshot()).unwrap();
        for command in before.iter().chain(after) {
            restarted.apply(command.clone());
        }
        after.iter().for_each(|command| drop(all.apply(command.clone())));
        prop_assert_eq!(restarted, all);
    }

    #[test]
    fn numbers_rise_by_one(commands in commands()) {
        let mut history = History::new();
        commands.into_iter().for_each(|command| drop(history.apply(command)));
        for (number, config) in history.configs.iter().enumerate() {
            prop_assert_eq!(config.number, number as u64);
            let nobody = BTreeMap::from([(Gid::NONE, Vec::new())]);
            let groups = if config.groups.is_empty() { &nobody } else { &config.groups };
            prop_assert!(config.shards.iter().all(|gid| groups.contains_key(gid)));
        }
    }
}
