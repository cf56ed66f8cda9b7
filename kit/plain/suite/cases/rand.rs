//! `rand`.

use rand::distr::{Alphanumeric, SampleString, Uniform, weighted::WeightedIndex};
use rand::prelude::*;
use rand::rngs::{ChaCha8Rng, Xoshiro256PlusPlus};

cases! {
    fn a_range_holds_what_is_drawn_from_it() {
        for _ in 0..100 {
            assert!((3..5).contains(&rand::random_range(3..5)));
            assert!(rand::random_range(..=7_u8) <= 7);
            assert!((0.0..1.0).contains(&rand::random::<f64>()));
        }
    }

    #[should_panic(expected = "cannot sample empty range")]
    fn an_empty_range_holds_nothing() {
        let _ = rand::random_range(3..3);
    }

    /// By Hoeffding's inequality, the chance of a false alarm is below 2 exp(-2 * 200² / 1000),
    /// which is less than 1e-34.
    fn a_probability_is_kept_to() {
        assert!(rand::random_bool(1.0) && !rand::random_bool(0.0));
        assert!(rand::random_ratio(3, 3) && !rand::random_ratio(0, 3));
        let heads = rand::random_iter().take(1000).filter(|heads: &bool| *heads).count();
        assert!((300..700).contains(&heads));
    }

    /// The chance of a false alarm is 2^-512.
    fn a_slice_is_filled() {
        let mut bytes = [0_u8; 64];
        rand::fill(&mut bytes);
        assert_ne!(bytes, [0; 64]);
    }

    /// The chance of a false alarm is 2^-64 per comparison.
    fn each_generator_goes_its_own_way() {
        let mut first: StdRng = rand::make_rng();
        let mut second: SmallRng = rand::make_rng();
        let mut third = ChaCha8Rng::from_rng(&mut rand::rng());
        assert_ne!(first.random::<u64>(), second.random());
        assert_ne!(third.random::<u64>(), ThreadRng::default().random());
    }

    fn a_seed_gives_the_same_numbers_everywhere() {
        let numbers = |mut generator: StdRng| [(); 3].map(|()| generator.random::<u32>());
        assert_eq!(numbers(StdRng::seed_from_u64(7)), numbers(StdRng::seed_from_u64(7)));
        assert_eq!(ChaCha8Rng::seed_from_u64(0).next_u64(), 0xb585_f767_a79a_3b6c);
        assert_eq!(Xoshiro256PlusPlus::seed_from_u64(0).next_u64(), 0x5317_5d61_490b_23df);
    }

    fn a_sequence_is_shuffled_and_chosen_from() {
        let (mut rng, mut cards) = (rand::rng(), [1, 2, 3, 4]);
        cards.shuffle(&mut rng);
        assert!(cards.contains(cards.choose(&mut rng).unwrap()));
        assert_eq!((0..10).sample(&mut rng, 3).len(), 3);
        assert_eq!(rand::seq::index::sample(&mut rng, 10, 3).len(), 3);
        cards.sort();
        assert_eq!(cards, [1, 2, 3, 4]);
    }

    fn a_distribution_is_drawn_from() {
        let mut rng = rand::rng();
        assert!((1..=6).contains(&Uniform::new_inclusive(1, 6).unwrap().sample(&mut rng)));
        assert_eq!(Alphanumeric.sample_string(&mut rng, 8).len(), 8);
        assert_eq!(WeightedIndex::new([0, 1, 0]).unwrap().sample(&mut rng), 1);
    }

    /// The chance of a false alarm is 2^-64 per comparison.
    fn the_system_and_the_thread_generate_keys() {
        fn key(mut generator: impl CryptoRng) -> u64 {
            generator.next_u64()
        }
        let mut rng = rand::rng();
        rng.reseed().unwrap();
        let seeded = || StdRng::try_from_rng(&mut rand::rngs::SysRng).unwrap();
        assert_ne!(key(seeded()), key(seeded()));
        assert_ne!(key(rng), key(rand::rng()));
    }
}
