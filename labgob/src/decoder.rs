//! Decodes several values from one byte string, one after another.

use crate::deserializer::Deserializer;
use crate::error::{DecodeError, Problem};
use crate::input::Input;
use crate::legacy_fingerprint;
use crate::shape::{FINGERPRINT_MARKER, Fingerprint};
use serde::de::DeserializeOwned;
use std::any::type_name;

/// Reads values in the order in which an [`Encoder`](crate::Encoder) wrote them.
#[derive(Clone, Debug)]
pub struct Decoder<'de> {
    input: Input<'de>,
}

impl<'de> Decoder<'de> {
    /// Creates a decoder that starts at the first byte.
    pub fn new(bytes: &'de [u8]) -> Self {
        Self { input: Input::new(bytes) }
    }

    /// Decodes the next value. After an error the decoder's position is unchanged.
    #[inline]
    pub fn decode<T: DeserializeOwned>(&mut self) -> Result<T, DecodeError> {
        let name = type_name::<T>();
        let mut start = self.input;
        let found =
            start.read_fingerprint().map_err(|problem| decode_error(name, start, problem))?;
        let mut ahead = start;
        loop {
            match T::deserialize(Deserializer::new(&mut ahead)) {
                Ok(value) if fingerprint_matches(name, found, &ahead) => {
                    self.input = ahead;
                    self.input.has_names = true;
                    return Ok(value);
                }
                // The shapes on disks of kit 2027.1 and earlier have no names.
                _ if ahead.has_names => {
                    ahead = start;
                    ahead.has_names = false;
                }
                other => {
                    let inputs = [self.input, ahead];
                    let reads = |zeros: Deserializer<'_, '_>| T::deserialize(zeros).is_ok();
                    return Err(diagnose_mismatch(name, found, other.err(), inputs, reads));
                }
            }
        }
    }

    /// Whether every byte has been decoded.
    pub fn is_empty(&self) -> bool {
        self.input.unread.is_empty()
    }

    /// Returns the bytes that have not been decoded yet.
    pub fn remaining(&self) -> &'de [u8] {
        self.input.unread
    }

    /// Returns the number of bytes decoded so far.
    pub fn position(&self) -> usize {
        self.input.position()
    }

    /// Checks that every byte has been decoded.
    pub fn finish(self) -> Result<(), DecodeError> {
        self.finish_expecting("the end of the input")
    }

    /// Like `finish`, for an input that should consist of a single value of type `expected`.
    pub(crate) fn finish_expecting(self, expected: &'static str) -> Result<(), DecodeError> {
        if self.is_empty() {
            Ok(())
        } else {
            Err(decode_error(expected, self.input, Problem::Trailing))
        }
    }
}

/// Whether a value was written as the type with this name, given its fingerprint and the input
/// from which it was just read.
#[inline]
fn fingerprint_matches(name: &str, found: Fingerprint, input: &Input<'_>) -> bool {
    found == input.shape.fingerprint()
        || !input.has_names && legacy_fingerprint::is_legacy_fingerprint(name, found)
}

/// Returns the error for a value that could not be read, or that was written as another type.
/// `reads` reads a value of the expected type.
#[cold]
fn diagnose_mismatch(
    name: &'static str,
    found: Fingerprint,
    problem: Option<Problem>,
    [start, stopped]: [Input<'_>; 2],
    reads: fn(Deserializer<'_, '_>) -> bool,
) -> DecodeError {
    let [mark, frame, ..] = found;
    let may_fit = || {
        legacy_fingerprint::is_legacy_fingerprint(name, found)
            || mark == FINGERPRINT_MARKER
                && frame_of_zero_value(reads).is_none_or(|expected| expected == frame)
    };
    match problem {
        Some(problem) if may_fit() => decode_error(name, stopped, problem),
        _ => decode_error(name, start, Problem::ForeignType),
    }
}

/// Returns the frame of a type, taken from the value whose bytes are all zero. Some types have no
/// such value. `reads` tries to read a value of the type, and returns whether it could.
fn frame_of_zero_value(reads: fn(Deserializer<'_, '_>) -> bool) -> Option<u8> {
    let mut zeros = Input::new(&[0; 1024]);
    reads(Deserializer::new(&mut zeros)).then(|| zeros.shape.frame())
}

#[cold]
fn decode_error(expected: &'static str, stopped: Input<'_>, problem: Problem) -> DecodeError {
    DecodeError { expected, position: stopped.position(), length: stopped.length, problem }
}

#[cfg(test)]
mod tests;
