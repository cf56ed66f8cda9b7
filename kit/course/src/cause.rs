//! The cause of a failure, as data. Grouping, shrinking, hints and the zoo use it, so that messages
//! are only for people.

mod texts;

use crate::CauseId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// How the message of std's `todo!` begins.
const TODO_PREFIX: &str = "not yet implemented: ";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CauseKind {
    /// A check failed, which a busy machine may explain.
    #[default]
    Check,
    /// The solution is certainly wrong.
    BrokenRule,
    Panic,
    /// The test reached a `todo!`, or a message without a fact.
    OpenTask,
    /// Threads are waiting for each other, or a thread loops forever.
    Hang,
    /// Neither a check nor a thread ended the run: it crashed, or exceeded a limit.
    Aborted,
}

/// Why a run did not pass.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cause {
    pub kind: CauseKind,
    /// A [`CauseId`], or the verdict of a run that could not report. The id of a failure that a
    /// scenario gives as plain text is derived from that text.
    pub id: String,
    /// The source line that detected the failure (`file:line`).
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub place: Option<String>,
    /// The log `index` or the `client` that the failure concerns, the `part` and the `task` that
    /// are open, the text of a `missing_append` or a `repeated_append`, or a `spoiled_byte` in it.
    /// If a value is too long, `surplus_byte` is its first wrong byte, and `surplus_text` is the
    /// text from there. `submitted` is the command of a submit that has got another's answer.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub values: BTreeMap<String, String>,
    /// The ids of other causes and of clues that may explain this failure.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub suspects: Vec<String>,
    /// The beginning of the message, without the evidence.
    pub headline: String,
}

impl Cause {
    pub fn new(kind: CauseKind, id: CauseId, headline: impl Into<String>) -> Cause {
        Cause { kind, id: id.as_str().to_owned(), headline: headline.into(), ..Cause::default() }
    }

    /// The cause of a panic, given the first line of its message. A `todo!` is an open task. In a
    /// handout, its text begins with the task's part.
    pub fn of_panic(place: Option<&str>, message: &str) -> Cause {
        let cause = match (place, message.strip_prefix(TODO_PREFIX)) {
            (Some(place), Some(text)) => {
                let (part, task) = text.split_once(": ").unwrap_or(("", text));
                let values = [("part", part), ("task", task)];
                Cause {
                    values: values.map(|(name, value)| (name.into(), value.into())).into(),
                    ..Cause::new(CauseKind::OpenTask, CauseId::OpenTask, format!("{place}: {text}"))
                }
            }
            _ => {
                let at = place.map(|place| format!("panicked at {place}: ")).unwrap_or_default();
                let suspect = texts::panic_suspect(place.unwrap_or_default(), message);
                Cause {
                    suspects: suspect.iter().map(|id| id.as_str().to_owned()).collect(),
                    ..Cause::new(CauseKind::Panic, CauseId::Panic, at + message)
                }
            }
        };
        Cause { place: place.map(str::to_owned), ..cause }
    }

    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("a cause has only text keys")
    }

    pub fn from_json(json: &str) -> Option<Cause> {
        serde_json::from_str(json).ok()
    }

    pub fn is(&self, id: CauseId) -> bool {
        self.id == id.as_str()
    }

    pub fn is_panic(&self) -> bool {
        matches!(self.kind, CauseKind::Panic | CauseKind::OpenTask)
    }

    pub fn value(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// Whether a deadlock has ended the test, or has made one of its checks fail.
    #[must_use]
    pub fn has_deadlock(&self) -> bool {
        let deadlock = CauseId::Deadlock.as_str();
        self.id == deadlock || self.suspects.iter().any(|id| id == deadlock)
    }

    /// Failures with the same key most likely have the same bug. Only the key of a panic contains
    /// the place, because the same check may fail in many places of a scenario.
    pub fn key(&self) -> String {
        match &self.place {
            Some(place) if self.is_panic() && !self.is(CauseId::MissingFacts) => {
                format!("{} {place}", self.id)
            }
            _ => self.id.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panics_differ_by_place_and_checks_by_id() {
        let panic = |place, message| Cause::of_panic(Some(place), message).key();
        assert_eq!(panic("lib.rs:4", "no 7"), panic("lib.rs:4", "other words"));
        assert_ne!(panic("lib.rs:4", "no 7"), panic("lib.rs:5", "no 7"));
        let check = |id, text: &str| {
            Cause { place: Some(text.into()), ..Cause::new(CauseKind::Check, id, text) }.key()
        };
        assert_eq!(check(CauseId::NoLeader, "one"), check(CauseId::NoLeader, "other"));
        assert_ne!(check(CauseId::NoLeader, "one"), check(CauseId::NoAgreement, "one"));
        let task = Cause::new(CauseKind::OpenTask, CauseId::MissingFacts, "no fact");
        assert_eq!(Cause { place: Some("tests/a.rs:4".into()), ..task.clone() }.key(), task.key());
    }

    #[test]
    fn a_todo_is_an_open_task() {
        let payload = std::panic::catch_unwind(|| todo!("2B: append")).expect_err("a panic");
        let text = payload.downcast_ref::<&str>().map(ToString::to_string);
        let text = text.or_else(|| payload.downcast_ref().cloned()).expect("a message");
        let cause = Cause::of_panic(Some("log.rs:7"), &text);
        assert_eq!((cause.kind, &*cause.headline), (CauseKind::OpenTask, "log.rs:7: 2B: append"));
        assert_eq!((cause.value("part"), cause.value("task")), (Some("2B"), Some("append")));
    }
}
