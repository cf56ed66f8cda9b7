//! The values of a key that a read can still observe (*visible values*), and the appends that lead
//! from one to another.
//!
//! A visible value is a position in the trie of the values read. It was read, it was put, or it
//! results from appends to another visible value. No read can observe any other value, nor any
//! value that appends make of it, so the search need not distinguish those. Visible values are
//! numbered in preorder: the values that extend value `v` are those from `v` to `end(v)`.

use crate::packed_lists::PackedLists;
use crate::trie::{Position, Trie};
use std::collections::BTreeMap;

/// The number of the empty value.
pub(crate) const INITIAL_VALUE: u32 = 0;

#[derive(Default)]
pub(crate) struct VisibleValues {
    numbers: BTreeMap<Position, u32>,
    /// For each value, the next one that does not extend it.
    ends: Vec<u32>,
    /// For each value, its longest proper prefix among them. The initial value is its own parent.
    parents: Vec<u32>,
    /// For each value, the appends that lead to other visible values.
    edges: PackedLists<AppendEdge>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct AppendEdge {
    /// The number of the appended string.
    pub text: u32,
    /// The value that the append leads to.
    pub to: u32,
}

impl VisibleValues {
    /// Finds the values that are reachable from `starts` by appending the strings in `texts`,
    /// within `values`.
    pub(crate) fn new(
        values: &Trie,
        texts: &InternedTexts,
        starts: impl Iterator<Item = Position>,
    ) -> VisibleValues {
        let Exploration { mut numbers, edges } = explore_values(values, texts, starts);
        let order = Preorder::of(values, &numbers);
        numbers.values_mut().for_each(|number| *number = order.ranks[*number as usize]);
        let rank = |found: u32| order.ranks[found as usize];
        let ranked = |(from, step): (u32, AppendEdge)| {
            (rank(from), AppendEdge { to: rank(step.to), ..step })
        };
        let edges = PackedLists::new(numbers.len(), edges.into_iter().map(ranked).collect());
        VisibleValues { numbers, ends: order.subtree_ends(), parents: order.parents, edges }
    }

    pub(crate) fn count(&self) -> usize {
        self.ends.len()
    }

    /// Returns the value at a position.
    pub(crate) fn value_at(&self, position: Position) -> Option<u32> {
        self.numbers.get(&position).copied()
    }

    /// Returns the next value that does not extend this one.
    pub(crate) fn subtree_end(&self, value: u32) -> u32 {
        self.ends[value as usize]
    }

    /// Whether `later` is this value or extends it.
    pub(crate) fn is_prefix_of(&self, value: u32, later: u32) -> bool {
        (value..self.subtree_end(value)).contains(&later)
    }

    /// Returns the value after appending a string, if that value is visible.
    pub(crate) fn after_append(&self, value: u32, text: u32) -> Option<u32> {
        let steps = self.edges.list(value);
        steps.iter().find(|step| step.text == text).map(|step| step.to)
    }

    /// Returns all appends, each with the value to which it is applied.
    pub(crate) fn append_edges(&self) -> impl Iterator<Item = (u32, AppendEdge)> {
        let at = |value| self.edges.list(value).iter().map(move |&step| (value, step));
        (0..self.ends.len() as u32).flat_map(at)
    }

