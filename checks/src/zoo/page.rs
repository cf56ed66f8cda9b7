//! Writes the page of each lab in staff/zoo/results, and checks that the tests found the bugs that
//! they should find. The same records always give the same page.

mod summary;

use super::record::{Detections, Record, Suite, write_atomically};
use super::run::Specimen;
use course::{Course, Error, RELEASE, Result, about, root};
use staff::zoo::patch::Patch;
use std::fmt::Write;
use std::path::{Path, PathBuf};

/// The folder of the generated pages. Each edition has its own.
const RESULTS_FOLDER: &str = "staff/zoo/results";

/// The page that explains the columns, for all editions.
const LEGEND: &str = "staff/zoo/README.md";

/// The page lists this many of the bugs that were hardest to find.
const HARDEST_LISTED: usize = 5;

const SIMULATED: [Suite; 3] = [Suite::Graded, Suite::Beyond, Suite::Hunt];

/// A bug on a base, with the results of the tests.
pub struct Row<'r> {
    pub specimen: Specimen<'r>,
    pub record: Record,
    /// Whether the results are from an earlier state of the kit.
    pub is_earlier: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Outcome {
    Named,
    /// A test failed, but no failure names the bug correctly.
    Misnamed,
    /// No test failed, although the bug took effect.
    Survived,
    NeverFired,
}

impl Row<'_> {
    fn patch(&self) -> &Patch {
        self.specimen.patch
    }

    fn detections(&self, suite: Suite) -> Detections {
        Detections::of(&self.record, suite, &self.patch().rules)
    }

    fn suites(&self) -> [Detections; 3] {
        let beyond = self.has_run_beyond().then(|| self.detections(Suite::Beyond));
        [
            self.detections(Suite::Graded),
            beyond.unwrap_or_default(),
            self.detections(Suite::RealThreads),
        ]
    }

    /// Real threads do not count, because the outcome would then depend on luck.
    fn outcome(&self) -> Outcome {
        let simulated = SIMULATED.map(|suite| self.detections(suite));
        let is_named = simulated.iter().any(|kills| !kills.named.is_empty());
        let is_found = simulated.iter().any(|kills| !kills.any.is_empty());
        let has_fired = SIMULATED.iter().flat_map(|it| self.record.of(*it)).any(|it| it.fired > 0);
        match (has_fired, is_named, is_found) {
            (false, ..) => Outcome::NeverFired,
            (_, true, _) => Outcome::Named,
            (_, false, true) => Outcome::Misnamed,
            (_, false, false) => Outcome::Survived,
        }
    }

    /// Whether the lab has tests beyond the course.
    fn has_run_beyond(&self) -> bool {
        self.record.of(Suite::Beyond).any(|stage| stage.runs > 0)
    }

    fn cpu_seconds(&self) -> f64 {
        self.record.stages.iter().map(|stage| stage.cpu_seconds).sum()
    }

    /// Returns the share of simulated runs that name the bug, for the better of the two simulated
    /// suites.
    fn rate(&self) -> f64 {
        self.detections(Suite::Graded).rate().max(self.detections(Suite::Beyond).rate())
    }

    /// Formats the row for a terminal.
    pub fn line(&self) -> String {
        let [graded, beyond, real] = self.suites();
        let first = graded.first.as_ref().or(beyond.first.as_ref());
        let (seed, test) = first
            .map_or_else(Default::default, |first| (first.seed.to_string(), first.test.as_str()));
        let told = if graded.causes.is_empty() { &beyond } else { &graded };
        columns([
            &self.patch().name,
            self.specimen.base_name(),
            &of(&graded),
            &seed,
            test,
            &of(&beyond),
            &real_threads_cell(&real, &self.record),
            &fired(&self.record),
            &format!("{:.0} s", self.cpu_seconds()),
            &told.causes(),
        ])
    }
}

/// Returns the names of the columns of [`Row::line`].
pub fn heading() -> String {
    columns(["bug", "base", "graded", "first", "by", "beyond", "real", "fired", "CPU", "as"])
}

fn columns(cells: [&str; 10]) -> String {
    let [bug, base, graded, first, by, beyond, real, fired, cpu, causes] = cells;
    let row = format!(
        "{bug:32} {base:10} {graded:>10} {first:>5} {by:37} {beyond:>10} {real:>6} {fired:>6} \
         {cpu:>6}  {causes}"
    );
    row.trim_end().to_owned()
}

/// Says on how many seeds the bug was named: `9 of 10`.
fn of(kills: &Detections) -> String {
    if kills.of == 0 { String::new() } else { format!("{} of {}", kills.named.len(), kills.of) }
}

