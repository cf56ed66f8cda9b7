//! `checks zoo rates`: counts the hunt's failures per CPU minute, in this tree and in an earlier
//! release. Both get the same solution with the same bug, so only the kit differs.
//!
//! The time to the first failure depends on one lucky seed, so the command counts all failures.
//! Each hunt begins at seed 0, and ends with the batch of seeds that reaches [`ENOUGH_FAILURES`] or
//! [`MAX_CPU_SECONDS`]. Without `NAMES=`, the command measures the bugs in [`RAREST`], in about an
//! hour of CPU time. It keeps its results.
//!
//! For each bug, it prints both rates, the numbers of failures behind them, and their ratio. A rate
//! from ten failures has an error of about a third, so a single ratio near 1 means little. The
//! hunt's generator is tuned on most of these bugs, so other bugs may gain less.

use super::bugs::fingerprint;
use super::hunt::is_hunted;
use super::record::{Record, Stage, Suite};
use super::run::{Specimen, ZooRunner, kept, run};
use crate::archives::files_of_archive;
use crate::cli::Arguments;
use crate::problem::Problem;
use course::root;
use handout::build;
use handout::tree::Tree;
use staff::work_tree::target_directory;
use staff::zoo::patch::Kind;
use staff::zoo::plant::Planter;
use std::ops::Range;
use std::process::Command;

/// The commit of the earlier release, 2026.6.
const RELEASE: &str = "e1ff83c";

/// The bugs that this release finds least often, without those that it never finds.
const RAREST: [&str; 20] = [
    "arrival-denied-in-later-configuration",
    "clerks-share-names",
    "commits-by-a-request-before-the-snapshot",
    "deleted-after-it-came-back",
    "each-transfer-begun-once",
    "earlier-configuration-taken-again",
    "idle-change-not-remembered",
    "leader-heard-for-ever",
    "new-number-for-the-next-group",
    "nothing-of-its-own-term",
    "older-snapshot-taken",
    "ownerless-shard-starts-empty",
    "quiet-clerks-left-out-of-snapshot",
    "reads-of-what-was-given-up",
    "request-in-snapshot-only-acknowledged",
    "restore-keeps-older-request-numbers",
    "retry-carries-present-commit-index",
    "sends-nothing-while-it-waits",
    "shards-of-an-earlier-move-taken",
    "snapshot-stores-uncommitted-members",
];

/// A measurement ends at one of these limits. With this many failures, its error is about 16 %.
const ENOUGH_FAILURES: usize = 40;
const MAX_CPU_SECONDS: f64 = 60.0;

const SMALLEST_BATCH: u32 = 200;

pub fn rates(runner: &ZooRunner, arguments: &Arguments) -> Result<String, Problem> {
    let rarest = RAREST.map(String::from);
    let names = if arguments.names.is_empty() { &rarest } else { &arguments.names[..] };
    let mut specimens = runner.chosen(Kind::Bug, names)?;
    specimens.retain(|specimen| specimen.is_on_first_base() && is_hunted(specimen.patch));
    if specimens.is_empty() {
        return Err(Problem::Usage("no hunt looks for these bugs: use make zoo".into()));
    }
    let folder = target_directory().join("course").join(RELEASE);
    let planter = runner.planter.with_kit(files_of_commit(RELEASE)?, &folder)?;
    println!("{:44} {RELEASE:>20} {:>20} {:>6}", "failures per CPU minute", "this tree", "ratio");
    let mut ratios = Vec::new();
    for specimen in &specimens {
        let name = &specimen.patch.name;
        let before = measure(runner, &planter, specimen, RELEASE).map_err(|it| it.at(name))?;
        let now = measure(runner, runner.planter, specimen, "now").map_err(|it| it.at(name))?;
        let ratio = now.per_minute() / before.per_minute();
        println!("{name:44} {:>20} {:>20} {ratio:>6.2}", before.cell(), now.cell());
        ratios.push(ratio);
    }
    let lowest = ratios.iter().copied().fold(f64::INFINITY, f64::min);
    let mean = geometric_mean(&ratios);
    Ok(format!("the ratios have a geometric mean of {mean:.2}, and the lowest is {lowest:.2}"))
}

/// Reads the files of a commit from Git's history.
fn files_of_commit(commit: &str) -> Result<Tree, String> {
    let mut git = Command::new("git");
    let output = build::output(git.args(["archive", commit]).current_dir(root()))?;
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(format!("Git cannot read the commit {commit}: {}", said.trim_end()));
    }
    files_of_archive(&output.stdout[..]).map_err(|error| error.to_string())
}

