//! The tests of this crate allocate with [`Reusing`], so they use it through vectors.

use super::*;
use labrt::rand::{RngExt, seeded};
use std::thread;

fn kept_bytes() -> usize {
    ROOM - SPARE.with(|spare| spare.room.get())
}

fn on_a_keeping_thread(test: impl FnOnce() + Send + 'static) {
    let keeping = move || {
        keep_spare_blocks();
        test();
    };
    thread::spawn(keeping).join().expect("the test passes");
}

#[test]
fn a_size_is_the_smallest_that_fits() {
    for bytes in 1..2000 {
        for align in [1, 8, 16, 32, 4096] {
            let asked = Layout::from_size_align(bytes, align).expect("a valid layout");
            let given = rounded(asked);
            assert!(given.size() >= bytes && given.align() >= align, "{asked:?}: {given:?}");
            assert!(given.size() == SMALLEST || given.size() < bytes + STEP, "{asked:?}");
        }
    }
}

#[test]
fn blocks_keep_their_contents_while_others_come_grow_shrink_and_go() {
    for seed in 0..10 {
        on_a_keeping_thread(move || {
            let (mut dice, mut blocks) = (seeded(seed), vec![Vec::<u8>::new(); 50]);
            for _ in 0..5000 {
                let (at, length) = (dice.random_range(0..50), dice.random_range(0..1300));
                let block = &mut blocks[usize::from(at)];
                assert_eq!(*block, vec![at; block.len()], "seed {seed}");
                if dice.random() {
                    *block = vec![0; length];
                    assert!(!block.contains(&at) || at == 0, "seed {seed}");
                    block.fill(at);
                }
                block.resize(dice.random_range(0..1300), at);
                block.shrink_to_fit();
            }
        });
    }
}

#[test]
fn a_thread_keeps_blocks_from_anywhere_up_to_its_limit_and_reuses_them() {
    let blocks = vec![vec![1_u8; 1000]; 2 * ROOM / 1000];
    on_a_keeping_thread(move || {
        drop(blocks);
        let kept = kept_bytes();
        assert!(kept > ROOM - 1000, "{kept} bytes");
        let again = vec![1_u8; 1000];
        assert_eq!(kept_bytes(), kept - again.len());
    });
}

#[test]
fn other_threads_and_interrupted_ones_keep_nothing() {
    let size = Size(SIZES - 1);
    let frees = move || drop(std::hint::black_box(vec![1_u8; size.layout().size()]));
    frees();
    assert_eq!(take(size), None);
    on_a_keeping_thread(move || {
        with_spare(|_| {
            frees();
            Some(())
        });
        assert_eq!(take(size), None);
    });
}
