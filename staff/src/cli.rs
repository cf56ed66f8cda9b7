//! Reads the command line of `staff`.

mod make;

use Command::{Bench, Check, CheckAll, CheckCourse, Exercise, Grade, Handout, Reached};
use Command::{Selftest, Sweep, ZooCheck};
use Setter::{Flag, Number, Path, Text, Time};
use course::Make;
use lexopt::prelude::{Long, Short, Value, ValueExt};
use lexopt::{Error, Parser};
use std::ffi::OsString;
use std::num::{NonZeroU32, NonZeroUsize, ParseIntError};
use std::path::PathBuf;
use std::str::FromStr;
use std::time::Duration;

/// The text that `make help-all` prints, and how to do without make.
pub const HELP: &str = concat!(
    include_str!("../help.txt"),
    "
Without make, a setting is an option or a word: `make zoo-correct SEEDS=9 NAMES=4`
is `staff zoo correct --seeds 9 4`, `make zoo` is `staff zoo bugs`, and PARTS is
--part. `staff zoo check` checks that every patch applies. With --sample,
check-course, selftest and zoo check only the sample of the gate.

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
    Handout,
    Exercise,
    Grade,
    /// Runs the project's tests.
    Check,
    /// Runs the rest of the gate.
    CheckAll,
    /// Works through the checks that are not in the gate.
    Sweep,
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
    /// Counts the hunt's scenarios in which each kind of message arrives after each kind of event.
    ZooReach,
    /// Compares the ways to order threads and messages, by running the tests on the bugs with each
    /// way.
    ZooSchedules,
}

/// The name of each command, and the maximum number of words after it. The first word after `zoo`
/// selects one of its commands.
const COMMANDS: [(&str, Command, usize); 11] = [
    ("handout", Handout, 1),
    ("exercise", Exercise, 1),
    ("grade", Grade, usize::MAX),
    ("check", Check, usize::MAX),
    ("check-all", CheckAll, usize::MAX),
    ("sweep", Sweep, usize::MAX),
    ("bench", Bench, 0),
    ("check-course", CheckCourse, 0),
    ("selftest", Selftest, 0),
    ("reached", Reached, 0),
    ("zoo", ZooCheck, usize::MAX),
];

