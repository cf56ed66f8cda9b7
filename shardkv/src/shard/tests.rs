use super::*;
use crate::testing::{append, key};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

#[test]
fn a_shard_is_known_by_the_first_byte() {
    assert_eq!(["", "0", "1", "2", "9", "10", "20", "é"].map(shard_of), [0, 8, 9, 0, 7, 9, 0, 5]);
    assert_eq!(
        (0..SHARDS).map(|shard| shard_of(&key(shard))).collect::<Vec<_>>(),
        [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]
    );
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    /// The order in which keys and clerks arrived must not matter.
    #[test]
    fn equal_contents_have_equal_digests(writes in vec((0u64..4, "[ab]"), 0..10)) {
        let mut shards = [Shard::default(), Shard::default()];
        for (client, value) in &writes {
            shards[0].write(append(*client, 1, usize::try_from(*client).unwrap(), value));
        }
        let mut others = writes;
        others.sort_by_key(|(client, _)| *client);
        for (client, value) in &others {
            shards[1].write(append(*client, 1, usize::try_from(*client).unwrap(), value));
        }
        prop_assert_eq!(&shards[0], &shards[1]);
        prop_assert_eq!(shards[0].digest(), shards[1].digest());
        shards[1].write(append(9, 1, 0, "x"));
        prop_assert_ne!(shards[0].digest(), shards[1].digest());
    }
}
