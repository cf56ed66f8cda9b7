//! The steps for handouts and for the zoo. In `make check-all`, each checks [its
//! sample](crate::gate_sample). In the sweep, each tree or patch is a case, and is checked fully.

use super::CheckRun;
use crate::check_course::check_course;
use crate::cli::{Arguments, Command};
use crate::zoo::{selftest, zoo};
use course::{Course, Result};
use staff::zoo::patch::{Kind, Patch, Zoo};
use std::num::NonZeroU32;

/// The number of seeds for a variation in the sweep.
const VARIATION_SEEDS: Option<NonZeroU32> = NonZeroU32::new(10);

pub fn check_handouts(check: &CheckRun) -> Result<()> {
    println!("{}", check_course(check.course, &arguments(check, Command::CheckCourse))?);
    Ok(())
}

/// The gate checks only this handout of the sample.
pub fn check_guided_handout(check: &CheckRun) -> Result<()> {
    let names = vec![String::from("guided")];
    let arguments = Arguments { names, ..arguments(check, Command::CheckCourse) };
    println!("{}", check_course(check.course, &arguments)?);
    Ok(())
}

pub fn apply_patches(check: &CheckRun) -> Result<()> {
    run_zoo(check, arguments(check, Command::ZooCheck))
}

pub fn run_selftest(check: &CheckRun) -> Result<()> {
    run_zoo(check, arguments(check, Command::Selftest))
}

pub fn check_variations(check: &CheckRun) -> Result<()> {
    let arguments = arguments(check, Command::ZooCorrect);
    run_zoo(check, Arguments { seeds: VARIATION_SEEDS.filter(|_| arguments.full), ..arguments })
}

pub fn check_bugs(check: &CheckRun) -> Result<()> {
    run_zoo(check, arguments(check, Command::ZooBugs))
}

/// Fails if the report on a sharded bug contradicts the configurations of its run.
pub fn check_reports_on_shards(check: &CheckRun) -> Result<()> {
    let names = vec![String::from("4B")];
    run_zoo(check, Arguments { command: Command::ZooExplain, names, ..Arguments::default() })
}

pub fn check_several(check: &CheckRun) -> Result<()> {
    run_zoo(check, arguments(check, Command::ZooSeveral))
}

pub fn all_selftests(_: &Course) -> Result<Vec<String>> {
    Ok(selftest::patch_names().into_iter().map(String::from).collect())
}

pub fn all_variations(course: &Course) -> Result<Vec<String>> {
    Ok(Zoo::read(course)?.of(Kind::Correct).map(|patch| patch.name.clone()).collect())
}

pub fn all_bugs(course: &Course) -> Result<Vec<String>> {
    let zoo = Zoo::read(course)?;
    let mut bugs: Vec<&Patch> = zoo.of(Kind::Bug).collect();
    // Cargo rebuilds less if the bugs of a lab follow each other.
    bugs.sort_by_key(|bug| (&bug.lab, &bug.crates));
    Ok(bugs.into_iter().map(|bug| bug.name.clone()).collect())
}

fn arguments(check: &CheckRun, command: Command) -> Arguments {
    match check.case {
        "" => Arguments { command, sample: true, ..Arguments::default() },
        case => Arguments { command, full: true, names: vec![case.into()], ..Arguments::default() },
    }
}

fn run_zoo(check: &CheckRun, arguments: Arguments) -> Result<()> {
    println!("{}", zoo(check.course, &arguments)?);
    Ok(())
}
