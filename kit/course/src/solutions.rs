//! The file in which a learner's tree has the answer to each step, for `make solution`.

use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Lists the parts that were filled in when a tree was made, one per line.
pub const GIVEN_PARTS_FILE: &str = "tests/given-parts.txt";

/// While an exercise has this file, a diagnosis does not look for the cause.
pub const HIDING_FILE: &str = "hide-the-cause";

/// The zero makes Git and editors treat the file as binary.
const HEADER: &[u8] = b"raftlab solutions 3\0";
const HEADER_OF_VERSION_2: &[u8] = b"raftlab solutions 2\0";
const HEADER_OF_VERSION_1: &[u8] = b"raftlab solutions 1\0";

const WHY_IN_VERSION_1: &str = "This is the reference's code, with all that it needs. An upgrade \
    of this workspace brings a shorter answer.";

#[derive(Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Solutions {
    /// In the order of the course.
    pub answers: Vec<Answer>,
    /// Empty in files before version 3.
    pub crates: Vec<SolvedCrate>,
}

/// The skeleton of a crate with its answers, for a learner who skips it.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct SolvedCrate {
    pub name: String,
    /// The parts that are solved. A later part that returns to the crate stays open.
    pub parts: Vec<String>,
    /// The texts of the files, by their paths below `src`.
    pub sources: BTreeMap<String, String>,
}

/// The code that solves a step.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Answer {
    pub part: String,
    pub step: usize,
    /// Why the code is as it is.
    pub why: String,
    pub pieces: Vec<Piece>,
    /// The given items and imports that the answer uses, and that a learner's tree may lack.
    pub assumes: Vec<Piece>,
}

/// A function, type or constant, or the lines for a TODO comment.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Piece {
    pub file: String,
    /// The head of the block around it, such as `impl State`, or nothing.
    pub block: String,
    pub code: String,
    /// The given item whose TODO comment the code replaces, if the code is not a whole item.
    pub at_task_in: Option<String>,
    /// The given lines before and after that comment, for a learner who has deleted it.
    #[serde(default)]
    pub around: [String; 2],
}

/// Version 1 lists the reference's items, each with the steps that need it.
#[derive(Deserialize)]
struct PieceOfVersion1 {
    part: String,
    file: String,
    block: String,
    code: String,
    helps: Vec<usize>,
}

impl Solutions {
    pub const FILE: &str = ".solutions";

    /// Inverts all bits, so that a search does not reveal a solution by accident.
    pub fn encode(&self) -> Vec<u8> {
        let json = serde_json::to_vec(self).expect("strings and numbers can be written");
        [HEADER, &inverted(&json)].concat()
    }

    /// Returns `None` if the file is damaged.
    pub fn decode(bytes: &[u8]) -> Option<Solutions> {
        let json = |header| bytes.strip_prefix(header).map(inverted);
        if let Some(json) = json(HEADER) {
            return serde_json::from_slice(&json).ok();
        }
        let answers = match json(HEADER_OF_VERSION_1) {
            Some(json) => migrated(serde_json::from_slice(&json).ok()?),
            None => serde_json::from_slice(&json(HEADER_OF_VERSION_2)?).ok()?,
        };
        Some(Solutions { answers, crates: Vec::new() })
    }
}

impl Piece {
    /// The code inside its block.
    pub fn in_block(&self) -> String {
        match self.block.as_str() {
            "" => self.code.clone(),
            block => format!("{block} {{\n{}\n}}", self.code),
        }
    }
}

fn migrated(pieces: Vec<PieceOfVersion1>) -> Vec<Answer> {
    let mut answers = Vec::new();
    for of_part in pieces.chunk_by(|one, next| one.part == next.part) {
        let last = of_part.iter().flat_map(|piece| &piece.helps).max().copied().unwrap_or(0);
        for step in 1..=last {
            let needed = of_part.iter().filter(|piece| piece.helps.contains(&step));
            let pieces = needed.map(|old| Piece {
                file: old.file.clone(),
                block: old.block.clone(),
                code: old.code.clone(),
                ..Piece::default()
            });
            answers.push(Answer {
                part: of_part[0].part.clone(),
                step,
                why: WHY_IN_VERSION_1.to_owned(),
                pieces: pieces.collect(),
                assumes: Vec::new(),
            });
        }
    }
    answers
}

fn inverted(bytes: &[u8]) -> Vec<u8> {
    bytes.iter().map(|byte| !byte).collect()
}

#[test]
fn the_code_cannot_be_searched_and_a_cut_file_is_refused() {
    let piece = Piece { code: String::from("fn vote() {}"), ..Piece::default() };
    let answer = Answer { pieces: vec![piece], ..Answer::default() };
    let solutions = Solutions { answers: vec![answer], crates: Vec::new() };
    let bytes = solutions.encode();
    assert!(!String::from_utf8_lossy(&bytes).contains("vote"));
    assert_eq!(Solutions::decode(&bytes), Some(solutions));
    assert!((0..bytes.len()).all(|length| Solutions::decode(&bytes[..length]).is_none()));
}

#[test]
fn version_2_has_only_the_answers() {
    let json = br#"[{"part": "2A", "step": 1, "why": "A.", "pieces": [], "assumes": []}]"#;
    let solutions = Solutions::decode(&[HEADER_OF_VERSION_2, &inverted(json)].concat());
    assert_eq!(solutions.expect("it opens").answers[0].why, "A.");
}

#[test]
fn each_step_of_version_1_gets_the_pieces_that_it_needs() {
    let json = br#"[
        {"part": "2A", "file": "a.rs", "block": "", "code": "A", "solves": [1], "helps": [1, 2]},
        {"part": "2A", "file": "a.rs", "block": "", "code": "B", "solves": [2], "helps": [2]},
        {"part": "2B", "file": "a.rs", "block": "", "code": "C", "solves": [], "helps": [1]}
    ]"#;
    let solutions = Solutions::decode(&[HEADER_OF_VERSION_1, &inverted(json)].concat());
    let in_brief = |answer: &Answer| {
        let code: String = answer.pieces.iter().map(|piece| piece.code.as_str()).collect();
        format!("{} {} {code}", answer.part, answer.step)
    };
    let answers: Vec<String> = solutions.expect("it opens").answers.iter().map(in_brief).collect();
    assert_eq!(answers, ["2A 1 A", "2A 2 AB", "2B 1 C"]);
}
