//! The program behind `make learn`, `make handout` and `make upgrade DIR=...`.

#![forbid(unsafe_code)]

use course::{Call, Course, Error, MAKE, Result};
use handout::{Order, learn, upgrade};
use std::env;
use std::ffi::OsString;
use std::process::ExitCode;

fn main() -> ExitCode {
    course::run_command(run)
}

fn run() -> Result<String> {
    course::restart_if_outdated().map_err(|error| error.to_string())?;
    let course = Course::try_load()?;
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let usage = || Error::usage(format!("use {MAKE} learn, {MAKE} handout or {MAKE} upgrade"));
    if words.first().is_none_or(|word| word != "make") {
        return Err(usage());
    }
    let call = Call::read(&words, &|name| env::var_os(name))?;
    let order = Order::of(&call).map_err(Error::usage)?;
    match call.command.name {
        "handout" => handout::make(&course, &order),
        "learn" => learn::learn(&course, order),
        "upgrade" => upgrade::upgrade(&course, &order.directory, order.is_forced),
        _ => Err(usage()),
    }
}
