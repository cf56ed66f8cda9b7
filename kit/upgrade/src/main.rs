//! The program behind `make upgrade DIR=...` in a handout.

#![forbid(unsafe_code)]

use course::{Call, Course, Error, MAKE, Result, root, settings};
use std::env;
use std::ffi::OsString;
use std::process::ExitCode;
use upgrade::Handout;

fn main() -> ExitCode {
    course::run_command(run)
}

fn run() -> Result<String> {
    course::restart_if_outdated().map_err(|error| error.to_string())?;
    Course::try_load()?;
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let advice = format!("name your workspace, as in {MAKE} upgrade DIR=../my-raft");
    let usage = || Error::usage(format!("no directory given: {advice}"));
    if words.first().is_none_or(|word| word != "make") {
        return Err(usage());
    }
    let call = Call::read(&words, &|name| env::var_os(name))?;
    let directory = call.get(settings::UPGRADED_DIR).ok_or_else(usage)?;
    upgrade::upgrade(&directory, call.is_on(settings::FORCE), |_| Handout::read(root()))
}
