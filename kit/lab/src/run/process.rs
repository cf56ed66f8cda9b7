//! Starts the process of a test, waits for its end and collects its output. Also provides the
//! command line that starts the same process under a debugger.

use crate::run::cargo::Executable;
use course::{ProcessExit, Supervisor, TestRequest};
use std::env;
use std::ffi::OsStr;
use std::io;
use std::iter;
use std::process::Command;
use std::time::Duration;

const BACKTRACE_VARIABLE: &str = "RUST_BACKTRACE";

#[derive(Debug)]
pub struct TestProcess<'p> {
    pub executable: &'p Executable,
    pub test: String,
    pub request: TestRequest,
}

impl TestProcess<'_> {
    /// Runs the process to its end, or kills it after `time`. Returns how it ended and its output,
    /// or `None` if all runs were stopped before it began.
    pub fn run(
        &self,
        supervisor: &Supervisor,
        time: Duration,
    ) -> io::Result<Option<(ProcessExit, String)>> {
        supervisor.run(self.command(), time)
    }

    fn command(&self) -> Command {
        let mut command = self.request.command(&self.executable.file, &self.test);
        command.current_dir(&self.executable.directory);
        // With a backtrace, the report of a panic can name the student's line above a line of the
        // kit or of std.
        if env::var_os(BACKTRACE_VARIABLE).is_none() {
            command.env(BACKTRACE_VARIABLE, "1");
        }
        // Nobody reads the report of a trial for shrinking, and a backtrace takes as long as many
        // runs.
        if self.request.until_failure && self.request.scenario.is_some() {
            command.env(BACKTRACE_VARIABLE, "0");
        }
        command
    }

    /// Returns the command line that runs the process under a debugger, for a shell.
    pub fn debugger_command_line(&self, debugger: &str) -> String {
        let quote = |word: &OsStr| shell_quoted(&word.to_string_lossy());
        let variables = self.request.variables();
        let variables: String =
            variables.map(|(name, value)| format!(" {name}={}", quote(&value))).collect();
        let command = self.command();
        let words = iter::once(self.executable.original.as_os_str()).chain(command.get_args());
        let edition = course::edition().setting();
        format!(
            "env{edition}{variables} {debugger} {}",
            words.map(quote).collect::<Vec<_>>().join(" ")
        )
    }
}

/// Quotes a word for a shell.
fn shell_quoted(word: &str) -> String {
    let plain =
        |character: char| character.is_ascii_alphanumeric() || "/._-+,:=".contains(character);
    match !word.is_empty() && word.chars().all(plain) {
        true => word.to_owned(),
        false => format!("'{}'", word.replace('\'', r"'\''")),
    }
}

#[test]
fn words_are_quoted_for_a_shell_where_need_be() {
    for (word, for_shell) in [
        ("a-b/c.d=1", "a-b/c.d=1"),
        ("", "''"),
        ("two words", "'two words'"),
        ("it's", r"'it'\''s'"),
    ] {
        assert_eq!(shell_quoted(word), for_shell);
    }
}
