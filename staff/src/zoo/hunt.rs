//! `staff zoo hunt`: measures how much CPU time the hunt alone needs to find each planted bug, and
//! writes docs/zoo/hunt.md. Each bug is planted on its own bases, whose leaders send at once, and
//! on a leader that sends only with its heartbeat.

mod page;

use super::bugs::TreeUnderTest;
use super::patch::Kind;
use super::plan::{has_hunt, next_hunt};
use super::record::{Record, write_atomically};
use super::run::{Specimen, ZooRunner, kept};
use crate::cli::Arguments;
use crate::problem::Problem;
use page::Row;
use staff::tree::{about, root};
use std::fs;

/// The correct variation whose leader sends only with its heartbeat.
const SLOW_BASE: &str = "heartbeats-only";

const PAGE: &str = "docs/zoo/hunt.md";

/// Hunts the selected bugs. If they are all bugs, the page is written.
pub fn hunt(runner: &ZooRunner, arguments: &Arguments) -> Result<String, Problem> {
    let folder = kept().join("hunt");
    fs::create_dir_all(&folder).map_err(about(&folder))?;
    let mut rows = Vec::new();
    for specimen in specimens(runner, &arguments.names)? {
        let file = folder.join(specimen.file_name());
        let next = |record: &Record| next_hunt(record, &specimen.patch.lab);
        let earlier = Record::kept(&file).filter(|it| arguments.kept && next(it).is_none());
        let measure = || TreeUnderTest::bug(runner, &specimen)?.record(Some(&file), next);
        let record = earlier.map_or_else(measure, Ok);
        let row = Row { specimen, record: record.map_err(|it| it.at(&specimen.to_string()))? };
        println!("{}", row.line());
        rows.push(row);
    }
    if arguments.names.is_empty() {
        let bugs = runner.zoo.of(Kind::Bug).filter(|bug| has_hunt(&bug.lab));
        let text = page::page(runner.course, &rows, bugs);
        let path = course::edition().own(PAGE);
        write_atomically(&root().join(&path), text.as_bytes()).map_err(about(&path))?;
        println!("wrote {}", path.display());
    }
    Ok(page::summary(&rows))
}

/// Returns the bugs that break safety or progress, on all bases. Those of one lab and base follow
/// each other, so that Cargo rebuilds as little as possible.
fn specimens<'z>(runner: &ZooRunner<'z>, names: &[String]) -> Result<Vec<Specimen<'z>>, Problem> {
    let mut specimens = runner.chosen(Kind::Bug, names)?;
    specimens.retain(|specimen| has_hunt(&specimen.patch.lab));
    if specimens.is_empty() {
        return Err(Problem::Usage("the lab of these bugs has no hunt: use make zoo".into()));
    }
    specimens.retain(|it| it.patch.harmless.is_none());
    // A bug in a variation's own code fits no other base.
    let fits = |it: &&Specimen| {
        runner.planter.sources(&runner.zoo.stack(it.patch, Some(SLOW_BASE))).is_ok()
    };
    let on_slow_base = specimens.iter().filter(|it| it.is_on_first_base()).filter(fits);
    let on_slow_base: Vec<_> =
        on_slow_base.map(|it| Specimen { base: Some(SLOW_BASE), ..*it }).collect();
    specimens.extend(on_slow_base);
    specimens.sort_by_key(|it| (&it.patch.lab, it.base, &it.patch.part));
    Ok(specimens)
}
