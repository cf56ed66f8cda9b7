//! Finds the append that a get has returned twice, in a history that is not linearizable.

use linear::Violation;
use linear::kv::{Action, History};
use std::collections::BTreeMap;

/// An append that was called once, and that a value contains twice.
pub(super) struct RepeatedAppend {
    pub(super) client: u64,
    pub(super) text: String,
}

/// For each written text: its client, if exactly one operation has written it, and by an append.
type Writes = BTreeMap<String, Option<u64>>;

/// Examines the get at which the search for an order has got stuck.
pub(super) fn find(history: &History, violation: &Violation) -> Option<RepeatedAppend> {
    let mut writes = Writes::new();
    let mut value = None;
    let mut number = 0;
    history.for_each(|operation| {
        match operation.action {
            _ if operation.key != violation.key => {}
            Action::Get(read) if number == violation.stuck => value = Some(read.to_owned()),
            Action::Get(_) | Action::Put("") | Action::Append("") => {}
            Action::Put(text) => _ = writes.insert(text.to_owned(), None),
            Action::Append(text) => {
                let is_first = !writes.contains_key(text);
                writes.insert(text.to_owned(), is_first.then_some(operation.client));
            }
        }
        number += 1;
    });
    in_value(&value?, &writes)
}

/// Splits the value into writes, up to the first repetition. Gives up if a write begins with
/// another one, because the value could then be split in several ways.
fn in_value(value: &str, writes: &Writes) -> Option<RepeatedAppend> {
    let mut neighbors = writes.keys().zip(writes.keys().skip(1));
    if neighbors.any(|(text, next)| next.starts_with(text)) {
        return None;
    }
    let texts: Vec<&str> = writes.keys().map(String::as_str).collect();
    let mut is_seen = vec![false; texts.len()];
    let mut rest = value;
    loop {
        let position = texts.partition_point(|text| *text <= rest).checked_sub(1)?;
        let text = texts[position];
        rest = rest.strip_prefix(text)?;
        if let Some(client) = writes[text].filter(|_| is_seen[position]) {
            return Some(RepeatedAppend { client, text: text.to_owned() });
        }
        is_seen[position] = true;
    }
}
