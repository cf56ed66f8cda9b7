//! What each answer shows about the value of its key.

use super::shortened;
use serde::Serialize;
use std::collections::BTreeMap;
use trace::About;

/// Of a value with more pieces, only the end is shown.
const MAX_PIECES: usize = 4;

/// The value of a key at the moment at which an operation took effect.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct KeyValue {
    /// A value that was read or put, and those that were appended to it.
    pieces: Vec<String>,
    lacks_start: bool,
    version: Option<u64>,
    /// The put has said `Maybe`.
    is_in_doubt: bool,
    /// Another client's write has overlapped the operation, so the key may have changed since.
    is_concurrent: bool,
}

pub(super) struct Values<'t> {
    has_all_events: bool,
    /// By client.
    pending: BTreeMap<usize, Pending<'t>>,
    /// By key.
    latest: BTreeMap<&'t str, KeyValue>,
}

struct Pending<'t> {
    request: &'t About,
    is_concurrent: bool,
}

impl<'t> Values<'t> {
    pub(super) fn new(has_all_events: bool) -> Values<'t> {
        Values { has_all_events, pending: BTreeMap::new(), latest: BTreeMap::new() }
    }

    pub(super) fn call(&mut self, client: usize, request: Option<&'t About>) {
        self.pending.remove(&client);
        let Some(request) = request else { return };
        let is_write = |request: &About| !matches!(request, About::Get { .. });
        let mut is_concurrent = false;
        for other in self.pending.values_mut().filter(|other| other.request.key() == request.key())
        {
            other.is_concurrent |= is_write(request);
            is_concurrent |= is_write(other.request);
        }
        self.pending.insert(client, Pending { request, is_concurrent });
    }

    /// Returns `None` if the answer shows nothing new, as that of a refused put.
    pub(super) fn answer(
        &mut self,
        client: usize,
        result: &str,
        answer: Option<&About>,
    ) -> Option<KeyValue> {
        let Pending { request, is_concurrent } = self.pending.remove(&client)?;
        let key = request.key()?;
        let mut shown = match (request, answer) {
            (_, Some(About::Status { is_done: Some(false) })) => return None,
            (_, Some(About::Read { value, version })) => KeyValue::of(value, Some(*version)),
            (About::Put { value, version, .. }, _) => {
                KeyValue::of(value, version.map(|version| version.saturating_add(1)))
            }
            (About::Append { value, .. }, _) => self.after_append(key, value, is_concurrent),
            _ => KeyValue { pieces: vec![shortened(result)], ..KeyValue::default() },
        };
        shown.is_concurrent = is_concurrent;
        shown.is_in_doubt = answer == Some(&About::Status { is_done: None });
        let known = self.latest.get(key).and_then(|latest| latest.version);
        if shown.is_in_doubt {
            return (shown.version > known).then_some(shown);
        }
        if is_concurrent && shown.version < known {
            return None;
        }
        self.latest.insert(key, shown.clone());
        Some(shown)
    }

    /// The answers show neither the order of concurrent writes, nor whether a concurrent read
    /// already contains this append.
    fn after_append(&self, key: &str, value: &str, is_concurrent: bool) -> KeyValue {
        let mut after = self.latest.get(key).cloned().unwrap_or_default();
        if is_concurrent || after.is_concurrent || !self.has_all_events {
            after = KeyValue { lacks_start: true, ..KeyValue::default() };
        }
        after.pieces.extend(KeyValue::of(value, None).pieces);
        if after.pieces.len() > MAX_PIECES {
            after.pieces.remove(0);
            after.lacks_start = true;
        }
        after
    }
}

impl KeyValue {
    /// Returns the whole value in quotes, if it has no version and no write has overlapped it.
    pub(crate) fn certain_text(&self) -> Option<String> {
        if self.version.is_some() || self.is_concurrent || self.lacks_start {
            return None;
        }
        let pieces = self.pieces.iter().map(|piece| piece.strip_prefix('"')?.strip_suffix('"'));
        Some(format!("\"{}\"", pieces.collect::<Option<String>>()?))
    }

    fn of(value: &str, version: Option<u64>) -> KeyValue {
        KeyValue { pieces: vec![format!("{:?}", shortened(value))], version, ..KeyValue::default() }
    }
}
