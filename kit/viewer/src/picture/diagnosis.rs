//! The runner's diagnosis as the page shows it. Its lines refer to moments of the run.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Default, Serialize)]
pub struct Diagnosis {
    pub headline: String,
    /// The moment that the headline describes. Only this one is red.
    pub cause: Moment,
    pub quotes: Vec<Quote>,
    /// The events that decide the case: headings, and their rows.
    pub evidence: Vec<Line>,
    /// The harm, and the other remarks.
    pub remarks: Vec<Line>,
    #[serde(skip)]
    pub pause: Option<Pause>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Moment {
    /// Where the test has failed, or the wrong result that it has noticed there.
    #[default]
    Failure,
    /// The same, unless the picture plays on past a broken rule.
    Harm,
    WrongStep,
    BeforePause,
    DuringPause,
    AfterPause,
    /// The event with this number.
    Event(u64),
}

/// A statement of the learner's code.
#[derive(Debug, Clone, Serialize)]
pub struct Quote {
    /// `file:line`
    pub place: String,
    pub code: Vec<String>,
    /// Why it is quoted, and what happened at it.
    pub label: String,
    pub is_cause: bool,
    pub moment: Moment,
}

#[derive(Debug, Clone, Default, Serialize)]
pub struct Line {
    /// A label, a time, or the indentation of a row.
    pub margin: String,
    pub text: String,
    pub moment: Option<Moment>,
    /// Whether it belongs to the heading above it.
    pub is_row: bool,
}

/// A pause of a thread in the run that is shown.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Pause {
    pub before: PauseAction,
    /// What another thread did meanwhile.
    pub during: Option<PauseAction>,
    pub after: PauseAction,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PauseAction {
    pub thread: String,
    pub seconds: f64,
    pub text: String,
}

impl Diagnosis {
    /// The numbers of the events that its lines describe.
    pub(super) fn events(&self) -> Vec<u64> {
        let event = |line: &Line| match line.moment {
            Some(Moment::Event(number)) => Some(number),
            _ => None,
        };
        self.evidence.iter().filter_map(event).collect()
    }
}
