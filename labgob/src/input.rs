//! The bytes being decoded, the position in them, and the rule that limits memory and time.
//!
//! **Every element of a collection accounts for a byte of its own.** For an element that is itself
//! a collection, this is the byte of its length; for any other, its first byte. So the lengths of
//! all collections in an input, at any depth, add up to at most the input's own length. The input
//! keeps this sum as an allowance. It refuses a length that exceeds the rest of the allowance,
//! before it allocates memory or loops. This limits
//!
//! - memory: collections reserve room for their claimed length. All of them together reserve at
//!   most one element per input byte.
//! - time: without the rule, elements that take no bytes, such as `()`, could loop forever. Spread
//!   over many collections, they could take time quadratic in the input.
//!
//! A string or byte string is copied only after its bytes are known to be there.

use crate::codec::{self, Primitive};
use crate::error::Problem;
use crate::shape::{Fingerprint, Shape};

/// A position in a byte string. To look ahead, copy it: a failed decoding leaves the original
/// unchanged.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Input<'de> {
    /// The unread bytes. After a failure they begin with those that could not be read.
    pub(crate) unread: &'de [u8],
    /// The length of the whole input.
    pub(crate) length: usize,
    /// The number of elements that further collections may claim.
    elements_left: usize,
    /// The shape of the value that was read last.
    pub(crate) shape: Shape,
    /// Whether that shape includes the names of fields and variants.
    pub(crate) has_names: bool,
}

impl<'de> Input<'de> {
    pub(crate) fn new(bytes: &'de [u8]) -> Self {
        let length = bytes.len();
        Self { unread: bytes, length, elements_left: length, shape: Shape::UNIT, has_names: true }
    }

    pub(crate) fn position(&self) -> usize {
        self.length - self.unread.len()
    }

    /// Reads a number, a bool or a char.
    #[inline]
    pub(crate) fn read_primitive<P: Primitive>(&mut self) -> Result<P, Problem> {
        codec::read(&mut self.unread)
    }

    /// Reads the fingerprint that precedes a value.
    #[inline]
    pub(crate) fn read_fingerprint(&mut self) -> Result<Fingerprint, Problem> {
        let missing = size_of::<Fingerprint>().saturating_sub(self.unread.len());
        let (found, rest) =
            self.unread.split_first_chunk().ok_or(Problem::Truncated { missing })?;
        self.unread = rest;
        Ok(*found)
    }

    /// Reads the length of a collection and takes it from the allowance.
    #[inline]
    pub(crate) fn read_collection_length(&mut self) -> Result<usize, Problem> {
        let mut rest = self.unread;
        let elements = checked_length(self.elements_left, codec::read(&mut rest)?)?;
        self.elements_left -= elements;
        self.unread = rest;
        Ok(elements)
    }

    /// Reads a length and that many bytes.
    #[inline]
    pub(crate) fn read_byte_string(&mut self) -> Result<&'de [u8], Problem> {
        let mut rest = self.unread;
        let length = codec::read(&mut rest)?;
        let (bytes, rest) = rest.split_at(checked_length(rest.len(), length)?);
        self.unread = rest;
        Ok(bytes)
    }

    /// Reads a byte string that must be text.
    #[inline]
    pub(crate) fn read_text(&mut self) -> Result<&'de str, Problem> {
        let mut ahead = *self;
        let text = str::from_utf8(ahead.read_byte_string()?)
            .map_err(|error| Problem::Invalid(format!("this string is not UTF-8: {error}")))?;
        *self = ahead;
        Ok(text)
    }
}

/// Returns the claimed length if it is at most `limit`.
#[inline]
fn checked_length(limit: usize, claimed: u64) -> Result<usize, Problem> {
    let length = usize::try_from(claimed).ok().filter(|length| *length <= limit);
    length.ok_or(Problem::Oversized { claimed })
}