fn fired(record: &Record) -> String {
    match record.fired() {
        0 => "never".to_owned(),
        times => times.to_string(),
    }
}

/// Says how many tests failed on real threads, if a failure names the bug.
fn real_threads_cell(real: &Detections, record: &Record) -> String {
    let runs: usize = record.of(Suite::RealThreads).map(|stage| stage.runs).sum();
    let failed: usize = if real.named.is_empty() { 0 } else { real.seeds_per_test.values().sum() };
    if runs == 0 { String::new() } else { format!("{failed} of {runs}") }
}

/// Checks the results of all bugs. Every bug must fire, and a failure must name it, unless its
/// header says why it survives.
pub fn verdict(rows: &[Row]) -> Result<String> {
    let says_why = |row: &Row| row.patch().survives.is_some();
    // The second field lists the headers for which a result is wrong: `true` stands for headers
    // that say why the bug survives, `false` for all others.
    let wrong = [
        (
            Outcome::NeverFired,
            &[true, false][..],
            "never fired: no run reached the bug; move its call to `fired`, or change the bug",
        ),
        (
            Outcome::Survived,
            &[false],
            "survived: no test fails; add a scenario, or say why in the header's `Survives` field",
        ),
        (Outcome::Misnamed, &[false], "found, but no failure has a cause in its Rule"),
        (
            Outcome::Named,
            &[true],
            "found, although the header says that the bug survives (delete its `Survives` field)",
        ),
    ];
    let wrong = wrong.into_iter().filter_map(|(standing, headers, what)| {
        let is_wrong = |row: &&Row| row.outcome() == standing && headers.contains(&says_why(row));
        let names: Vec<String> =
            rows.iter().filter(is_wrong).map(|row| row.specimen.to_string()).collect();
        (!names.is_empty()).then(|| format!("{what}: {}", names.join(", ")))
    });
    let wrong: Vec<String> = wrong.collect();
    if !wrong.is_empty() {
        return Err(Error::found(wrong.join("\n      ")));
    }
    let survivors = rows.iter().filter(|row| says_why(row)).count();
    let all = rows.len();
    Ok(format!("planted trees: {all}, named: {}, surviving: {survivors}", all - survivors))
}

/// Returns the page of a lab. All rows must belong to that lab.
pub fn page(course: &Course, lab: &str, rows: &[Row]) -> String {
    let mut page = heading_of_page(&format!("Lab {lab}"), "zoo", "a-labs-tables");
    summary::add(&mut page, lab, rows);
    add_survivors(&mut page, rows);
    add_only_hunted(&mut page, rows);
    add_hardest(&mut page, rows);
    for part in &course.parts {
        let mut of_part: Vec<&Row> =
            rows.iter().filter(|row| row.patch().part == part.name).collect();
        if of_part.is_empty() {
            continue;
        }
        of_part.sort_by_key(|row| (&row.patch().name, row.specimen.base));
        let _ = write!(page, "\n## {}: {}\n\n", part.name, part.title);
        add_bugs(&mut page, &of_part);
        add_detections(&mut page, &of_part);
    }
    page
}

/// Returns the first lines of a page that a target of make writes. `section` is the place in
/// [`LEGEND`] that explains the page.
pub fn heading_of_page(title: &str, target: &str, section: &str) -> String {
    let legend = link_to_legend(&course::edition().own(RESULTS_FOLDER));
    format!(
        "# {title}\n\nThis page describes version {RELEASE} of the kit, and is not handed out. \
         `make {target}` writes it;\n[The zoo's README]({legend}#{section}) says how to read it.\n"
    )
}

/// Returns the path of [`LEGEND`], as seen from a folder of the tree.
fn link_to_legend(folder: &Path) -> String {
    "../".repeat(folder.components().count()) + LEGEND
}

fn add_survivors(page: &mut String, rows: &[Row]) {
    page.push_str("\n## What survives\n\n");
    let survivors: Vec<&Row> = rows.iter().filter(|row| row.outcome() != Outcome::Named).collect();
    if survivors.is_empty() {
        page.push_str("A test or the hunt names each bug here. Other bugs may survive.\n");
    }
    for row in survivors {
        let why = match (row.outcome(), &row.patch().survives) {
            (Outcome::NeverFired, _) => "it never fired",
            (_, Some(why)) => why.trim_end_matches('.'),
            (Outcome::Misnamed, None) => "tests catch it, but no failure names it correctly",
            (_, None) => "nothing finds it, and its header does not say why",
        };
        let _ = writeln!(page, "- `{}` on {}: {why}.", row.patch().name, row.specimen.base_name());
    }
}

