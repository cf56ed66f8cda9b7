//! Turns what earlier releases have stored into today's values. The results of releases up to
//! 2026.3 contain only text.

mod steps;

pub(crate) use steps::{split_hint_numbers, steps_on};

use crate::{
    Cause, CauseId, CauseKind, Evidence, FailedAt, Feature, MissingFact, Note, NoteId, Part,
    PartKey, Run, ThreadRow,
};

/// What a table without `[edition]` lacks.
pub(crate) const ADDED_TO_TABLE: &str = include_str!("stored/table_without_outline.txt");

/// Whether the events that this version wrote lack the field `denies`.
pub fn lacks_denials(version: &str) -> bool {
    release_of(version).is_some_and(|release| release < (2026, 8))
}

/// Whether this version encoded the same message as other bytes, because labgob's fingerprints had
/// no names.
pub fn has_other_messages(version: &str) -> bool {
    release_of(version).is_some_and(|release| release <= (2027, 1))
}

/// Returns the year and the number of a version such as `2026.5, edition 2026`.
fn release_of(version: &str) -> Option<(u32, u32)> {
    let (year, number) = version.split(',').next()?.split_once('.')?;
    Some((year.parse().ok()?, number.parse().ok()?))
}

/// The tables of 2026.6 lack this word, although their scenarios kill controllers.
pub(crate) fn add_deaths(part: &mut Part) {
    let has_deaths = part.package == "shardkv1-tests"
        && ![PartKey::MOVING_SHARDS, PartKey::RIVAL_CONTROLLERS].contains(&part.key);
    if let Some(words) = part.scenarios.as_mut().filter(|_| has_deaths)
        && !words.contains(&Feature::Deaths)
    {
        words.push(Feature::Deaths);
    }
}

/// Returns the cause in the outcome of a test process that reports its kind in `failed_at`.
pub(crate) fn cause_of_outcome(outcome: &serde_json::Value) -> Option<Cause> {
    let failed_at = &outcome["failed_at"];
    let (how, cause) = (failed_at["how"].as_str()?, Cause::of_text(outcome["what"].as_str()?));
    let kind = match how {
        "hang" => CauseKind::Hang,
        _ if failed_at["broken"] == true => CauseKind::BrokenRule,
        _ => cause.kind,
    };
    Some(Cause { kind, ..cause })
}

/// Divides the message of an outcome that has no [`Evidence`].
pub(crate) fn evidence(run: &Run) -> Option<Evidence> {
    let id = CauseId::from_id(&run.failure_cause().id)?;
    let text = run.after_claim(id.claim()).or(run.what.as_deref())?;
    let parts = text.split_once("; before that, ");
    let (text, earlier) =
        parts.map_or((text, None), |(text, earlier)| (text, Some(earlier.into())));
    let is_source = |text: &str| {
        let is_section = ["5.2", "7"].contains(&text);
        is_section || ["figure ", "section ", "Lab "].iter().any(|word| text.contains(word))
    };
    let (observed, source) = match text.strip_suffix(')').and_then(|it| it.rsplit_once(" (")) {
        Some((observed, source)) if is_source(source) => (observed, Some(source.into())),
        _ => (text, None),
    };
    Some(Evidence { observed: observed.into(), source, earlier })
}

/// Returns a note that was stored without an id.
pub(crate) fn note(text: String) -> Note {
    if let Some(list) = text.strip_prefix("rules not checked: ") {
        return Note::of_missing_facts(list.split(", ").map(missing_fact).collect());
    }
    let id = if text.starts_with("many RPCs: ") { NoteId::ManyRpcs } else { NoteId::Other };
    Note::new(id, text)
}

fn missing_fact(text: &str) -> MissingFact {
    let Some(message) = text.strip_prefix("no fact for ") else {
        return MissingFact::Shards(text.to_owned());
    };
    match message.strip_prefix("the reply to ") {
        Some(rpc) => MissingFact::Reply(rpc.to_owned()),
        None => MissingFact::Request(message.to_owned()),
    }
}

/// Adds the rows of threads to an outcome that has their table only as text.
pub(crate) fn with_waiting_threads(mut failed_at: FailedAt) -> FailedAt {
    let first = failed_at.threads.lines().next().unwrap_or_default();
    if !failed_at.waiting.is_empty() || failed_at.shown_by.contains(first.trim()) {
        return failed_at;
    }
    let rows = &mut failed_at.waiting.rows;
    for line in failed_at.threads.lines() {
        match (line.strip_prefix("    "), rows.last_mut()) {
            (Some(detail), Some(row)) => row.details.push(detail.to_owned()),
            _ => {
                let (name, doing) = line.trim().split_once(' ').unwrap_or((line.trim(), ""));
                let doing = doing.trim_start().to_owned();
                rows.push(ThreadRow { name: name.to_owned(), doing, ..ThreadRow::default() });
            }
        }
    }
    failed_at
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_old_message_is_divided() {
        let what = Some("one vote a term: S0 voted twice (5.2); before that, S1 crashed".into());
        let run = Run { verdict: crate::RunVerdict::Fail, what, ..Run::default() };
        let (source, earlier) = (Some("5.2".into()), Some("S1 crashed".into()));
        let observed = String::from("S0 voted twice");
        assert_eq!(evidence(&run), Some(Evidence { observed, source, earlier }));
    }

    #[test]
    fn an_old_table_of_threads_becomes_rows() {
        let threads =
            "  S1/ticker   calls S2\n    and holds the lock\n  test   sleeps\n".to_owned();
        let rows = with_waiting_threads(FailedAt { threads, ..FailedAt::default() }).waiting.rows;
        let [ticker, test] = &rows[..] else { panic!("{rows:?}") };
        assert_eq!([&ticker.name, &ticker.doing, &test.name], ["S1/ticker", "calls S2", "test"]);
        assert_eq!(ticker.details, ["and holds the lock"]);
    }
}
