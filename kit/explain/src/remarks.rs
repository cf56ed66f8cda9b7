//! What the test's own process has noticed: its suspects and its notes.

use crate::{Evidence, Finding, Kind, sentence};
use course::{CauseId, ClueId};

pub(crate) fn find(evidence: &Evidence<'_>) -> Vec<Finding> {
    let run = evidence.run;
    let suspects = run.failure_cause().suspects;
    let suspects = suspects.iter().filter_map(|id| suspect(id));
    let notes = run.notes.iter().map(|note| {
        Finding::new(Kind::Note, "test-note", sentence!("verbatim", text = note.to_string()))
    });
    suspects.chain(notes).collect()
}

fn suspect(id: &str) -> Option<Finding> {
    let cause = CauseId::from_id(id).map(CauseId::as_str);
    let id = cause.or(ClueId::from_id(id).map(ClueId::as_str))?;
    Some(Finding::new(Kind::Suspect, id, sentence!("suspected", id)))
}
