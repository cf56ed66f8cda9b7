//! Turns a [`Call`] of `checks` into its arguments.

use crate::check::steps::{GATE, NIGHTLY, STEPS};
use course::{Call, Course, Environment, Error, Result, settings};
use staff::zoo::patch::{Kind, Zoo};
use std::ffi::OsString;
use std::num::{NonZeroU32, NonZeroUsize};
use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Duration;

/// A check puts this and the name of a step before its own words, to start the step's process.
pub const IN_STEP: &str = "--in-step";

/// The text that `make help-all` prints, and how to do without make.
pub const HELP: &str = concat!(
    include_str!("../help.txt"),
    "
Without make, a setting is an option or a word: `make zoo-correct SEEDS=9 NAMES=4`
is `checks zoo correct --seeds 9 4`, and `make zoo` is `checks zoo bugs`.
`checks zoo check` checks that every patch applies. With --sample, check-course,
selftest and zoo check only a sample, as `make check-all` does.

Exit codes:
  0    success: no check found a problem
  1    a check found a problem
  4    the kit or the machine is at fault
  64   the command line is wrong"
);

#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub enum Command {
    #[default]
    Help,
    /// Runs the project's tests.
    Check,
    /// Runs the linters and the longer checks.
    CheckAll,
    /// Works through all other checks.
    Sweep,
    ListChecks,
    Bench,
    CheckCourse,
    Reached,
    /// Checks that the graded tests catch a selection of the bugs and cheats.
    Selftest,
    /// Applies every patch, and builds nothing.
    ZooCheck,
    ZooCorrect,
    /// Checks that no step of a correct Raft is called wrong.
    ZooAlarms,
    ZooBugs,
    /// Measures how well the reports explain the bugs.
    ZooExplain,
    ZooSeveral,
    /// Measures how soon the hunt finds each bug.
    ZooHunt,
    /// Measures what the second look of `make test` finds.
    ZooVerdicts,
    /// Measures which bugs lose points under the recommended policy.
    ZooGrades,
}

/// The targets that run some steps of the checks.
const STEP_TARGETS: [(&str, &str); 5] = [
    ("quick", "format clippy quick-tests"),
    ("unit-tests", "unit-tests tree-tests library-tests"),
    ("packages", "packages example"),
    ("rewrite", "rewrite"),
    ("reports", "rewrite-reports"),
];

/// A command with its arguments. Those that it does not have keep their defaults.
#[derive(Debug, Default, PartialEq)]
pub struct Arguments {
    pub command: Command,
    /// The patches of the zoo, or the steps of a check, to run. An empty list means all of them.
    pub names: Vec<String>,
    /// The folder with the bugs or the designs to measure instead of those of the zoo.
    pub dir: Option<PathBuf>,
    /// Whether to check all handouts and patches, and to test handouts on real threads as well.
    pub full: bool,
    /// Whether the crates of a handout contain only what the tests call.
    pub bare: bool,
    /// Whether results from an earlier state of the kit count as well.
    pub kept: bool,
    /// Whether to check only [the sample](crate::gate_sample).
    pub sample: bool,
    /// How long each step of a check may take, if not the default.
    pub deadline: Option<Duration>,
    /// For how long the sweep starts further steps. `None` means until the end of its round.
    pub budget: Option<Duration>,
    /// The step that this process runs, if a check has started it for that.
    pub in_step: Option<String>,
    /// Whether to run the unit tests in the optimized build.
    pub optimized: bool,
    /// The options that a check passes to the runner, for the tests on real threads.
    pub runner_options: Vec<String>,
    /// How often each of those tests runs.
    pub runs: Option<NonZeroU32>,
    /// How many of those tests run at a time.
    pub jobs: Option<NonZeroUsize>,
    /// The file for the results of those tests.
    pub json: Option<PathBuf>,
    /// The folders with the course's Go kit and with histories, for the benchmarks.
    pub go_kit: Option<PathBuf>,
    pub histories: Option<PathBuf>,
    /// The number of seeds per test. `None` means the default.
    pub seeds: Option<NonZeroU32>,
    /// The only tree that `check-course` checks: the last part whose solution is filled in.
    pub through: Option<String>,
}

/// Reads the words after `checks`. The error says what is wrong with them.
pub fn parse(words: &[OsString], environment: Environment) -> Result<Arguments> {
    let read = match words {
        [] => Err("no command given: name one, such as check or zoo".into()),
        [flag, step, rest @ ..] if flag == IN_STEP => {
            let in_step = Some(step.to_string_lossy().into_owned());
            return Ok(Arguments { in_step, ..parse(rest, environment)? });
        }
        _ if words.iter().any(|word| word == "-h" || word == "--help") => Ok(Arguments::default()),
        _ => Call::read(words, environment).and_then(arguments_of),
    };
    read.map_err(|wrong| {
        Error::usage(wrong).and("\n`make help-all` lists the commands and their settings")
    })
}

