use super::*;

/// A configuration with these groups. `shards` lists the group of each shard.
fn config(number: u64, groups: &[u64], shards: [u64; SHARDS]) -> Config {
    let groups = groups.iter().map(|gid| (Gid(*gid), vec![format!("{gid}.0")])).collect();
    Config { number, shards: shards.map(Gid), groups }
}

/// Says what is wrong with these configurations. The result must not depend on the order in which
/// they are seen.
fn wrong(configs: &[Config]) -> Option<String> {
    let see = |order: Vec<&Config>| {
        let mut all = Configurations::default();
        order
            .into_iter()
            .find_map(|config| all.see(config, config.number, &Origins::default()).err())
            .map(|it| it.to_string())
    };
    let there = see(configs.iter().collect());
    let back = see(configs.iter().rev().collect());
    let claim = |text: &Option<String>| text.as_ref()?.split(':').next().map(str::to_owned);
    assert_eq!(claim(&there), claim(&back));
    there
}

/// Says what is wrong with `next` after group 1 had all shards and group 2 joined.
fn after_two_joins(next: Config) -> Option<String> {
    let first = config(1, &[1], [1; SHARDS]);
    let second = config(2, &[1, 2], [1, 1, 1, 1, 1, 2, 2, 2, 2, 2]);
    assert_eq!(wrong(&[Config::default(), first.clone(), second.clone()]), None);
    wrong(&[first, second, next])
}

#[test]
fn a_change_may_move_what_it_must() {
    for next in [
        config(3, &[1, 2, 3], [3, 1, 1, 1, 3, 3, 2, 2, 2, 2]),
        config(3, &[1, 2, 3], [3, 1, 1, 1, 1, 3, 3, 2, 2, 2]),
        config(3, &[2], [2; SHARDS]),
        config(3, &[1, 2], [2, 1, 1, 1, 1, 2, 2, 2, 2, 2]),
        config(3, &[], [0; SHARDS]),
        // A request that changes nothing may make a configuration.
        config(3, &[1, 2], [1, 1, 1, 1, 1, 2, 2, 2, 2, 2]),
    ] {
        assert_eq!(after_two_joins(next), None);
    }
}

#[test]
fn whoever_moves_more_is_told_how_much() {
    let dealt = config(3, &[1, 2, 3], [1, 2, 3, 1, 2, 3, 1, 2, 3, 1]);
    let wrong = after_two_joins(dealt).unwrap();
    assert_eq!(
        wrong,
        "as few shards as possible move: 7 shards moved, but 3 would be enough, from 2 (shards \
         1 1 1 1 1 2 2 2 2 2, groups 1 2) to 3 (shards 1 2 3 1 2 3 1 2 3 1, groups 1 2 3)"
    );
}

#[test]
fn each_rule_has_its_name() {
    for (next, claim) in [
        (config(3, &[1, 2, 3], [1, 1, 1, 1, 1, 2, 2, 2, 2, 3]), "shards are divided evenly"),
        (
            config(3, &[2], [1, 1, 1, 1, 1, 2, 2, 2, 2, 2]),
            "every shard is with a group that is there",
        ),
        (
            config(3, &[], [1, 1, 1, 1, 1, 2, 2, 2, 2, 2]),
            "without groups every shard is with group 0",
        ),
        (config(3, &[1, 2], [2, 2, 1, 1, 1, 2, 2, 2, 2, 2]), "a Move changes one shard"),
        (config(2, &[1, 2], [2, 1, 1, 1, 1, 1, 2, 2, 2, 2]), "a configuration never changes"),
        (config(0, &[1], [1; SHARDS]), "configuration 0 has no groups"),
    ] {
        let wrong = after_two_joins(next).unwrap();
        assert_eq!(wrong.split(':').next(), Some(claim), "{wrong}");
    }
}

#[test]
fn servers_in_another_order_are_another_configuration() {
    let mut other = config(1, &[1], [1; SHARDS]);
    other.groups.insert(Gid(1), vec!["other".to_owned()]);
    let wrong = wrong(&[config(1, &[1], [1; SHARDS]), other]);
    assert!(wrong.is_some_and(|text| text.contains("\"other\"")));
}

/// A bug in 4A costs no points in 4B.
#[test]
fn the_tests_of_4b_ask_for_no_even_division() {
    let uneven = config(2, &[1, 2], [1, 1, 1, 1, 1, 1, 1, 1, 1, 2]);
    let stranger = config(3, &[1], [2; SHARDS]);
    let mut all = Configurations::with_any_division();
    let mut see = |config: &Config| {
        all.see(config, config.number, &Origins::default()).map_err(|it| it.to_string())
    };
    assert_eq!(see(&config(1, &[1], [1; SHARDS])), Ok(()));
    assert_eq!(see(&uneven), Ok(()));
    assert!(see(&stranger).is_err_and(|text| text.starts_with("every shard is with a group")));
}

#[test]
fn a_failure_names_the_request_that_made_the_configuration() {
    let origins = Origins::default();
    origins.end_change(origins.begin_change(String::from("move shard 0 to 3")), 7);
    let wrong = config(1, &[1], [3; SHARDS]);
    let failure = Configurations::default().see(&wrong, 9, &origins).expect_err("no group 3");
    assert!(failure.to_string().ends_with("the request `move shard 0 to 3` made configuration 1"));
    assert_eq!(failure.evidence(), [7, 9]);
}
