//! Keeps the hints of a page that loses its steps.

use course::Hint;

/// Returns a section with the hints that have a number. The others are about the skeleton.
pub(crate) fn section_for(page: &str, is_chinese: bool) -> String {
    let mut hints = Hint::all_on(page);
    hints.retain(|hint| !hint.numbers.is_empty());
    // The words of a step name the skeleton, so they only stand in for a missing hint.
    let bullets = hints.iter().filter(|hint| !hint.is_step_text);
    let covered: Vec<usize> = bullets.flat_map(|hint| hint.numbers.clone()).collect();
    hints.retain(|hint| !hint.is_step_text || hint.numbers.iter().any(|it| !covered.contains(it)));
    if hints.is_empty() || !course::section(page, "hints").is_empty() {
        return String::new();
    }
    let heading = if is_chinese { "提示" } else { "Hints" };
    let summary = if is_chinese { "显示提示" } else { "Show the hints" };
    let mut text = format!("\n## {heading}\n<!-- hints -->\n\n");
    text += &format!("<details><summary>{summary}</summary>\n\n");
    for (hint, place) in hints.iter().zip(1..) {
        let numbers = hint.numbers.iter().map(usize::to_string);
        let tests = hint.tests.iter().filter(|test| !test.starts_with("step_")).cloned();
        let labels = Vec::from_iter(numbers.chain(tests)).join(" ");
        text += &format!("{place}. {}\n    <!-- hint {labels} -->\n", hint.text);
    }
    text + "\n</details>\n"
}

#[test]
fn a_hint_for_any_design_keeps_its_number_and_its_graded_tests() {
    let page = "<!-- steps -->\n1. A.\n   <!-- hint 4 -->\n   - Given.\n   - Any.\n     \
                <!-- hint 4: step_1_a rejoin_2b -->\n";
    let tests = vec![String::from("rejoin_2b")];
    let kept = Hint { text: "Any.".into(), numbers: vec![4], tests, ..Hint::default() };
    assert_eq!(Hint::all_on(&section_for(page, false)), [kept]);
    assert_eq!(section_for("<!-- steps -->\n1. A.\n## B\n<!-- hints -->\n1. Old.\n", false), "");
}
