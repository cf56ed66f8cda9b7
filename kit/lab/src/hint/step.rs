//! The hints of a step: first its own, then the mistakes that go with them, then all of its part.

use super::{hints, paragraph};
use crate::guide::{Page, strip_markdown, words_of_step};
use crate::position::note_on_own_threads;
use crate::solution;
use course::{MAKE, Part};
use explain::Language;
use explain::catalogue::Catalogue;

pub fn hint(part: &Part, number: usize, level: u32, language: Language) -> String {
    let row = &part.steps()[number - 1];
    let Some(page) = Page::translated(part, language) else {
        return words_of_step(None, row) + "\n";
    };
    let name = &part.name;
    let mistakes = mistakes(name, &row.hints, language);
    let step = words_of_step(Some(&page), row);
    let mut text = paragraph(&format!("{name}, {} ", language.choose("step", "步骤")), &step);
    if let Some(note) = note_on_own_threads(part, language) {
        text += &paragraph(language.choose("note     ", "备注     "), note);
    }
    let more = format!("{MAKE} hint TEST={name} STEP={number} LEVEL={}", level + 1);
    let more = format!("\n{more}   {}\n", language.choose("says more", "显示更多"));
    match level {
        1 => {
            let listed = row.hints.iter().filter_map(|number| page.point("hints", *number));
            let own = page.point("steps", number).map(|step| step.split_note().1.to_owned());
            for hint in listed.map(|hint| hint.text).chain(own).filter(|hint| !hint.is_empty()) {
                text +=
                    &paragraph(language.choose("hint     ", "提示     "), &strip_markdown(&hint));
            }
            for section in page.sections_of_step(row) {
                text += &paragraph(language.choose("read     ", "阅读     "), &section);
            }
            text + &more
        }
        2 if !mistakes.is_empty() => text + &mistakes + &more,
        _ => {
            let heading = language.choose("All hints of this part:", "这一部分的所有提示：");
            let last = if solution::is_available() {
                let shows = language.choose("shows the answer", "显示解答");
                format!("{MAKE} solution-{name} STEP={number}   {shows}")
            } else {
                format!("{} {}", language.choose("read more in", "详见"), page.path)
            };
            format!("{heading}\n{}\n{last}\n", hints(&page))
        }
    }
}

fn mistakes(part: &str, hints: &[usize], language: Language) -> String {
    let mut text = String::new();
    for (_, mistake) in Catalogue::get().mistakes() {
        if mistake.part == part && mistake.hints.iter().any(|hint| hints.contains(hint)) {
            let label = language.choose("mistake  ", "常见错误 ");
            text += &paragraph(label, &mistake.with_section(language));
        }
    }
    text
}
