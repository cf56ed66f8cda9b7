//! Every step test has a hint, and every test that a hint names exists. No text refers to a hint by
//! its number, because readers do not see those numbers.

use checks::tree::{Source, assert_tidy, sources};
use course::{Edition, Hint, root};
use std::path::Path;

#[test]
fn hints_and_tests_fit_together() {
    let sources = sources();
    let mut findings = Vec::new();
    for edition in Edition::all(root()).expect("the tables are valid") {
        for part in edition.course.parts.iter().filter(|part| !part.is_beyond()) {
            let module = format!("part_{}", edition.name_in_files(part).to_lowercase());
            let code = Path::new(part.student_crate()).join("src");
            let files = sources.iter().filter(|source| source.path.starts_with(&code));
            let tests = Vec::from_iter(files.flat_map(|file| step_tests(file, &module)));
            let is_other_name = |name: &str| {
                let is_step = part.steps().iter().any(|it| name == format!("step_{}", it.number));
                is_step || edition.course.test(name).is_some()
            };
            for path in ["docs", "docs/zh"].iter().filter_map(|it| edition.page_of(part, it)) {
                let page = edition.read_page(&path).expect("the page is valid");
                for fault in faults(&page, &tests, is_other_name) {
                    findings.push(format!("{} in {}: {fault}", path.display(), edition.name()));
                }
            }
        }
    }
    assert_tidy(findings);
}

/// Returns the step tests of a module, which is either the file or a block in it.
fn step_tests<'s>(file: &'s Source, module: &str) -> Vec<&'s str> {
    let mut is_inside = file.path.with_extension("").iter().any(|name| name == module);
    let mut tests = Vec::new();
    for line in file.text.lines().map(str::trim) {
        if line.starts_with("mod part_") {
            is_inside = line == format!("mod {module} {{");
        } else if is_inside && line.starts_with("fn step_") {
            tests.extend(line.split([' ', '(']).nth(1));
        }
    }
    tests
}

fn faults(page: &str, step_tests: &[&str], is_other_name: impl Fn(&str) -> bool) -> Vec<String> {
    let hints = Hint::all_on(page);
    let mut faults = Vec::new();
    for test in step_tests {
        if !hints.iter().any(|hint| hint.is_about(test)) {
            faults.push(format!("no hint names {test}: add it to the comment of one"));
        }
    }
    for name in hints.iter().flat_map(|hint| &hint.tests) {
        if !step_tests.contains(&name.as_str()) && !is_other_name(name) {
            faults.push(format!("a hint names {name}, but there is no such test"));
        }
    }
    faults
}

#[test]
fn a_test_without_a_hint_and_an_unknown_name_are_found() {
    let code = "mod part_3a {\n    fn step_1_a() {}\n}\nmod part_3b {\n    fn step_1_b() {}\n}\n";
    let file = Source::new("steps.rs", code);
    let page = "<!-- steps -->\n1. A.\n   - B.\n     <!-- hint: step_1_a basic_3a -->\n";
    let found = |module| faults(page, &step_tests(&file, module), |name| name == "basic_3a");
    assert_tidy(found("part_3a"));
    assert_eq!(found("part_3b").len(), 2);
}

#[test]
fn no_text_cites_a_hint_by_its_number() {
    let folders = ["docs", "editions", "kit/explain", "staff/answers", "staff/zoo", "tests"];
    let mut findings = Vec::new();
    for source in sources() {
        if folders.iter().chain(course::student_crates()).any(|it| source.path.starts_with(it)) {
            for (number, _) in source.lines().filter(|(_, line)| cites_a_number(line)) {
                findings.push(source.finding(number, "state the rule instead of a hint's number"));
            }
        }
    }
    assert_tidy(findings);
}

fn cites_a_number(line: &str) -> bool {
    let line = line.to_lowercase().replace("<!-- hint", "");
    let mut rests = ["hint ", "hints ", "提示 "].iter().flat_map(|word| line.split(word).skip(1));
    rests.any(|rest| rest.starts_with(|next: char| next.is_ascii_digit()))
}

#[test]
fn only_a_visible_number_is_found() {
    assert!(["Hints 3 and 6.", "(hint 2)", "见提示 7"].into_iter().all(cites_a_number));
    assert!(
        !["<!-- hint 3 -->", "make hint STEP=3", "hints = [1]"].into_iter().any(cites_a_number)
    );
}
