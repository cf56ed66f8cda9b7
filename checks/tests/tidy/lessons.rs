//! The page of each part teaches in the same order, and folds its hints and its answers.

use checks::tree::{Source, assert_tidy, sources};

/// The marks below the headings, in the order of the page.
const SECTIONS: [&str; 8] =
    ["problem", "read", "example", "task", "steps", "experiments", "questions", "tests"];

#[test]
fn each_part_has_a_drawing_an_example_experiments_and_questions() {
    let sources = sources();
    let pages = Vec::from_iter(sources.iter().filter(|source| source.is_page_of_part()));
    assert!(!pages.is_empty());
    let finding = |page: &&Source| Some(page.finding(1, fault_in(&page.text)?));
    assert_tidy(pages.iter().filter_map(finding).collect());
}

fn fault_in(page: &str) -> Option<String> {
    let marks = page.lines().filter_map(|line| line.strip_prefix("<!-- ")?.strip_suffix(" -->"));
    if !marks.filter(|mark| SECTIONS.contains(mark)).eq(SECTIONS) {
        return Some(format!("the sections need these marks, in this order: {SECTIONS:?}"));
    }
    if !course::section(page, "hints").is_empty() {
        return Some(String::from("each hint belongs under its step"));
    }
    let count = |id, text| course::section(page, id).join("\n").matches(text).count();
    if count("problem", "```text") + count("problem", "![") == 0 {
        return Some(String::from("the problem needs a drawing"));
    }
    let lacks_folds = |id: &&'static str| {
        let points = course::points(page, id).len();
        points == 0 || count(id, "<details>") != points || count(id, "</details>") != points
    };
    let id = ["steps", "experiments", "questions"].into_iter().find(lacks_folds)?;
    Some(format!("the section {id} needs numbered points, each with one fold"))
}

#[test]
fn a_missing_drawing_or_answer_is_found() {
    let section = |id| format!("## A\n<!-- {id} -->\n![a](b)\n1. Why?\n   <details></details>\n");
    let page = SECTIONS.map(section).concat();
    assert_eq!(fault_in(&page), None);
    for (old, new) in [("![", "["), ("<details>", ""), ("-- read", "-- tests")] {
        assert!(fault_in(&page.replace(old, new)).is_some(), "{old}");
    }
}
