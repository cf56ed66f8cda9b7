//! Finds the bytes of a save that the journal already contains, so that only the others are
//! written.

use bytes::Bytes;
use std::collections::BTreeMap;
use std::ops::Range;

/// A range of bytes of the last save, in memory and in the journal.
#[derive(Clone, Debug)]
pub(crate) struct Extent {
    /// The number of bytes that the journal's records contain before this range.
    pub(crate) offset: u64,
    pub(crate) bytes: Bytes,
}

/// The location of a save's pieces in the journal.
#[derive(Debug, Default)]
pub(crate) struct Layout {
    /// All ranges of the save, in order. No range spans two pieces.
    pub(crate) extents: Vec<Extent>,
    /// The bytes that have to be written.
    pub(crate) new_pieces: Vec<Bytes>,
}

impl Layout {
    /// Finds a place for each piece. Pieces may share bytes with the `saved` ranges; new bytes are
    /// placed at `end`.
    pub(crate) fn new(
        saved: &[Extent],
        pieces: impl Iterator<Item = Bytes>,
        mut end: u64,
    ) -> Layout {
        let mut layout = Layout::default();
        let mut search = Search::new(saved);
        for piece in pieces {
            let first = layout.extents.len();
            let mut placed = 0;
            while placed < piece.len() {
                let rest = piece.slice(placed..);
                let (at, length) = search.find(&rest).unwrap_or_else(|| {
                    if placed == 0 {
                        search.skip();
                    }
                    let new = (end, rest.len());
                    end += rest.len() as u64;
                    layout.new_pieces.push(rest);
                    new
                });
                layout.place(first, &piece, placed..placed + length, at);
                placed += length;
            }
        }
        layout
    }

    pub(crate) fn new_bytes(&self) -> u64 {
        self.new_pieces.iter().map(|piece| piece.len() as u64).sum()
    }

    /// Adds a part of a piece whose extents begin at index `first`. Extends the last extent if the
    /// part continues it.
    fn place(&mut self, first: usize, piece: &Bytes, part: Range<usize>, at: u64) {
        match self.extents[first..].last_mut() {
            Some(last) if last.offset + last.bytes.len() as u64 == at => {
                last.bytes = piece.slice(part.start - last.bytes.len()..part.end);
            }
            _ => self.extents.push(Extent { offset: at, bytes: piece.slice(part) }),
        }
    }
}

/// Searches the saved bytes.
///
/// Bytes at the same address are equal and need not be compared. (A saved piece is kept, so its
/// memory is not reused.) Bytes at different addresses may also be equal, because the caller joins
/// pieces into longer ones, and encodes everything again after a restart. The search therefore also
/// compares bytes with those that follow its last match.
struct Search<'s> {
    saved: &'s [Extent],
    /// The indexes of the saved extents by memory address.
    by_address: BTreeMap<usize, usize>,
    /// The place after the last match: the index of an extent, and an offset in it.
    next: (usize, usize),
}

impl Search<'_> {
    fn new(saved: &[Extent]) -> Search<'_> {
        let addresses = saved.iter().map(|extent| extent.bytes.as_ptr().addr());
        Search { saved, by_address: addresses.zip(0..).collect(), next: (0, 0) }
    }

    /// Searches for the start of `wanted`. Returns the place in the journal and the length of the
    /// match.
    fn find(&mut self, wanted: &[u8]) -> Option<(u64, usize)> {
        let (index, offset) = self.same_memory(wanted).or_else(|| self.equal(wanted))?;
        let extent = &self.saved[index];
        let length = wanted.len().min(extent.bytes.len() - offset);
        let is_all = offset + length == extent.bytes.len();
        self.next = if is_all { (index + 1, 0) } else { (index, offset + length) };
        Some((extent.offset + offset as u64, length))
    }

    fn same_memory(&self, wanted: &[u8]) -> Option<(usize, usize)> {
        let address = wanted.as_ptr().addr();
        let (start, index) = self.by_address.range(..=address).next_back()?;
        let offset = address - start;
        (offset < self.saved[*index].bytes.len()).then_some((*index, offset))
    }

    /// Matches only all of `wanted` or everything that is left of the extent, to avoid tiny ranges.
    fn equal(&self, wanted: &[u8]) -> Option<(usize, usize)> {
        let (index, offset) = self.next;
        let saved = &self.saved.get(index)?.bytes[offset..];
        let length = saved.len().min(wanted.len());
        (saved[..length] == wanted[..length]).then_some(self.next)
    }

    /// Skips the old version of a changed piece, so that the search continues after it.
    fn skip(&mut self) {
        self.next = (self.next.0 + 1, 0);
    }
}

#[cfg(test)]
mod tests;
