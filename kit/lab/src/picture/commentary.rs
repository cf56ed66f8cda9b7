//! Gives a picture the sentences of its report, and the comments of its scenario.

use super::captions;
use crate::findings::seen;
use crate::language::language_of_user;
use crate::run::origin::Origin;
use crate::text::printable_up_to;
use course::{Run, RunVerdict, Statement};
use explain::{Finding, Kind, Language};
use viewer::Commentary;

const MAX_CHARACTERS: usize = 600;

pub fn of(origin: Option<&Origin>, run: &Run, findings: &[Finding]) -> Commentary {
    let language = language_of_user();
    let mut commentary = Commentary {
        has_passed: run.verdict == RunVerdict::Pass,
        what: Statement::of(run).map(|statement| shortened(&statement.to_string())),
        ..Commentary::default()
    };
    if let Some(origin) = origin {
        commentary.name = Some(origin.test.name.clone());
        let file = origin.test.scenario.as_ref().filter(|_| origin.has_same_scenario);
        let comments = file.map(|file| captions::of(file, language)).unwrap_or_default();
        commentary.comments = comments.iter().map(|comment| shortened(comment)).collect();
    }
    let wrong = findings.iter().find(|finding| finding.kind == Kind::Wrong);
    commentary.wrong = wrong.map(|finding| shortened(&seen(finding, language)));
    // As in the report, a wrong step makes clues unnecessary.
    let is_shown = |it: &&Finding| match it.kind {
        Kind::Wrong | Kind::Story => true,
        Kind::Slow | Kind::Stuck | Kind::Repeating => true,
        Kind::Clue => wrong.is_none(),
        Kind::Hunch | Kind::Suspect | Kind::Note => false,
    };
    for finding in findings.iter().filter(is_shown) {
        let label = label(finding.kind, language).to_owned();
        commentary.report.push((label, shortened(&seen(finding, language)), None));
        for detail in &finding.details {
            let place = detail.place.as_ref().map(ToString::to_string).unwrap_or_default();
            let text = format!("{}  {place}", shortened(&detail.text.text(language)));
            commentary.report.push((detail.label.text(language), text.trim().into(), detail.event));
        }
    }
    commentary
}

fn label(kind: Kind, language: Language) -> &'static str {
    match kind {
        Kind::Wrong => language.choose("wrong", "错误"),
        Kind::Slow => language.choose("slow", "缓慢"),
        Kind::Stuck => language.choose("stuck", "停滞"),
        Kind::Repeating => language.choose("repeats", "重复"),
        Kind::Story => language.choose("story", "经过"),
        _ => language.choose("clue", "线索"),
    }
}

pub fn shortened(text: &str) -> String {
    printable_up_to(text, MAX_CHARACTERS).into_owned()
}
