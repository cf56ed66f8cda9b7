//! The entries of a record, and their bytes (`docs/results.md`).
//!
//! Every operation of a recorded run passes through [`Encoder`], also in builds without
//! optimization. So it avoids iterators and other calls.

/// The number of the thread in an entry that comes from outside the world.
pub(super) const NO_THREAD: u32 = 0;

/// The largest entry: a head, a check, a thread, a value and a time.
pub(super) const MAX_ENTRY_BYTES: usize = 1 + 1 + 5 + 10 + 10;

/// In the head of an entry: its thread is not that of the previous entry.
const OTHER_THREAD: u8 = 0x80;

/// In the two lowest bits of the head: the value does not fit there.
const LARGE_VALUE: u8 = 3;

/// The position of each kind in this list is a part of the format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// An attempt to take a lock. The value is 1 if it has succeeded.
    Lock,
    Load,
    /// A result from outside the record.
    Value,
    Clock,
    /// See [`Section`](super::Section).
    Section,
    Event,
    Started,
    Slept,
    /// The end of a wait for a condvar, a permit or another thread. The value is 1 for a timeout.
    Woken,
    /// The end of a wait for a reply. The value is 1 if it has come.
    Replied,
    Received,
    /// A thread begins to report a failure.
    Failing,
    /// The time limit has passed, or the world hangs.
    Declared,
    Atomic,
    Notified,
    Sent,
    Selected,
    Spawned,
    Message,
    /// A thread has found that its wait closes a cycle.
    Deadlock,
    Failed,
    /// The test's body has returned.
    Finished,
    Ended,
}

pub(super) const KINDS: [Kind; 23] = [
    Kind::Lock,
    Kind::Load,
    Kind::Value,
    Kind::Clock,
    Kind::Section,
    Kind::Event,
    Kind::Started,
    Kind::Slept,
    Kind::Woken,
    Kind::Replied,
    Kind::Received,
    Kind::Failing,
    Kind::Declared,
    Kind::Atomic,
    Kind::Notified,
    Kind::Sent,
    Kind::Selected,
    Kind::Spawned,
    Kind::Message,
    Kind::Deadlock,
    Kind::Failed,
    Kind::Finished,
    Kind::Ended,
];

impl Kind {
    /// Whether a log line may do this, without an effect on the run.
    #[inline(always)]
    pub(super) fn is_read(self) -> bool {
        self as u8 <= Kind::Section as u8
    }

    #[inline(always)]
    pub(super) fn has_time(self) -> bool {
        Kind::Clock as u8 <= self as u8 && self as u8 <= Kind::Declared as u8
    }

