//! Notices a service that reports to a default `ShardRecorder`, usually because restoring a
//! snapshot replaced its own. The service may be correct, so this is only a note.

use crate::run_context::RunContext;
use course::{Note, NoteId};
use labrt::source;
use std::panic::Location;

pub(crate) fn watch() {
    trace::on_lost_shard_report(note_first);
}

/// Whether a report of the current run was lost.
pub(crate) fn any() -> bool {
    *RunContext::current().has_lost_reports.lock()
}

fn note_first(location: &Location<'_>) {
    let context = RunContext::current();
    if std::mem::replace(&mut context.has_lost_reports.lock(), true) {
        return;
    }
    let file = source::from_workspace_root(location.file());
    let place = format!("{}:{}", file.display(), location.line());
    let text = format!(
        "facts about shards were lost, because the recorder at {place} is not the one from Setup: \
         did restore replace it?"
    );
    context.note(Note::new(NoteId::LostShardFacts, text).at(place));
}
