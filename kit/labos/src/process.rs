//! This process, and other processes that no [`Supervisor`](crate::Supervisor) runs.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

#[test]
fn a_process_exists_until_it_has_ended() {
    use std::process::{Command, Stdio};
    let mut list = Command::new(std::env::current_exe().expect("a test is a program"));
    let mut child = list.arg("--list").stdout(Stdio::null()).spawn().expect("it has started once");
    child.wait().expect("it is our child");
    assert!(exists(std::process::id()));
    assert!(!exists(child.id()));
}