    /// Whether a thread asks to wait before an entry of this kind.
    pub(super) fn ends_a_wait(self) -> bool {
        use Kind::{Received, Replied, Selected, Sent, Slept, Woken};
        matches!(self, Slept | Woken | Replied | Received | Sent | Selected)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Entry {
    pub(super) thread: u32,
    pub(super) kind: Kind,
    pub(super) check: u8,
    pub(super) value: u64,
    /// Nanoseconds since the world began: at this entry, or at the last one that has a time.
    pub(super) time: u64,
}

/// Knows the thread and the time of the previous entry.
#[derive(Default)]
pub(super) struct Encoder {
    thread: u32,
    pub(super) time: u64,
}

impl Encoder {
    /// Returns the number of bytes.
    #[inline(always)]
    pub(super) fn encode(&mut self, entry: &Entry, bytes: &mut [u8; MAX_ENTRY_BYTES]) -> usize {
        let is_large = entry.value >= LARGE_VALUE as u64;
        bytes[0] = (entry.kind as u8) << 2 | if is_large { LARGE_VALUE } else { entry.value as u8 };
        bytes[1] = entry.check;
        let mut length = 2;
        if entry.thread != self.thread {
            bytes[0] |= OTHER_THREAD;
            length = put_number(bytes, length, entry.thread as u64);
            self.thread = entry.thread;
        }
        if is_large {
            length = put_number(bytes, length, entry.value);
        }
        if entry.kind.has_time() {
            length = put_number(bytes, length, entry.time - self.time);
            self.time = entry.time;
        }
        length
    }
}

/// Writes seven bits per byte, the lowest first. Returns the position after them.
#[inline(always)]
fn put_number(bytes: &mut [u8; MAX_ENTRY_BYTES], mut at: usize, mut number: u64) -> usize {
    while number >= 0x80 {
        bytes[at] = number as u8 | 0x80;
        number >>= 7;
        at += 1;
    }
    bytes[at] = number as u8;
    at + 1
}

#[derive(Default)]
pub(super) struct Decoder {
    pub(super) position: usize,
    thread: u32,
    time: u64,
}

impl Decoder {
    /// Returns `None` at the end, and if the bytes are not an entry.
    pub(super) fn decode(&mut self, bytes: &[u8]) -> Option<Entry> {
        let head = self.byte(bytes)?;
        let kind = *KINDS.get(usize::from((head & !OTHER_THREAD) >> 2))?;
        let check = self.byte(bytes)?;
        if head & OTHER_THREAD != 0 {
            self.thread = self.number(bytes)?.try_into().ok()?;
        }
        let value = match head & LARGE_VALUE {
            LARGE_VALUE => self.number(bytes)?,
            small => small.into(),
        };
        if kind.has_time() {
            self.time = self.time.checked_add(self.number(bytes)?)?;
        }
        Some(Entry { thread: self.thread, kind, check, value, time: self.time })
    }

    #[inline(always)]
    fn byte(&mut self, bytes: &[u8]) -> Option<u8> {
        if self.position >= bytes.len() {
            return None;
        }
        self.position += 1;
        Some(bytes[self.position - 1])
    }

    fn number(&mut self, bytes: &[u8]) -> Option<u64> {
        let mut number = 0;
        let mut shift = 0;
        while shift < u64::BITS {
            let byte = self.byte(bytes)?;
            number |= ((byte & 0x7f) as u64) << shift;
            if byte < 0x80 {
                return Some(number);
            }
            shift += 7;
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::record::Replay;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn entries() -> impl Strategy<Value = Vec<Entry>> {
        let value = prop_oneof![0..5_u64, any::<u64>()];
        let thread = prop_oneof![0..3_u32, any::<u32>()];
        let entry = (thread, 0..KINDS.len(), any::<u8>(), value, 0..1_u64 << 40);
        prop::collection::vec(entry, 0..40).prop_map(|parts| {
            let mut time = 0;
            let entry = |(thread, kind, check, value, later): (u32, usize, u8, u64, u64)| {
                time += if KINDS[kind].has_time() { later } else { 0 };
                Entry { thread, kind: KINDS[kind], check, value, time }
            };
            parts.into_iter().map(entry).collect()
        })
    }

    fn encode(entries: &[Entry]) -> Vec<u8> {
        let mut encoder = Encoder::default();
        let mut all = Vec::new();
        for entry in entries {
            let mut bytes = [0; MAX_ENTRY_BYTES];
            let length = encoder.encode(entry, &mut bytes);
            all.extend(&bytes[..length]);
        }
        all
    }

    fn decode(bytes: &[u8]) -> Vec<Entry> {
        let mut decoder = Decoder::default();
        std::iter::from_fn(|| decoder.decode(bytes)).collect()
    }

    #[test]
    fn each_kind_is_listed_at_its_number() {
        assert!(KINDS.iter().enumerate().all(|(number, kind)| *kind as usize == number));
        assert_eq!(KINDS.last(), Some(&Kind::Ended));
    }

    proptest! {
        #![proptest_config(ProptestConfig {
            rng_seed: RngSeed::Fixed(52),
            failure_persistence: None,
            ..ProptestConfig::default()
        })]

        #[test]
        fn entries_are_read_as_they_were_written(entries in entries()) {
            prop_assert_eq!(decode(&encode(&entries)), entries);
        }

        #[test]
        fn bytes_that_are_cut_off_give_only_whole_entries(entries in entries(), cut: usize) {
            let bytes = encode(&entries);
            let read = decode(&bytes[..cut % (bytes.len() + 1)]);
            prop_assert!(entries.starts_with(&read));
        }

        #[test]
        fn a_replay_accepts_only_bytes_that_are_entries_to_their_end(bytes: Vec<u8>) {
            let mut decoder = Decoder::default();
            let mut end = 0;
            while decoder.decode(&bytes).is_some() {
                end = decoder.position;
            }
            prop_assert!(end == bytes.len() || Replay::new(bytes).is_err());
        }

        #[test]
        fn a_replay_refuses_a_thread_that_was_never_spawned(entries in entries()) {
            let is_unknown = |entry: &Entry| entry.thread as usize > entries.len();
            let is_refused = Replay::new(encode(&entries)).is_err();
            prop_assert!(is_refused || !entries.iter().any(is_unknown));
        }
    }
}
