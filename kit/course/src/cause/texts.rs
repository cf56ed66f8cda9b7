//! The cause of a failure that is only a text: a panic of the solution, or a call of `world::fail`.

use crate::{Cause, CauseId, CauseKind, without_values};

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
pub(super) fn panic_suspect(place: &str, message: &str) -> Option<CauseId> {
    let mut panics = PANICS.iter();
    let known = panics.find(|(path, text, _)| place.starts_with(path) && message.starts_with(text));
    known.map(|(.., id)| *id).or_else(|| id_of_claim(claim(message)))
}

fn id_of_claim(claim: &str) -> Option<CauseId> {
    CauseId::ALL.iter().copied().find(|id| !claim.is_empty() && id.claim() == claim)
}

impl Cause {
    /// Returns the cause of a failure, given the first line of its message. If no [`CauseId`] has
    /// the message's claim, the id is that claim without its values.
    pub fn of_text(message: &str) -> Cause {
        let panic = message.strip_prefix("panicked at ").and_then(|rest| rest.split_once(": "));
        if let Some((place, message)) = panic {
            return Cause::of_panic(Some(place), message);
        }
        let headline = claim(message);
        match id_of_claim(headline) {
            Some(id) => Cause::new(CauseKind::Check, id, headline),
            None => Cause {
                id: without_values(headline),
                headline: headline.into(),
                ..Cause::default()
            },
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

#[test]
fn messages_are_alike_up_to_numbers_and_servers() {
    let key = |message| Cause::of_text(message).key();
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
        assert!(Cause::of_text(&format!("{}: S1: no", id.claim())).is(id));
    }
    let advice = "a thread of the real std, in lib.rs:4; write this: std.workspace = true";
    for whole in ["no agreement on 7 within 2 s", advice, "2C: late", ""] {
        assert_eq!(Cause::of_text(whole).headline, whole);
    }
}
