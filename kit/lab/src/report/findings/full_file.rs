//! Reads only the ends of a file of events that has reached its size limit, if Raft made no
//! progress. Such a file has a gap, so its steps cannot be judged up to the failure anyway.

use course::{CauseId, Run};
use std::path::Path;
use trace::file::{self, Trace};

/// A file of this size lacks the middle of its run, or is about to.
const FULL_BYTES: u64 = 59 << 20;

/// The beginning shows how the logs came about, and the end shows what repeats.
const BYTES_PER_END: u64 = 2 << 20;

pub(crate) fn read(path: &Path, run: &Run) -> Option<Trace> {
    let causes = [CauseId::NoAgreement, CauseId::NotApplied, CauseId::NoAgreementOnMembers];
    CauseId::from_id(&run.failure_cause().id).filter(|id| causes.contains(id))?;
    let length = Some(path.metadata().ok()?.len()).filter(|length| *length > FULL_BYTES)?;
    let middle = BYTES_PER_END..length - BYTES_PER_END;
    let mut position = 0;
    let mut is_wanted = |line: &[u8]| {
        position += line.len() as u64 + 1;
        !middle.contains(&position) || !is_frequent(&String::from_utf8_lossy(line))
    };
    file::read_chosen(path, &mut is_wanted).ok()
}

/// Whether a line is about a call or a save, or is from the log. Quotes inside texts are escaped,
/// so no text can pass for a field.
fn is_frequent(line: &str) -> bool {
    let starts = [r#""call":{"#, r#""what":"logged""#, r#""what":"saved""#];
    line.split(',').any(|field| starts.iter().any(|start| field.starts_with(start)))
}

#[test]
fn the_middle_keeps_what_a_service_has_received() {
    let trace = trace_text::trace("not started\nS0 -> S1 AppendEntries t1 refused\nS1 applied 1");
    let lines = trace.events.iter().map(|event| serde_json::to_string(event).expect("JSON"));
    let kept: Vec<String> = lines.filter(|line| !is_frequent(line)).collect();
    assert!(matches!(&kept[..], [only] if only.contains("applied")), "{kept:?}");
}
