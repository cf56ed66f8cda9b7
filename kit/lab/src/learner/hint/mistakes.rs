//! The third level of a hint: the findings of the last failure, then the symptoms that fit it.

use super::paragraph;
use crate::learner::guide::{Page, strip_markdown};
use crate::report::diagnosis::draw_sections;
use crate::report::finding::section;
use crate::report::terminal;
use course::Hint;
use explain::catalogue::{Catalogue, Symptom};
use explain::{Finding, Kind, Language, Possibility};
use textwrap::core::display_width;

/// The width of the column of labels.
const LABEL_WIDTH: usize = 9;

/// Explains the last failure of a test. `pages` contains the hints to which mistakes refer.
pub(crate) fn explain(
    findings: &[Finding],
    possibilities: &[Possibility],
    pages: &[Page],
    language: Language,
) -> String {
    let mut blocks: Vec<String> =
        about_cause(findings).map(|finding| format_finding(finding, pages, language)).collect();
    let heading = language.choose("possible causes", "可能的原因");
    for of_part in possibilities.chunk_by(|one, next| one.symptom.part == next.symptom.part) {
        let rows =
            of_part.iter().map(|row| format_symptom(row.symptom, &row.mistakes, pages, language));
        let rows: Vec<String> = rows.collect();
        blocks.push(format!("{heading} ({}):\n{}", of_part[0].symptom.part, rows.join("\n")));
    }
    if blocks.is_empty() {
        let none = language.choose(
            "The guide lists no mistake for this failure. Start with its diagnosis.",
            "指南里没有与这次失败对应的错误。请从它的诊断读起。",
        );
        blocks.push(paragraph("", none));
    }
    blocks.join("\n")
}

fn about_cause(findings: &[Finding]) -> impl Iterator<Item = &Finding> {
    findings.iter().filter(|it| it.kind < Kind::Suspect || it.id == "other-departure")
}

/// Returns the ids of the mistakes that [`explain()`] lists.
pub(crate) fn listed<'a>(
    findings: &'a [Finding],
    possibilities: &'a [Possibility],
) -> Vec<&'a str> {
    let found = about_cause(findings).flat_map(|finding| &finding.mistakes);
    found.chain(possibilities.iter().flat_map(|row| &row.mistakes)).copied().collect()
}

/// Returns the hints of a page that these mistakes cite.
pub(crate) fn cited_on(page: &Page, ids: &[&str]) -> Vec<Hint> {
    let mistakes = ids.iter().filter_map(|id| Catalogue::get().mistake(id));
    let of_page = mistakes.filter(|mistake| mistake.part == page.part);
    let numbers = Vec::from_iter(of_page.flat_map(|mistake| mistake.hints.iter().copied()));
    page.hints().into_iter().filter(|hint| hint.is_among(&numbers)).collect()
}

/// Lists all mistakes of a part, for a test that has not failed.
pub(crate) fn all(page: &Page, language: Language) -> String {
    let heading = language.choose(
        "this test has no recorded failure; common mistakes in this part:",
        "这个测试没有失败记录；这一部分的常见错误：",
    );
    let rows = Catalogue::get().symptoms_of(&page.part).map(|symptom| {
        let mistakes: Vec<&str> = symptom.mistakes.iter().map(String::as_str).collect();
        format_symptom(symptom, &mistakes, std::slice::from_ref(page), language)
    });
    format!("{heading}\n{}", rows.collect::<Vec<_>>().join("\n"))
}

fn format_finding(finding: &Finding, pages: &[Page], language: Language) -> String {
    let text = draw_sections(&[section(finding, language)], terminal::width().min(100));
    text + &format_mistakes(&finding.mistakes, pages, language)
}

fn format_symptom(symptom: &Symptom, ids: &[&str], pages: &[Page], language: Language) -> String {
    labelled(language.choose("symptom", "症状"), &[strip_markdown(symptom.text(language))])
        + &format_mistakes(ids, pages, language)
}

/// Formats mistakes, then the hints that they refer to.
fn format_mistakes(ids: &[&str], pages: &[Page], language: Language) -> String {
    let mut text = String::new();
    let mut hints: Vec<String> = Vec::new();
    for mistake in ids.iter().filter_map(|id| Catalogue::get().mistake(id)) {
        text += &labelled(language.choose("may be", "可能是"), &[mistake.with_section(language)]);
        let Some(page) = pages.iter().find(|page| page.part == mistake.part) else { continue };
        for hint in page.hints().iter().filter(|hint| hint.is_among(&mistake.hints)) {
            let hint = format!("{}: {}", page.part, strip_markdown(&hint.text));
            if !hints.contains(&hint) {
                hints.push(hint);
            }
        }
    }
    text + &labelled(language.choose("hint", "提示"), &hints)
}

/// Formats one paragraph per row. The first has the label.
fn labelled(label: &str, rows: &[String]) -> String {
    let paragraphs = rows.iter().enumerate().map(|(number, row)| {
        let label = if number == 0 { label } else { "" };
        let padding = " ".repeat(LABEL_WIDTH.saturating_sub(display_width(label)).max(1));
        paragraph(&format!("{label}{padding}"), &crate::report::text::printable(row))
    });
    paragraphs.collect()
}
