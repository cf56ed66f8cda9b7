//! The tables of kit/README.md have one row for each package, with what it depends on.

use crate::workspace::{Packages, packages, sample};
use checks::tree::{Source, assert_tidy, sources};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

const PAGE: &str = "kit/README.md";

/// The beginning of a row.
const ROW: &str = "| [`";

#[test]
fn the_table_is_what_cargo_says() {
    let sources = sources();
    let page = sources.iter().find(|source| source.path == Path::new(PAGE));
    assert_tidy(wrong_rows(page.expect("the page is readable"), &packages()));
}

fn wrong_rows(page: &Source, packages: &Packages) -> Vec<String> {
    let mut expected: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for (package, dependencies) in packages {
        let dependencies = dependencies.iter().filter(|(_, is_for_tests)| !is_for_tests);
        let dependencies = dependencies.map(|(name, _)| row_of(name));
        expected.entry(row_of(package)).or_default().extend(dependencies);
    }
    let mut findings = Vec::new();
    for (line, row) in page.lines().filter(|(_, line)| line.starts_with(ROW)) {
        let cells: Vec<&str> = row.trim_matches('|').split('|').collect();
        let name = quoted(cells[0]).next().unwrap_or_default();
        let what = match expected.remove(name) {
            None => format!("there is no package `{name}`, or it has a row already"),
            Some(on) if !quoted(cells[cells.len() - 1]).eq(on.iter().copied()) => {
                format!("cargo says that `{name}` depends on {on:?}, in this order")
            }
            Some(_) => continue,
        };
        findings.push(page.finding(line, what));
    }
    let missing =
        expected.iter().map(|(name, on)| format!("no row for `{name}`, which depends on {on:?}"));
    findings.extend(missing.map(|what| page.finding(1, what)));
    findings
}

/// Returns the name that a package has in the table. `plain-std` and similar packages share a row.
fn row_of(package: &str) -> &str {
    if package.starts_with("plain-") { "plain" } else { package }
}

fn quoted(cell: &str) -> impl Iterator<Item = &str> {
    cell.split('`').skip(1).step_by(2)
}

#[test]
fn a_wrong_row_is_found_and_a_missing_one() {
    let workspace = sample(&[("labrt", &[]), ("raft", &["labgob", "labrt", "course*"])]);
    let found = |rows: &str| {
        let text = format!("# Crates\n\n| crate | what | on |\n|---|---|---|\n{rows}\nEnd\n");
        wrong_rows(&Source::new(PAGE, &text), &workspace)
    };
    let labrt = "| [`labrt`](a) | `x` | |\n";
    let raft = "| [`raft`](a) | | `labgob`, `labrt` |\n";
    assert_tidy(found(&format!("{labrt}{raft}")));
    let wrong = "kit/README.md:6: cargo says that `raft` depends on {\"labgob\", \
                 \"labrt\"}, in this order";
    assert_eq!(found(&format!("{labrt}| [`raft`](a) | | `labrt` |\n")), [wrong]);
    assert_eq!(found(raft), ["kit/README.md:1: no row for `labrt`, which depends on {}"]);
    assert_eq!(found(&format!("{labrt}{raft}| [`sim`](a) | | |\n")).len(), 1);
}
