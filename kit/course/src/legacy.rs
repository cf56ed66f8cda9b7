//! Derives values from plain text. This is the only code that reads the kit's messages.
//! The files of releases up to 2026.3 contain only text, and so do the failures and log lines of
//! scenarios that were written for them. The panics of a solution are plain text too.

mod steps;

pub(crate) use steps::split_hint_numbers;
pub use steps::steps_on;

use crate::{
    Cause, CauseId, CauseKind, FailedAt, MissingFact, Note, NoteId, StepKind, ThreadRow,
    without_values,
};

/// How the texts of steps begin. The first match counts.
const STEPS: [(&str, StepKind); 20] = [
    ("one leader: ", StepKind::CheckHeld),
    ("all connected servers are in term ", StepKind::CheckHeld),
    ("no leader", StepKind::CheckHeld),
    ("agree on ", StepKind::AwaitAgreement),
    ("agreed on ", StepKind::Agreed),
    ("partition: ", StepKind::Partition),
    ("connect all servers", StepKind::NetworkRestored),
    ("no link is cut any more", StepKind::NetworkRestored),
    ("fix ", StepKind::NetworkRestored),
    ("cut some links in one direction", StepKind::OneWayCuts),
    ("requests pass to ", StepKind::OneWayCuts),
    ("link from ", StepKind::FaultyLinks),
    ("messages to ", StepKind::LateMessages),
    ("votes for ", StepKind::LateMessages),
    ("start ", StepKind::Start),
    ("restart ", StepKind::Start),
    ("crash ", StepKind::Crash),
    ("shut down ", StepKind::Crash),
    ("connect ", StepKind::Connect),
    ("disconnect ", StepKind::Disconnect),
];

/// Panics that do not begin with a claim: the path below which they occur, and their beginning.
const PANICS: [(&str, &str, CauseId); 7] = [
    ("raft/", "a server votes once in a term", CauseId::OneVotePerTerm),
    ("raft/", "a candidate and a leader have voted for themselves", CauseId::NoOwnVote),
    ("raft/", "a leader commits by counting only in its own term", CauseId::CommitsOwnTerm),
    ("rsm/", "cannot decode the snapshot of ", CauseId::UndecodableSnapshot),
    ("shardctrler/", "attempt to divide by zero", CauseId::DivisionByNoGroups),
    ("shardctrler/", "attempt to calculate the remainder with a", CauseId::DivisionByNoGroups),
    ("shardctrler/", "index out of bounds", CauseId::ControllerIndexOutOfBounds),
];

/// Returns the id of what a panic's message says, if it is known.
pub(crate) fn panic_suspect(place: &str, message: &str) -> Option<CauseId> {
    let mut panics = PANICS.iter();
    let known = panics.find(|(path, text, _)| place.starts_with(path) && message.starts_with(text));
    known.map(|(.., id)| *id).or_else(|| id_of_claim(claim(message)))
}

fn id_of_claim(claim: &str) -> Option<CauseId> {
    CauseId::ALL.iter().copied().find(|id| !claim.is_empty() && id.claim() == claim)
}

pub fn step_kind(text: &str) -> StepKind {
    if text.contains("Unreliable") {
        return StepKind::Unreliable;
    }
    let known = STEPS.iter().find(|(beginning, _)| text.starts_with(beginning));
    known.map_or(StepKind::Note, |(_, kind)| *kind)
}

/// Returns the server's name in a step such as `disconnect S4`.
pub fn step_server(text: &str) -> &str {
    text.rsplit(' ').next().unwrap_or(text)
}

/// Returns the cause in the outcome of a test process that reports its kind in `failed_at`.
pub(crate) fn cause_of_outcome(outcome: &serde_json::Value) -> Option<Cause> {
    let failed_at = &outcome["failed_at"];
    let (how, cause) = (failed_at["how"].as_str()?, cause(outcome["what"].as_str()?));
    let kind = match how {
        "hang" => CauseKind::Hang,
        _ if failed_at["broken"] == true => CauseKind::BrokenRule,
        _ => cause.kind,
    };
    Some(Cause { kind, ..cause })
}

