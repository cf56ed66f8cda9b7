//! The operations of one key: how a search sees them, and how reports describe them. A report also
//! shows where a read differs from the value.

use super::history::{Effect, History, KeyRecord, StoredOperation};
use super::layout::Layout;
use super::state::KvState;
use crate::check::check_partitions;
use crate::excerpt::{excerpt, tail};
use crate::limits::Limits;
use crate::partition::Partition;
use crate::report::Unit;
use crate::timeline::Interval;
use crate::trie::common_prefix;
use crate::verdict::Checked;

impl History {
    /// Checks whether the history is linearizable.
    pub fn check(&self, limits: &Limits<'_>) -> Checked {
        check_partitions(&self.partitions(), limits)
    }

    /// Returns the operations by key, without pending gets.
    pub(crate) fn partitions(&self) -> Vec<KeyHistory<'_>> {
        let is_relevant =
            |stored: &&StoredOperation| !(stored.is_read() && stored.times.is_pending());
        let partitions = self.keys.iter().map(|key| KeyHistory {
            key,
            operations: key.operations.iter().filter(is_relevant).collect(),
            unit: self.unit,
        });
        partitions.collect()
    }
}

/// The operations of one key, without pending gets.
pub(crate) struct KeyHistory<'a> {
    key: &'a KeyRecord,
    operations: Vec<&'a StoredOperation>,
    unit: Unit,
}

impl Partition for KeyHistory<'_> {
    type State = KvState;

    const CAN_PRUNE: bool = true;

    fn len(&self) -> usize {
        self.operations.len()
    }

    fn times(&self, operation: usize) -> Interval {
        self.operations[operation].times
    }

    fn is_read_only(&self, operation: usize) -> bool {
        self.operations[operation].is_read()
    }

    fn initial_state(&self, operations: &[usize], _: &[Interval], prunes: bool) -> KvState {
        let effects: Vec<_> = operations.iter().map(|&operation| self.effect(operation)).collect();
        KvState::new(Layout::new(&self.key.values, &effects, prunes))
    }

    fn key(&self) -> &str {
        &self.key.name
    }

    fn index_in_history(&self, operation: usize) -> usize {
        self.operations[operation].number as usize
    }

    fn client(&self, operation: usize) -> u64 {
        self.operations[operation].client
    }

    fn describe(&self, operation: usize, shown: &[usize]) -> String {
        match self.effect(operation) {
            Effect::Put(text) => format!("put    {}", excerpt(text, 0)),
            Effect::Append(text) => format!("append {}", excerpt(text, 0)),
            Effect::Get(position) => {
                let value = self.key.values.text(position);
                let point = self.first_difference(operation, &value, shown);
                format!("get -> {}", excerpt(&value, point))
            }
        }
    }

    fn describe_states(&self, order: &[usize]) -> Vec<String> {
        let mut value = String::new();
        let mut after = |&operation: &usize| {
            match self.effect(operation) {
                Effect::Get(_) => {}
                Effect::Append(text) => value += &String::from_utf8_lossy(text),
                Effect::Put(text) => value = String::from_utf8_lossy(text).into_owned(),
            }
            tail(&value).into_owned()
        };
        order.iter().map(&mut after).collect()
    }

    fn explain_stuck(&self, order: &[usize], stuck: usize) -> String {
        let Effect::Get(position) = self.effect(stuck) else {
            return String::from("it is missing from the longest order found");
        };
        let value = self.key.values.text(position);
        let present = AttributedValue::after_operations(self, order);
        let common = present.common_prefix_length(&value);
        let returned = format!("get returned {}", excerpt(&value, common));
        if present.text.is_empty() {
            return format!("{returned}, but the value was \"\" in the longest order found");
        }
        format!(
            "{returned}\n  but the value was {} in the longest order found\n  {}",
            excerpt(&present.text, common),
            self.describe_difference(&value, &present, common, self.times(stuck).returned)
        )
    }

    fn format_time(&self, nanoseconds: u64) -> String {
        self.unit.format_time(nanoseconds)
    }
}

