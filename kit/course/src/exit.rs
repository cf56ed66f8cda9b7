//! The exit codes of the kit's programs, for scripts and graders. `lab help` lists them, and a test
//! compares docs/results.md with them. `make` turns every failure into its own exit code 2.

use labos::signal::SIGINT;
use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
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

#[test]
fn each_exit_code_and_each_word_of_a_run_is_documented() {
    let page = std::fs::read_to_string(crate::root().join("docs/results.md")).expect("readable");
    let rows = page.lines().filter(|line| line.starts_with('|')).map(|row| row.trim_matches('|'));
    let rows: Vec<Vec<&str>> = rows.map(|row| row.split('|').map(str::trim).collect()).collect();
    let exits = Exit::ALL.iter().map(|exit| {
        vec![exit.code().to_string(), format!("`{}`", exit.name()), exit.meaning().into()]
    });
    let words = crate::RunVerdict::ALL.iter();
    let words = words.map(|(verdict, word)| vec![format!("`{verdict}`"), format!("`{word}`")]);
    for row in exits.chain(words) {
        let is_there = rows.iter().any(|cells| cells.get(..row.len()).is_some_and(|it| it == row));
        assert!(is_there, "docs/results.md has no row {row:?}");
    }
}
