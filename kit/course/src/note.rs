//! The notes of a run: warnings that do not fail its test. Programs use a note's id and place, so
//! its text is only for people.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::Deref;

/// What a note is about. Results contain these ids, so an id never changes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum NoteId {
    /// Some rules were not checked, because facts are missing.
    MissingFacts,
    /// A service reported to a default `ShardRecorder`.
    LostShardFacts,
    LockHeldWhileWaiting,
    ManyRpcs,
    BusyThread,
    HighCpu,
    SlowToSend,
    SlowToApply,
    /// A leader has sent nothing to a follower, until that one started an election.
    SilentLeader,
    StillRunningAfterKill,
    /// A thread failed, or a limit was exceeded, after the test's last check.
    FailureAfterKill,
    /// The simulation could not unwind some threads.
    ThreadsCannotEnd,
    /// A real thread is in an endless loop, or was started without the kit.
    OddThread,
    LogLevelChanged,
    /// The second simulation of a seed differed from the first.
    ReplayDiffers,
    FilesNotSaved,
    /// A panic in MapReduce has counted as a crash.
    PanicAsCrash,
    /// A worker of MapReduce went on after its coordinator had ended.
    WorkerNeverReturns,
    /// A test could not bring about the case that it checks, so its pass says nothing.
    NothingMeasured,
    /// A scenario's own note, or a note whose id this kit does not know.
    #[default]
    #[serde(other)]
    Other,
}

/// A fact without which some rules were not checked.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum MissingFact {
    /// The requests of this RPC have no fact.
    Request(String),
    /// The replies of this RPC have no fact.
    Reply(String),
    /// Reports about shards are missing. The text says which.
    Shards(String),
}

/// A warning about a run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Note {
    pub id: NoteId,
    /// The student's line that the note is about (`file:line`).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<String>,
    /// Empty unless the id is [`NoteId::MissingFacts`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub missing_facts: Vec<MissingFact>,
    /// The whole note in English. JSON stores it separately, in the list `notes`.
    #[serde(skip)]
    pub text: String,
}

impl Note {
    pub fn new(id: NoteId, text: impl Into<String>) -> Note {
        Note { id, text: text.into(), ..Note::default() }
    }

    /// Sets the student's line.
    #[must_use]
    pub fn at(self, place: impl Into<Option<String>>) -> Note {
        Note { place: place.into(), ..self }
    }

    pub fn of_missing_facts(missing_facts: Vec<MissingFact>) -> Note {
        let facts: Vec<String> = missing_facts.iter().map(MissingFact::to_string).collect();
        let text = format!("rules not checked: {}", facts.join(", "));
        Note { missing_facts, ..Note::new(NoteId::MissingFacts, text) }
    }

    /// Notes with the same key differ only in their counts and servers. The key contains the place,
    /// or else the whole text.
    pub fn key(&self) -> (NoteId, String) {
        (self.id, self.place.as_ref().unwrap_or(&self.text).clone())
    }
}

/// A scenario can get a run from `harness::graded::outcome_of`, and use its notes as text.
impl Deref for Note {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl PartialEq<&str> for Note {
    fn eq(&self, text: &&str) -> bool {
        self.text == *text
    }
}

impl fmt::Display for Note {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}

impl MissingFact {
    /// The RPC whose requests or replies have no fact.
    pub fn rpc(&self) -> Option<&str> {
        match self {
            MissingFact::Request(rpc) | MissingFact::Reply(rpc) => Some(rpc),
            MissingFact::Shards(_) => None,
        }
    }
}

impl fmt::Display for MissingFact {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            MissingFact::Request(rpc) => write!(formatter, "no fact for {rpc}"),
            MissingFact::Reply(rpc) => write!(formatter, "no fact for the reply to {rpc}"),
            MissingFact::Shards(text) => formatter.write_str(text),
        }
    }
}

/// Stores notes as two lists in the same order: `notes` has the texts, and `note_ids` the rest.
pub(crate) mod two_lists {
    use super::Note;
    use crate::stored;
    use serde::{Deserialize, Deserializer, Serialize, Serializer};

    #[derive(Serialize, Deserialize)]
    struct Lists {
        #[serde(default)]
        notes: Vec<String>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        note_ids: Vec<Note>,
    }

    pub(crate) fn serialize<S: Serializer>(notes: &[Note], to: S) -> Result<S::Ok, S::Error> {
        let texts = notes.iter().map(|note| note.text.clone()).collect();
        Lists { notes: texts, note_ids: notes.to_vec() }.serialize(to)
    }

    pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<Note>, D::Error> {
        let Lists { notes, note_ids } = Lists::deserialize(from)?;
        if notes.len() != note_ids.len() {
            return Ok(notes.into_iter().map(stored::note).collect());
        }
        Ok(notes.into_iter().zip(note_ids).map(|(text, note)| Note { text, ..note }).collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Run;
    use serde_json::json;

    fn notes_in(mut run: serde_json::Value) -> Vec<Note> {
        run["verdict"] = json!("pass");
        run["seed"] = json!(1);
        serde_json::from_value::<Run>(run).expect("a run").notes
    }

    #[test]
    fn json_keeps_the_texts_and_adds_the_ids() {
        let notes = vec![
            Note::new(NoteId::BusyThread, "busy").at(String::from("raft/src/lib.rs:7")),
            Note::of_missing_facts(vec![MissingFact::Reply("Raft.A".into())]),
        ];
        let written = json!(Run { notes: notes.clone(), ..Run::default() });
        let texts = ["busy", "rules not checked: no fact for the reply to Raft.A"];
        assert_eq!(written["notes"], json!(texts));
        assert_eq!(
            written["note_ids"][0],
            json!({"id": "busy-thread", "place": "raft/src/lib.rs:7"})
        );
        assert_eq!(notes_in(written), notes);
    }

    #[test]
    fn an_old_note_gets_its_id_from_its_text() {
        let missing = Note::of_missing_facts(vec![
            MissingFact::Request("Raft.A".into()),
            MissingFact::Reply("Raft.B".into()),
            MissingFact::Shards("no server reports".into()),
        ]);
        let notes = notes_in(json!({"notes": [missing.text, "many RPCs: 9", "odd"]}));
        assert_eq!(notes[0], missing);
        assert_eq!([notes[1].id, notes[2].id], [NoteId::ManyRpcs, NoteId::Other]);
    }

    #[test]
    fn the_text_of_a_note_with_an_id_has_no_meaning() {
        for id in ["other", "of-a-later-kit"] {
            let run = json!({"notes": ["rules not checked: mine"], "note_ids": [{"id": id}]});
            assert_eq!(notes_in(run), [Note::new(NoteId::Other, "rules not checked: mine")]);
        }
    }
}
