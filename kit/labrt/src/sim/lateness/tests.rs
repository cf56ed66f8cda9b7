//! The kinds of lateness that seeds draw, how often threads are late, and for how long.

use std::collections::BTreeMap;

use super::{LateOccasion, LateThreads, RELOCK_WINDOW_NANOS};
use crate::sim::options::{LATE_KIND_NAMES, LateKind, LatenessSettings};

fn of_kind(kind: LateKind, severe: bool) -> LateThreads {
    LateThreads::new(1, Some(LatenessSettings { kind: Some(kind), severe }))
}

#[test]
fn a_seed_draws_each_kind_as_often_as_the_table_says() {
    for (severe, eighths) in [(false, [3, 1, 1, 1, 1, 1]), (true, [2, 1, 1, 2, 1, 1])] {
        let mut drawn = BTreeMap::new();
        for seed in 0..8000 {
            let kind = LateThreads::new(seed, Some(LatenessSettings { kind: None, severe })).kind();
            *drawn.entry(format!("{kind:?}")).or_insert(0) += 1;
        }
        for ((_, kind), eighths) in LATE_KIND_NAMES.into_iter().zip(eighths) {
            let (count, expected) = (drawn[&format!("{kind:?}")], eighths * 1000);
            assert!((expected - 150..=expected + 150).contains(&count), "{kind:?}: {count}");
        }
    }
}

/// How many times out of 100,000 a thread is late.
fn late(kind: LateKind, severe: bool, occasion: LateOccasion) -> usize {
    let mut threads = of_kind(kind, severe);
    if !threads.applies_to(occasion) {
        return 0;
    }
    (0..100_000).filter(|_| threads.draw_delay(occasion).is_some()).count()
}

#[test]
fn threads_are_late_as_often_as_the_kind_says() {
    let rows = [
        (LateKind::Off, false, [0, 0, 0, 0]),
        (LateKind::Spawned, false, [50_000, 0, 0, 0]),
        (LateKind::Woken, false, [25_000, 25_000, 0, 0]),
        (LateKind::Relock, false, [0, 0, 50_000, 0]),
        (LateKind::Relock, true, [0, 0, 100_000, 0]),
        (LateKind::Points, false, [0, 0, 0, 2_000]),
        (LateKind::Mixed, true, [25_000, 10_000, 50_000, 500]),
    ];
    let occasions =
        [LateOccasion::Spawned, LateOccasion::Woken, LateOccasion::Relock, LateOccasion::Point];
    for (kind, severe, expected) in rows {
        for (occasion, expected) in occasions.into_iter().zip(expected) {
            let count = late(kind, severe, occasion);
            let off = count.abs_diff(expected);
            assert!(off <= expected / 10, "{kind:?}, {occasion:?}: {count}, not {expected}");
        }
    }
}

#[test]
fn each_relock_is_late_on_demand_unless_nobody_is_to_be() {
    for (kind, expected) in [(LateKind::Off, 0), (LateKind::Spawned, 1000)] {
        let mut threads = of_kind(kind, false);
        threads.force_relock_delays(Some((300, 400)));
        assert_eq!(threads.applies_to(LateOccasion::Relock), expected > 0);
        if expected > 0 {
            let drawn = (0..1000).filter_map(|_| threads.draw_delay(LateOccasion::Relock));
            assert_eq!(drawn.filter(|length| (300..400).contains(length)).count(), expected);
        }
        threads.force_relock_delays(None);
        assert!(!threads.applies_to(LateOccasion::Relock));
    }
}

#[test]
fn lengths_fill_every_octave_and_no_more() {
    let milliseconds = |count: u64| count * 1_000_000;
    let rows = [
        (LateKind::Woken, LateOccasion::Woken, false, RELOCK_WINDOW_NANOS, milliseconds(10)),
        (LateKind::Woken, LateOccasion::Woken, true, RELOCK_WINDOW_NANOS, milliseconds(30)),
        (LateKind::Relock, LateOccasion::Relock, false, RELOCK_WINDOW_NANOS, milliseconds(10)),
        (LateKind::Relock, LateOccasion::Relock, true, 500_000, milliseconds(30)),
    ];
    for (kind, occasion, severe, shortest, longest) in rows {
        let mut threads = of_kind(kind, severe);
        let drawn: Vec<_> = (0..20_000).filter_map(|_| threads.draw_delay(occasion)).collect();
        assert!(drawn.iter().all(|length| (shortest..=longest).contains(length)));
        let octaves = (longest / shortest).ilog2();
        for octave in 0..octaves {
            let from = shortest << octave;
            let inside = drawn.iter().filter(|length| (from..2 * from).contains(length)).count();
            let expected = drawn.len() / (octaves as usize + 1);
            assert!(inside.abs_diff(expected) < expected / 4, "{kind:?}: {inside}, {expected}");
        }
    }
}

#[test]
fn the_soonest_goes_first_and_of_one_moment_the_oldest() {
    let mut threads = of_kind(LateKind::Woken, false);
    for (until, number, task) in [(30, 1, 4), (20, 7, 5), (20, 6, 9)] {
        threads.add(0, until, number, task);
    }
    assert_eq!(threads.soonest_release(), Some(20));
    let order: Vec<_> = std::iter::from_fn(|| threads.pop()).collect();
    assert_eq!(order, [9, 5, 4]);
}

#[test]
fn only_a_delay_beyond_those_of_the_seed_is_a_stall() {
    let mut threads = of_kind(LateKind::Woken, true);
    threads.add(5, 30_000_005, 1, 1);
    assert!(!threads.has_stalled);
    threads.add(5, 30_000_006, 2, 2);
    assert!(threads.has_stalled);
}