/// Returns the cause of a failure, given the first line of its message. If no [`CauseId`] has the
/// message's claim, the id is that claim without its values.
pub fn cause(message: &str) -> Cause {
    let panic = message.strip_prefix("panicked at ").and_then(|rest| rest.split_once(": "));
    if let Some((place, message)) = panic {
        return Cause::of_panic(Some(place), message);
    }
    let headline = claim(message);
    match id_of_claim(headline) {
        Some(id) => Cause::new(CauseKind::Check, id, headline),
        None => {
            Cause { id: without_values(headline), headline: headline.into(), ..Cause::default() }
        }
    }
}

/// Returns a message without the evidence after its colon.
fn claim(message: &str) -> &str {
    // A claim may begin with the name of a part.
    let is_part = |colon: &usize| *colon == "2C".len();
    let part = message.find(": ").filter(is_part).map_or(0, |colon| colon + ": ".len());
    let end = message[part..].find(": ").map(|end| part + end);
    // A colon after a semicolon is part of the advice at the end of the message.
    end.filter(|end| !message[..*end].contains("; ")).map_or(message, |end| &message[..end])
}

/// Returns the part of a failure's first line that follows its claim. Results store the line whole.
pub(crate) fn evidence<'w>(what: &'w str, claim: &str) -> Option<&'w str> {
    what.strip_prefix(claim)?.strip_prefix(": ")
}

/// Splits off the suspicion of the rules, which the harness appends to a failed check.
pub(crate) fn without_suspicion(evidence: &str) -> (&str, Option<&str>) {
    let parts = evidence.split_once("; before that, ");
    parts.map_or((evidence, None), |(observed, earlier)| (observed, Some(earlier)))
}

/// Splits off the reference to the paper or to the lab with which a rule ends its evidence.
pub(crate) fn without_source(evidence: &str) -> (&str, Option<&str>) {
    let is_source = |text: &str| {
        let is_section = ["5.2", "7"].contains(&text);
        is_section || ["figure ", "section ", "Lab "].iter().any(|word| text.contains(word))
    };
    match evidence.strip_suffix(')').and_then(|rest| rest.rsplit_once(" (")) {
        Some((observed, source)) if is_source(source) => (observed, Some(source)),
        _ => (evidence, None),
    }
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
    fn messages_are_alike_up_to_numbers_and_servers() {
        let key = |message| cause(message).key();
        assert_eq!(key("S1 and S3 lead term 4: why"), "S# and S# lead term #");
        assert_eq!(key("took 3.5 s"), key("took 12 s"));
        assert_ne!(key("two leaders in term 4"), key("no leader in term 4"));
        assert_eq!(key(""), "");
        assert_eq!(key(r#"key "0" has "x 1 \"y" at 7"#), key(r#"key "13" has "" at 5"#));
        assert_ne!(key(r#"key "0" is lost"#), key(r#"key "0" is there twice"#));
        assert_ne!(key("panicked at lib.rs:4: no 7"), key("panicked at lib.rs:5: no 7"));
        assert_eq!(key("panicked at lib.rs:4: no 7"), key("panicked at lib.rs:4: no 8"));
    }

    #[test]
    fn a_known_claim_gets_its_id() {
        for id in [CauseId::OneVotePerTerm, CauseId::Persistence] {
            assert!(cause(&format!("{}: S1: no", id.claim())).is(id));
        }
        let advice = "a thread of the real std, in lib.rs:4; write this: std.workspace = true";
        for whole in ["no agreement on 7 within 2 s", advice, "2C: late", ""] {
            assert_eq!(cause(whole).headline, whole);
        }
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

    #[test]
    fn a_step_is_known_by_its_beginning() {
        assert_eq!(step_kind("one leader: S2, in term 1"), StepKind::CheckHeld);
        assert_eq!(step_kind("5 servers are up, Unreliable"), StepKind::Unreliable);
        assert_eq!(step_kind("connect all servers"), StepKind::NetworkRestored);
        assert_eq!(step_kind("connect S1"), StepKind::Connect);
        assert_eq!(step_kind("the others elect a third"), StepKind::Note);
    }
}
