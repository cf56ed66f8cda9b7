//! Gives a picture the sentences of its report, and the comments of its scenario.

use crate::findings::{label, seen};
use crate::run::origin::Origin;
use crate::text::printable_up_to;
use course::{Run, RunVerdict};
use explain::Language::English;
use explain::{Finding, Kind};
use std::fs;
use viewer::Commentary;

const MAX_CHARACTERS: usize = 600;

pub fn of(origin: Option<&Origin>, run: &Run, findings: &[Finding]) -> Commentary {
    let mut commentary = Commentary {
        has_passed: run.verdict == RunVerdict::Pass,
        what: run.what.as_ref().map(|_| shortened(&run.in_full())),
        ..Commentary::default()
    };
    if let Some(origin) = origin {
        commentary.name = Some(origin.test.name.clone());
        let file = origin.test.scenario.as_ref().filter(|_| origin.has_same_scenario);
        let text = file.and_then(|file| fs::read(file).ok()).unwrap_or_default();
        commentary.comments = scenario::comments(&text).iter().map(|it| shortened(it)).collect();
    }
    let wrong = findings.iter().find(|finding| finding.kind == Kind::Wrong);
    commentary.wrong = wrong.map(|finding| shortened(&seen(finding, English)));
    // As in the report, a wrong step makes clues unnecessary.
    let is_shown = |it: &&Finding| match it.kind {
        Kind::Wrong | Kind::Story => true,
        Kind::Clue => wrong.is_none(),
        Kind::Hunch | Kind::Suspect | Kind::Note => false,
    };
    for finding in findings.iter().filter(is_shown) {
        let label = label(finding, English).unwrap_or_default().to_owned();
        commentary.report.push((label, shortened(&seen(finding, English)), None));
        for detail in &finding.details {
            let place = detail.place.as_ref().map(ToString::to_string).unwrap_or_default();
            let text = format!("{}  {place}", shortened(&detail.text.text(English)));
            commentary.report.push((detail.label.text(English), text.trim().into(), detail.event));
        }
    }
    commentary
}

fn shortened(text: &str) -> String {
    printable_up_to(text, MAX_CHARACTERS).into_owned()
}
