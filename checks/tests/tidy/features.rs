//! Each package that make builds by itself gets the same features of its dependencies as the whole
//! workspace with its tests. Otherwise, `cargo test` and `make test-2A` would each compile the kit.

use checks::tree::{assert_tidy, root};
use course::Course;
use std::collections::BTreeSet;

/// Returns the crates that Cargo builds for a selection of packages, each with its features.
fn crates(selection: &[&str]) -> BTreeSet<String> {
    let mut cargo = course::cargo();
    cargo.args(["tree", "--prefix=none", "--format={p} with [{f}]"]).args(selection);
    let output = cargo.current_dir(root()).output().expect("cannot start cargo");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let lines = String::from_utf8_lossy(&output.stdout);
    lines.lines().map(|line| line.trim_end_matches(" (*)").to_owned()).collect()
}

#[test]
fn every_command_builds_with_the_same_features() {
    let of_workspace = crates(&["--workspace"]);
    let of_tests = Course::load().parts.into_iter().map(|part| part.package);
    let packages: BTreeSet<String> =
        of_tests.chain(["checks", "handout", "lab", "staff"].map(String::from)).collect();
    let mut findings = Vec::new();
    for package in packages {
        let alone = crates(&["--edges=no-dev", "--package", &package]);
        findings.extend(alone.difference(&of_workspace).map(|other| {
            format!("{package} builds {other}, but the workspace has more features: ask for them")
        }));
    }
    assert_tidy(findings);
}
