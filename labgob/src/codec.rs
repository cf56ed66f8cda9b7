//! Encodes and decodes a single number, bool or char: the only file that uses bincode.
//!
//! bincode can traverse serde's data model too, but not safely for every input. Twelve bytes that
//! claim to be a long string make it allocate gigabytes. A collection of `()` loops as many times
//! as its length says. bincode can limit this, but only with a constant that is part of the
//! configuration's type. So labgob does the traversal itself (`serializer.rs`, `deserializer.rs`),
//! and bincode encodes each primitive, in the same format.
//!
//! bincode 2.0.1 is the last working release and is unmaintained (RUSTSEC-2025-0141). Replacing it
//! would change only this file.

use crate::error::Problem;
use bincode::config::{Configuration, standard};
use bincode::enc::write::Writer;
use bincode::error::{DecodeError, EncodeError};

/// A value without parts: a number, a bool or a char.
pub(crate) trait Primitive: bincode::Encode + bincode::Decode<()> {}

impl<T: bincode::Encode + bincode::Decode<()>> Primitive for T {}

const CONFIGURATION: Configuration = standard();

#[inline]
pub(crate) fn write<P: Primitive>(value: P, bytes: &mut Vec<u8>) {
    bincode::encode_into_writer(value, VecWriter(bytes), CONFIGURATION)
        .expect("a primitive can always be appended to memory");
}

/// Reads a value at the start of `bytes` and advances past it. A failure leaves `bytes` unchanged.
#[inline]
pub(crate) fn read<P: Primitive>(bytes: &mut &[u8]) -> Result<P, Problem> {
    let (value, length) =
        bincode::decode_from_slice(bytes, CONFIGURATION).map_err(convert_error)?;
    *bytes = &bytes[length..];
    Ok(value)
}

struct VecWriter<'a>(&'a mut Vec<u8>);

impl Writer for VecWriter<'_> {
    #[inline]
    fn write(&mut self, bytes: &[u8]) -> Result<(), EncodeError> {
        match bytes {
            // The elements of a `Vec<u8>` arrive one by one. In a debug build, this case makes
            // writing them several times faster.
            [byte] => self.0.push(*byte),
            _ => self.0.extend_from_slice(bytes),
        }
        Ok(())
    }
}

#[cold]
fn convert_error(error: DecodeError) -> Problem {
    match error {
        DecodeError::UnexpectedEnd { additional } => Problem::Truncated { missing: additional },
        DecodeError::InvalidBooleanValue(found) => {
            Problem::Invalid(format!("invalid bool {found} (must be 0 or 1)"))
        }
        DecodeError::InvalidCharEncoding(_) => {
            Problem::Invalid("not a Unicode character".to_owned())
        }
        DecodeError::InvalidIntegerType { expected, found } => {
            Problem::Invalid(format!("found a {found:?}, expected a {expected:?}"))
        }
        other => Problem::Invalid(other.to_string()),
    }
}
