//! Reads a request from variables.

use super::*;
use crate::Environment;
use crate::settings::{self, Invalid, Row};
use std::fmt::Display;

/// The settings whose values cannot be meant for the kit.
type Ignored = Vec<(&'static str, Invalid)>;

/// An environment, and the first problem that was found in it.
pub(super) struct VariableReader<'e> {
    variable: Environment<'e>,
    ignored: Ignored,
    problem: Option<String>,
}

impl VariableReader<'_> {
    pub(super) fn read(
        variable: Environment,
        mode_of_parent: Mode,
    ) -> (Result<TestRequest, InvalidRequest>, Ignored) {
        let mut reader = VariableReader { variable, ignored: Vec::new(), problem: None };
        (reader.request(mode_of_parent), reader.ignored)
    }

    /// Reads the request. Only a child reads the variables for a child. Any other process has
    /// inherited them from a child that started it, and ignores them.
    fn request(&mut self, mode_of_parent: Mode) -> Result<TestRequest, InvalidRequest> {
        let count = |text: &str| text.parse().map_err(|_| "a whole number from 1 to 4294967295");
        let seed = |text: &str| text.parse().map_err(|_| "a whole number below 2^64");
        let (is_child, hosts) = (self.raw(CHILD).is_some(), self.text(HOST));
        let is_started_by_kit = is_child || hosts.is_some();
        let unset = if is_started_by_kit { Mode::default() } else { mode_of_parent };
        let mode = self.setting(&settings::MODE.row).unwrap_or(unset);
        let from_user = TestRequest {
            mode,
            seeds: self.value(SEED, seed).map(Seeds::one),
            time_limit_seconds: self.value(TIME_LIMIT, count),
            memory_mib: self.value(MEMORY, count),
            simulation: self.simulation(),
            facts: match self.setting::<String>(&settings::RULES.row).as_deref() {
                Some("optional") => Facts::Optional,
                Some(_) => Facts::Required,
                None => Facts::OfMessages,
            },
            events: self.setting(&settings::EVENTS.row) == Some(true),
            every_seed: self.raw(EVERY_SEED).is_some_and(|it| settings::switch(&it) != Ok(false)),
            views: self.value(VIEWS, Views::from_word).unwrap_or_default(),
            // The runner has already decided what `RUST_LOG` means for its children.
            log_filter: self
                .setting_among(&settings::LOG.row, if is_started_by_kit { 1 } else { 2 }),
            log_file: self.path(LOG_FILE),
            scenario: self.path(SCENARIO),
            ..TestRequest::default()
        };
        let request = match (hosts, is_child) {
            (Some(name), _) => TestRequest { role: Role::Host, hosts: Some(name), ..from_user },
            (None, false) => from_user,
            (None, true) => TestRequest {
                role: Role::Child,
                seeds: self.seeds(mode).or(from_user.seeds),
                result: self.path(RESULT),
                only_last: self.raw(ONLY_LAST).is_some(),
                until_failure: self.raw(UNTIL_FAILURE).is_some(),
                ends_repeats: self.raw(ENDS_REPEATS).is_some(),
                plays_on: self.raw(PLAYS_ON).is_some(),
                trace: self.path(TRACE),
                choices: self.path(CHOICES),
                record: self.path(RECORD),
                follow: self.path(FOLLOW),
                shrink: self.path(SHRINK),
                paths: self.path(PATHS),
                race_points: self.value(RACE_POINTS, |text| text.parse().map_err(|_| "a number")),
                ..from_user
            },
        };
        match self.problem.take() {
            None => Ok(request),
            Some(problem) => Err(InvalidRequest { problem, rest: Box::new(request) }),
        }
    }

    fn raw(&self, name: &str) -> Option<OsString> {
        (self.variable)(name).filter(|value| !value.is_empty())
    }

    fn path(&self, name: &str) -> Option<PathBuf> {
        self.raw(name).map(PathBuf::from)
    }

    fn text(&self, name: &str) -> Option<String> {
        self.raw(name).map(|value| value.to_string_lossy().trim().to_owned())
    }

    /// Returns the value if there is one. Remembers only the first problem.
    fn record_problem<T>(&mut self, read: Result<T, String>) -> Option<T> {
        if let Err(problem) = &read {
            self.problem.get_or_insert_with(|| problem.clone());
        }
        read.ok()
    }

    /// Reads a value with a function whose error says what the value must be.
    fn value<T, E: Display>(
        &mut self,
        name: &str,
        read: impl Fn(&str) -> Result<T, E>,
    ) -> Option<T> {
        let text = self.text(name)?;
        let must_be = |wanted| format!("{name} is {text:?}, but must be {wanted}");
        self.record_problem(read(&text).map_err(must_be))
    }

    fn setting<T: 'static>(&mut self, row: &Row) -> Option<T> {
        self.setting_among(row, 1)
    }

    /// Reads the first of the row's first `count` names that is set.
    fn setting_among<T: 'static>(&mut self, row: &Row, count: usize) -> Option<T> {
        let (name, value) = row.names().take(count).find_map(|it| Some((it, self.raw(it)?)))?;
        row.read(&value).map_err(|why| self.ignored.push((name, why))).ok()
    }

    fn seeds(&mut self, mode: Mode) -> Option<Seeds> {
        let text = self.text(SEEDS).filter(|_| mode == Mode::Sim)?;
        self.record_problem(text.parse().map_err(|problem| format!("{SEEDS}: {problem}")))
    }

    fn simulation(&mut self) -> Simulation {
        let mut simulation = Simulation::default();
        for row in OF_SIMULATION {
            let name = row.name();
            let Some(value) = self.setting::<String>(row).filter(|it| !it.is_empty()) else {
                continue;
            };
            if let Some(other) = simulation.excludes(name) {
                let both = format!("{other} and {name} are mutually exclusive: set only one");
                self.problem.get_or_insert(both);
            } else {
                simulation = simulation.with(name, &value);
            }
        }
        simulation
    }
}