    /// Returns for each value whether an append jumps over it, from a prefix of the value to an
    /// extension.
    pub(crate) fn jumped_over(&self) -> Vec<bool> {
        let mut jumped = vec![false; self.ends.len()];
        for value in 0..self.ends.len() as u32 {
            for step in self.edges.list(value) {
                let mut between = self.parents[step.to as usize];
                while between != value {
                    jumped[between as usize] = true;
                    between = self.parents[between as usize];
                }
            }
        }
        jumped
    }
}

/// The values in the order in which they were found, and the appends that lead from one to another.
struct Exploration {
    numbers: BTreeMap<Position, u32>,
    edges: Vec<(u32, AppendEdge)>,
}

fn explore_values(
    values: &Trie,
    texts: &InternedTexts,
    starts: impl Iterator<Item = Position>,
) -> Exploration {
    let mut found = Exploration { numbers: BTreeMap::new(), edges: Vec::new() };
    let mut open = Vec::new();
    found.discover(Position::ROOT, &mut open);
    for start in starts {
        found.discover(start, &mut open);
    }
    while let Some((position, from)) = open.pop() {
        values.for_each_overlap(position, &texts.trie, |overlap| {
            for (text, length) in texts.ending_in(overlap.text, overlap.length) {
                let reached = Position { length: overlap.value.length + length, ..overlap.value };
                let to = found.discover(reached, &mut open);
                found.edges.push((from, AppendEdge { text, to }));
            }
        });
    }
    found
}

impl Exploration {
    fn discover(&mut self, position: Position, open: &mut Vec<(Position, u32)>) -> u32 {
        let next = self.numbers.len() as u32;
        *self.numbers.entry(position).or_insert_with(|| {
            open.push((position, next));
            next
        })
    }
}

/// The values ordered so that each comes right before those that extend it.
struct Preorder {
    /// The rank of each value, by the number under which it was found.
    ranks: Vec<u32>,
    /// The parent of each value, by rank.
    parents: Vec<u32>,
}

impl Preorder {
    /// Orders the values. A segment's values come first, by length. Then come its branches, from
    /// the segment's end to its beginning. So nothing comes between a value and its extensions.
    fn of(values: &Trie, found: &BTreeMap<Position, u32>) -> Preorder {
        let mut order = Preorder { ranks: vec![0; found.len()], parents: Vec::new() };
        let mut open = vec![(Position::ROOT.segment, INITIAL_VALUE)];
        while let Some((segment, above)) = open.pop() {
            let all = Position { segment, length: 0 }..=Position { segment, length: u32::MAX };
            let mut own = found.range(all).peekable();
            let mut nearest = above;
            for branch in values.branches(segment) {
                while let Some((_, &number)) = own.next_if(|own| own.0.length <= branch.length) {
                    nearest = order.append(number, nearest);
                }
                open.push((branch.segment, nearest));
            }
            for (_, &number) in own {
                nearest = order.append(number, nearest);
            }
        }
        order
    }

    fn append(&mut self, found: u32, parent: u32) -> u32 {
        let rank = self.parents.len() as u32;
        self.ranks[found as usize] = rank;
        self.parents.push(parent);
        rank
    }

    fn subtree_ends(&self) -> Vec<u32> {
        let mut ends: Vec<u32> = (1..=self.parents.len() as u32).collect();
        for value in (1..ends.len()).rev() {
            let parent = self.parents[value] as usize;
            ends[parent] = ends[parent].max(ends[value]);
        }
        ends
    }
}

/// The strings that are appended to a key. Equal strings have the same number.
pub(crate) struct InternedTexts {
    trie: Trie,
    /// The sorted positions of the strings. The index of a position is the number of its string.
    pub ends: Vec<Position>,
}

impl InternedTexts {
    /// Numbers the strings. Also returns the position of each, for [`InternedTexts::number`].
    pub(crate) fn new<'a>(texts: impl Iterator<Item = &'a [u8]>) -> (InternedTexts, Vec<Position>) {
        let mut trie = Trie::new();
        let each: Vec<Position> = texts.map(|text| trie.insert(text)).collect();
        let mut ends = each.clone();
        ends.sort_unstable();
        ends.dedup();
        (InternedTexts { trie, ends }, each)
    }

    /// Returns the number of the string at `position`. There must be one.
    pub(crate) fn number(&self, position: Position) -> u32 {
        self.ends.partition_point(|&end| end < position) as u32
    }

    /// Returns the strings that end within `length` bytes after `from`, and the distance of each
    /// end.
    fn ending_in(&self, from: Position, length: u32) -> impl Iterator<Item = (u32, u32)> {
        let last = Position { length: from.length + length, ..from };
        let start = self.ends.partition_point(|&end| end <= from);
        let end = start + self.ends[start..].partition_point(|&end| end <= last);
        (start..end).map(move |number| (number as u32, self.ends[number].length - from.length))
    }
}
