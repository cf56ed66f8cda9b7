//! The bytes that Raft saves.

use bytes::Bytes;

/// An encoded Raft state to save. It consists of pieces whose memory is shared with the encoder, so
/// saving a long log again does not copy it. A `Vec<u8>` converts to a state in one piece.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RaftState {
    pub(crate) pieces: Vec<Bytes>,
}

impl RaftState {
    pub(crate) fn len(&self) -> usize {
        self.pieces.iter().map(Bytes::len).sum()
    }

    pub(crate) fn starts_with(&self, mut bytes: &[u8]) -> bool {
        for piece in &self.pieces {
            let (start, rest) = bytes.split_at(bytes.len().min(piece.len()));
            if !piece.starts_with(start) {
                return false;
            }
            bytes = rest;
        }
        bytes.is_empty()
    }
}

impl From<Vec<u8>> for RaftState {
    fn from(state: Vec<u8>) -> RaftState {
        RaftState { pieces: vec![state.into()] }
    }
}

impl FromIterator<Bytes> for RaftState {
    fn from_iter<I: IntoIterator<Item = Bytes>>(pieces: I) -> RaftState {
        RaftState { pieces: pieces.into_iter().collect() }
    }
}
