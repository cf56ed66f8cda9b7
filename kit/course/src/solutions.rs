//! The file in which a learner's tree has the reference's code, for `make solution`.

use serde::{Deserialize, Serialize};

/// Lists the parts that were filled in when a tree was made, one per line.
pub const GIVEN_PARTS_FILE: &str = "tests/given-parts.txt";

/// The zero makes Git and editors treat the file as binary.
const HEADER: &[u8] = b"raftlab solutions 1\0";

#[derive(Debug, Default, PartialEq)]
pub struct Solutions {
    /// In the order of their parts, files and lines.
    pub pieces: Vec<Piece>,
}

/// A function, type, constant or import of the reference, as it is at the end of a part.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Piece {
    pub part: String,
    pub file: String,
    /// The head of the block around it, such as `impl State`, or nothing.
    pub block: String,
    pub code: String,
    /// The steps that ask for this piece.
    pub solves: Vec<usize>,
    /// The steps whose solutions need it.
    pub helps: Vec<usize>,
}

impl Solutions {
    pub const FILE: &str = ".solutions";

    /// Inverts all bits, so that a search does not reveal a solution by accident.
    pub fn encode(&self) -> Vec<u8> {
        let json = serde_json::to_vec(&self.pieces).expect("strings and numbers can be written");
        [HEADER, &inverted(&json)].concat()
    }

    /// Returns `None` if the file is damaged.
    pub fn decode(bytes: &[u8]) -> Option<Solutions> {
        let pieces = serde_json::from_slice(&inverted(bytes.strip_prefix(HEADER)?)).ok()?;
        Some(Solutions { pieces })
    }
}

fn inverted(bytes: &[u8]) -> Vec<u8> {
    bytes.iter().map(|byte| !byte).collect()
}

#[test]
fn the_code_cannot_be_searched_and_a_cut_file_is_refused() {
    let piece = Piece { code: String::from("fn vote() {}"), ..Piece::default() };
    let solutions = Solutions { pieces: vec![piece] };
    let bytes = solutions.encode();
    assert!(!String::from_utf8_lossy(&bytes).contains("vote"));
    assert_eq!(Solutions::decode(&bytes), Some(solutions));
    assert!((0..bytes.len()).all(|length| Solutions::decode(&bytes[..length]).is_none()));
}
