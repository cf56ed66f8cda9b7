//! The errors of decoding.

use std::fmt::{self, Display, Formatter};

/// The reason why bytes could not be decoded: what was expected, where decoding stopped, and why.
#[derive(Clone, PartialEq, Eq)]
pub struct DecodeError {
    /// The type that was being decoded, or `the end of the input`.
    pub expected: &'static str,
    /// The position in the input at which decoding stopped.
    pub position: usize,
    /// The length of the input.
    pub length: usize,
    /// The problem at that position.
    pub problem: Problem,
}

/// A problem with the bytes, with the type, or with a value that cannot be encoded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Problem {
    /// The input ends in the middle of a value.
    Truncated {
        /// The smallest number of bytes that are missing.
        missing: usize,
    },
    /// Bytes are left over after the last value.
    Trailing,
    /// A length exceeds what the rest of the input can contain.
    Oversized {
        /// The length that the input claims.
        claimed: u64,
    },
    /// The value was encoded as another type, or with other fields or variants.
    ForeignType,
    /// The value nests deeper than [`MAX_DEPTH`](crate::MAX_DEPTH).
    TooDeep,
    /// The type must inspect the input to know what it contains (`#[serde(untagged)]` and similar),
    /// but the format does not say. No input decodes as this type, so change the type.
    NotSelfDescribing,
    /// The bytes are invalid for the type, such as an enum variant that does not exist or a bool
    /// whose byte is 7.
    Invalid(String),
}

impl std::error::Error for DecodeError {}

impl Display for DecodeError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { expected, position, length, problem } = self;
        write!(f, "expected {expected} but stopped at byte {position} of {length}: {problem}")
    }
}

/// Prints the same sentence as `Display`, because `expect` and `unwrap` print this one.
impl fmt::Debug for DecodeError {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        Display::fmt(self, f)
    }
}

impl std::error::Error for Problem {}

impl Display for Problem {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Self::Truncated { missing } => {
                write!(f, "the input ends too early: at least {missing} more bytes are needed")
            }
            Self::Trailing => write!(f, "bytes are left over"),
            Self::Oversized { claimed } => {
                write!(f, "length too large: {claimed} (the input is too short for it)")
            }
            Self::ForeignType => write!(
                f,
                "the value here was encoded as another type, or with other fields or variants \
                 (check their names, their order, and serde's skip and alias)"
            ),
            Self::TooDeep => {
                write!(f, "the value is nested too deeply (limit {} levels)", crate::MAX_DEPTH)
            }
            Self::NotSelfDescribing => write!(
                f,
                "the type must inspect the input (serde's untagged, tag, flatten or \
                 deserialize_any), which this format does not support; use another type"
            ),
            Self::Invalid(reason) => write!(f, "{reason}"),
        }
    }
}

/// The errors that a type's own `Deserialize` returns.
impl serde::de::Error for Problem {
    fn custom<T: Display>(message: T) -> Self {
        Self::Invalid(message.to_string())
    }
}

/// The errors that a type's own `Serialize` returns.
impl serde::ser::Error for Problem {
    fn custom<T: Display>(message: T) -> Self {
        Self::Invalid(message.to_string())
    }
}
