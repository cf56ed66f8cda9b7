//! The course's key/value service: get, put and append of strings. Every key is `""` at first.
//!
//! A [`History`] records one operation after another and stays small. It stores each key's values
//! in a trie, where they share their common beginnings. If a one-megabyte value is read twice, the
//! second read takes only 40 bytes. The search uses positions in that trie as values
//! (`visible_values.rs`, `state.rs`).

mod history;
mod json;
mod key_history;
mod layout;
mod plain;
mod state;
mod visible_values;

#[cfg(feature = "files")]
pub(crate) use json::VERSION;
pub(crate) use json::append_json_line;

pub use history::{Action, History, Operation};
pub use plain::{Plain, PlainAction, PlainOperation};
