use super::*;
use crate::Language;
use course::CauseKind;
use trace::EventKind;
use trace::file::{Header, Trace};

/// Returns the kind, the sentence and the rows for a test that fails after the last event.
fn described(trace: &Trace, id: CauseId) -> String {
    let mut trace = trace.clone();
    let last = trace.events.last().expect("an event").clone();
    let what = EventKind::Violated {
        text: String::new(),
        evidence: Vec::new(),
        index: None,
        about: None,
        cause: None,
    };
    trace.events.push(Event { number: last.number + 1, what, ..last });
    let cause = Cause::new(CauseKind::Check, id, "");
    let Some(finding) = progress(&trace, &cause, Path::new("")) else {
        return String::from("nothing");
    };
    let rows = finding.details.iter().map(|row| format!(" | {}", row.text.text(Language::English)));
    let seen = finding.seen.text(Language::English);
    format!("{:?} {seen}{}", finding.kind, rows.collect::<String>())
}

#[test]
fn a_lack_of_progress_is_slow_stuck_or_repeating() {
    trace_text::check(
        &[("progress/cases.txt", include_str!("cases.txt"))],
        |header: &Header| Trace::new(header.clone(), Vec::new()),
        |trace, event| trace.events.push(event.clone()),
        |trace, expected| {
            let id = expected.split(':').next().and_then(CauseId::from_id).expect("an id");
            format!("{}: {}", id.as_str(), described(trace, id))
        },
    );
}
