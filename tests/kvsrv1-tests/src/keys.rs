//! Keys that one client at a time writes, so that the test knows what each must contain.

use crate::client::Client;
use std::collections::BTreeMap;

/// The value and the version that each key must have.
#[derive(Debug, Clone, Default)]
pub struct Keys(BTreeMap<String, (String, u64)>);

impl Keys {
    /// Creates these keys, with values of at least this many bytes.
    #[track_caller]
    pub fn fill(
        client: &mut Client,
        names: impl IntoIterator<Item = String>,
        bytes: usize,
    ) -> Keys {
        let mut keys = Keys::default();
        for key in names {
            keys.write_padded(client, &key, bytes);
        }
        keys
    }

    /// Gives a key a new value.
    #[track_caller]
    pub fn write(&mut self, client: &mut Client, key: &str) {
        self.write_padded(client, key, 0);
    }

    /// Gives a key a new value of at least this many bytes, which cannot be compressed much.
    #[track_caller]
    pub fn write_padded(&mut self, client: &mut Client, key: &str, bytes: usize) {
        let mut value = client.new_value();
        value += &harness::random_text(bytes.saturating_sub(value.len()));
        let version = self.0.get(key).map_or(0, |(_, version)| *version);
        client.write_at(key, &value, version);
        self.0.insert(key.to_owned(), (value, version + 1));
    }

    /// Reads all keys, and checks them.
    #[track_caller]
    pub fn verify(&self, client: &mut Client) {
        for (key, (value, version)) in &self.0 {
            client.expect(key, Some((value, *version)));
        }
    }

    /// Returns the keys whose names `is_kept` accepts.
    #[must_use]
    pub fn only(&self, is_kept: impl Fn(&str) -> bool) -> Keys {
        let mut keys = self.clone();
        keys.0.retain(|key, _| is_kept(key));
        keys
    }

    pub fn names(&self) -> Vec<String> {
        self.0.keys().cloned().collect()
    }
}
