//! Prints each note once for all tests and seeds.

use course::{NoteId, Run, SortedSet};

/// The keys of the notes that have been printed.
#[derive(Debug, Default)]
pub(crate) struct PrintedNotes(SortedSet<(NoteId, String)>);

impl PrintedNotes {
    /// Returns the run with only those notes that have not been printed. They count as printed.
    pub(crate) fn omit_from(&mut self, run: &Run) -> Run {
        let notes = run.notes.iter().filter(|note| self.0.insert(note.key())).cloned().collect();
        Run { notes, ..run.clone() }
    }
}

#[test]
fn a_note_about_a_line_is_printed_once_whatever_its_counts() {
    let mut printed = PrintedNotes::default();
    let mut is_printed = |id, text: &str, place: Option<&str>| {
        let notes = vec![course::Note::new(id, text).at(place.map(String::from))];
        !printed.omit_from(&Run { notes, ..Run::default() }).notes.is_empty()
    };
    assert!(is_printed(NoteId::BusyThread, "700 points", Some("raft/src/lib.rs:7")));
    assert!(!is_printed(NoteId::BusyThread, "900 points", Some("raft/src/lib.rs:7")));
    assert!(is_printed(NoteId::BusyThread, "900 points", Some("raft/src/lib.rs:8")));
    assert!(is_printed(NoteId::ManyRpcs, "900 calls", Some("raft/src/lib.rs:8")));
    assert!(is_printed(NoteId::Other, "costs: 3 rounds", None));
    assert!(is_printed(NoteId::Other, "costs: 4 rounds", None));
}
