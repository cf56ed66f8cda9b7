//! Records which runs of a test are done, in as few ranges as possible.

use course::sorted;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A set of numbers. Its ranges are sorted, and neither overlap nor touch.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<Range<u64>>")]
pub(crate) struct Ranges(Vec<Range<u64>>);

/// Refuses ranges that are not in order, because a file may contain anything.
impl TryFrom<Vec<Range<u64>>> for Ranges {
    type Error = &'static str;

    fn try_from(ranges: Vec<Range<u64>>) -> Result<Ranges, Self::Error> {
        let is_sorted = ranges.windows(2).all(|pair| pair[0].end < pair[1].start);
        match is_sorted && !ranges.iter().any(Range::is_empty) {
            true => Ok(Ranges(ranges)),
            false => Err("ranges of runs that are empty, overlap or are not in order"),
        }
    }
}

impl Ranges {
    pub(crate) fn count(&self) -> u64 {
        self.0.iter().map(|range| range.end - range.start).sum()
    }

    /// Adds numbers, some of which may already be in the set.
    pub(crate) fn add(&mut self, range: Range<u64>) {
        self.0.push(range);
        sorted::sort_by_key(&mut self.0, |range| range.start);
        let mut joined: Vec<Range<u64>> = Vec::with_capacity(self.0.len());
        for range in self.0.drain(..).filter(|range| !range.is_empty()) {
            match joined.last_mut() {
                Some(last) if range.start <= last.end => last.end = last.end.max(range.end),
                _ => joined.push(range),
            }
        }
        self.0 = joined;
    }

    pub(crate) fn add_all(&mut self, other: &Ranges) {
        other.0.iter().for_each(|range| self.add(range.clone()));
    }

    /// Returns the first range that both sets have in common, if there is one.
    pub(crate) fn first_overlap(&self, other: &Ranges) -> Option<Range<u64>> {
        let both = self.0.iter().flat_map(|one| other.0.iter().map(move |other| (one, other)));
        let mut common = both.map(|(one, other)| {
            let (start, end) = (one.start.max(other.start), one.end.min(other.end));
            start..end
        });
        common.find(|range| !range.is_empty())
    }

    /// Returns the numbers of `whole` that are not in the set.
    pub(crate) fn gaps_within(&self, whole: Range<u64>) -> Vec<Range<u64>> {
        let mut missing = Vec::new();
        let mut next = whole.start;
        for range in &self.0 {
            missing.push(next..range.start.min(whole.end));
            next = next.max(range.end);
        }
        missing.push(next..whole.end);
        missing.retain(|range| !range.is_empty());
        missing
    }
}

#[cfg(test)]
mod tests;
