//! The steps of the checks, and the choice of those that a command runs.

mod table;

pub use table::STEPS;

use super::{CheckRun, logs_folder};
use crate::cli::{Arguments, Command};
use course::{Course, Error, Result};
use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

/// The deadlines are several times what the longest step takes on two cores.
const USUAL_DEADLINE: Duration = Duration::from_secs(20 * 60);
const DEADLINE_IN_SWEEP: Duration = Duration::from_secs(60 * 60);

/// These names select the two parts of `make check-all`. CI runs the first after `make check`,
/// because its steps find most per minute.
pub const GATE: &str = "gate";
pub const NIGHTLY: &str = "nightly";

/// The build that a step works in. Steps of the same lane never run side by side.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Lane {
    Tree,
    /// A copy of this tree.
    Copied,
    Handout,
    Grading,
    Oldest,
    /// The step depends on real time, so a compiler would disturb it.
    Alone,
}

type Run = fn(&CheckRun) -> Result<()>;
type Cases = fn(&Course) -> Result<Vec<String>>;

pub struct Step {
    pub name: &'static str,
    /// What the step verifies.
    about: &'static str,
    /// The command that runs this step without being asked for it.
    command: Option<Command>,
    /// Whether [`GATE`] selects this step.
    is_in_gate: bool,
    /// The CPU time that the step may take before the summary names it. It includes the builds that
    /// the step makes in a clean clone. The sweep has one budget for all its steps, `FOR`.
    /// Programs in the sandbox or under Wine do not count.
    pub budget: Option<Duration>,
    pub lane: Lane,
    pub run: Run,
    cases: Cases,
}

impl Step {
    fn tier(&self) -> Option<&'static str> {
        if self.is_in_gate {
            return Some(GATE);
        }
        (self.command == Some(Command::CheckAll)).then_some(NIGHTLY)
    }

    fn is_in_sweep(&self) -> bool {
        self.command == Some(Command::Sweep)
    }
}

/// Returns the text of `make list-checks`.
pub fn list() -> String {
    type IsMember = fn(&Step) -> bool;
    let groups: [(&str, IsMember); 5] = [
        ("make check", |step| step.command == Some(Command::Check)),
        ("make check-all STEPS=gate", |step| step.tier() == Some(GATE)),
        ("make check-all STEPS=nightly", |step| step.tier() == Some(NIGHTLY)),
        ("make sweep", Step::is_in_sweep),
        ("Only if STEPS names them", |step| step.command.is_none() && !step.is_in_gate),
    ];
    let indent = " ".repeat(22);
    let mut text = String::new();
    for (heading, is_member) in groups {
        text += &format!("{heading}:\n");
        for step in STEPS.iter().filter(|step| is_member(step)) {
            let name = format!("  {:20}", step.name);
            let options = textwrap::Options::new(80).initial_indent(&name);
            text += &textwrap::fill(step.about.trim(), options.subsequent_indent(&indent));
            text += "\n";
        }
        text += "\n";
    }
    text + "To run single checks: make check STEPS=\"clippy book bugs:votes-twice\""
}

/// A step with one of its cases, written as `bugs:votes-twice`. The case may be empty.
#[derive(Clone)]
pub struct Job {
    pub step: &'static Step,
    pub case: String,
}

impl Job {
    pub fn deadline(&self, arguments: &Arguments) -> Duration {
        let usual = if self.step.is_in_sweep() { DEADLINE_IN_SWEEP } else { USUAL_DEADLINE };
        arguments.deadline.unwrap_or(usual * arguments.runs.map_or(1, u32::from))
    }

    pub fn log_file(&self) -> PathBuf {
        logs_folder().join(format!("{self}.log").replace(':', "-"))
    }

    pub fn outcome_file(&self) -> PathBuf {
        self.log_file().with_extension("json")
    }
}

impl fmt::Display for Job {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let colon = if self.case.is_empty() { "" } else { ":" };
        write!(formatter, "{}{colon}{}", self.step.name, self.case)
    }
}

/// Returns the jobs of a command. `FULL=1` adds those of the sweep.
pub fn select(course: &Course, arguments: &Arguments) -> Result<Vec<Job>> {
    let Arguments { command, full, ref names, .. } = *arguments;
    if names.is_empty() {
        let is_added = |step: &Step| command == Command::CheckAll || step.name == "handouts";
        return jobs_of(course, |step| {
            step.command == Some(command) || (full && step.is_in_sweep() && is_added(step))
        });
    }
    let mut jobs = Vec::new();
    for name in names {
        if name == GATE || name == NIGHTLY {
            jobs.extend(jobs_of(course, |step| step.tier() == Some(name))?);
            continue;
        }
        let is_only_in_sweep = STEPS.iter().all(|step| step.name != name || step.is_in_sweep());
        let cases = if full || command == Command::Sweep || is_only_in_sweep {
            jobs_of(course, |step| step.name == name && step.is_in_sweep())?
        } else {
            Vec::new()
        };
        if cases.is_empty() || (full && !is_only_in_sweep) {
            jobs.push(job_named(course, name)?);
        }
        jobs.extend(cases);
    }
    Ok(jobs)
}

/// Returns the job with this name. The error lists all steps, or similar cases.
pub fn job_named(course: &Course, name: &str) -> Result<Job> {
    let (step_name, case) = name.split_once(':').unwrap_or((name, ""));
    let Some(step) = STEPS.iter().find(|step| step.name == step_name) else {
        let mut all: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
        all.sort();
        all.dedup();
        return Err(Error::usage(format!(
            "unknown check {name}; name {GATE}, {NIGHTLY}, or some of {}",
            all.join(", ")
        )));
    };
    if case.is_empty() {
        return Ok(Job { step, case: String::new() });
    }
    let jobs = jobs_of(course, |step| step.name == step_name)?;
    jobs.iter().find(|job| job.case == case).cloned().ok_or_else(|| {
        let mut all: Vec<String> = jobs.iter().map(Job::to_string).collect();
        all.sort_by_key(|known| strsim::osa_distance(name, known));
        all.truncate(3);
        Error::usage(format!("unknown case {name}; did you mean {}?", all.join(", ")))
    })
}

fn jobs_of(course: &Course, is_wanted: impl Fn(&Step) -> bool) -> Result<Vec<Job>> {
    let mut jobs = Vec::new();
    for step in STEPS.iter().filter(|step| is_wanted(step)) {
        jobs.extend((step.cases)(course)?.into_iter().map(|case| Job { step, case }));
    }
    Ok(jobs)
}

#[cfg(test)]
mod tests;
