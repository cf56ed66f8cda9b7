//! Checks that numbers join into ranges, regardless of the order in which they are added.

use super::Ranges;
use std::ops::Range;

/// Returns the set with these ranges, each given by its start and end.
fn ranges(of: &[(u64, u64)]) -> Ranges {
    let mut ranges = Ranges::default();
    of.iter().for_each(|(start, end)| ranges.add(*start..*end));
    ranges
}

fn ends(ranges: impl IntoIterator<Item = Range<u64>>) -> Vec<(u64, u64)> {
    ranges.into_iter().map(|range| (range.start, range.end)).collect()
}

#[test]
fn neighbours_join_in_any_order() {
    let one_by_one = ranges(&[(4, 5), (0, 1), (2, 3), (1, 2), (3, 4)]);
    assert_eq!(one_by_one, ranges(&[(0, 5)]));
    assert_eq!(one_by_one.count(), 5);
    assert_eq!(ranges(&[(0, 3), (2, 9), (5, 5)]), ranges(&[(0, 9)]));
}

#[test]
fn what_is_missing_fills_the_whole() {
    let done = ranges(&[(2, 4), (6, 7)]);
    assert_eq!(ends(done.gaps_within(0..9)), [(0, 2), (4, 6), (7, 9)]);
    assert_eq!(ends(done.gaps_within(2..4)), []);
    assert_eq!(ends(done.gaps_within(3..6)), [(4, 6)]);
    assert_eq!(ends(done.gaps_within(7..9)), [(7, 9)]);
    assert_eq!(ends(Ranges::default().gaps_within(0..2)), [(0, 2)]);
}

#[test]
fn two_have_numbers_in_common_or_only_touch() {
    assert_eq!(
        ranges(&[(0, 5), (9, 12)]).first_overlap(&ranges(&[(5, 9), (11, 20)])),
        Some(11..12)
    );
    assert_eq!(ranges(&[(0, 5)]).first_overlap(&ranges(&[(5, 9)])), None);
}
