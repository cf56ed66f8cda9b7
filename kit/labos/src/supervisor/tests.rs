//! Checks that children end when they are overdue, stopped or killed. `interrupted.txt` in
//! kit/lab/tests/command_line/cases stops them through the runner.

use super::*;
use std::os::unix::process::ExitStatusExt;

const AN_HOUR: Duration = Duration::from_secs(3600);

/// Starts a program that starts another, as Cargo starts the compiler.
const NESTED: &str = "(echo; sleep 600 && echo survived) & wait";

fn shell(script: &str) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", script]).stdin(Stdio::piped()).stdout(Stdio::piped());
    command
}

fn run(command: Command, limit: Duration) -> (ProcessExit, String) {
    Supervisor::default().run(command, limit).expect("sh starts").expect("nothing was stopped")
}

/// Starts a script, waits for its first byte, and calls `end`. Returns how the script ended, and
/// the rest of its output.
fn ended_by(
    supervisor: &Supervisor,
    script: &str,
    limit: Duration,
    end: impl FnOnce(&mut RunningChild),
) -> (ProcessExit, String) {
    let started = supervisor.start(&mut shell(script)).expect("sh starts");
    let mut running = started.expect("nothing was stopped");
    let mut output = running.child.stdout.take().expect("the output is a pipe");
    output.read_exact(&mut [0]).expect("the script prints");
    end(&mut running);
    let exit = supervisor.wait(running, Some(limit)).expect("sh ends");
    (exit, io::read_to_string(output).expect("the output is text"))
}

#[test]
fn an_overdue_child_is_killed_with_all_that_it_started() {
    for supervisor in [Supervisor::default(), Supervisor::with_watchdog()] {
        let (exit, rest) = ended_by(&supervisor, NESTED, Duration::from_millis(1), |_| {});
        assert_eq!((exit.status.signal(), exit.killed), (Some(9), Some(KillReason::Overdue)));
        assert_eq!(rest, "");
    }
}

#[test]
fn the_input_stays_open_until_the_time_is_up() {
    let (exit, _) = run(shell("exec cat"), Duration::from_millis(100));
    assert_eq!(exit.killed, Some(KillReason::Overdue));
}

#[test]
fn the_output_of_a_killed_child_is_kept() {
    let (exit, output) = run(shell("echo about to die; kill -s KILL $$"), AN_HOUR);
    assert_eq!((exit.status.signal(), output.as_str()), (Some(9), "about to die\n"));
}

#[test]
fn a_child_that_ends_in_time_is_not_killed() {
    let (exit, output) = run(shell("echo out; echo error >&2; exit 3"), AN_HOUR);
    assert_eq!((exit.status.code(), exit.killed, output.as_str()), (Some(3), None, "out\nerror\n"));
    let output = Supervisor::with_watchdog().output(&mut shell("echo out")).expect("sh starts");
    assert_eq!(output.expect("nothing was stopped").stdout, b"out\n");
}

#[test]
fn nothing_starts_after_a_stop_or_a_kill() {
    for end in [Supervisor::stop, Supervisor::kill] {
        let supervisor = Supervisor::default();
        let (exit, rest) = ended_by(&supervisor, NESTED, AN_HOUR, |_| end(&supervisor));
        assert_eq!((exit.killed, rest.as_str()), (Some(KillReason::Stopped), ""));
        assert!(supervisor.run(shell("exit 0"), AN_HOUR).expect("no error").is_none());
    }
}

#[test]
fn no_compiler_outlives_this_program() {
    // If this program is killed, the system closes the pipe.
    let close_pipe = |running: &mut RunningChild| {
        running.group.watchdog.as_mut().expect("a watchdog was asked for").stdin = None;
    };
    let (exit, rest) = ended_by(&Supervisor::with_watchdog(), NESTED, AN_HOUR, close_pipe);
    assert_eq!((exit.killed, rest.as_str()), (None, ""));
}

#[test]
fn a_child_gets_its_limits() {
    let mut command = shell("ulimit -t");
    crate::process::limit_resources(&mut command, Duration::from_secs(7), 4096, 1);
    assert_eq!(run(command, AN_HOUR).1, "7\n");
}
