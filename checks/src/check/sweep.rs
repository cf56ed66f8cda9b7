//! `checks sweep`: works through the steps that `check-all` leaves out, in rounds.
//!
//! A file lists the steps that this round has run, so the next sweep continues with the others. It
//! lists them by name, so it stays valid if the tree gains or loses steps. A step runs again
//! within its round if it has failed, or if the command names it.

use super::schedule::{self, Finished};
use super::steps::Job;
use crate::cli::Arguments;
use checks::tree::{read_text, replace_file};
use course::{Result, about};
use serde::{Deserialize, Serialize};
use staff::work_tree::target_directory;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::path::Path;

const POSITION_FILE: &str = "sweep.json";

#[derive(Default, Serialize, Deserialize)]
struct Round {
    /// The steps that have run, whether they passed or not.
    done: BTreeSet<String>,
    /// The steps whose last run in a sweep has failed.
    failed: BTreeSet<String>,
}

pub(super) fn run(
    jobs: Vec<Job>,
    words: &[OsString],
    arguments: &Arguments,
) -> Result<Vec<Finished>> {
    let file = target_directory().join(POSITION_FILE);
    let mut round = Round::read(&file)?;
    let names: BTreeSet<String> = jobs.iter().map(Job::to_string).collect();
    if names.is_subset(&round.done) {
        println!("The last round is complete, so another one begins.");
        round.done.retain(|name| !names.contains(name));
    }
    let mut open = in_turns(jobs);
    open.retain(|job| {
        let name = job.to_string();
        !round.done.contains(&name)
            || round.failed.contains(&name)
            || arguments.names.contains(&name)
    });
    open.sort_by_key(|job| !round.failed.contains(&job.to_string()));
    let finished = schedule::run(open, words, arguments.budget, |step| {
        round.add(step);
        replace_file(&file, serde_json::to_vec_pretty(&round).map_err(about(&file))?)
    })?;
    let done = names.intersection(&round.done).count();
    println!("\nThis round has run {done} of {} checks.", names.len());
    Ok(finished)
}

impl Round {
    fn read(file: &Path) -> Result<Round> {
        if !file.exists() {
            return Ok(Round::default());
        }
        Ok(serde_json::from_str(&read_text(file)?).map_err(|error| {
            format!("{} is damaged ({error}): delete it to begin a round", file.display())
        })?)
    }

    fn add(&mut self, step: &Finished) {
        let name = step.job.to_string();
        if step.outcome.problem.is_some() {
            self.failed.insert(name.clone());
        } else if !step.outcome.lacks_tool {
            self.failed.remove(&name);
        }
        self.done.insert(name);
    }
}

/// Puts the first case of each step first, then each second one, and so on. A short sweep thus
/// checks something of each kind.
fn in_turns(jobs: Vec<Job>) -> Vec<Job> {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    let mut turns: BTreeMap<usize, Vec<Job>> = BTreeMap::new();
    for job in jobs {
        let turn = counts.entry(job.step.name).or_default();
        turns.entry(*turn).or_default().push(job);
        *turn += 1;
    }
    turns.into_values().flatten().collect()
}