/// Hunts one bug with the planter's kit. A kept record of the same tree is not measured again.
fn measure(
    runner: &ZooRunner,
    planter: &Planter,
    specimen: &Specimen,
    kit: &str,
) -> Result<Rate, Problem> {
    let tree = planter.tree(&runner.zoo.stack(specimen.patch, specimen.base))?;
    let file = kept().join("rates").join(kit).join(specimen.file_name());
    let mut record = Record::read(&file, &fingerprint(&tree));
    let work_tree = planter.make_unformatted(&tree)?;
    let part = runner.course.parts_named(&specimen.patch.part)[0];
    let hunt = [format!("hunt-{}", part.in_course())];
    let variables = [("LAB_EVERY_SEED", "1".into())];
    while let Some(seeds) = Rate::of(&record).next_seeds() {
        let range = format!("SEEDS={}..{}", seeds.start, seeds.end);
        let arguments = ["sim", &range, "REPORTS=0", "OPTIMIZED=1"];
        let results = run(&work_tree, &arguments, &hunt, &variables)?;
        record.stages.push(Stage::of(Suite::Hunt, seeds, &results, 0));
        record.write(&file)?;
    }
    Ok(Rate::of(&record))
}

struct Rate {
    failures: usize,
    scenarios: u32,
    cpu_seconds: f64,
}

impl Rate {
    fn of(record: &Record) -> Rate {
        let stages = &record.stages;
        Rate {
            failures: stages.iter().map(|stage| stage.failures.len()).sum(),
            scenarios: stages.last().map_or(0, |stage| stage.seeds.end),
            cpu_seconds: stages.iter().map(|stage| stage.cpu_seconds).sum(),
        }
    }

    /// Returns as many seeds as will probably reach the nearer limit.
    fn next_seeds(&self) -> Option<Range<u32>> {
        let share_of_failures = self.failures as f64 / ENOUGH_FAILURES as f64;
        let share_done = share_of_failures.max(self.cpu_seconds / MAX_CPU_SECONDS);
        let expected_end = (f64::from(self.scenarios) / share_done) as u32;
        let end = expected_end.min(self.scenarios * 4).max(self.scenarios + SMALLEST_BATCH);
        (share_done < 1.0).then_some(self.scenarios..end)
    }

    /// Without a failure, half a failure counts, so that each ratio is a number.
    fn per_minute(&self) -> f64 {
        (self.failures as f64).max(0.5) * 60.0 / self.cpu_seconds
    }

    fn cell(&self) -> String {
        format!("{:.1} ({} in {:.0} s)", self.per_minute(), self.failures, self.cpu_seconds)
    }
}

fn geometric_mean(values: &[f64]) -> f64 {
    let sum_of_logarithms: f64 = values.iter().map(|value| value.ln()).sum();
    (sum_of_logarithms / values.len() as f64).exp()
}

#[cfg(test)]
mod tests {
    use super::*;
    use staff::zoo::patch::Zoo;

    fn rate(failures: usize, scenarios: u32, cpu_seconds: f64) -> Rate {
        Rate { failures, scenarios, cpu_seconds }
    }

    #[test]
    fn a_measurement_goes_on_until_the_nearer_limit() {
        assert_eq!(rate(0, 0, 0.0).next_seeds(), Some(0..200));
        assert_eq!(rate(1, 200, 1.0).next_seeds(), Some(200..800));
        assert_eq!(rate(20, 1000, 5.0).next_seeds(), Some(1000..2000));
        assert_eq!(rate(1, 1000, 30.0).next_seeds(), Some(1000..2000));
        assert_eq!(rate(40, 1000, 5.0).next_seeds(), None);
        assert_eq!(rate(0, 1000, 60.0).next_seeds(), None);
    }

    #[test]
    fn a_gain_and_an_equal_loss_cancel_out() {
        assert_eq!(rate(3, 1000, 30.0).per_minute(), 6.0);
        assert_eq!(rate(0, 1000, 60.0).per_minute(), 0.5);
        assert!((geometric_mean(&[4.0, 0.25]) - 1.0).abs() < 1e-9);
    }

    #[test]
    fn each_of_the_rarest_bugs_exists() {
        let zoo = Zoo::read(&course::Course::load()).expect("valid headers");
        assert!(RAREST.iter().all(|name| zoo.find(Kind::Bug, name).is_some()));
    }
}
