//! The hints of a step: first those on its failing test, then its others and the mistakes that go
//! with them, then all of its part. If no test fails, the first level has all hints of the step.

use super::{all_hints, hint_rows, paragraph, reading_rows};
use crate::learner::guide::{Page, words_of_step};
use crate::learner::position::note_on_own_threads;
use crate::learner::solution;
use course::{Hint, MAKE, Part};
use explain::Language;
use explain::catalogue::Catalogue;

/// `test` is the test that fails, or about which the learner asks.
pub(crate) fn hint(
    part: &Part,
    number: usize,
    test: Option<&str>,
    level: u32,
    language: Language,
) -> String {
    let row = &part.steps()[number - 1];
    let Some(page) = Page::translated(part, language) else {
        return words_of_step(None, row) + "\n";
    };
    let name = &part.name;
    let step = words_of_step(Some(&page), row);
    let mut text = paragraph(&format!("{name}, {} ", language.choose("step", "步骤")), &step);
    if let Some(note) = note_on_own_threads(part, language) {
        text += &paragraph(language.choose("note     ", "备注     "), note);
    }
    let (first, later) = page.hints_of_step(row, test);
    let rows = |hints: &[Hint]| {
        let is_shown = |hint: &Hint| hint.is_step_text && hint.step == Some(number);
        hint_rows(hints.iter().filter(|hint| !is_shown(hint)), language)
    };
    let second = rows(&later) + &mistakes(name, &first, &later, language);
    let more = format!("{MAKE} hint TEST={name} STEP={number} LEVEL={}", level + 1);
    let more = format!("\n{more}   {}\n", language.choose("says more", "显示更多"));
    match level {
        1 => text + &rows(&first) + &reading_rows(&page.sections_for(row, test), language) + &more,
        2 if !second.is_empty() => text + &second + &more,
        _ => {
            let heading = language.choose("All hints of this part:", "这一部分的所有提示：");
            let last = if solution::is_available() {
                let shows = language.choose("shows the answer", "显示解答");
                format!("{MAKE} solution-{name} STEP={number}   {shows}")
            } else {
                format!("{} {}", language.choose("read more in", "详见"), page.path)
            };
            format!("{heading}\n{}\n{last}\n", all_hints(&page, test))
        }
    }
}

/// Lists the mistakes that cite the first hints, then those that cite the later ones.
fn mistakes(part: &str, first: &[Hint], later: &[Hint], language: Language) -> String {
    let cites = |numbers: &[usize], hints: &[Hint]| hints.iter().any(|it| it.is_among(numbers));
    let mut mistakes = Vec::from_iter(Catalogue::get().mistakes().map(|(_, mistake)| mistake));
    mistakes.retain(|it| it.part == part && (cites(&it.hints, first) || cites(&it.hints, later)));
    mistakes.sort_by_key(|mistake| !cites(&mistake.hints, first));
    let label = language.choose("mistake  ", "常见错误 ");
    mistakes.iter().map(|mistake| paragraph(label, &mistake.with_section(language))).collect()
}
