//! The program behind `make learn`, `make handout` and `make upgrade DIR=...`.

#![forbid(unsafe_code)]

use course::{Course, MAKE, Make};
use handout::problem::{KIT_FAULT, Problem, print_outcome};
use handout::{Order, learn, upgrade};
use std::env;
use std::ffi::OsString;
use std::panic::catch_unwind;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

fn main() -> ExitCode {
    ExitCode::from(catch_unwind(|| print_outcome(run())).unwrap_or(KIT_FAULT))
}

fn run() -> Result<String, Problem> {
    course::restart_if_outdated().map_err(|error| error.to_string())?;
    let course = Course::try_load()?;
    let words: Vec<OsString> = env::args_os().skip(1).collect();
    let usage = || Problem::Usage(format!("use {MAKE} learn, {MAKE} handout or {MAKE} upgrade"));
    let make = Make::forwarded(&words).ok_or_else(usage)?;
    course::edition().check_setting(&make).map_err(Problem::Usage)?;
    let order = Order {
        directory: directory(&make)?,
        through: make.value("THROUGH").map(|part| part.to_string_lossy().into_owned()),
        is_bare: make.is_on("BARE"),
        has_git: make.is_on("GIT"),
        has_solutions: false,
    };
    match make.target.as_str() {
        "handout" => handout::make(&course, &order),
        "learn" => {
            let has_git = order.has_git || make.value("GIT").is_none();
            learn::learn(&course, Order { has_git, has_solutions: true, ..order })
        }
        "upgrade" => upgrade::upgrade(&course, &order.directory),
        _ => Err(usage()),
    }
}

fn directory(make: &Make) -> Result<PathBuf, Problem> {
    let missing = format!("no directory given: {MAKE} {} DIR=../my-raft", make.target);
    let given = Path::new(make.value("DIR").ok_or(Problem::Usage(missing))?);
    // Some shells do not expand the tilde in `DIR=~/my-raft`.
    Ok(match (given.strip_prefix("~"), env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => given.to_owned(),
    })
}
