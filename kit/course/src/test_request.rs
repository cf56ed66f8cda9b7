//! The request to a test's process, passed in environment variables by the process that starts it.
//! [`TestRequest::apply_to`] writes the variables, and [`TestRequest::from_environment`] reads
//! them.
//!
//! Users set some of these variables, for both `make test-2A` and `cargo test`. The process that
//! starts a child sets the others, and only the child reads them. The fields of [`TestRequest`] say
//! which is which. An empty variable counts as not set. (`LAB_WATCHDOG` belongs to labrt.)

use crate::simulation::changes_a_seed;
use crate::{LogFilter, Mode, SETTINGS, Seeds, Simulation};
use std::env;
use std::ffi::OsString;
use std::fmt::Display;
use std::num::NonZeroU32;
use std::path::{Path, PathBuf};
use std::process::Command;

const CHILD: &str = "LAB_CHILD";
const HOST: &str = "LAB_HOST";
const RESULT: &str = "LAB_RESULT";
const LOG_FILE: &str = "LAB_LOG_FILE";
const SEED: &str = "LAB_SEED";
const SEEDS: &str = "LAB_SEEDS";
const ONLY_LAST: &str = "LAB_LAST";
const UNTIL_FAILURE: &str = "LAB_UNTIL_FAILURE";
const EVERY_SEED: &str = "LAB_EVERY_SEED";
const TRACE: &str = "LAB_TRACE";
const TIME_LIMIT: &str = "LAB_TIME_LIMIT";
const MEMORY: &str = "LAB_MEMORY_MIB";
const LOG: &str = "LOG";
const MODE: &str = "MODE";
const CHOICES: &str = "LAB_CHOICES";
const RECORD: &str = "LAB_RECORD";
const FOLLOW: &str = "LAB_FOLLOW";
const SHRINK: &str = "LAB_SHRINK";
const SCENARIO: &str = "LAB_SCENARIO";
const RULES: &str = "RULES";
const EVENTS: &str = "EVENTS";
const VIEWS: &str = "LAB_VIEWS";

/// The request to a test's process. Missing settings have their defaults.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct TestRequest {
    /// `LAB_CHILD` is set for a child, and `LAB_HOST` for a host.
    pub role: Role,
    /// `LAB_HOST`: the name of the server that a host runs.
    pub hosts: Option<String>,
    /// `MODE`, set by users: `os`, `sim` or `process`.
    pub mode: Mode,
    /// `LAB_SEEDS`: the seeds with which a child simulates the test, such as `0..1000`. On the OS,
    /// and for a parent, only the first seed counts. It is in `LAB_SEED`, which users set, too.
    /// Without seeds, the process draws one.
    pub seeds: Option<Seeds>,
    /// `LAB_TIME_LIMIT`, set by users: the time limit in seconds, if not the default.
    pub time_limit_seconds: Option<NonZeroU32>,
    /// `LAB_MEMORY_MIB`, set by users: the memory limit in MiB, if not the default.
    pub memory_mib: Option<NonZeroU32>,
    /// The [`SETTINGS`] of a simulation, set by users.
    pub simulation: Simulation,
    /// `RULES=required`, set by users: whether a solution fails if its messages report no facts.
    /// Without facts, the rules of the paper cannot be checked.
    pub rules_required: bool,
    /// `EVENTS`, set by users: whether a run on the OS also writes all events next to the log.
    /// Otherwise it writes only the last events, and only if it fails.
    pub events: bool,
    /// `LAB_VIEWS`: what a simulation or a replay does with the solution's view.
    pub views: Views,
    /// `LOG`, set by users: the log lines to write, if not the default, such as
    /// `raft=debug,labrpc=info`.
    pub log_filter: Option<LogFilter>,
    /// `LAB_LOG_FILE`, set by users of `cargo test`: the file to log to. Without a file, nothing is
    /// logged.
    pub log_file: Option<PathBuf>,
    /// `LAB_RESULT`: the file in which the child reports its runs.
    pub result: Option<PathBuf>,
    /// `LAB_LAST`: whether only the last seed is of interest. If so, only that seed is logged, and
    /// this process simulates all seeds instead of leaving some to another process.
    pub only_last: bool,
    /// `LAB_UNTIL_FAILURE`: whether the process ends after the first seed that does not pass.
    pub until_failure: bool,
    /// `LAB_EVERY_SEED`, set by users: whether a test gets its remaining seeds even after one of
    /// them was [over its budget](crate::Run::is_over_budget).
    pub every_seed: bool,
    /// `LAB_TRACE`: the file for every event of the last seed.
    pub trace: Option<PathBuf>,
    /// `LAB_CHOICES`: the file for the choices of the last seed's schedule.
    pub choices: Option<PathBuf>,
    /// `LAB_RECORD`: the file for the record of a run on real threads.
    pub record: Option<PathBuf>,
    /// `LAB_FOLLOW`: the file with the choices that the last seed must follow. On real threads, the
    /// file with the record to replay.
    pub follow: Option<PathBuf>,
    /// `LAB_SHRINK`: the directory for a smaller run that fails like the seed, if the process
    /// should look for one.
    pub shrink: Option<PathBuf>,
    /// `LAB_SCENARIO`, set by users of `cargo test`: the file with the scenario that a hunt plays
    /// instead of generating one.
    pub scenario: Option<PathBuf>,
}

