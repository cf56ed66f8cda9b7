//! The table of all commands. Tests compare the makefiles and the help with it.
//!
//! [Settings](crate::settings) name the commands that take them, or these groups:
//!
//! | group | its commands |
//! |---|---|
//! | `all` | every command |
//! | `runs` | may start a graded test, with the user's settings for it |
//! | `tests` | run the tests that the user selects |
//! | `replays` | repeat one run |
//! | `checks` | run steps of the kit's own checks |
//! | `seeded` | take a number of seeds for the kit's own checks |
//! | `patches` | take the names of patches of the zoo |

use Program::{Checks, Handout, Lab, Script, Staff};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Program {
    Lab,
    Handout,
    Staff,
    Checks,
    /// A script of the shell, because the command must work without a build.
    Script,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Command {
    pub name: &'static str,
    pub program: Program,
    groups: &'static str,
    /// Whether it is a target of make, as in `make test SEED=3`.
    pub is_target: bool,
    /// Whether it may be written with flags, as in `lab test --seed 3`.
    pub has_flags: bool,
    /// Whether a part may follow the target, as in `make test-2A`.
    pub takes_part: bool,
    /// The settings of these commands or groups are an error on its command line, unless it takes
    /// them too. Any other setting only gets a notice.
    pub(crate) refuses: &'static str,
    /// Whether another program reads the words after it.
    pub(crate) passes_words_on: bool,
    /// Whether it stops at an invalid value of its own settings in the environment.
    pub(crate) is_strict: bool,
}

pub const COMMANDS: &[Command] = &[
    command("test", Lab, "runs tests").with_part().refusing("replays"),
    target("sim", Lab, "runs tests").with_part().refusing("replays"),
    target("beyond", Lab, "runs tests").with_part().refusing("replays"),
    command("replay", Lab, "runs replays").refusing("tests"),
    command("shrink", Lab, "runs replays").refusing("tests"),
    command("stress", Lab, "runs").with_part().refusing("tests replays"),
    command("hunt", Lab, "runs").with_part().refusing("tests replays stress"),
    command("finish", Lab, "runs").with_part(),
    command("watch", Lab, "runs").with_part(),
    command("next", Lab, ""),
    command("hint", Lab, ""),
    command("solution", Lab, "").with_part(),
    command("tasks", Lab, "").with_part(),
    command("list", Lab, ""),
    command("keep", Lab, ""),
    command("merge", Lab, ""),
    command("log", Lab, "runs"),
    command("picture", Lab, "runs"),
    command("events", Lab, ""),
    Command { is_target: false, ..command("explain", Lab, "") },
    Command { passes_words_on: true, ..command("linear", Lab, "") },
    Command { passes_words_on: true, ..command("cluster", Lab, "") },
    target("chaos", Lab, ""),
    target("mapreduce", Lab, ""),
    command("book", Lab, ""),
    // With DIR, a clone gives this one to `handout`, and a handout to the program `upgrade`.
    command("upgrade", Lab, ""),
    command("help", Lab, ""),
    target("help-all", Lab, ""),
    target("clean", Script, ""),
    target("learn", Handout, ""),
    // With flags, this one belongs to `staff`.
    command("handout", Handout, ""),
    command("exercise", Staff, ""),
    Command { is_strict: true, ..command("grade", Staff, "") },
    command("appeal", Staff, ""),
    command("check", Checks, "runs checks"),
    command("check-all", Checks, "runs checks"),
    command("sweep", Checks, "runs"),
    target("quick", Checks, "runs checks"),
    target("unit-tests", Checks, "runs checks"),
    target("packages", Checks, "runs checks"),
    target("rewrite", Checks, "runs checks"),
    target("reports", Checks, "runs checks"),
    command("list-checks", Checks, ""),
    command("bench", Checks, ""),
    command("check-course", Checks, "seeded"),
    command("selftest", Checks, "seeded"),
    command("reached", Checks, "seeded"),
    command("zoo", Checks, "seeded patches"),
    target("zoo-check", Checks, ""),
    target("zoo-correct", Checks, "seeded patches"),
    target("zoo-alarms", Checks, "seeded patches"),
    target("zoo-hunt", Checks, "patches"),
    target("zoo-verdicts", Checks, "patches"),
    target("zoo-grades", Checks, "seeded patches"),
    target("zoo-explain", Checks, "patches"),
    target("zoo-several", Checks, "seeded"),
];

/// Stands for each of MIT's own targets that the edition has, such as `raft1`.
pub(crate) const MITS_TARGET: Command = target("mit", Lab, "runs").refusing("replays");

const fn command(name: &'static str, program: Program, groups: &'static str) -> Command {
    Command {
        name,
        program,
        groups,
        is_target: true,
        has_flags: true,
        takes_part: false,
        refuses: "",
        passes_words_on: false,
        is_strict: false,
    }
}

/// A command that is written only in make's words.
const fn target(name: &'static str, program: Program, groups: &'static str) -> Command {
    Command { has_flags: false, ..command(name, program, groups) }
}

impl Command {
    const fn with_part(self) -> Command {
        Command { takes_part: true, ..self }
    }

    const fn refusing(self, refuses: &'static str) -> Command {
        Command { refuses, ..self }
    }

    pub fn named(name: &str) -> Option<&'static Command> {
        COMMANDS.iter().find(|command| command.name == name)
    }

    /// Returns the command of a target of make, and the part after it, which may be empty.
    pub fn of_target(target: &str) -> Option<(&'static Command, &str)> {
        if crate::edition().outline.targets.contains_key(target) {
            return Some((&MITS_TARGET, ""));
        }
        if let Some(command) = Command::named(target) {
            return command.is_target.then_some((command, ""));
        }
        let (name, part) = target.split_once('-')?;
        Some((Command::named(name).filter(|command| command.takes_part)?, part))
    }

    /// Whether a list of commands and groups includes this command.
    pub(crate) fn is_among(&self, list: &str) -> bool {
        list == "all" || overlap(list, self.name) || overlap(list, self.groups)
    }
}

/// Whether two lists have a word in common.
pub(crate) fn overlap(one: &str, other: &str) -> bool {
    one.split_whitespace().any(|word| other.split(' ').any(|theirs| theirs == word))
}
