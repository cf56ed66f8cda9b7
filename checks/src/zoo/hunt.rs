//! `checks zoo hunt`: measures how much CPU time the hunt alone needs to find each planted bug, and
//! writes staff/zoo/results/hunt.md. Each bug is planted on its own bases, whose leaders send at
//! once, and on a leader that sends only with its heartbeat.

mod page;

use super::bugs::TreeUnderTest;
use super::page::{in_results, write_page};
use super::plan::{has_hunt, next_hunt};
use super::record::Record;
use super::run::{Specimen, ZooRunner, kept};
use crate::cli::Arguments;
use course::{Error, Result};
use page::Row;
use staff::zoo::patch::{Kind, Patch};

/// The correct variation whose leader sends only with its heartbeat.
const SLOW_BASE: &str = "heartbeats-only";

const PAGE: &str = "hunt.md";

/// Hunts the selected bugs. If they are all bugs, the page is written.
pub fn hunt(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let mut rows = Vec::new();
    for specimen in specimens(runner, &arguments.names)? {
        rows.push(measure(runner, specimen, arguments.kept)?);
    }
    if arguments.names.is_empty() {
        let bugs = runner.zoo.of(Kind::Bug).filter(|bug| has_hunt(&bug.lab));
        write_page(&in_results(PAGE), &page::page(runner.course, &rows, bugs))?;
    }
    Ok(page::summary(&rows))
}

/// Keeps all that the page needs of a bug on one of its own bases.
pub fn measure_for_page(runner: &ZooRunner, specimen: &Specimen) -> Result<()> {
    for hunted in hunted_with(runner, *specimen) {
        measure(runner, hunted, false)?;
    }
    Ok(())
}

/// Hunts a bug, unless a record of the same tree is kept, and prints the result.
fn measure<'z>(
    runner: &ZooRunner,
    specimen: Specimen<'z>,
    accepts_earlier: bool,
) -> Result<Row<'z>> {
    let file = kept().join("hunt").join(specimen.file_name());
    let next = |record: &Record| next_hunt(record, &specimen.patch.lab);
    let earlier = Record::kept(&file).filter(|it| accepts_earlier && next(it).is_none());
    let play = || TreeUnderTest::bug(runner, &specimen)?.record(Some(&file), next);
    let record = earlier.map_or_else(play, Ok).map_err(|it| it.at(&specimen.to_string()))?;
    let row = Row { specimen, record };
    println!("{}", row.line());
    Ok(row)
}

/// Returns the bugs that break safety or progress, on all bases. Those of one lab and base follow
/// each other, so that Cargo rebuilds as little as possible.
fn specimens<'z>(runner: &ZooRunner<'z>, names: &[String]) -> Result<Vec<Specimen<'z>>> {
    let chosen = runner.chosen(Kind::Bug, names)?;
    if !chosen.iter().any(|specimen| has_hunt(&specimen.patch.lab)) {
        return Err(Error::usage("the lab of these bugs has no hunt: use make zoo"));
    }
    let mut specimens: Vec<_> = chosen.into_iter().flat_map(|it| hunted_with(runner, it)).collect();
    specimens.sort_by_key(|it| (&it.patch.lab, it.base, &it.patch.part));
    Ok(specimens)
}

/// Whether a bug breaks safety or progress, in a lab that has a hunt.
pub fn is_hunted(bug: &Patch) -> bool {
    has_hunt(&bug.lab) && bug.harmless.is_none()
}

/// Returns the bug on this base if the hunt can find it. The first base brings the slow one along.
fn hunted_with<'z>(runner: &ZooRunner, specimen: Specimen<'z>) -> Vec<Specimen<'z>> {
    let patch = specimen.patch;
    if !is_hunted(patch) {
        return Vec::new();
    }
    let mut hunted = vec![specimen];
    // A bug in a variation's own code fits no other base.
    let fits = || runner.planter.sources(&runner.zoo.stack(patch, Some(SLOW_BASE))).is_ok();
    if specimen.is_on_first_base() && fits() {
        hunted.push(Specimen { base: Some(SLOW_BASE), ..specimen });
    }
    hunted
}