/// What a simulation does with the solution's view (`labrpc::view`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Views {
    /// It records the states beside the log, if there is a log.
    #[default]
    Logged,
    /// `off`: it never calls the view. The runner then does not examine a failure on real threads.
    Off,
    /// `required`, for the kit's own checks: a run fails unless every step follows the paper.
    Required,
}

/// The role of a process in a test.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Role {
    /// The process that `cargo test` or cargo-nextest starts. It starts itself again as the child.
    #[default]
    Parent,
    /// The process that the parent or the runner starts. It runs the scenario.
    Child,
    /// A process that the child starts with `MODE=process`. It runs one server, and no scenario.
    Host,
}

/// A request with a variable that cannot be read.
#[derive(Debug, Clone, PartialEq)]
pub struct InvalidRequest {
    /// The variable, its value, and what the value must be. If there are several such variables,
    /// this is the first.
    pub problem: String,
    /// The request without the variables that cannot be read. It says where to report this problem.
    pub rest: Box<TestRequest>,
}

impl TestRequest {
    pub fn from_environment() -> Result<TestRequest, InvalidRequest> {
        TestRequest::from_variables(|name| env::var_os(name))
    }

    /// Like [`from_environment`](Self::from_environment), but a parent uses this mode if `MODE` is
    /// not set.
    pub fn from_environment_or(mode: Mode) -> Result<TestRequest, InvalidRequest> {
        VariableReader { variable: |name: &str| env::var_os(name), problem: None }.request(mode)
    }

    /// Reads the request from an environment. `variable` looks up a name in it.
    pub fn from_variables(
        variable: impl Fn(&str) -> Option<OsString>,
    ) -> Result<TestRequest, InvalidRequest> {
        VariableReader { variable, problem: None }.request(Mode::default())
    }

    /// Puts this request into the environment of `command`. The request that the current process
    /// received is not passed on.
    pub fn apply_to(&self, command: &mut Command) {
        for (name, value) in self.all_variables() {
            match value {
                Some(value) => command.env(name, value),
                None => command.env_remove(name),
            };
        }
    }

    /// Returns the command that runs one test of a test binary with this request.
    pub fn command(&self, binary: &Path, test: &str) -> Command {
        let mut command = Command::new(binary);
        command.args(["--exact", test, "--nocapture", "--test-threads=1"]);
        self.apply_to(&mut command);
        command
    }

    /// The names of all variables.
    pub(crate) fn names() -> Vec<&'static str> {
        TestRequest::default().all_variables().map(|(name, _)| name).collect()
    }

    /// The variables that are set, with their values.
    pub fn variables(&self) -> impl Iterator<Item = (&'static str, OsString)> {
        self.all_variables().filter_map(|(name, value)| Some((name, value?)))
    }

    /// The user's settings that affect a simulated run. A seed reproduces a failure only with the
    /// same settings.
    pub fn seed_affecting_variables(&self) -> impl Iterator<Item = (&'static str, OsString)> {
        let counts =
            |name: &str| [TIME_LIMIT, MEMORY, RULES].contains(&name) || changes_a_seed(name);
        self.variables().filter(move |(name, _)| counts(name))
    }

    /// The user's settings that affect a run on real threads.
    pub(crate) fn recorded_variables(&self) -> impl Iterator<Item = (&'static str, OsString)> {
        self.variables()
            .filter(|(name, _)| [TIME_LIMIT, MEMORY, RULES, LOG, SCENARIO].contains(name))
    }

    /// All variables. A variable without a value must not be set.
    fn all_variables(&self) -> impl Iterator<Item = (&'static str, Option<OsString>)> {
        let (seed, seeds) = match (self.role, self.mode) {
            (Role::Child, Mode::Sim) => (None, self.seeds),
            _ => (self.seeds.map(Seeds::first), None),
        };
        let settings = SETTINGS.iter().map(|setting| {
            (setting.name.as_str(), self.simulation.get(&setting.name).map(OsString::from))
        });
        let path = |path: &Option<PathBuf>| path.clone().map(OsString::from);
        let before = [
            (CHILD, flag(self.role == Role::Child)),
            (HOST, self.hosts.clone().map(OsString::from)),
            (MODE, text((self.mode != Mode::default()).then_some(self.mode))),
            (TIME_LIMIT, text(self.time_limit_seconds)),
            (MEMORY, text(self.memory_mib)),
            (SEED, text(seed)),
            (SEEDS, text(seeds)),
            (ONLY_LAST, flag(self.only_last)),
            (UNTIL_FAILURE, flag(self.until_failure)),
            (EVERY_SEED, flag(self.every_seed)),
            (RULES, self.rules_required.then(|| OsString::from(RULES_REQUIRED))),
            (EVENTS, flag(self.events)),
            (VIEWS, text(self.views.word())),
        ];
        let after = [
            (LOG, text(self.log_filter.as_ref())),
            (LOG_FILE, path(&self.log_file)),
            (RESULT, path(&self.result)),
            (TRACE, path(&self.trace)),
            (CHOICES, path(&self.choices)),
            (RECORD, path(&self.record)),
            (FOLLOW, path(&self.follow)),
            (SHRINK, path(&self.shrink)),
            (SCENARIO, path(&self.scenario)),
        ];
        before.into_iter().chain(settings).chain(after)
    }
}

