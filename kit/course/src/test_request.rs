//! The request to a test's process, passed in environment variables by the process that starts it.
//! [`TestRequest::apply_to`] writes the variables, and [`TestRequest::from_environment`] reads
//! them.
//!
//! Users set some of these variables, for both `make test-2A` and `cargo test`. The process that
//! starts a child sets the others, and only the child reads them. The fields of [`TestRequest`] say
//! which is which. An empty variable counts as not set. (`LAB_WATCHDOG` belongs to labrt.)

mod reader;

use crate::settings::OF_SIMULATION;
use crate::simulation::changes_a_seed;
use crate::{LogFilter, Mode, Seeds, Simulation};
use reader::VariableReader;
use serde::{Deserialize, Serialize};
use std::env;
use std::ffi::OsString;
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
const RACE_POINTS: &str = "LAB_RACE_POINTS";
const PATHS: &str = "LAB_PATHS";
const SCENARIO: &str = "LAB_SCENARIO";
const RULES: &str = "RULES";
const EVENTS: &str = "EVENTS";
const VIEWS: &str = "LAB_VIEWS";
const ENDS_REPEATS: &str = "LAB_ENDS_REPEATS";
const PLAYS_ON: &str = "LAB_PLAYS_ON";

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
    /// The [settings](OF_SIMULATION) of a simulation, set by users.
    pub simulation: Simulation,
    /// `RULES`, set by users: which facts a solution must provide.
    pub facts: Facts,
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
    /// `LAB_PLAYS_ON`: whether a broken rule on messages is only recorded, so that a film can show
    /// its harm. The result of such a run is never a verdict.
    pub plays_on: bool,
    /// `LAB_ENDS_REPEATS`: whether a simulation ends as a storm of messages as soon as two servers
    /// keep repeating an exchange. The run might have recovered, so this result is never a verdict.
    pub ends_repeats: bool,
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
    /// `LAB_RACE_POINTS`: if set, the process reports no run. It spends up to this many scheduling
    /// points to find out whether the seed's failure is a race.
    pub race_points: Option<u64>,
    /// `LAB_PATHS`: the folder with the leads whose paths the process should find.
    pub paths: Option<PathBuf>,
    /// `LAB_SCENARIO`, set by users of `cargo test`: the file with the scenario that a hunt plays
    /// instead of generating one.
    pub scenario: Option<PathBuf>,
}

/// The facts without which a test fails. A missing fact turns invariants off, so it could otherwise
/// hide a bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Facts {
    /// Those of the messages between Raft's servers.
    #[default]
    OfMessages,
    /// `required`: the facts about shards too.
    Required,
    /// `optional`: none, for a protocol that facts cannot describe.
    Optional,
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
    /// `safe`, for the hunt's warning: the same, but a step that only causes a delay passes.
    Safe,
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
    /// Reads the environment, but not a value of a plain name that cannot be meant for the kit.
    pub fn from_environment() -> Result<TestRequest, InvalidRequest> {
        let (request, _) = VariableReader::read(&|name| env::var_os(name), Mode::default());
        request
    }

    /// Like [`from_environment`](Self::from_environment), but a parent uses this mode if `MODE` is
    /// not set. Each ignored variable gets a notice.
    pub fn from_environment_or(mode: Mode) -> Result<TestRequest, InvalidRequest> {
        let (request, ignored) = VariableReader::read(&|name| env::var_os(name), mode);
        ignored.iter().for_each(|(name, why)| why.report_as_ignored(name));
        request
    }

    /// Reads the request from an environment. `variable` looks up a name in it.
    pub fn from_variables(
        variable: impl Fn(&str) -> Option<OsString>,
    ) -> Result<TestRequest, InvalidRequest> {
        let (request, _) = VariableReader::read(&variable, Mode::default());
        request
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
        let settings =
            OF_SIMULATION.iter().map(|row| (row.name(), text(self.simulation.get(row.name()))));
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
            (ENDS_REPEATS, flag(self.ends_repeats)),
            (PLAYS_ON, flag(self.plays_on)),
            (EVERY_SEED, flag(self.every_seed)),
            (RULES, text(self.facts.word())),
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
            (RACE_POINTS, text(self.race_points)),
            (PATHS, path(&self.paths)),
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
            Views::Safe => Some("safe"),
        }
    }

    fn from_word(word: &str) -> Result<Views, &'static str> {
        let named = [Views::Off, Views::Required, Views::Safe]
            .into_iter()
            .find(|views| views.word() == Some(word));
        named.ok_or("off or required")
    }
}

impl Facts {
    /// The value of `RULES`, unless this is the default.
    pub fn word(self) -> Option<&'static str> {
        match self {
            Facts::OfMessages => None,
            Facts::Required => Some("required"),
            Facts::Optional => Some("optional"),
        }
    }
}

/// The value of variables that only need to be set.
const FLAG_VALUE: &str = "1";

fn flag(is_set: bool) -> Option<OsString> {
    is_set.then(|| OsString::from(FLAG_VALUE))
}

fn text(value: Option<impl ToString>) -> Option<OsString> {
    value.map(|value| OsString::from(value.to_string()))
}

#[cfg(test)]
mod tests;