impl<'a> KeyHistory<'a> {
    fn effect(&self, operation: usize) -> Effect<&'a [u8]> {
        self.key.effect(self.operations[operation])
    }

    /// Returns the offset at which a value first differs from another one in the report, or its
    /// length.
    fn first_difference(&self, operation: usize, value: &[u8], shown: &[usize]) -> usize {
        let others = shown.iter().filter(|&&other| other != operation);
        let differences = others.filter_map(|&other| match self.effect(other) {
            Effect::Get(position) => {
                let text = self.key.values.text(position);
                (text != value).then(|| common_prefix(&text, value))
            }
            Effect::Put(_) | Effect::Append(_) => None,
        });
        differences.min().unwrap_or(value.len())
    }

    /// Shows how both values continue after their common prefix.
    fn describe_difference(
        &self,
        value: &[u8],
        present: &AttributedValue,
        common: usize,
        returned: u64,
    ) -> String {
        let verb = if common == 0 { "begins" } else { "continues" };
        let expected = match present.writer_at(common) {
            Some(operation) => {
                format!("the value {verb} with {}", self.describe_write(operation))
            }
            None if common == 0 => String::from("the value is empty"),
            None => String::from("the value ends"),
        };
        let found = match self.writer_of(&value[common..], returned) {
            _ if value.is_empty() => String::from("the get is empty"),
            _ if common == value.len() => String::from("the get ends"),
            Some(operation) => format!("the get {verb} with {}", self.describe_write(operation)),
            None => {
                format!(
                    "the get {verb} with {}, which no operation wrote",
                    excerpt(&value[common..], 0)
                )
            }
        };
        match common {
            0 => format!("{expected}, but {found}"),
            1 => format!("after 1 byte in common, {expected}, and {found}"),
            _ => format!("after {common} bytes in common, {expected}, and {found}"),
        }
    }

    /// Returns the operation that wrote the longest prefix of `text`. Among several, returns the
    /// last one called by the moment `by`.
    fn writer_of(&self, text: &[u8], by: u64) -> Option<usize> {
        let length = |operation: &usize| match self.effect(*operation) {
            Effect::Put(written) | Effect::Append(written) if text.starts_with(written) => {
                Some(written.len()).filter(|&length| length > 0)
            }
            _ => None,
        };
        (0..self.operations.len()).filter(|operation| length(operation).is_some()).max_by_key(
            |operation| {
                let call = self.operations[*operation].times.call;
                (length(operation), call <= by, call)
            },
        )
    }

    /// Names an operation within a sentence.
    fn describe_write(&self, operation: usize) -> String {
        let stored = self.operations[operation];
        let (verb, text) = match self.effect(operation) {
            Effect::Append(text) => ("append", text),
            Effect::Put(text) => ("put", text),
            Effect::Get(_) => ("get", &b""[..]),
        };
        let call = self.format_time(stored.times.call);
        format!("client {}'s {verb} {}, called at {call}", stored.client, excerpt(text, 0))
    }
}

/// A value, and the operation that wrote each piece of it.
struct AttributedValue {
    text: Vec<u8>,
    /// The writer and the end of each piece.
    pieces: Vec<(usize, usize)>,
}

impl AttributedValue {
    /// Returns the value after these operations.
    fn after_operations(history: &KeyHistory<'_>, order: &[usize]) -> AttributedValue {
        let mut present = AttributedValue { text: Vec::new(), pieces: Vec::new() };
        for &operation in order {
            let text = match history.effect(operation) {
                Effect::Get(_) => continue,
                Effect::Append(text) => text,
                Effect::Put(text) => {
                    present.text.clear();
                    present.pieces.clear();
                    text
                }
            };
            present.text.extend_from_slice(text);
            present.pieces.push((operation, present.text.len()));
        }
        present
    }

    /// Returns the length of the common prefix with `value`, rounded down to whole pieces.
    fn common_prefix_length(&self, value: &[u8]) -> usize {
        let bytes = common_prefix(&self.text, value);
        let ends = self.pieces.iter().map(|&(_, end)| end);
        ends.take_while(|&end| end <= bytes).last().unwrap_or(0)
    }

    /// Returns the operation that wrote this byte.
    fn writer_at(&self, byte: usize) -> Option<usize> {
        self.pieces.iter().find(|&&(_, end)| end > byte).map(|&(operation, _)| operation)
    }
}
