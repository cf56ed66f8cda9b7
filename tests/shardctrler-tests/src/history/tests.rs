use super::*;

fn groups(gids: &[u64]) -> BTreeMap<Gid, Vec<String>> {
    gids.iter().map(|gid| (Gid(*gid), vec![format!("{gid}.0")])).collect()
}

/// Configurations with these groups. In each, the first group has all shards.
fn configs(groups_of_each: &[&[u64]]) -> Vec<Config> {
    let config = |(number, gids): (u64, &&[u64])| Config {
        number,
        shards: [Gid(gids.first().copied().unwrap_or_default()); SHARDS],
        groups: groups(gids),
    };
    (0..).zip(groups_of_each).map(config).collect()
}

fn join(gid: u64) -> Operation {
    Operation::Join(groups(&[gid]))
}

fn leave(gid: u64) -> Operation {
    Operation::Leave(vec![Gid(gid)])
}

/// Says what is wrong with these operations, each given with the times of its call and its return.
fn wrong(configs: &[Config], operations: &[(u64, u64, Operation)]) -> Option<String> {
    let timed = |(number, (call, returned, operation)): (u64, &(u64, u64, Operation))| {
        let [call, returned] = [*call, *returned].map(Duration::from_millis);
        let operation = operation.clone();
        (Timed { client: number, call, returned: Some(returned), operation }, number)
    };
    let checked = check_history(configs, (0..).zip(operations).map(timed).collect());
    checked.map(|doubt| assert_eq!(doubt, None)).err().map(|failure| failure.to_string())
}

#[test]
fn changes_at_the_same_time_may_come_in_any_order() {
    let configs = configs(&[&[], &[2], &[1, 2], &[1]]);
    let query = |number| Operation::Query(None, number);
    let operations = [
        (0, 9, join(1)),
        (1, 9, join(2)),
        (2, 3, query(1)),
        (10, 12, leave(2)),
        (11, 13, query(2)),
    ];
    assert_eq!(wrong(&configs, &operations), None);
}

#[test]
fn a_query_sees_what_was_done_before_it() {
    let configs = configs(&[&[], &[1], &[1, 2]]);
    let stale = Operation::Query(None, 1);
    let operations = [(0, 1, join(1)), (2, 3, join(2)), (4, 5, stale)];
    let wrong = wrong(&configs, &operations).unwrap();
    let first = "operations are linearizable: no order explains these 3 operations and the 2 \
                 configurations that they made\n";
    assert!(wrong.starts_with(first), "{wrong}");
    assert!(wrong.contains("query the newest: 1, where the state was 2 "), "{wrong}");
}

#[test]
fn a_change_that_is_answered_is_done_and_done_once() {
    let lost = wrong(&configs(&[&[]]), &[(0, 1, join(1)), (2, 3, Operation::Query(None, 0))]);
    assert!(lost.unwrap().starts_with("operations are linearizable: "));

    let twice = configs(&[&[], &[1], &[], &[1]]);
    let wrong = wrong(&twice, &[(0, 1, join(1)), (2, 3, leave(1))]).unwrap();
    assert_eq!(wrong, "each change is done once: 2 changes have made 3 configurations");
}

#[test]
fn what_changes_nothing_may_make_a_configuration_or_not() {
    // The Move makes no configuration, and the Leave makes one.
    let operations = [
        (0, 1, join(1)),
        (2, 3, Operation::Move(0, Gid(1))),
        (4, 5, Operation::Query(None, 1)),
        (6, 7, leave(2)),
        (8, 9, Operation::Query(Some(7), 2)),
    ];
    assert_eq!(wrong(&configs(&[&[], &[1], &[1]]), &operations), None);
}

#[test]
fn a_stale_query_is_found_although_virtual_time_stands_still() {
    for (answer, is_legal) in [(0, false), (1, true)] {
        let ended = harness::simulated(1, move || {
            let stamps = Stamps::default();
            let timed = |operation| {
                let (operation, [call, returned]) = stamped(&stamps, || operation);
                (Timed { client: 1, call, returned: Some(returned), operation }, 1)
            };
            let operations = [join(1), Operation::Query(None, answer)].map(timed);
            check_history(&configs(&[&[], &[1]]), operations.into()).is_ok()
        });
        assert_eq!(ended.result.expect("nothing else fails"), is_legal, "{answer}");
    }
}
