//! Gives a diagnosis to the picture, and keeps it for the pictures that are drawn later.

use super::draw::printable;
use super::{Diagnosis, Label, Quote, Reason, Section};
use crate::report::language::language_of_user;
use course::sorted;
use explain::Language;
use std::path::Path;
use std::{fs, io};
use viewer::diagnosis::{self as page, Line, Moment};

/// Only the runner reads this file. If it cannot, it diagnoses the run again.
fn file_name(language: Language) -> &'static str {
    language.choose("diagnosis.json", "diagnosis.zh.json")
}

impl Diagnosis {
    pub(crate) fn keep_in(&self, folder: &Path) -> io::Result<()> {
        fs::write(folder.join(file_name(language_of_user())), serde_json::to_vec(self)?)
    }

    pub(crate) fn kept_in(folder: &Path, language: Language) -> Option<Diagnosis> {
        serde_json::from_slice(&fs::read(folder.join(file_name(language))).ok()?).ok()
    }

    /// Returns everything but the commands, which are of no use in a browser.
    pub(crate) fn for_page(&self) -> page::Diagnosis {
        let mut quotes = Vec::from_iter(self.quotes.iter().map(quote));
        // The lines of a pause read best in the order in which they ran.
        let position = |quote: &page::Quote| match quote.moment {
            Moment::BeforePause => 0,
            Moment::DuringPause => 1,
            _ => 2,
        };
        sorted::sort_by_key(&mut quotes, position);
        let mut groups = Vec::from_iter(&self.remarks);
        sorted::sort_by_key(&mut groups, |group| group.first().map(|(label, _)| *label));
        let harm = self.harm.clone().map(|text| (Label::Harm, text));
        page::Diagnosis {
            headline: printable(&self.headline),
            cause: self.moment,
            quotes,
            evidence: self.sections.iter().flat_map(lines).collect(),
            remarks: harm.iter().chain(groups.into_iter().flatten()).map(remark).collect(),
            pause: self.pause.clone(),
        }
    }
}

fn quote(Quote { line, reason, text, moment }: &Quote) -> page::Quote {
    let mut label = String::from(reason.word());
    if let Some(function) = &line.function {
        label += &format!(", in `{function}`");
    }
    if !text.is_empty() {
        label += &format!(": {}", printable(text));
    }
    page::Quote {
        place: line.place(),
        code: line.code.iter().map(|code| printable(code)).collect(),
        label,
        is_cause: *reason == Reason::Cause,
        moment: *moment,
    }
}

fn lines(section: &Section) -> Vec<Line> {
    let heading =
        Line { text: printable(&section.heading), moment: section.moment, ..Line::default() };
    let rows = section.rows.iter().map(|row| Line {
        margin: printable(&row.margin),
        text: printable(&row.text),
        moment: row.moment,
        is_row: true,
    });
    [heading].into_iter().chain(rows).collect()
}

fn remark((label, text): &(Label, String)) -> Line {
    let moment = (*label == Label::Harm).then_some(Moment::Harm);
    Line { margin: label.word().to_owned(), text: printable(text), moment, is_row: false }
}