/// How an option changes the arguments, by the type of its value.
enum Setter {
    Flag(fn(&mut Arguments)),
    Path(fn(&mut Arguments, PathBuf)),
    Text(fn(&mut Arguments, String)),
    Time(fn(&mut Arguments, Duration)),
    /// The text says what the number must be.
    Number(&'static str, fn(&mut Arguments, &str) -> Result<(), ParseIntError>),
}

const CHECK_COMMANDS: &[Command] = &[Check, CheckAll];
const STEP_COMMANDS: &[Command] = &[Check, CheckAll, Sweep];
const SAMPLING_COMMANDS: &[Command] = &[CheckCourse, Selftest, ZooCheck];
const SEEDED_COMMANDS: &[Command] = &[CheckCourse, Selftest, Reached, ZooCheck];
const SEED_COUNT: &str = "a whole number from 1 to 4294967295";

/// The name of each option, the commands that accept it, and its effect.
const OPTIONS: [(&str, &[Command], Setter); 24] = [
    ("bare", &[Handout, CheckCourse], Flag(|to| to.bare = true)),
    ("bug", &[Exercise], Number("the number of a bug", |to, it| parse_into(&mut to.bug, it))),
    ("course", &[Bench], Path(|to, it| to.go_kit = Some(it))),
    ("deadline", STEP_COMMANDS, Time(|to, time| to.deadline = Some(time))),
    ("dir", &[ZooCheck], Path(|to, folder| to.dir = Some(folder))),
    ("for", &[Sweep], Time(|to, time| to.budget = Some(time))),
    ("full", &[Check, CheckAll, CheckCourse], Flag(|to| to.full = true)),
    ("git", &[Handout], Flag(|to| to.git = true)),
    ("histories", &[Bench], Path(|to, it| to.histories = Some(it))),
    ("in-step", STEP_COMMANDS, Text(|to, name| to.in_step = Some(name))),
    (
        "jobs",
        &[Check, CheckAll, Grade],
        Number("at least 1", |to, it| parse_into(&mut to.jobs, it)),
    ),
    ("json", CHECK_COMMANDS, Path(|to, it| to.json = Some(it))),
    ("keep", CHECK_COMMANDS, Flag(|to| to.runner_options.push("--keep".into()))),
    ("kept", &[ZooCheck], Flag(|to| to.kept = true)),
    ("optimized", CHECK_COMMANDS, Flag(|to| to.optimized = true)),
    ("out", &[Grade], Path(|to, it| to.out = Some(it))),
    ("part", &[Grade], Text(|to, it| to.parts.push(it))),
    ("rules", &[Grade], Path(|to, it| to.rules = Some(it))),
    ("runs", CHECK_COMMANDS, Number("at least 1", |to, it| parse_into(&mut to.runs, it))),
    ("sample", SAMPLING_COMMANDS, Flag(|to| to.sample = true)),
    ("seed", CHECK_COMMANDS, Text(|to, it| to.runner_options.push(format!("--seed={it}")))),
    ("seeds", SEEDED_COMMANDS, Number(SEED_COUNT, |to, it| parse_into(&mut to.seeds, it))),
    ("through", &[Handout, CheckCourse], Text(|to, it| to.through = Some(it))),
    ("today", SAMPLING_COMMANDS, Flag(|to| to.sample = true)),
];

fn parse_into<N: FromStr>(field: &mut Option<N>, value: &str) -> Result<(), N::Err> {
    value.parse().map(|number| *field = Some(number))
}

/// A command with its arguments. Those that it does not have keep their defaults.
#[derive(Debug, Default, PartialEq)]
pub struct Arguments {
    pub command: Command,
    /// The directory for the tree of `handout` or `exercise`, which must be empty or not exist yet.
    /// For `grade`, a folder or an archive for each submission, or a single one that contains them
    /// all.
    pub paths: Vec<PathBuf>,
    /// The patches of the zoo, or the steps of a check, to run. An empty list means all of them.
    pub names: Vec<String>,
    /// The folder with the bugs or the designs to measure instead of those of the zoo.
    pub dir: Option<PathBuf>,
    /// Whether to check all handouts and patches, and to test handouts on real threads as well.
    pub full: bool,
    /// Whether the crates of a handout contain only what the tests call.
    pub bare: bool,
    /// Whether to make the tree a Git repository with one commit.
    pub git: bool,
    /// Whether results from an earlier state of the kit count as well.
    pub kept: bool,
    /// Whether to check only the sample of the gate.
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
    /// The file for the results of those tests.
    pub json: Option<PathBuf>,
    /// The folders with the course's Go kit and with histories, for the benchmarks.
    pub go_kit: Option<PathBuf>,
    pub histories: Option<PathBuf>,
    /// The number of the bug in an exercise.
    pub bug: Option<u32>,
    /// How many submissions are graded at a time. `None` means one.
    pub jobs: Option<NonZeroUsize>,
    pub out: Option<PathBuf>,
    /// The parts or labs to grade by the course's own rules.
    pub parts: Vec<String>,
    pub rules: Option<PathBuf>,
    /// The number of seeds per test. `None` means the default.
    pub seeds: Option<NonZeroU32>,
    /// The last part whose solution is filled in. `check-course` also accepts the kit of an earlier
    /// solution, and checks only this tree.
    pub through: Option<String>,
}

/// Returns the words after `staff`. If the Makefile started this program, returns the words that
/// its target and its settings stand for.
pub fn command_line_words() -> Result<Vec<OsString>, String> {
    let words: Vec<OsString> = std::env::args_os().skip(1).collect();
    let Some(make) = Make::forwarded(&words) else { return Ok(words) };
    course::edition().check_setting(&make)?;
    Ok(make::to_command_line(make))
}

/// Reads a command line. The error says what is wrong with it.
pub fn parse(words: impl IntoIterator<Item = OsString>) -> Result<Arguments, String> {
    parse_arguments(&mut Parser::from_args(words))
        .map_err(|wrong| format!("{wrong}\n`make help-all` lists the commands and their settings"))
}

fn parse_arguments(parser: &mut Parser) -> Result<Arguments, Error> {
    let word = match parser.next()? {
        None => {
            let all = COMMANDS.map(|(name, ..)| name).join(", ");
            return Err(format!("no command given: use one of {all}").into());
        }
        Some(Short('h') | Long("help")) => return Ok(Arguments::default()),
        Some(Value(word)) if word == "help" => return Ok(Arguments::default()),
        Some(Value(word)) => word,
        Some(option) => return Err(option.unexpected()),
    };
    let known = COMMANDS.into_iter().find(|(name, ..)| word == *name);
    let Some((_, command, most_words)) = known else {
        return Err(format!("no such command: {}", word.display()).into());
    };
    let mut given = Arguments { command, ..Arguments::default() };
    let mut words = Vec::new();
    while let Some(argument) = parser.next()? {
        match argument {
            Short('h') | Long("help") => return Ok(Arguments::default()),
            Value(word) if words.len() < most_words => words.push(word),
            other => {
                let fits =
                    |name, commands: &[Command]| other == Long(name) && commands.contains(&command);
                let option = OPTIONS.iter().find(|(name, commands, _)| fits(name, commands));
                let (name, _, setter) = option.ok_or_else(|| other.unexpected())?;
                given.apply(name, setter, parser)?;
            }
        }
    }
    if command == Command::ZooCheck {
        let mut words = words.into_iter();
        given.command = parse_zoo_command(words.next().unwrap_or_default())?;
        given.names = words.map(ValueExt::string).collect::<Result<_, _>>()?;
    } else if STEP_COMMANDS.contains(&command) {
        given.names = words.into_iter().map(ValueExt::string).collect::<Result<_, _>>()?;
    } else {
        given.paths = words.into_iter().map(PathBuf::from).collect();
    }
    given.validate()?;
    Ok(given)
}

impl Arguments {
    pub fn handout_order(&self) -> handout::Order {
        handout::Order {
            directory: self.paths[0].clone(),
            through: self.through.clone(),
            is_bare: self.bare,
            has_git: self.git,
            has_solutions: false,
        }
    }

