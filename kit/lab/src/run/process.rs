//! Starts the process of a test, waits for its end and collects its output. Also provides the
//! command line that starts the same process under a debugger.

use crate::run::executables::Executable;
use course::{ProcessExit, Supervisor, TestRequest};
use labos::shell;
use std::env;
use std::io;
use std::iter;
use std::process::Command;
use std::time::Duration;

const BACKTRACE_VARIABLE: &str = "RUST_BACKTRACE";

#[derive(Debug)]
pub(crate) struct TestProcess<'p> {
    pub executable: &'p Executable,
    pub test: String,
    pub request: TestRequest,
}

impl TestProcess<'_> {
    /// Runs the process to its end, or kills it after `time`. Returns how it ended and its output,
    /// or `None` if all runs were stopped before it began.
    pub(crate) fn run(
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
    pub(crate) fn debugger_command_line(&self, debugger: &str) -> String {
        let command = self.command();
        let mut line = debugger.to_owned();
        for word in iter::once(self.executable.original.as_os_str()).chain(command.get_args()) {
            line += &format!(" {}", shell::quoted(&word.to_string_lossy()));
        }
        let mut variables = Vec::from_iter(course::edition().variable());
        for (name, value) in self.request.variables() {
            variables.push((name, value.to_string_lossy().into_owned()));
        }
        shell::with_variables(&variables, &line)
    }
}
