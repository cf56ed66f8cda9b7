//! Tests the runner as a program: its arguments, its output and its exit code. Scripts in
//! `tests/fake` stand in for Cargo and the test binaries. The course is the real one.

#![forbid(unsafe_code)]

mod bench;
mod builds;
mod cases;
mod documented;
mod editions;
mod finish;
mod makefile;
mod processes;
mod shares;
mod signals;
mod user_files;
#[cfg(target_os = "linux")]
mod watch;
