//! Stores strings with long common prefixes. Each string is stored only from the byte where it
//! differs from the others. This is a radix tree (trie) whose edges are never split.
//!
//! A key's value grows by appends, and every read returns all of it. So nearly every value read is
//! a prefix of a later one, and storing it takes only its length. A string that differs branches
//! off from a *segment* at the byte where it differs. A string that is longer than a segment
//! extends it. The meaning of a [`Position`] never changes. It identifies a string, and shows which
//! strings are prefixes of which.

/// A string in a [`Trie`]. It ends in this segment, and `length` is its number of bytes from the
/// root.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    pub segment: u32,
    pub length: u32,
}

impl Position {
    /// The position of the empty string.
    pub(crate) const ROOT: Position = Position { segment: 0, length: 0 };
}

/// A piece of a string that all positions in the segment share.
struct Segment {
    /// The position at which the segment branches off. Its length is the offset at which the
    /// segment begins.
    branch_point: Position,
    bytes: Vec<u8>,
    /// The branches in order. Each one leaves before the segment's end.
    branches: Vec<Branch>,
}

/// Another segment, which begins after `length` bytes with this byte.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Branch {
    pub length: u32,
    byte: u8,
    pub segment: u32,
}

pub(crate) struct Trie {
    segments: Vec<Segment>,
}

/// A piece that a string of one trie and a path of another trie have in common.
#[derive(Clone, Copy)]
pub(crate) struct Overlap {
    /// The position in the trie of values at which the piece begins.
    pub value: Position,
    /// The position in the trie of strings at which the piece begins.
    pub text: Position,
    /// The number of bytes in the piece. A string that ends where the piece begins does not belong
    /// to it.
    pub length: u32,
}

impl Trie {
    /// Creates a trie that contains only the empty string.
    pub(crate) fn new() -> Trie {
        Trie { segments: vec![Segment::new(Position::ROOT, &[])] }
    }

    /// Adds `text` and returns its position.
    pub(crate) fn insert(&mut self, text: &[u8]) -> Position {
        let (end, left_over) = self.longest_match(text);
        if left_over.is_empty() {
            return end;
        }
        let length = to_u32(text.len());
        let segment = &mut self.segments[end.segment as usize];
        if end.length == segment.end() {
            segment.bytes.extend_from_slice(left_over);
            return Position { segment: end.segment, length };
        }
        self.branch_off(end, left_over);
        Position { segment: to_u32(self.segments.len() - 1), length }
    }

    /// Returns the position of `text`, if the trie contains it or a string that begins with it.
    pub(crate) fn find(&self, text: &[u8]) -> Option<Position> {
        let (end, left_over) = self.longest_match(text);
        left_over.is_empty().then_some(end)
    }

    /// Returns the string at a position.
    pub(crate) fn text(&self, position: Position) -> Vec<u8> {
        let mut pieces = Vec::new();
        let mut end = position;
        loop {
            let segment = &self.segments[end.segment as usize];
            pieces.push(&segment.bytes[..(end.length - segment.branch_point.length) as usize]);
            if end.segment == 0 {
                break;
            }
            end = segment.branch_point;
        }
        pieces.into_iter().rev().flatten().copied().collect()
    }

    /// Returns the branches of a segment, in the order of their positions.
    pub(crate) fn branches(&self, segment: u32) -> &[Branch] {
        &self.segments[segment as usize].branches
    }

