//! One thing that helps to explain a failure.

use crate::Sentence;
use serde::Serialize;
use std::fmt;

/// What was seen in a failed run, and the mistakes that fit it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// One of the catalogue's `findings`. Results contain it, so it never changes.
    pub id: &'static str,
    pub kind: Kind,
    pub seen: Sentence,
    /// The line of the solution that the finding is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<Detail>,
    /// The step that the finding is about.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<Moment>,
    /// The ids of the catalogue's mistakes that fit, the most likely first.
    pub mistakes: Vec<&'static str>,
    /// Whether a wrong step is the very violation that the failure's message states. It then only
    /// adds the state in which that has happened.
    #[serde(skip)]
    pub restates_failure: bool,
}

/// How much a finding says about the failure. The most helpful kind is the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum Kind {
    /// The solution's own state shows what it did wrong.
    Wrong,
    /// Raft was still making progress when the test gave up.
    Slow,
    /// Raft had stopped making progress.
    Stuck,
    /// Raft did the same again and again, without progress.
    Repeating,
    /// The events show something that only a mistake explains.
    Clue,
    /// What has touched the thing that failed in a service.
    Story,
    /// The events show something that may be unrelated to the failure.
    Hunch,
    /// The test suspected another cause, which its message names.
    Suspect,
    /// A remark that is not about the cause of the failure.
    Note,
}

/// A row below a finding. Consecutive rows with the same label share it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Detail {
    /// At most 8 columns wide.
    pub label: Sentence,
    pub text: Sentence,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub place: Option<Place>,
    /// On a small screen, a story loses its rows from the highest rank down.
    #[serde(skip)]
    pub rank: usize,
    /// The event that a row of a story describes.
    #[serde(skip)]
    pub event: Option<u64>,
}

/// When a server did something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct Moment {
    /// The server's number in the events.
    pub server: usize,
    pub nanoseconds: u64,
}

/// A line of the solution.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Place {
    pub file: String,
    pub line: u32,
}

impl Kind {
    pub fn is_about_progress(self) -> bool {
        matches!(self, Kind::Slow | Kind::Stuck | Kind::Repeating)
    }
}

impl Finding {
    pub fn new(kind: Kind, id: &'static str, seen: Sentence) -> Finding {
        Finding {
            id,
            kind,
            seen,
            place: None,
            details: Vec::new(),
            step: None,
            mistakes: Vec::new(),
            restates_failure: false,
        }
    }

    pub(crate) fn clue(
        id: &'static str,
        seen: Sentence,
        mistakes: impl IntoIterator<Item = &'static str>,
    ) -> Finding {
        Finding::new(Kind::Clue, id, seen).with_mistakes(mistakes)
    }

    pub(crate) fn hunch(
        id: &'static str,
        seen: Sentence,
        mistakes: impl IntoIterator<Item = &'static str>,
    ) -> Finding {
        Finding::new(Kind::Hunch, id, seen).with_mistakes(mistakes)
    }

    pub fn with_mistakes(mut self, mistakes: impl IntoIterator<Item = &'static str>) -> Finding {
        for mistake in mistakes {
            if !self.mistakes.contains(&mistake) {
                self.mistakes.push(mistake);
            }
        }
        self
    }

    pub fn add_detail(&mut self, label: Sentence, text: Sentence, place: Option<Place>) {
        self.details.push(Detail { label, text, place, rank: 0, event: None });
    }
}

impl fmt::Display for Place {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.file, self.line)
    }
}