impl Views {
    fn word(self) -> Option<&'static str> {
        match self {
            Views::Logged => None,
            Views::Off => Some("off"),
            Views::Required => Some("required"),
        }
    }

    fn from_word(word: &str) -> Result<Views, &'static str> {
        let named =
            [Views::Off, Views::Required].into_iter().find(|views| views.word() == Some(word));
        named.ok_or("off or required")
    }
}

const RULES_REQUIRED: &str = "required";

/// The value of variables that only need to be set.
const FLAG_VALUE: &str = "1";

fn flag(is_set: bool) -> Option<OsString> {
    is_set.then(|| OsString::from(FLAG_VALUE))
}

fn text(value: Option<impl ToString>) -> Option<OsString> {
    value.map(|value| OsString::from(value.to_string()))
}

/// An environment, and the first problem that was found in it.
struct VariableReader<V> {
    variable: V,
    problem: Option<String>,
}

impl<V: Fn(&str) -> Option<OsString>> VariableReader<V> {
    /// Reads the request. Only a child reads the variables for a child. Any other process has
    /// inherited them from a child that started it, and ignores them.
    fn request(mut self, mode_of_parent: Mode) -> Result<TestRequest, InvalidRequest> {
        let count = |text: &str| text.parse().map_err(|_| "a whole number from 1 to 4294967295");
        let seed = |text: &str| text.parse().map_err(|_| "a whole number below 2^64");
        let required =
            |text: &str| if text == RULES_REQUIRED { Ok(()) } else { Err(RULES_REQUIRED) };
        let (is_child, hosts) = (self.raw(CHILD).is_some(), self.text(HOST));
        let unset = if is_child || hosts.is_some() { Mode::default() } else { mode_of_parent };
        let mode = self.value(MODE, str::parse).unwrap_or(unset);
        let from_user = TestRequest {
            mode,
            seeds: self.value(SEED, seed).map(Seeds::one),
            time_limit_seconds: self.value(TIME_LIMIT, count),
            memory_mib: self.value(MEMORY, count),
            simulation: self.simulation(),
            rules_required: self.value(RULES, required).is_some(),
            events: self.raw(EVENTS).is_some(),
            every_seed: self.raw(EVERY_SEED).is_some_and(|value| value != "0"),
            views: self.value(VIEWS, Views::from_word).unwrap_or_default(),
            log_filter: self.text(LOG).and_then(|text| self.record_problem(text.parse())),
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
                trace: self.path(TRACE),
                choices: self.path(CHOICES),
                record: self.path(RECORD),
                follow: self.path(FOLLOW),
                shrink: self.path(SHRINK),
                ..from_user
            },
        };
        match self.problem {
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

    fn seeds(&mut self, mode: Mode) -> Option<Seeds> {
        let text = self.text(SEEDS).filter(|_| mode == Mode::Sim)?;
        self.record_problem(text.parse().map_err(|problem| format!("{SEEDS}: {problem}")))
    }

    fn simulation(&mut self) -> Simulation {
        let mut simulation = Simulation::default();
        for setting in &*SETTINGS {
            let name = &setting.name;
            let value = match simulation.excludes(name).filter(|_| self.text(name).is_some()) {
                Some(other) => {
                    let both = format!("{other} and {name} are mutually exclusive: set only one");
                    self.record_problem(Err(both))
                }
                None => self.value(name, |text| setting.read(text)),
            };
            if let Some(value) = value {
                simulation = simulation.with(name, &value);
            }
        }
        simulation
    }
}

#[cfg(test)]
mod tests;
