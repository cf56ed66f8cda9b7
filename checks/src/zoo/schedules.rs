//! `checks zoo schedules`: compares the ways to order threads and messages. It says how many of the
//! planted bugs each way finds, and how soon. This comparison is the basis for how often a
//! simulation's seed chooses each way.
//!
//! With each way, the graded tests of the bug's part run with the same seeds. To make the
//! comparison fair, the results of a way count only up to the CPU time of the cheapest way.

use super::run::{Specimen, ZooRunner, run};
use crate::cli::Arguments;
use crate::problem::Problem;
use staff::zoo::patch::Kind;
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::num::NonZeroU32;

/// The ways to order threads and messages: the name of the column, and the settings. The seed
/// chooses everything else.
const SCHEDULES: [(&str, &[(&str, &str)]); 7] = [
    ("seed's", &[]),
    ("random", &[("PREEMPT", "0.6")]),
    ("PCT", &[("PCT", "3")]),
    ("POS", &[("POS", "1")]),
    ("SURW", &[("SURW", "1")]),
    ("messages", &[("PREEMPT", "0.6"), ("REORDER", "messages")]),
    ("links", &[("PREEMPT", "0.6"), ("REORDER", "links")]),
];

const SEEDS: u32 = 40;

#[derive(Debug, Clone, PartialEq)]
struct SeedTally {
    failed: BTreeSet<u64>,
    /// The number of seeds that were run, starting at seed 0.
    seeds: u32,
    cpu_seconds: f64,
}

impl SeedTally {
    /// Returns the results of the seeds that fit into this much CPU time.
    fn within(&self, cpu_seconds: f64) -> SeedTally {
        let share = (cpu_seconds / self.cpu_seconds.max(f64::MIN_POSITIVE)).min(1.0);
        let seeds = (f64::from(self.seeds) * share).floor() as u32;
        let failed = self.failed.range(..u64::from(seeds)).copied().collect();
        SeedTally { failed, seeds, cpu_seconds: self.cpu_seconds * share }
    }

    /// Returns the median number of seeds until one fails, if seeds keep failing at this rate.
    fn median_seeds(&self) -> Option<f64> {
        let failed = self.failed.len() as f64;
        let passes = 1.0 - failed / f64::from(self.seeds);
        (failed > 0.0).then(|| (0.5f64.ln() / passes.ln()).max(1.0))
    }

    fn cell(&self) -> String {
        match self.median_seeds() {
            Some(median) => format!("{median:.1}"),
            None => format!("> {}", self.seeds),
        }
    }
}

/// Prints a row for each selected bug, and a summary of all.
pub fn schedules(runner: &ZooRunner, arguments: &Arguments) -> Result<String, Problem> {
    let seeds = arguments.seeds.map_or(SEEDS, NonZeroU32::get);
    let specimens = runner.chosen(Kind::Bug, &arguments.names)?;
    let mut all: Vec<Vec<SeedTally>> = Vec::new();
    println!("{}", row("median seeds", SCHEDULES.iter().map(|(name, _)| (*name).to_owned())));
    for specimen in specimens.iter().filter(|specimen| specimen.base.is_none()) {
        let name = &specimen.patch.name;
        let found =
            tally_each_schedule(runner, specimen, seeds).map_err(|problem| problem.at(name))?;
        println!("{}", row(name, found.iter().map(SeedTally::cell)));
        all.push(found);
    }
    let of = |at: usize| all.iter().map(move |found| &found[at]);
    let columns = || 0..SCHEDULES.len();
    let bugs = |at| of(at).filter(|found| !found.failed.is_empty()).count();
    println!("{}", row("bugs found", columns().map(|at| bugs(at).to_string())));
    let median = |at| median(of(at).map(|it| it.median_seeds().unwrap_or(f64::INFINITY)));
    println!("{}", row("median of the medians", columns().map(|at| one_decimal(median(at)))));
    let seeds = columns().map(|at| of(at).map(|found| found.seeds).sum::<u32>().to_string());
    println!("{}", row("seeds in the same CPU time", seeds));
    Ok(format!("{} bugs, {} ways", all.len(), SCHEDULES.len()))
}

/// Returns the results of each way, within the CPU time of the cheapest.
fn tally_each_schedule(
    runner: &ZooRunner,
    specimen: &Specimen,
    seeds: u32,
) -> Result<Vec<SeedTally>, Problem> {
    let work_tree = runner.plant(specimen)?;
    let parts = [specimen.patch.part.clone()];
    let mut found = Vec::new();
    for (_, settings) in SCHEDULES {
        let set = settings.iter().map(|(name, value)| (*name, OsString::from(value)));
        let set: Vec<_> = set.collect();
        let results =
            run(&work_tree, &["sim", "OPTIMIZED=1", &format!("SEEDS={seeds}")], &parts, &set)?;
        let failed = results.all().filter(|(_, run)| run.verdict != "pass");
        let failed = failed.map(|(_, run)| run.seed).collect();
        found.push(SeedTally { failed, seeds, cpu_seconds: results.cpu_seconds });
    }
    let least = found.iter().map(|found| found.cpu_seconds).fold(f64::INFINITY, f64::min);
    Ok(found.iter().map(|found| found.within(least)).collect())
}

fn row(name: &str, cells: impl Iterator<Item = String>) -> String {
    let cells: String = cells.map(|cell| format!("{cell:>10}")).collect();
    format!("{name:32}{cells}")
}

fn one_decimal(number: f64) -> String {
    if number.is_finite() { format!("{number:.1}") } else { "none".to_owned() }
}

/// Returns the median. If there is an even number of values, this is the lower of the two in the
/// middle.
fn median(numbers: impl Iterator<Item = f64>) -> f64 {
    let mut numbers: Vec<f64> = numbers.collect();
    numbers.sort_by(f64::total_cmp);
    numbers.get(numbers.len().saturating_sub(1) / 2).copied().unwrap_or(f64::INFINITY)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(failed: &[u64], seeds: u32, cpu_seconds: f64) -> SeedTally {
        SeedTally { failed: failed.iter().copied().collect(), seeds, cpu_seconds }
    }

    #[test]
    fn only_the_seeds_count_for_which_there_is_time() {
        let costly = found(&[3, 30], 40, 8.0);
        assert_eq!(costly.within(2.0), found(&[3], 10, 2.0));
        assert_eq!(costly.within(9.0), costly);
    }

    #[test]
    fn half_the_tries_have_failed_after_the_median() {
        assert_eq!(found(&[], 40, 1.0).cell(), "> 40");
        // Half of the seeds fail, so the first one fails in half of the tries.
        assert_eq!(found(&[0, 1, 2, 3], 8, 1.0).cell(), "1.0");
        // 0.9 to the power of 6.6 is a half.
        assert_eq!(found(&[7], 10, 1.0).cell(), "6.6");
        assert_eq!(found(&[0, 1], 2, 1.0).cell(), "1.0", "no try takes less than one");
    }

    #[test]
    fn a_bug_that_is_not_found_takes_longer_than_any() {
        assert_eq!(one_decimal(median([2.0, f64::INFINITY, 1.0].into_iter())), "2.0");
        assert_eq!(one_decimal(median([f64::INFINITY, f64::INFINITY, 1.0].into_iter())), "none");
        assert_eq!(one_decimal(median(std::iter::empty())), "none");
    }
}
