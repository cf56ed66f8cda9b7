//! The picture of a test: one HTML file that shows a trace, a history, or both, in any browser,
//! even offline.
//!
//! The Rust code determines all facts: the state of each server, the causes of each event, and the
//! text of each event. The page (`picture/page/`) draws them and steps through them. The data for
//! the page is one JSON object, [`page::Data`], in a script element. It consists of columns of
//! numbers, so that 100,000 events fit.
//!
//! A page has at most [`PAGE_BYTES`]. If that is not enough, details far from the failure are left
//! out, and the page says so.

mod arrows;
pub mod diagnosis;
mod film;
mod page;
mod pause;
mod read;
pub(crate) mod rows;
mod run;
mod service;
mod shard_timeline;
mod states;

pub use read::PASSING_FILE;

use crate::parting::parting;
use crate::views::StepNotes;
use diagnosis::Diagnosis;
use page::Data;
use run::PageRun;
use serde::Serialize;
use serde_json::Value;
use std::rc::Rc;
use std::time::Duration;
use trace::file::Trace;
use trace::{Event, EventKind};

/// The maximum size of a page.
pub const PAGE_BYTES: usize = 5_000_000;

/// The number of rows to try first. There are fewer if the page becomes too large.
const MAX_ROWS: usize = 100_000;

/// The passing run is shown for this long after the end of the failing run.
const AFTER_THE_FAILURE: Duration = Duration::from_millis(500);

/// The data to draw.
#[derive(Debug, Clone, Default)]
pub struct Picture {
    /// The events of the test.
    pub trace: Option<Trace>,
    /// What is known about the steps in its states.
    pub notes: Option<Rc<dyn StepNotes>>,
    /// The events of a run that passed and began in the same way.
    pub passing: Option<Trace>,
    /// The history of the clients' operations, as `linear` writes it.
    pub history: Option<Value>,
    /// Why the test failed, if no event says so.
    pub failure: Option<String>,
    pub commentary: Commentary,
}

/// What the runner knows about a run, besides its events.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Commentary {
    /// The name of the test or scenario. The events of a scenario name only its hunt.
    pub name: Option<String>,
    pub has_passed: bool,
    /// Says that the run is of older code.
    pub warning: Option<String>,
    pub diagnosis: Option<Diagnosis>,
    /// The comments of a scenario: those above its first step, then those of each step.
    pub comments: Vec<String>,
    /// Set if the events go on past the failure, until its harm.
    #[serde(skip)]
    pub rule_broken_at: Option<Duration>,
    /// Whether the run is an experiment of the guide, whose page leaves out some details.
    pub is_lesson: bool,
}

impl Picture {
    /// Returns the whole page.
    pub fn html(&self) -> String {
        let mut max_rows = MAX_ROWS;
        loop {
            let html = page::page(&self.title(), &self.data(max_rows));
            if html.len() <= PAGE_BYTES || max_rows < 100 {
                return html;
            }
            // Keep slightly fewer rows than the sizes suggest, because the remaining rows contain
            // more text.
            let rows = max_rows.min(self.max_event_count());
            max_rows = rows * (PAGE_BYTES / 1000 * 19 / 20) / (html.len() / 1000);
        }
    }

    /// Describes the failure in one sentence, if it is a read for which only one value was right.
    pub fn wrong_read(&self) -> Option<String> {
        let trace = self.trace.as_ref()?;
        let rows = rows::rows(trace, None);
        service::Service::of(trace, &rows, &vec![true; rows.len()])?.wrong_read()
    }

    fn title(&self) -> String {
        match &self.trace {
            Some(trace) => {
                let name = self.commentary.name.as_ref().unwrap_or(&trace.header.test);
                format!("{name}, seed {}", trace.header.seed)
            }
            None => String::from("History"),
        }
    }

    fn max_event_count(&self) -> usize {
        let events = |trace: &Option<Trace>| {
            trace.as_ref().map_or(0, |trace| trace.events.len() + trace.states.len())
        };
        events(&self.trace).max(events(&self.passing)).max(1)
    }

    fn data(&self, max_rows: usize) -> Data<'_> {
        let mut notices = Vec::new();
        let mut runs = Vec::new();
        let mut parts = None;
        if let Some(trace) = &self.trace {
            let passing = self
                .passing
                .as_ref()
                .map(|it| truncated_at(it, end_time(trace) + AFTER_THE_FAILURE));
            let max_rows = if passing.is_some() { max_rows / 2 } else { max_rows };
            let diagnosis = self.commentary.diagnosis.as_ref();
            let run = PageRun::new(trace, self.notes.as_deref(), diagnosis, max_rows, &mut notices);
            if let Some(passing) = passing {
                let beside = PageRun::new(&passing, None, None, max_rows, &mut Vec::new());
                let parting = parting(trace, &passing);
                parts = parting.map(|(one, other)| [run.row_at(one.at), beside.row_at(other.at)]);
                runs.push(run);
                runs.push(beside);
            } else {
                runs.push(run);
            }
        }
        let left_out = self.history.as_ref().and_then(|it| it.get("left_out")?.as_u64());
        if let Some(count) = left_out.filter(|count| *count > 0) {
            notices.push(format!("The history is shown without {count} of its operations"));
        }
        let wrong = self.trace.as_ref().and_then(wrong_operation);
        let commentary = &self.commentary;
        let wrong_result = runs.first().and_then(|run| run.row_of(wrong?));
        let failure = runs.first().and_then(PageRun::violation).or_else(|| self.failure.clone());
        let broken = commentary.rule_broken_at.zip(runs.first());
        let broken = broken.map(|(at, run)| run.row_of_broken_rule(at));
        let history = self.history.as_ref();
        Data { failure, commentary, notices, runs, parts, wrong_result, broken, history }
    }
}

/// If the failure was that an operation returned an impossible result, returns the event of that
/// return. It is the last event of the evidence.
fn wrong_operation(trace: &Trace) -> Option<u64> {
    let shown_by = |event: &Event| match &event.what {
        EventKind::Violated { evidence, .. } => evidence.last().copied(),
        _ => None,
    };
    let last = trace.events.iter().rev().find_map(shown_by)?;
    let returned = |event: &Event| matches!(event.what, EventKind::Returned { .. });
    trace.events.iter().any(|event| event.number == last && returned(event)).then_some(last)
}

fn end_time(trace: &Trace) -> Duration {
    trace.events.last().map_or(Duration::ZERO, |event| event.at)
}

/// Returns the beginning of a trace.
fn truncated_at(trace: &Trace, end: Duration) -> Trace {
    let mut beginning = trace.clone();
    beginning.events.retain(|event| event.at <= end);
    beginning
}

#[cfg(test)]
mod tests;
