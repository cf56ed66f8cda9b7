//! No test program can hold up its step. Scripts stand in for the programs.

use super::*;
use course::{Error, Result};

fn run_script(script: &str, limit: Duration) -> Result<usize> {
    let mut shell = Command::new("sh");
    shell.args(["-c", script]);
    run_test_program("a script", shell, limit)
}

fn found(what: &str) -> Result<usize> {
    Err(Error::found(format!("the tests of a script {what} (see above)")))
}

#[test]
fn a_program_that_hangs_fails_at_its_time_limit() {
    assert_eq!(run_script("sleep 3600", Duration::from_secs(1)), found("did not end within 1 s"));
}

#[test]
fn a_program_that_fails_is_not_said_to_hang() {
    assert_eq!(run_script("exit 101", TIME_LIMIT), found("failed"));
}

#[test]
fn a_process_that_keeps_the_output_open_is_not_waited_for() {
    let script = "sleep 3600 & echo 'test result: ok. 3 passed; 0 failed'";
    assert_eq!(run_script(script, TIME_LIMIT), Ok(3));
}
