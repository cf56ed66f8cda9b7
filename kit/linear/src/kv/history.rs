//! Records the operations of a key/value service's clients, and their results.

use crate::report::Unit;
use crate::timeline::Interval;
use crate::trie::{Position, Trie};
use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

/// An operation of a client, as it is recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Operation<'a> {
    /// The client that called. Its operations may overlap.
    pub client: u64,
    /// The key that the operation reads or writes.
    pub key: &'a str,
    /// The kind of the operation, with the string that it writes or has returned.
    pub action: Action<'a>,
    /// The time of the call.
    pub call: Duration,
    /// The time of the return. `None` if the operation is pending.
    pub returned: Option<Duration>,
}

/// The kind of an operation, with its string.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action<'a> {
    /// Reads the value. The string is the value that it returned. It is ignored if the get is
    /// pending.
    Get(&'a str),
    /// Replaces the value with this string.
    Put(&'a str),
    /// Appends this string to the value.
    Append(&'a str),
}

/// The operations of all clients, in the order in which they were recorded.
#[derive(Default)]
pub struct History {
    key_numbers: BTreeMap<String, u32>,
    pub(super) keys: Vec<KeyRecord>,
    /// For each operation, the number of its key and its index among the operations of that key.
    operation_locations: Vec<(u32, u32)>,
    /// The unit of the operations' times.
    pub unit: Unit,
}

pub(super) struct KeyRecord {
    pub name: String,
    pub values: Trie,
    /// The strings of all puts and appends, joined.
    written_bytes: Vec<u8>,
    pub operations: Vec<StoredOperation>,
}

/// An operation in its compact form.
pub(super) struct StoredOperation {
    pub number: u32,
    pub client: u64,
    pub times: Interval,
    /// The texts are ranges of the joined strings.
    effect: Effect<Range<u32>>,
}

/// The string that an operation writes, or the value that it has read.
#[derive(Clone, Copy)]
pub(crate) enum Effect<Text> {
    Get(Position),
    Put(Text),
    Append(Text),
}

impl History {
    /// Creates an empty history.
    pub fn new() -> History {
        History::default()
    }

    /// Records an operation. Operations may be recorded in any order.
    pub fn record(&mut self, operation: Operation<'_>) {
        assert!(
            operation.returned.is_none_or(|returned| returned >= operation.call),
            "an operation cannot return before its call: {operation:?}"
        );
        let number =
            u32::try_from(self.operation_locations.len()).expect("fewer than 2^32 operations");
        let key_number = self.intern_key(operation.key);
        let key = &mut self.keys[key_number as usize];
        let effect = match operation.action {
            // The value of a pending get is unknown.
            Action::Get(_) if operation.returned.is_none() => Effect::Get(Position::ROOT),
            Action::Get(value) => Effect::Get(key.values.insert(value.as_bytes())),
            Action::Put(text) => Effect::Put(key.store_text(text)),
            Action::Append(text) => Effect::Append(key.store_text(text)),
        };
        self.operation_locations.push((key_number, key.operations.len() as u32));
        let times = Interval::new(operation.call, operation.returned);
        key.operations.push(StoredOperation { number, client: operation.client, times, effect });
    }

    /// Returns the number of operations.
    pub fn len(&self) -> usize {
        self.operation_locations.len()
    }

    /// Whether the history has no operations.
    pub fn is_empty(&self) -> bool {
        self.operation_locations.is_empty()
    }

    /// Whether any operation has returned.
    #[cfg(feature = "files")]
    pub(crate) fn has_answers(&self) -> bool {
        self.keys.iter().flat_map(|key| &key.operations).any(|stored| !stored.times.is_pending())
    }

    /// Returns the total length of all strings in bytes, with each value read counted in full. This
    /// is about the size of the history as a file.
    pub fn text_bytes(&self) -> u64 {
        let operations = self.keys.iter().flat_map(|key| &key.operations);
        let lengths = operations.map(|stored| match &stored.effect {
            Effect::Get(position) => position.length,
            Effect::Put(text) | Effect::Append(text) => text.end - text.start,
        });
        lengths.map(u64::from).sum()
    }

    /// Calls `each` with every operation, in the order in which they were recorded.
    pub fn for_each(&self, mut each: impl FnMut(Operation<'_>)) {
        (0..self.operation_locations.len())
            .for_each(|number| self.with_operation(number, &mut each));
    }

    /// Calls `each` with the operation with this number, counted from 0.
    pub(crate) fn with_operation(&self, number: usize, each: impl FnOnce(Operation<'_>)) {
        let (key, place) = self.operation_locations[number];
        let key = &self.keys[key as usize];
        let StoredOperation { client, times, .. } = key.operations[place as usize];
        let effect = key.effect(&key.operations[place as usize]);
        let text = match effect {
            Effect::Get(position) => key.values.text(position),
            Effect::Put(text) | Effect::Append(text) => text.to_vec(),
        };
        let text = String::from_utf8(text).expect("recorded values are text");
        let action = match effect {
            Effect::Get(_) => Action::Get(&text),
            Effect::Put(_) => Action::Put(&text),
            Effect::Append(_) => Action::Append(&text),
        };
        let returned = (!times.is_pending()).then(|| Duration::from_nanos(times.returned));
        each(Operation {
            client,
            key: &key.name,
            action,
            call: Duration::from_nanos(times.call),
            returned,
        });
    }

    fn intern_key(&mut self, name: &str) -> u32 {
        if let Some(&number) = self.key_numbers.get(name) {
            return number;
        }
        let number = self.keys.len() as u32;
        self.key_numbers.insert(name.to_owned(), number);
        self.keys.push(KeyRecord {
            name: name.to_owned(),
            values: Trie::new(),
            written_bytes: Vec::new(),
            operations: Vec::new(),
        });
        number
    }
}

impl KeyRecord {
    fn store_text(&mut self, text: &str) -> Range<u32> {
        let narrow = |length| u32::try_from(length).expect("less than 4 GiB is written to a key");
        let start = narrow(self.written_bytes.len());
        self.written_bytes.extend_from_slice(text.as_bytes());
        start..narrow(self.written_bytes.len())
    }

    pub(super) fn effect(&self, stored: &StoredOperation) -> Effect<&[u8]> {
        let text =
            |range: &Range<u32>| &self.written_bytes[range.start as usize..range.end as usize];
        match &stored.effect {
            Effect::Get(position) => Effect::Get(*position),
            Effect::Put(range) => Effect::Put(text(range)),
            Effect::Append(range) => Effect::Append(text(range)),
        }
    }
}

impl StoredOperation {
    pub(super) fn is_read(&self) -> bool {
        matches!(self.effect, Effect::Get(_))
    }
}