    /// Calls `each` with every piece below `from` that matches the beginning of a string in
    /// `texts`, or continues such a piece.
    pub(crate) fn for_each_overlap(
        &self,
        from: Position,
        texts: &Trie,
        mut each: impl FnMut(Overlap),
    ) {
        let mut open = vec![(from, Position::ROOT)];
        while let Some((value, text)) = open.pop() {
            let (ours, theirs) = (self.bytes_after(value), texts.bytes_after(text));
            let common = common_prefix(ours, theirs);
            let length = to_u32(common);
            if common > 0 {
                each(Overlap { value, text, length });
            }
            let (value_end, text_end) = (value.advanced_by(length), text.advanced_by(length));
            if let Some(&byte) = ours.get(common) {
                open.extend(texts.find_branch(text_end, byte).map(|next| (value_end, next)));
            }
            for branch in self.branches_within(value, length) {
                let text_there = text.advanced_by(branch.length - value.length);
                let next = Position { segment: branch.segment, length: branch.length };
                if theirs.get((branch.length - value.length) as usize) == Some(&branch.byte) {
                    open.push((next, text_there));
                }
                open.extend(texts.find_branch(text_there, branch.byte).map(|text| (next, text)));
            }
        }
    }

    /// Returns the position of the longest prefix of `text` in the trie, and the rest of `text`.
    fn longest_match<'a>(&self, text: &'a [u8]) -> (Position, &'a [u8]) {
        let mut position = Position::ROOT;
        let mut left_over = text;
        loop {
            let common = common_prefix(self.bytes_after(position), left_over);
            position = position.advanced_by(to_u32(common));
            left_over = &left_over[common..];
            match left_over.first().and_then(|&byte| self.find_branch(position, byte)) {
                Some(next) => position = next,
                None => return (position, left_over),
            }
        }
    }

    /// Returns the segment's bytes after the position.
    fn bytes_after(&self, position: Position) -> &[u8] {
        let segment = &self.segments[position.segment as usize];
        &segment.bytes[(position.length - segment.branch_point.length) as usize..]
    }

    /// Returns the start of the segment that branches off at `position` with `byte`.
    fn find_branch(&self, position: Position, byte: u8) -> Option<Position> {
        let branches = &self.segments[position.segment as usize].branches;
        let found = branches
            .binary_search_by(|branch| (branch.length, branch.byte).cmp(&(position.length, byte)));
        let segment = branches[found.ok()?].segment;
        Some(Position { segment, length: position.length })
    }

    /// Returns the branches between `position` and `length` bytes further.
    fn branches_within(&self, position: Position, length: u32) -> &[Branch] {
        let branches = &self.segments[position.segment as usize].branches;
        let start = branches.partition_point(|branch| branch.length < position.length);
        let end = branches.partition_point(|branch| branch.length <= position.length + length);
        &branches[start..end]
    }

    fn branch_off(&mut self, from: Position, bytes: &[u8]) {
        let segment = to_u32(self.segments.len());
        self.segments.push(Segment::new(from, bytes));
        let branch = Branch { length: from.length, byte: bytes[0], segment };
        let branches = &mut self.segments[from.segment as usize].branches;
        let at = branches.partition_point(|other| *other < branch);
        branches.insert(at, branch);
    }
}

impl Segment {
    fn new(branch_point: Position, bytes: &[u8]) -> Segment {
        Segment { branch_point, bytes: bytes.to_vec(), branches: Vec::new() }
    }

    fn end(&self) -> u32 {
        self.branch_point.length + to_u32(self.bytes.len())
    }
}

impl Position {
    fn advanced_by(self, bytes: u32) -> Position {
        Position { length: self.length + bytes, ..self }
    }
}

fn to_u32(length: usize) -> u32 {
    u32::try_from(length).expect("value too long (limit 4 GiB)")
}

/// Returns the length of the longest common prefix in bytes.
pub(crate) fn common_prefix(one: &[u8], other: &[u8]) -> usize {
    // Comparing whole chunks is much faster than comparing byte by byte.
    const CHUNK: usize = 256;
    let chunks = one.chunks_exact(CHUNK).zip(other.chunks_exact(CHUNK));
    let equal = chunks.take_while(|(left, right)| left == right).count() * CHUNK;
    let bytes = one[equal..].iter().zip(&other[equal..]);
    equal + bytes.take_while(|(left, right)| left == right).count()
}

#[cfg(test)]
mod tests;
