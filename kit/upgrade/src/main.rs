//! The program behind `make upgrade DIR=...` in a handout.

#![forbid(unsafe_code)]

use course::{Call, Course, MAKE, root, settings};
use std::env;
use std::ffi::OsString;
use std::panic::catch_unwind;
use std::process::ExitCode;
use upgrade::{Error, Handout};

// The runner's exit codes.
const KIT_FAULT: u8 = 4;
const USAGE: u8 = 64;

fn main() -> ExitCode {
    let (why, code) = match catch_unwind(run) {
        Ok(Ok(report)) => {
            println!("{report}");
            return ExitCode::SUCCESS;
        }
        Ok(Err(Error::Refused(why))) => (why, USAGE),
        Ok(Err(Error::Failed(why))) => (why, KIT_FAULT),
        Err(_) => return ExitCode::from(KIT_FAULT),
    };
    eprintln!("error: {why}");
    ExitCode::from(code)
}

fn run() -> Result<String, Error> {
    course::restart_if_outdated().map_err(|error| error.to_string())?;
    Course::try_load()?;
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let advice = format!("name your workspace, as in {MAKE} upgrade DIR=../my-raft");
    let usage = || Error::Refused(format!("no directory given: {advice}"));
    if words.first().is_none_or(|word| word != "make") {
        return Err(usage());
    }
    let call = Call::read(&words, &|name| env::var_os(name)).map_err(Error::Refused)?;
    let directory = call.get(settings::UPGRADED_DIR).ok_or_else(usage)?;
    upgrade::upgrade(&directory, call.is_on(settings::FORCE), |_| Handout::read(root()))
}
