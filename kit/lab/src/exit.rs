//! The exit codes of `lab`, for scripts and graders. `lab help` lists them from here, and a test
//! compares docs/results.md with them. `make` turns every failure into its own exit code 2.

use labos::signal::SIGINT;
use std::io;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Exit {
    Passed,
    Failed,
    Undecided,
    NotBuilt,
    KitFault,
    Usage,
    Interrupted(i32),
}

impl Exit {
    pub const ALL: [Exit; 7] = [
        Exit::Passed,
        Exit::Failed,
        Exit::Undecided,
        Exit::NotBuilt,
        Exit::KitFault,
        Exit::Usage,
        Exit::Interrupted(SIGINT),
    ];

    /// The exit code, its word in the JSON results, and its explanation in `lab help`.
    fn row(self) -> (u8, &'static str, &'static str) {
        match self {
            Exit::Passed => (0, "passed", "every test passed"),
            Exit::Failed => (1, "failed", "a test failed"),
            Exit::Undecided => (
                2,
                "undecided",
                "none failed, but one has no run or no verdict, as on a very busy machine",
            ),
            Exit::NotBuilt => (3, "not-built", "the code does not compile"),
            Exit::KitFault => {
                (4, "kit-fault", "the kit or the machine is at fault, not the solution")
            }
            Exit::Usage => (64, "usage", "the command line is wrong"),
            // A shell uses the same exit code for a program that a signal ended.
            Exit::Interrupted(signal) => (
                128 + u8::try_from(signal).unwrap_or(SIGINT as u8),
                "interrupted",
                "stopped by Ctrl-C (for any other signal, the code is 128 plus its number)",
            ),
        }
    }

    pub fn code(self) -> u8 {
        self.row().0
    }

    pub fn name(self) -> &'static str {
        self.row().1
    }

    pub fn meaning(self) -> &'static str {
        self.row().2
    }
}

/// The reason why nothing was run, with the exit code for it.
#[derive(Debug)]
pub struct CommandError {
    pub exit: Exit,
    pub message: String,
}

impl CommandError {
    pub fn kit_fault(message: String) -> CommandError {
        CommandError { exit: Exit::KitFault, message }
    }
}

/// A message without an exit code reports a mistake on the command line.
impl From<String> for CommandError {
    fn from(message: String) -> CommandError {
        CommandError { exit: Exit::Usage, message }
    }
}

/// An I/O error is not the solution's fault.
impl From<io::Error> for CommandError {
    fn from(error: io::Error) -> CommandError {
        CommandError { exit: Exit::KitFault, message: error.to_string() }
    }
}

#[test]
fn each_exit_code_and_each_word_of_a_run_is_documented() {
    let page = std::fs::read_to_string(course::root().join("docs/results.md")).expect("readable");
    let rows = page.lines().filter(|line| line.starts_with('|')).map(|row| row.trim_matches('|'));
    let rows: Vec<Vec<&str>> = rows.map(|row| row.split('|').map(str::trim).collect()).collect();
    let exits = Exit::ALL.iter().map(|exit| {
        vec![exit.code().to_string(), format!("`{}`", exit.name()), exit.meaning().into()]
    });
    let words = course::RunVerdict::ALL.iter();
    let words = words.map(|(verdict, word)| vec![format!("`{verdict}`"), format!("`{word}`")]);
    for row in exits.chain(words) {
        let is_there = rows.iter().any(|cells| cells.get(..row.len()).is_some_and(|it| it == row));
        assert!(is_there, "docs/results.md has no row {row:?}");
    }
}
