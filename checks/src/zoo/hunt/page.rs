//! The results of the hunt on the planted bugs: as lines for the terminal, and as a page.

use super::SLOW_BASE;
use crate::zoo::page::heading_of_page;
use crate::zoo::plan::hunt_budget;
use crate::zoo::record::{Failure, Record, Stage, Suite};
use crate::zoo::run::Specimen;
use course::Course;
use staff::zoo::patch::Patch;
use std::collections::BTreeMap;
use std::fmt::Write;

pub struct Row<'r> {
    pub specimen: Specimen<'r>,
    pub record: Record,
}

impl Row<'_> {
    fn cpu_seconds(&self) -> f64 {
        self.record.of(Suite::Hunt).map(cpu_until_failure).sum()
    }

    /// The first failure, if it came within the budget.
    fn failure(&self) -> Option<&Failure> {
        let failures = self.record.of(Suite::Hunt).flat_map(|stage| &stage.failures);
        let is_in_time = self.cpu_seconds() <= hunt_budget(&self.specimen.patch.lab);
        failures.min_by_key(|failure| failure.seed).filter(|_| is_in_time)
    }

    fn is_on_slow_base(&self) -> bool {
        self.specimen.base == Some(SLOW_BASE)
    }

    fn cell(&self) -> String {
        self.failure().map_or_else(|| "missed".to_owned(), |_| format!("{:.1}", self.cpu_seconds()))
    }

    pub fn line(&self) -> String {
        let found = self.failure().map(|it| format!("seed {}: {}", it.seed, it.cause));
        let (specimen, cell) = (self.specimen.to_string(), self.cell());
        format!("{specimen:62} {cell:>6}  {}", found.unwrap_or_default()).trim_end().to_owned()
    }
}

/// A process plays on until the runner notices its failure. Those scenarios do not count.
fn cpu_until_failure(stage: &Stage) -> f64 {
    let Some(first) = stage.failures.iter().map(|failure| failure.seed).min() else {
        return stage.cpu_seconds;
    };
    let needed = first + 1 - u64::from(stage.seeds.start);
    stage.cpu_seconds * (needed as f64 / stage.runs as f64).min(1.0)
}

/// Says how many bugs were found. The hunt does not promise to find any particular one.
pub fn summary(rows: &[Row]) -> String {
    format!("the hunt finds {} bugs that break safety or progress", share(rows.iter()))
}

/// Says how many of these bugs the hunt found: `9 of 10`.
fn share<'r>(rows: impl Iterator<Item = &'r Row<'r>> + Clone) -> String {
    format!("{} of {}", rows.clone().filter_map(Row::failure).count(), rows.count())
}

/// Returns the page. The rows are sorted by lab. `bugs` includes those that were not hunted.
pub fn page<'p>(course: &Course, rows: &[Row], bugs: impl Iterator<Item = &'p Patch>) -> String {
    let mut page = heading_of_page("The hunt", "zoo-hunt", "the-hunts-table");
    page += "\n## In short\n\n";
    page += "The hunt finds this many of the bugs that break safety or progress:\n\n";
    page += "| lab | budget | eager leaders | heartbeats only |\n|---|---:|---:|---:|\n";
    for rows in rows.chunk_by(|one, next| one.specimen.patch.lab == next.specimen.patch.lab) {
        let lab = &rows[0].specimen.patch.lab;
        let [eager, slow] =
            [false, true].map(|slow| share(rows.iter().filter(|it| it.is_on_slow_base() == slow)));
        let _ = writeln!(page, "| {lab} | {} s | {eager} | {slow} |", hunt_budget(lab));
    }
    let mut by_bug: BTreeMap<&str, Vec<&Row>> = BTreeMap::new();
    rows.iter().for_each(|row| by_bug.entry(&row.specimen.patch.name).or_default().push(row));
    page += "\nThese bugs break neither, so they are left to the tests:\n\n";
    for (name, why) in bugs.filter_map(|bug| Some((&bug.name, bug.harmless.as_ref()?))) {
        let _ = writeln!(page, "- `{name}`: {why}.");
    }
    for part in &course.parts {
        let mut bugs =
            by_bug.values().filter(|it| it[0].specimen.patch.part == part.name).peekable();
        if bugs.peek().is_some() {
            let _ = write!(page, "\n## {}: {}\n\n", part.name, part.title);
            page += "| number | bug | what it does | eager | heartbeats only | as |\n";
            page += "|---:|---|---|---:|---:|---|\n";
            bugs.for_each(|rows| add_bug(&mut page, rows));
        }
    }
    page
}

fn add_bug(page: &mut String, rows: &[&Row]) {
    let patch = rows[0].specimen.patch;
    let cell = |row: &&Row| match row.specimen.base.filter(|base| *base != SLOW_BASE) {
        None => row.cell(),
        Some(base) => format!("{base}: {}", row.cell()),
    };
    let [eager, slow] = [false, true].map(|slow| {
        let cells = rows.iter().filter(|row| row.is_on_slow_base() == slow).map(cell);
        cells.collect::<Vec<_>>().join("; ")
    });
    let cause = rows.iter().find_map(|row| row.failure()).map_or("", |failure| &failure.cause);
    let (number, name, what) = (patch.number, &patch.name, patch.what.replace('|', "\\|"));
    let _ = writeln!(page, "| {number} | `{name}` | {what} | {eager} | {slow} | {cause} |");
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zoo::sample::{bug, failure, record, stage};

    #[test]
    fn scenarios_after_the_first_failure_take_no_time() {
        let failures = vec![failure("hunt_2a", 149, "panic"), failure("hunt_2a", 74, "panic")];
        let played = Stage { runs: 100, ..stage(Suite::Hunt, 50..500, failures) };
        assert_eq!(cpu_until_failure(&played), 0.25);
    }

    #[test]
    fn a_bug_is_found_if_it_fails_within_the_budget() {
        let (harmful, harmless) = (bug("a", 1), Some("it is only slow".to_owned()));
        let harmless = Patch { harmless, ..bug("b", 2) };
        // Each stage takes one second.
        let row = |patch, base, seconds, has_failed: bool| {
            let mut stages = vec![stage(Suite::Hunt, 0..9, Vec::new()); seconds];
            stages[seconds - 1].failures.extend(has_failed.then(|| failure("hunt_2a", 7, "panic")));
            Row { specimen: Specimen { patch, base }, record: record(stages) }
        };
        let rows = [
            row(&harmful, None, 2, true),
            row(&harmful, Some("naive"), 31, true),
            row(&harmful, Some(SLOW_BASE), 30, true),
        ];
        let page = page(&Course::load(), &rows, [&harmful, &harmless].into_iter());
        for line in [
            "| 2 | 30 s | 1 of 2 | 1 of 1 |",
            "- `b`: it is only slow.",
            "| 1 | `a` | a does it \\| so | 2.0; naive: missed | 30.0 | panic |",
        ] {
            assert!(page.lines().any(|it| it == line), "{line}\n{page}");
        }
    }
}