fn arguments_of(mut call: Call) -> Result<Arguments> {
    ignore_those_of_others(&mut call, &course::edition().course);
    let command = take_command(&mut call)?;
    let keep = call.is_on(settings::KEEP).then(|| String::from("--keep"));
    let seed = call.get(settings::SEED).map(|seed| format!("--seed={seed}"));
    let mut arguments = Arguments {
        command,
        names: Vec::new(),
        dir: call.get(settings::PATCHES),
        full: call.is_on(settings::FULL),
        bare: call.is_on(settings::BARE),
        kept: call.is_on(settings::KEPT),
        sample: call.is_on(settings::SAMPLE),
        deadline: call.get(settings::DEADLINE),
        budget: call.get(settings::FOR),
        in_step: None,
        optimized: call.is_on(settings::OPTIMIZED_CHECKS),
        runner_options: keep.into_iter().chain(seed).collect(),
        runs: call.get(settings::RUNS),
        json: call.get(settings::JSON),
        go_kit: call.get(settings::COURSE),
        histories: call.get(settings::HISTORIES),
        jobs: call.get(settings::JOBS).and_then(|jobs| jobs.try_into().ok()),
        seeds: call.get(settings::SEED_COUNT),
        through: call.get(settings::THROUGH),
    };
    match command {
        Command::Help => {}
        Command::Bench
        | Command::ListChecks
        | Command::CheckCourse
        | Command::Selftest
        | Command::Reached => {
            call.expect_at_most(0)?;
        }
        _ => arguments.names = call.texts()?,
    }
    if arguments.dir.is_some() && ![Command::ZooExplain, Command::ZooSeveral].contains(&command) {
        return Err("only checks zoo explain and checks zoo several take --dir".into());
    }
    Ok(arguments)
}

/// Returns the command, and leaves the call with the words that belong to it.
fn take_command(call: &mut Call) -> Result<Command> {
    let name = call.command.name;
    if let Some((_, steps)) = STEP_TARGETS.iter().find(|(target, _)| *target == name) {
        call.words = steps.split(' ').map(OsString::from).collect();
        return Ok(Command::Check);
    }
    Ok(match name {
        "help" => Command::Help,
        "check" => Command::Check,
        "check-all" => Command::CheckAll,
        "sweep" => Command::Sweep,
        "list-checks" => Command::ListChecks,
        "bench" => Command::Bench,
        "check-course" => Command::CheckCourse,
        "selftest" => Command::Selftest,
        "reached" => Command::Reached,
        "zoo" if call.target.is_some() => Command::ZooBugs,
        "zoo" if call.words.is_empty() => zoo_command("")?,
        "zoo" => zoo_command(&call.words.remove(0).to_string_lossy())?,
        _ => zoo_command(name.strip_prefix("zoo-").ok_or(call.unknown())?)?,
    })
}

/// Recognizes variables of other programs whose values are well formed, but name nothing here.
fn ignore_those_of_others(call: &mut Call, course: &Course) {
    let is_step = |word: &OsString| {
        word == GATE
            || word == NIGHTLY
            || STEPS.iter().any(|step| word.to_string_lossy().split(':').next() == Some(step.name))
    };
    let is_patch = |word: &OsString| {
        let word = word.to_string_lossy();
        static ZOO: OnceLock<Option<Zoo>> = OnceLock::new();
        let zoo = || ZOO.get_or_init(|| Zoo::read(course).ok()).as_ref();
        let has_it =
            |zoo: &Zoo| [Kind::Bug, Kind::Correct].iter().any(|it| zoo.find(*it, &word).is_some());
        // The command itself reports a zoo that cannot be read.
        word.starts_with(char::is_numeric) || zoo().is_none_or(has_it)
    };
    call.ignore_unless(settings::STEPS, "steps of the checks", &|words| words.iter().any(is_step));
    for setting in [settings::COURSE, settings::HISTORIES, settings::PATCHES] {
        call.ignore_unless(setting, "a folder", &|path| path.is_dir());
    }
    if call.get(settings::PATCHES).is_none() {
        call.ignore_unless(settings::NAMES, "patches or parts", &|it| it.iter().any(is_patch));
    }
}

fn zoo_command(word: &str) -> Result<Command> {
    const USE: &str = "use checks zoo check, correct, alarms, bugs, explain, several, hunt, \
                       verdicts or grades";
    match word {
        "check" => Ok(Command::ZooCheck),
        "correct" => Ok(Command::ZooCorrect),
        "alarms" => Ok(Command::ZooAlarms),
        "bugs" => Ok(Command::ZooBugs),
        "several" => Ok(Command::ZooSeveral),
        "explain" => Ok(Command::ZooExplain),
        "hunt" => Ok(Command::ZooHunt),
        "verdicts" => Ok(Command::ZooVerdicts),
        "grades" => Ok(Command::ZooGrades),
        "" => Err(format!("no action given: {USE}").into()),
        word => Err(format!("there is no action {word:?}: {USE}").into()),
    }
}

#[cfg(test)]
mod tests;
