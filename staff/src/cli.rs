//! Turns a [`Call`] of `staff` into its command.

use crate::grade::appeal;
use crate::grade::limits::LIMIT_VARIABLES;
use crate::isolation::Sandbox;
use crate::{exercise, grade};
use course::commands::{self, Program};
use course::{Call, Environment, Error, Result, settings};
use handout::Order;
use std::ffi::OsString;
use std::path::PathBuf;

/// The text that `make help-all` prints, and how to do without make.
pub const HELP: &str = concat!(
    include_str!("../help.txt"),
    "
Without make, a setting is an option or a word: `make grade DIRS=../class PARTS=2`
is `staff grade --part 2 ../class`. The commands that check the kit itself, such
as `staff zoo`, start the program `checks`; `staff check --help` lists them.

Exit codes:
  0    success
  4    the kit or the machine is at fault
  64   the command line is wrong"
);

#[derive(Debug)]
pub enum Command {
    Help,
    Handout(Order),
    Exercise(exercise::Arguments),
    Grade(grade::Arguments),
    Appeal(appeal::Arguments),
    /// A command of the program `checks`, which reads the words itself.
    OfChecks,
}

/// Reads the words after `staff`. The error says what is wrong with them.
pub fn parse(words: &[OsString], environment: Environment) -> Result<Command> {
    let read = match words {
        [] => Err("no command given: name one, such as grade or handout".into()),
        _ if program_of(words) == Some(Program::Checks) => Ok(Command::OfChecks),
        _ if words.iter().any(|word| word == "-h" || word == "--help") => Ok(Command::Help),
        _ => Call::read(words, environment).and_then(command_of),
    };
    read.map_err(|wrong| {
        Error::usage(wrong).and("\n`make help-all` lists the commands and their settings")
    })
}

fn program_of(words: &[OsString]) -> Option<Program> {
    let name = words.iter().find(|word| *word != "make")?;
    commands::Command::named(name.to_str()?).map(|command| command.program)
}

fn command_of(call: Call) -> Result<Command> {
    match call.command.name {
        "help" => Ok(Command::Help),
        "handout" => handout_order(&call).map(Command::Handout),
        "exercise" => exercise_arguments(&call).map(Command::Exercise),
        "grade" => grade_arguments(&call).map(Command::Grade),
        "appeal" => appeal_arguments(&call).map(Command::Appeal),
        _ => Err(call.unknown()),
    }
}

fn handout_order(call: &Call) -> Result<Order> {
    Ok(Order {
        directory: directory(call)?.ok_or("no directory given: make handout DIR=../my-raft")?,
        through: call.get(settings::THROUGH),
        is_bare: call.is_on(settings::BARE),
        has_git: call.is_on(settings::GIT),
        has_solutions: false,
        is_forced: call.is_on(settings::FORCE),
    })
}

fn exercise_arguments(call: &Call) -> Result<exercise::Arguments> {
    let missing = |what| format!("no {what} given: make exercise BUG=17 DIR=../hunt");
    let directory = directory(call)?;
    Ok(exercise::Arguments {
        bug: call.get(settings::BUG).ok_or_else(|| missing("bug"))?,
        directory: directory.ok_or_else(|| missing("directory"))?,
    })
}

/// Returns the directory for a tree, which is a setting or the only word.
fn directory(call: &Call) -> Result<Option<PathBuf>> {
    call.expect_at_most(1)?;
    let directory = call.get(settings::DIR).or_else(|| call.words.first().map(PathBuf::from));
    Ok(directory.filter(|path| !path.as_os_str().is_empty()))
}

fn grade_arguments(call: &Call) -> Result<grade::Arguments> {
    report_ignored_by_grading(call);
    let arguments = grade::Arguments {
        paths: call.words.iter().map(PathBuf::from).collect(),
        parts: call.all(settings::PARTS).iter().map(|part| part.display().to_string()).collect(),
        rules: call.get(settings::GRADING_RULES),
        out: call.get(settings::OUT),
        jobs: call.get(settings::JOBS).and_then(|jobs| jobs.try_into().ok()),
        roster: call.get(settings::ROSTER),
        column: call.get(settings::COLUMN),
        student: call.get(settings::STUDENT),
        is_forced: call.is_on(settings::REGRADE),
        through: call.get(settings::HANDED_OUT),
        overwrites: call.is_on(settings::OVERWRITE),
        sandbox: sandbox(call)?,
        share: call.get(settings::SHARE_OF_CLASS),
    };
    if arguments.column.is_some() && arguments.roster.is_none() {
        return Err("COLUMN names a column of the roster: set ROSTER too".into());
    }
    if arguments.paths.is_empty() && (arguments.is_forced || arguments.share.is_some()) {
        return Err("no submission given: make grade DIRS=\"../alice ../bob\" PARTS=2".into());
    }
    match (&arguments.parts[..], &arguments.rules) {
        ([], None) => Err("no parts given: set PARTS=\"2A 2B\" or RULES=grade.toml".into()),
        ([_, ..], Some(_)) if arguments.named_policy().is_none() => {
            Err("PARTS and RULES are both set: remove PARTS, because a file of rules names the \
                 parts, or set RULES to recommended or mit"
                .into())
        }
        _ => Ok(arguments),
    }
}

fn appeal_arguments(call: &Call) -> Result<appeal::Arguments> {
    call.expect_at_most(0)?;
    let missing = "no student given: make appeal STUDENT=alice OUT=../grades";
    Ok(appeal::Arguments {
        student: call.get(settings::STUDENT).ok_or(missing)?,
        out: call.get(settings::OUT),
        test: call.get(settings::APPEALED_TEST),
        seed: call.get(settings::APPEALED_SEED),
        sandbox: sandbox(call)?,
    })
}

fn sandbox(call: &Call) -> Result<Sandbox> {
    call.get(settings::SANDBOX).map_or(Ok(Sandbox::Required), |word| word.parse())
}

/// Of the variables for a test's process, grading obeys only its limits.
fn report_ignored_by_grading(call: &Call) {
    for name in call.given.iter().filter(|name| name.starts_with("LAB_")) {
        if !LIMIT_VARIABLES.contains(&name.as_str()) {
            eprintln!("NOTICE: make grade ignores {name}; RULES=grade.toml sets how tests run");
        }
    }
}

#[cfg(test)]
mod tests;
