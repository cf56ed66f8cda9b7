//! A test with its limits and its scenario, and the result of a scenario in which no check failed.

use course::{Edition, Figures, MEMORY_MIB, PassedLine, TIME_LIMIT_SECONDS, TestRequest, Titles};
use labrt::time::Duration;
use std::num::NonZeroU32;
use std::sync::Arc;

/// The limits of a test. The request in the environment may change them.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    pub time: Duration,
    pub memory_mib: u64,
}

/// A scenario. It can run in many worlds, one after the other.
pub(super) type Scenario = Arc<dyn Fn() -> ScenarioResult + Send + Sync>;

pub(super) struct Test {
    pub(super) name: String,
    pub(super) row: Option<Row>,
    pub(super) titles: Titles,
    pub(super) limits: Limits,
    pub(super) scenario: Scenario,
}

/// Where the table of the course lists a test.
#[derive(Clone, Copy)]
pub(super) struct Row {
    pub(super) edition: &'static Edition,
    pub(super) test: &'static course::Test,
}

/// The default is the course's time limit, and several times the memory that any test needs.
impl Default for Limits {
    fn default() -> Limits {
        let time = Duration::from_secs(TIME_LIMIT_SECONDS.get().into());
        Limits { time, memory_mib: MEMORY_MIB.get().into() }
    }
}

impl Limits {
    pub(super) fn overridden_by(self, request: &TestRequest) -> Limits {
        let seconds = |seconds: NonZeroU32| Duration::from_secs(seconds.get().into());
        let mebibytes = |count: NonZeroU32| u64::from(count.get());
        Limits {
            time: request.time_limit_seconds.map_or(self.time, seconds),
            memory_mib: request.memory_mib.map_or(self.memory_mib, mebibytes),
        }
    }
}

/// The result of a scenario in which no check failed: its figures, or why it is undecided.
#[derive(Debug, Clone)]
pub struct ScenarioResult {
    /// The figures of each passed line, in the order of the test's titles.
    figures: Vec<Figures>,
    /// The reason why the test is undecided, if it is.
    undecided_reason: Option<String>,
}

impl ScenarioResult {
    /// Makes the test undecided (neither passed nor failed) if there is a doubt, which is printed
    /// as the reason.
    pub fn unless(self, doubt: Option<String>) -> ScenarioResult {
        ScenarioResult { undecided_reason: self.undecided_reason.or(doubt), ..self }
    }

    /// The passed lines, or the reason why the test is undecided.
    ///
    /// # Panics
    /// If the number of figures differs from the number of titles, because the scenario and the
    /// table disagree.
    pub(super) fn lines(&self, titles: &Titles) -> Result<Vec<PassedLine>, String> {
        if let Some(doubt) = &self.undecided_reason {
            return Err(doubt.clone());
        }
        let (given, listed) = (self.figures.len(), titles.lines.len());
        assert_eq!(
            given, listed,
            "{}: the table must have a line for each of the scenario's figures",
            titles.test
        );
        Ok(self.figures.iter().zip(&titles.lines).map(|(it, title)| it.line(title)).collect())
    }
}

impl From<Figures> for ScenarioResult {
    fn from(figures: Figures) -> ScenarioResult {
        ScenarioResult::from(vec![figures])
    }
}

impl From<Vec<Figures>> for ScenarioResult {
    fn from(figures: Vec<Figures>) -> ScenarioResult {
        ScenarioResult { figures, undecided_reason: None }
    }
}
