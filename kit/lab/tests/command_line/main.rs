//! Tests the runner as a program: its arguments, its output and its exit code. Scripts in
//! `tests/fake` stand in for Cargo and the test binaries. The course is the real one, except
//! for [`fixed_tests`].

#![forbid(unsafe_code)]

mod bench;
mod builds;
mod cases;
mod documented;
mod editions;
mod finish;
mod fixed_tests;
mod makefile;
mod processes;
mod shares;
mod signals;
mod user_files;
#[cfg(target_os = "linux")]
mod watch;