    /// Applies an option, and reads its value if it has one. An error about a number also names the
    /// variable that sets the option in make.
    fn apply(&mut self, name: &str, setter: &Setter, parser: &mut Parser) -> Result<(), Error> {
        match setter {
            Flag(set) => set(self),
            Path(set) => set(self, parser.value()?.into()),
            Text(set) => set(self, parser.value()?.string()?),
            Time(set) => {
                let variable = name.to_uppercase();
                let value = parser.value()?;
                let invalid = |expected| {
                    format!("{variable} (--{name}) is {value:?}, but must be {expected}")
                };
                set(self, course::parse_duration(&value).map_err(invalid)?);
            }
            Number(expected, set) => {
                let (variable, value) = (name.to_uppercase(), parser.value()?.string()?);
                let invalid =
                    |_| format!("{variable} (--{name}) is {value:?}, but must be {expected}");
                set(self, &value).map_err(invalid)?;
            }
        }
        Ok(())
    }

    /// Refuses arguments if something is missing, or if they do not fit together.
    fn validate(&self) -> Result<(), Error> {
        let has_directory = self.paths.first().is_some_and(|path| !path.as_os_str().is_empty());
        let (has_parts, has_rules) = (!self.parts.is_empty(), self.rules.is_some());
        let problem = match self.command {
            Command::Handout if !has_directory => "no directory given: make handout DIR=../my-raft",
            Command::Exercise if self.bug.is_none() => {
                "no bug given: make exercise BUG=17 DIR=../hunt"
            }
            Command::Exercise if !has_directory => {
                "no directory given: make exercise BUG=17 DIR=../hunt"
            }
            Command::Grade if self.paths.is_empty() => {
                "no submission given: make grade DIRS=\"../alice ../bob\" PARTS=2"
            }
            Command::Grade if !has_parts && !has_rules => {
                "no parts given: set PARTS=\"2A 2B\" or RULES=grade.toml"
            }
            Command::Grade if has_parts && has_rules => {
                "PARTS and RULES are both set: remove PARTS, because the rules name the parts"
            }
            command
                if self.dir.is_some()
                    && ![Command::ZooExplain, Command::ZooSeveral].contains(&command) =>
            {
                "only staff zoo explain and staff zoo several take --dir"
            }
            _ => return Ok(()),
        };
        Err(problem.into())
    }
}

fn parse_zoo_command(word: OsString) -> Result<Command, Error> {
    const USE: &str =
        "use staff zoo check, correct, alarms, bugs, explain, several, hunt, reach or schedules";
    match word.string()?.as_str() {
        "check" => Ok(Command::ZooCheck),
        "correct" => Ok(Command::ZooCorrect),
        "alarms" => Ok(Command::ZooAlarms),
        "bugs" => Ok(Command::ZooBugs),
        "several" => Ok(Command::ZooSeveral),
        "explain" => Ok(Command::ZooExplain),
        "hunt" => Ok(Command::ZooHunt),
        "reach" => Ok(Command::ZooReach),
        "schedules" => Ok(Command::ZooSchedules),
        "" => Err(format!("no action given: {USE}").into()),
        word => Err(format!("there is no action {word:?}: {USE}").into()),
    }
}

#[cfg(test)]
mod tests;
