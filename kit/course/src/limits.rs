//! The default limits of a test.

use std::num::NonZeroU32;

/// The course's limit for one test, in seconds.
pub const TIME_LIMIT_SECONDS: NonZeroU32 = NonZeroU32::new(120).unwrap();

/// The memory that a test may use, in MiB. This is several times what any test needs, but small
/// enough that a student's machine can run a few tests at a time.
pub const MEMORY_MIB: NonZeroU32 = NonZeroU32::new(1024).unwrap();

/// The time limit of a simulation counts CPU time. So that a blocked run ends too, it also ends
/// after this many times as much real time.
pub const MAX_SLOWDOWN: u32 = 10;
