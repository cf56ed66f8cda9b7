//! Starts the process of a test, waits for its end and collects its output. Also provides the
//! command line that starts the same process under a debugger.

use crate::run::cargo::Executable;
use crate::run::process_group::{Ended, ProcessGroups};
use crate::run::verdict::Limits;
use course::{Collector, TestRequest};
use std::env;
use std::fmt::Write;
use std::io;
use std::process::{Command, Stdio};
use std::time::Duration;

const BACKTRACE: &str = "RUST_BACKTRACE";

/// How long a test's output may stay open after the test has ended.
const OUTPUT_PATIENCE: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub struct TestProcess<'p> {
    pub executable: &'p Executable,
    pub test: &'p str,
    pub request: TestRequest,
}

impl TestProcess<'_> {
    /// Runs the process to its end. Returns how it ended and its output, or `None` if all runs were
    /// stopped before it began.
    pub fn run(
        &self,
        process_groups: &ProcessGroups,
        limits: Limits,
    ) -> io::Result<Option<(Ended, String)>> {
        let (reader, writer) = io::pipe()?;
        let mut command = self.command();
        command.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer);
        let limit = Some(limits.time + limits.grace);
        let Some(child) = process_groups.start(&mut command, limit)? else { return Ok(None) };
        // The command holds the runner's copy of the writing end of the pipe. The reader would
        // never reach the end of the output if the command were not dropped.
        drop(command);
        let collector = Collector::start(reader);
        let ended = process_groups.wait(child)?;
        Ok(Some((ended, collector.finish(OUTPUT_PATIENCE))))
    }

    fn arguments(&self) -> [&str; 4] {
        ["--exact", self.test, "--nocapture", "--test-threads=1"]
    }

    fn command(&self) -> Command {
        let mut command = Command::new(&self.executable.file);
        command.args(self.arguments()).current_dir(&self.executable.directory);
        self.request.apply_to(&mut command);
        // With a backtrace, the report of a panic can name the student's line above a line of the
        // kit or of std.
        if env::var_os(BACKTRACE).is_none() {
            command.env(BACKTRACE, "1");
        }
        command
    }

    /// Returns the command line that runs the process under a debugger, for a shell.
    pub fn under_debugger(&self, debugger: &str) -> String {
        let mut line = String::from("env");
        for (name, value) in self.request.variables() {
            let _ = write!(line, " {name}={}", quoted(&value.to_string_lossy()));
        }
        let file = self.executable.file.to_string_lossy();
        let _ = write!(line, " {debugger} {} {}", quoted(&file), self.arguments().join(" "));
        line
    }
}

/// Quotes a word for a shell.
fn quoted(word: &str) -> String {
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
        assert_eq!(quoted(word), for_shell);
    }
}

#[test]
fn a_process_that_neither_ends_nor_reports_is_killed() {
    use std::time::Instant;
    // This fake waits for the end of its input, but its input stays open.
    let directory = course::root().join("kit/lab/tests/fake");
    let tree = crate::sample::Directory::new("hanging");
    let executable =
        Executable { file: directory.join("hanging-binary"), directory: tree.join("") };
    let request = TestRequest::default();
    let process = TestProcess { executable: &executable, test: "none", request };
    let [time, grace] = [100, 200].map(Duration::from_millis);
    let limits = Limits { time, grace, memory_mib: 64 };
    let process_groups = ProcessGroups::default();
    let (ended, output) = std::thread::scope(|scope| {
        let running = scope.spawn(|| process.run(&process_groups, limits));
        while !running.is_finished() {
            if tree.join("has-printed").exists() {
                process_groups.kill_overdue(Instant::now());
            }
            std::thread::sleep(Duration::from_millis(10));
        }
        running.join().expect("no panic").expect("the fake starts").expect("nothing was stopped")
    });
    assert_eq!(ended.killed, Some(crate::run::process_group::Killed::Overdue));
    assert_eq!(output, "about to hang\n");
    assert!(ended.wall < Duration::from_secs(30));
}
