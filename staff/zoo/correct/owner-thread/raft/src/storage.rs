//! The persistent state on disk: a header, followed by the log's entries in chunks.
//!
//! The encoded chunks are kept, so a save encodes only those that have changed.

use std::iter;
use std::sync::Arc;

use bytes::Bytes;
use labdisk::{Persister, RaftState};
use labgob::{DecodeError, Decoder};
use serde::{Deserialize, Serialize};

use crate::log::Log;
use crate::message::Entry;

const ENTRIES_PER_CHUNK: usize = 32;

#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
struct Header {
    term: u64,
    voted_for: Option<usize>,
    base_index: u64,
    base_term: u64,
}

/// The disk, and what was last written to it.
pub struct Storage {
    persister: Arc<Persister>,
    header: Header,
    chunks: Vec<Bytes>,
}

impl Storage {
    /// Reads the disk, and returns it with the saved log.
    ///
    /// # Panics
    /// If the saved state cannot be decoded.
    pub fn open(persister: Arc<Persister>) -> (Storage, Log) {
        let (header, entries) = decode(&persister.state()).expect("the saved state is damaged");
        let log = Log::new(header.base_index, header.base_term, persister.snapshot(), entries);
        (Storage { persister, header, chunks: Vec::new() }, log)
    }

    /// Returns the saved term and vote.
    pub fn term_and_vote(&self) -> (u64, Option<usize>) {
        (self.header.term, self.header.voted_for)
    }

    /// Saves the state and the log's snapshot together, unless nothing has changed.
    pub fn save(&mut self, term: u64, voted_for: Option<usize>, log: &mut Log) {
        let (base_index, base_term) = log.base();
        let header = Header { term, voted_for, base_index, base_term };
        match log.take_first_change() {
            Some(position) => self.chunks.truncate(position / ENTRIES_PER_CHUNK),
            None if header == self.header => return,
            None => {}
        }
        self.header = header;
        let missing = log.after(base_index).chunks(ENTRIES_PER_CHUNK).skip(self.chunks.len());
        self.chunks.extend(missing.map(|chunk| Bytes::from(labgob::encode(chunk))));

        let pieces = iter::once(labgob::encode(&header).into()).chain(self.chunks.iter().cloned());
        self.persister.save(pieces.collect::<RaftState>(), log.snapshot());
    }
}

fn decode(state: &[u8]) -> Result<(Header, Vec<Entry>), DecodeError> {
    let mut decoder = Decoder::new(state);
    let header = if state.is_empty() { Header::default() } else { decoder.decode()? };
    let mut entries = Vec::new();
    while !decoder.is_empty() {
        entries.extend(decoder.decode::<Vec<Entry>>()?);
    }
    Ok((header, entries))
}
