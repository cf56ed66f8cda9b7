//! `checks zoo several`: measures the wrong step on Rafts that are unlike the reference, and have
//! harmless habits and several bugs at once. docs/measurements.md has the results.
//!
//! To score a report, the command must know which of the bugs caused the failure:
//!
//! 1. A bug is the cause if it has fired, and if the same test fails in the same way with only this
//!    bug on.
//! 2. If no bug fails the test alone, several act together. The command then turns them off one at
//!    a time. The cause is the first bug without which this failure disappears.
//!
//! The transition in the report is right if that bug fired during it. It is also right if that bug
//! was the last switch to fire on the same server before it.

mod student;

use super::explain::right_step::{self, NamedStep};
use super::explain::{RUN_FOLDER, SOURCES_FOLDER, explanation_of};
use super::run::{ZooRunner, kept};
use crate::cli::Arguments;
use checks::tree::{files_below, root};
use course::{Error, Result, about};
use handout::build;
use handout::tree;
use serde::{Deserialize, Serialize};
use staff::work_tree::remove;
use staff::zoo::firing::Firing;
use staff::zoo::plant::shorten_builds;
use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use student::{Failure, Student};

const FOLDER: &str = "checks/zoo/several";
const DESIGN_FILE: &str = "design.toml";

/// A Raft whose habits and bugs are behind switches.
#[derive(Debug, Deserialize)]
struct Design {
    /// The parts that it solves.
    tests: Vec<String>,
    /// The bugs that are on together.
    sets: Vec<Vec<String>>,
    habits: BTreeMap<String, String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct Record {
    failures: Vec<Failure>,
    scenarios: u32,
    /// The scenarios in which the design without bugs has failed, or has departed from a rule.
    alarms: BTreeMap<String, usize>,
}

pub fn several(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let designs = arguments.dir.clone().unwrap_or_else(|| root().join(FOLDER));
    let mut files = files_below(&designs, Path::is_dir, |_| false)?;
    files.retain(|file| file.ends_with(DESIGN_FILE));
    files.sort();
    if files.is_empty() {
        return Err(Error::usage(format!("{} contains no {DESIGN_FILE}", designs.display())));
    }
    let scenarios = arguments.seeds.map_or(1000, u32::from);
    let mut scores = Vec::new();
    let mut has_alarms = false;
    for name in files.iter().filter_map(|file| file.parent()) {
        let folder = kept().join("several").join(name);
        let file = folder.join("record.json");
        let earlier = fs::read(&file).ok().filter(|_| arguments.kept);
        let record = match earlier.and_then(|json| serde_json::from_slice(&json).ok()) {
            Some(record) => record,
            None => play(runner, &designs.join(name), &folder, scenarios)?,
        };
        let json = serde_json::to_vec_pretty(&record).expect("a record is plain data");
        fs::write(&file, json).map_err(about(&file))?;
        let Record { failures, scenarios, alarms } = record;
        println!("{}: alarms in {scenarios} scenarios without bugs: {alarms:?}", name.display());
        has_alarms |= !alarms.is_empty();
        for failure in &failures {
            let folder = folder.join(&failure.name);
            let step = explanation_of(&folder, &failure.test)?.step();
            let score = step.map(|step| is_cause(step, failure, &folder.join(RUN_FOLDER)));
            let word = score.map_or("none", |is_cause| if is_cause { "cause" } else { "other" });
            let Failure { name, test, id, causes, .. } = failure;
            println!("  {name}  {word:5}  {test}: {id}, by {}", causes.join(" or "));
            scores.push(score);
        }
    }
    let shown = scores.iter().flatten().count();
    let right = scores.iter().filter(|score| **score == Some(true)).count();
    let text =
        format!("{} failures, {shown} transitions shown, {right} of them the cause", scores.len());
    if has_alarms {
        Err(Error::found(format!("{text}; a correct design has alarms")))
    } else {
        Ok(text)
    }
}

/// Finds the failures of a design, and keeps each in a folder below `folder`.
fn play(runner: &ZooRunner, from: &Path, folder: &Path, scenarios: u32) -> Result<Record> {
    let file = from.join(DESIGN_FILE);
    let text = fs::read_to_string(&file).map_err(about(&file))?;
    let design: Design = toml::from_str(&text).map_err(about(&file))?;
    let mut sources = tree::read_crates(from)?;
    let switch = include_str!("../../zoo/several/switch.rs");
    sources.insert("raft/src/switch.rs".into(), switch.into());
    let mut tree = runner.planter.tree(&[])?;
    tree.retain(|path, _| !path.starts_with("raft/src"));
    tree.extend(sources.clone());
    shorten_builds(&mut tree);
    let work_tree = runner.planter.make_unformatted(&tree)?;
    remove(folder)?;
    fs::create_dir_all(folder).map_err(about(folder))?;
    let student = Student { work_tree: &work_tree, design: &design, folder };
    let mut failures = Vec::new();
    for (number, bugs) in (1..).zip(&design.sets) {
        failures.extend(student.fix_one_by_one(number, bugs.clone())?);
    }
    for failure in &failures {
        build::write(&folder.join(&failure.name).join(SOURCES_FOLDER), &sources)?;
    }
    Ok(Record { failures, scenarios, alarms: student.alarms(scenarios)? })
}

/// Whether a cause of the failure has fired in the step, or is the last switch that has fired on
/// that server before it.
fn is_cause(step: NamedStep, failure: &Failure, run: &Path) -> bool {
    let states = run.join(trace::states::file::NAME);
    let records = trace::states::file::read(&states).unwrap_or_default();
    let is_in_step =
        |bug: &String| right_step::is_right(step, &records, &Firing::of_switch(run, bug));
    let last_firing = |switch| Some((step.last_before(&Firing::of_switch(run, switch))?, switch));
    let firings = failure.switches.iter().map(String::as_str).filter_map(last_firing);
    let last = firings.max_by(|one, other| one.0.total_cmp(&other.0)).map(|(_, switch)| switch);
    failure.causes.iter().any(|bug| is_in_step(bug) || Some(bug.as_str()) == last)
}