fn add_only_hunted(page: &mut String, rows: &[Row]) {
    let is_only_hunted = |row: &&Row| row.outcome() == Outcome::Named && row.rate() == 0.0;
    let hunted: Vec<&Row> = rows.iter().filter(is_only_hunted).collect();
    if !hunted.is_empty() {
        page.push_str("\n## What only the hunt names\n\n");
    }
    for row in hunted {
        let _ = writeln!(page, "- `{}` on {}", row.patch().name, row.specimen.base_name());
    }
}

fn add_hardest(page: &mut String, rows: &[Row]) {
    page.push_str("\n## The hardest to find\n\n");
    let mut named: Vec<&Row> = rows.iter().filter(|row| row.rate() > 0.0).collect();
    named.sort_by(|left, right| {
        let [one, other] = [left, right].map(|row| (&row.patch().name, row.specimen.base_name()));
        left.rate().total_cmp(&right.rate()).then(one.cmp(&other))
    });
    page.push_str("| bug | on | graded | beyond |\n|---|---|---:|---:|\n");
    for row in named.iter().take(HARDEST_LISTED) {
        let [graded, beyond, _] = row.suites();
        let (name, base) = (&row.patch().name, row.specimen.base_name());
        let _ = writeln!(page, "| `{name}` | {base} | {} | {} |", of(&graded), of(&beyond));
    }
}

/// Adds a table of a part's bugs, with their numbers as exercises.
fn add_bugs(page: &mut String, rows: &[&Row]) {
    page.push_str("| number | level | bug | what it does |\n|---:|---:|---|---|\n");
    let mut last = "";
    for row in rows {
        let Patch { name, number, level, what, .. } = row.patch();
        if name != last {
            let what = what.replace('|', "\\|");
            let _ = writeln!(page, "| {number} | {level} | `{name}` | {what} |");
        }
        last = name;
    }
}

fn add_detections(page: &mut String, rows: &[&Row]) {
    page.push_str(
        "\n| bug | on | graded | first | by | as | otherwise | real | beyond | fired | CPU |\n\
         |---|---|---:|---:|---|---|---:|---:|---:|---:|---:|\n",
    );
    for row in rows {
        let [graded, beyond, real] = row.suites();
        let otherwise = graded.any.difference(&graded.named).count();
        let first = if graded.first.is_some() { &graded } else { &beyond };
        let is_named = !first.named.is_empty();
        let [seed, test, cause] = first.first.as_ref().map_or_else(Default::default, |first| {
            let cause = first.cause.replace('|', "\\|");
            let cause = if is_named { cause } else { format!("*{cause}*") };
            [first.seed.to_string(), format!("`{}`", first.test), cause]
        });
        let _ = writeln!(
            page,
            "| `{}` | {}{} | {} | {seed} | {test} | {cause} | {} | {} | {} | {} | {:.0} |",
            row.patch().name,
            row.specimen.base_name(),
            if row.is_earlier { ", earlier" } else { "" },
            of(&graded),
            if otherwise == 0 { String::new() } else { otherwise.to_string() },
            real_threads_cell(&real, &row.record),
            of(&beyond),
            fired(&row.record),
            row.cpu_seconds(),
        );
    }
}

/// Returns the path of a lab's page.
pub fn path(lab: &str) -> PathBuf {
    in_results(&format!("lab-{lab}.md"))
}

/// Returns the path of a file among this edition's generated pages.
pub fn in_results(name: &str) -> PathBuf {
    course::edition().own(RESULTS_FOLDER).join(name)
}

/// Writes a page to its path in this tree, and says so.
pub fn write_page(path: &Path, text: &str) -> Result<()> {
    write_atomically(&root().join(path), text.as_bytes()).map_err(about(path))?;
    println!("wrote {}", path.display());
    Ok(())
}

/// Reads the columns *by* and *first* of a bug from a page: a test that fails, and its seed.
pub fn first_failure(page: &str, bug: &str, base: &str) -> Option<(String, u32)> {
    page.lines().find_map(|line| {
        let cells: Vec<&str> =
            line.split('|').map(|cell| cell.trim_matches([' ', '`', '*', '_'])).collect();
        let [_, name, on, _, seed, test, ..] = cells[..] else { return None };
        let is_meant = name == bug && on.split(',').next() == Some(base);
        Some((test.to_owned(), seed.parse().ok()?)).filter(|_| is_meant)
    })
}

#[cfg(test)]
mod tests;
