//! The tables of kit/README.md have one row for each package.

use crate::workspace::{Packages, packages, sample};
use checks::tree::{Source, assert_tidy, sources};
use std::collections::BTreeSet;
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
    let mut expected: BTreeSet<&str> = packages.keys().map(|package| row_of(package)).collect();
    let mut findings = Vec::new();
    for (line, row) in page.lines().filter(|(_, line)| line.starts_with(ROW)) {
        let name = row.split('`').nth(1).unwrap_or_default();
        if !expected.remove(name) {
            let what = format!("remove this row: `{name}` is unknown or listed twice");
            findings.push(page.finding(line, what));
        }
    }
    findings.extend(expected.iter().map(|name| page.finding(1, format!("add a row for `{name}`"))));
    findings
}

/// Returns the name that a package has in the table. `plain-std` and similar packages share a row.
fn row_of(package: &str) -> &str {
    if package.starts_with("plain-") { "plain" } else { package }
}

#[test]
fn a_wrong_row_is_found_and_a_missing_one() {
    let workspace = sample(&[("labrt", &[]), ("raft", &["labrt"])]);
    let found = |rows: &str| {
        let text = format!("# Crates\n\n| crate | what |\n|---|---|\n{rows}\nEnd\n");
        wrong_rows(&Source::new(PAGE, &text), &workspace)
    };
    let labrt = "| [`labrt`](a) | `x` |\n";
    let raft = "| [`raft`](a) | |\n";
    assert_tidy(found(&format!("{labrt}{raft}")));
    assert_eq!(found(raft), ["kit/README.md:1: add a row for `labrt`"]);
    let unknown = "kit/README.md:7: remove this row: `sim` is unknown or listed twice";
    assert_eq!(found(&format!("{labrt}{raft}| [`sim`](a) | |\n")), [unknown]);
}
