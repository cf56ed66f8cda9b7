//! The third level of a hint: the clues of the last failure, then the rows of the guide that match
//! it. A symptom has many causes, so the rows are possibilities, and never replace a clue.

use super::paragraph;
use crate::guide::{Language, Page, Row};
use course::{Cause, CauseKind, ClueId, Course};
use viewer::Clue;

/// Explains the last failure of a test. `pages` begins with the page of the test's part.
pub fn explain(
    course: &Course,
    test: &str,
    pages: &[Page],
    (failure, clues): (&Cause, &[Clue]),
    language: Language,
) -> String {
    let label = language.choose("clue     ", "线索     ");
    let clue_lines: String = clues.iter().map(|clue| paragraph(label, &clue.text)).collect();
    let heading = language.choose("possible causes", "可能的原因");
    let mut blocks: Vec<String> = matching(course, test, pages, failure, clues)
        .iter()
        .map(|(page, rows)| {
            format!("{heading} ({}):\n{}", page.part, format_rows(page, rows, language))
        })
        .collect();
    if !clues.is_empty() {
        blocks.insert(0, clue_lines);
    } else if blocks.is_empty() {
        let none = language.choose(
            "The guide lists no mistake for this failure. Start with `what` in the report.",
            "指南里没有与这次失败对应的错误。请从报告的 `what` 读起。",
        );
        blocks.push(paragraph("", none));
    }
    blocks.join("\n")
}

/// Lists all mistakes of a part, for a test that has not failed.
pub fn all(page: &Page, language: Language) -> String {
    let heading = language.choose(
        "this test has no recorded failure; common mistakes in this part:",
        "这个测试没有失败记录；这一部分的常见错误：",
    );
    format!("{heading}\n{}", format_rows(page, &page.rows("mistakes"), language))
}

/// Returns the rows with the id of the failure, of a suspect or of a clue. All pages count, because
/// a mistake from an earlier part may show only now.
///
/// A row with the id `panic:PATH` explains the panics below that path that have no suspect. A row
/// whose ids include tests is only about these tests.
fn matching<'p>(
    course: &Course,
    test: &str,
    pages: &'p [Page],
    failure: &Cause,
    clues: &[Clue],
) -> Vec<(&'p Page, Vec<Row>)> {
    let is_unknown_panic = failure.kind == CauseKind::Panic && failure.suspects.is_empty();
    let panic_place = failure.place.as_deref().filter(|_| is_unknown_panic);
    // A clue to a standstill rules out most causes in the general row of the check. Needless
    // elections may be harmless, so they rule out none.
    let is_narrowed = failure.kind == CauseKind::Check
        && clues.iter().any(|clue| clue.id != ClueId::NeedlessElections);
    let matches = |id: &String| match id.strip_prefix("panic:") {
        Some(path) => panic_place.is_some_and(|place| place.starts_with(path)),
        None => {
            (*id == failure.id && !is_narrowed)
                || failure.suspects.contains(id)
                || clues.iter().any(|clue| clue.id.as_str() == id)
        }
    };
    let is_about_test = |row: &Row| {
        let mut tests = row.ids.iter().filter(|id| course.test(id).is_some()).peekable();
        tests.peek().is_none() || tests.any(|id| id == test)
    };
    let with_rows = |page: &'p Page| {
        let mut rows = page.rows("mistakes");
        rows.retain(|row| is_about_test(row) && row.ids.iter().any(matches));
        (!rows.is_empty()).then_some((page, rows))
    };
    pages.iter().filter_map(with_rows).collect()
}

/// Formats rows of a page. Each is followed by the hints that it refers to.
fn format_rows(page: &Page, rows: &[Row], language: Language) -> String {
    let hints = page.points("hints");
    let format_row = |row: &Row| {
        let numbers = row.hint_numbers();
        let texts = numbers.iter().filter_map(|number| hints.get(number.checked_sub(1)?));
        let label = language.choose("hint     ", "提示     ");
        paragraph(language.choose("symptom  ", "症状     "), &row.cells[0])
            + &paragraph(language.choose("may be   ", "可能是   "), &row.cells[1])
            + &texts.map(|text| paragraph(label, text)).collect::<String>()
    };
    rows.iter().map(format_row).collect::<Vec<_>>().join("\n")
}
