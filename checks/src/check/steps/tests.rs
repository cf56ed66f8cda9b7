//! Which jobs a command runs.

use super::*;
use crate::cli::parse;
use course::{Error, Exit, Result};
use std::collections::BTreeSet;

fn selected(line: &str) -> Result<Vec<String>> {
    let words: Vec<_> = line.split(' ').map(Into::into).collect();
    let arguments = parse(&words, &|_| None).expect("a valid command line");
    Ok(select(&Course::load(), &arguments)?.iter().map(Job::to_string).collect())
}

fn names(line: &str) -> Vec<String> {
    selected(line).expect("the steps exist")
}

#[test]
fn the_list_describes_each_step_once() {
    let list = list();
    let rows = list.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    let mut listed: Vec<&str> = rows.filter(|name| !name.is_empty()).collect();
    let mut all: Vec<&str> = STEPS.iter().map(|step| step.name).collect();
    listed.sort();
    all.sort();
    assert_eq!(listed, all);
}

#[test]
fn a_full_check_is_check_all_and_the_sweep_and_no_job_is_in_both() {
    let full = names("check-all --full");
    assert_eq!(full, [names("check-all"), names("sweep")].concat());
    assert_eq!(BTreeSet::from_iter(&full).len(), full.len());
    assert!(full.iter().any(|name| name == "bugs:refused-request-sent-again"));
}

#[test]
fn a_name_means_the_row_without_cases_or_the_cases_of_the_sweep() {
    let cases = ["records:5", "records:2", "records:3", "records:4", "records:1"];
    assert_eq!(names("check records valgrind records:3"), ["records", "valgrind", "records:3"]);
    assert_eq!(names("sweep records"), cases);
    assert_eq!(names("check --full records"), [&["records"][..], &cases].concat());
    assert_eq!(names("check --full valgrind format"), ["valgrind", "format"]);
    assert!(names("sweep upgrade").contains(&"upgrade:eb60174-2026".to_string()));
    assert_eq!(names("check upgrade"), names("sweep upgrade"));
    assert_eq!(names("check --full upgrade"), names("sweep upgrade"));
    for wrong in ["check record", "sweep record", "check records:9", "check format:a"] {
        assert!(matches!(selected(wrong), Err(Error { exit: Exit::Usage, .. })), "{wrong}");
    }
}

#[test]
fn the_gate_has_the_linters_and_all_unit_tests_and_both_tiers_are_check_all() {
    let gate = [names("check"), names("check-all gate")].concat();
    for name in [names("make quick"), names("make unit-tests")].concat() {
        assert!(gate.contains(&name) || name == "quick-tests", "{name}");
    }
    let mut tiers = names("check-all gate nightly");
    // These are parts of `handouts`, `seeds` and `hunts`.
    tiers.retain(|name| name != "guided-handout" && name != "few-seeds");
    let mut all = names("check-all");
    tiers.sort();
    all.sort();
    assert_eq!(tiers, all);
}
