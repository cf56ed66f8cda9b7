//! Decides which notes say the same, so that each is printed once for all tests and seeds.

use course::Run;
use std::collections::BTreeSet;

/// Notes with the same key differ only in their counts and servers. The key of a note that names
/// source lines is its title and these lines. Any other note is its own key.
pub fn key(note: &str) -> String {
    let is_line = |word: &&str| word.contains('/') && word.contains(".rs:");
    // A thread's name, which may contain a line, begins with its server.
    let is_path = |word: &&str| !word.starts_with(|it: char| it.is_uppercase() || it.is_numeric());
    let lines = note.split(' ').filter(is_line).filter(is_path);
    let lines: Vec<&str> = lines.map(|line| line.trim_end_matches(['.', ','])).collect();
    match note.split_once(": ") {
        Some((title, _)) if !lines.is_empty() => format!("{title} {}", lines.join(" ")),
        _ => note.to_owned(),
    }
}

/// The keys of the notes that have been printed.
#[derive(Debug, Default)]
pub struct PrintedNotes(BTreeSet<String>);

impl PrintedNotes {
    /// Returns the run with only those notes that have not been printed. They count as printed.
    pub fn omit_from(&mut self, run: &Run) -> Run {
        let notes = run.notes.iter().filter(|note| self.0.insert(key(note))).cloned().collect();
        Run { notes, ..run.clone() }
    }
}

#[test]
fn a_note_about_a_line_is_printed_once_whatever_its_counts() {
    let mut printed = PrintedNotes::default();
    let mut is_printed = |note: &str| {
        !printed.omit_from(&Run { notes: vec![note.to_owned()], ..Run::default() }).notes.is_empty()
    };
    assert!(is_printed("busy thread: 700 points at raft/src/lib.rs:7 in S1/lib.rs:3."));
    assert!(!is_printed("busy thread: 900 points at raft/src/lib.rs:7 in S2/lib.rs:3."));
    assert!(is_printed("busy thread: 900 points at raft/src/lib.rs:8 in S2/lib.rs:3."));
    assert!(is_printed("many RPCs: 900 calls at raft/src/lib.rs:8."));
    assert!(is_printed("costs: 3 rounds") && is_printed("costs: 4 rounds"));
}
