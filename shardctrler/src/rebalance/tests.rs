use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn groups(gids: impl IntoIterator<Item = u64>) -> BTreeMap<Gid, Vec<String>> {
    gids.into_iter().map(|gid| (Gid(gid), vec![format!("{gid}.0")])).collect()
}

fn moved(from: &[Gid; SHARDS], to: &[Gid; SHARDS]) -> usize {
    from.iter().zip(to).filter(|(from, to)| from != to).count()
}

/// How many shards each group has, in descending order.
fn loads(shards: &[Gid; SHARDS], groups: &BTreeMap<Gid, Vec<String>>) -> Vec<usize> {
    let load = |gid: &Gid| shards.iter().filter(|owner| *owner == gid).count();
    let mut loads: Vec<usize> = groups.keys().map(load).collect();
    loads.sort_unstable_by(|a, b| b.cmp(a));
    loads
}

/// Groups join and leave, several at a time, and shards are moved.
#[derive(Clone, Debug)]
enum Change {
    Groups(Vec<u64>),
    Move(usize, usize),
}

fn history() -> impl Strategy<Value = Vec<Change>> {
    let groups = prop::collection::btree_set(1u64..15, 0..15);
    let change = prop_oneof![
        3 => groups.prop_map(|gids| Change::Groups(gids.into_iter().collect())),
        1 => (0..SHARDS, 0usize..14).prop_map(|(shard, nth)| Change::Move(shard, nth)),
    ];
    prop::collection::vec(change, 1..40)
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(2000)
    })]

    /// The sizes of any two groups differ by at most one shard, and as few shards as possible have
    /// moved: the group that had the most shards may keep the largest share, and so on down.
    #[test]
    fn shards_are_divided_evenly_and_as_few_as_possible_move(history in history()) {
        let (mut shards, mut present) = ([Gid::NONE; SHARDS], groups([]));
        for change in history {
            match change {
                Change::Groups(gids) => {
                    let next = groups(gids);
                    let divided = rebalance(shards, &next);
                    if !next.is_empty() {
                        let (each, more) = (SHARDS / next.len(), SHARDS % next.len());
                        let shares = (0..next.len()).map(|nth| each + usize::from(nth < more));
                        let shares: Vec<usize> = shares.collect();
                        let had = loads(&shards, &next);
                        let kept: usize = had.iter().zip(&shares).map(|(a, b)| a.min(b)).sum();
                        prop_assert_eq!(moved(&shards, &divided), SHARDS - kept);
                        prop_assert_eq!(loads(&divided, &next), shares);
                    }
                    (shards, present) = (divided, next);
                }
                Change::Move(shard, nth) => {
                    if let Some(gid) = present.keys().nth(nth) {
                        shards[shard] = *gid;
                    }
                }
            }
        }
    }
}
