//! Step tests compare values with `labrpc::step_test::Case`. A failed `assert_eq!` says neither
//! which value is the learner's, nor why the difference matters.

use checks::tree::{Source, assert_tidy, sources};
use std::path::PathBuf;

const BARE: [&str; 2] = ["assert_eq!", "assert_ne!"];

#[test]
fn step_tests_label_the_values_that_they_compare() {
    assert_tidy(sources().iter().flat_map(bare_comparisons).collect());
}

fn bare_comparisons(source: &Source) -> Vec<String> {
    let in_crate: PathBuf = source.path.with_extension("").iter().skip(1).collect();
    if !source.is("rs") || !in_crate.starts_with("src/steps") {
        return Vec::new();
    }
    let finding = |(number, line): (usize, &str)| {
        let code = line.split("//").next()?;
        let name = BARE.iter().find(|name| code.contains(*name))?;
        let what = format!("`{name}` does not explain a failure: use labrpc::step_test::Case");
        Some(source.finding(number, what))
    };
    source.lines().filter_map(finding).collect()
}

#[test]
fn a_bare_comparison_is_found_only_in_the_code_of_a_step_test() {
    let found = |path, text| bare_comparisons(&Source::new(path, text));
    assert_eq!(found("rsm/src/steps.rs", "assert_eq!(a, b);").len(), 1);
    assert_eq!(found("rsm/src/steps/a.rs", "assert_ne!(a, b, \"why\");").len(), 1);
    assert_tidy(found("rsm/src/steps.rs", "case.expect(\"a\", a, b); // not assert_eq!"));
    assert_tidy(found("rsm/src/lib.rs", "assert_eq!(a, b);"));
    assert_tidy(found("kit/lab/src/learner/steps/tests.rs", "assert_eq!(a, b);"));
}
