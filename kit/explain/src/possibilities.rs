//! Chooses the catalogue's symptoms that fit a failure. A symptom has many causes, so these
//! are possibilities, and come after the findings.

use crate::catalogue::{Catalogue, Symptom};
use crate::conditions::Refuted;
use crate::{Evidence, Finding, Kind};
use course::{CauseId, CauseKind, Course};

/// A symptom, with those of its mistakes that may explain a run.
#[derive(Debug)]
pub struct Possibility {
    pub symptom: &'static Symptom,
    pub mistakes: Vec<&'static str>,
}

/// Returns the symptoms that fit a failure of this test: those of its own part, then those of each
/// earlier part. No mistake appears twice, or if a finding already names it.
pub fn possibilities(
    evidence: &Evidence<'_>,
    findings: &[Finding],
    course: &Course,
    test: &str,
) -> Vec<Possibility> {
    let catalogue = Catalogue::get();
    let refuted = Refuted::by(evidence);
    let ids = matching_ids(evidence, findings);
    let panic_place = unexplained_panic(evidence);
    let fits = |symptom: &&Symptom| {
        let path = symptom.panics_in.as_ref();
        let is_its_panic =
            path.zip(panic_place.as_ref()).is_some_and(|(path, at)| at.starts_with(path));
        (is_its_panic || symptom.ids.iter().any(|id| ids.contains(id)))
            && symptom.test.as_ref().is_none_or(|only| only == test)
            && !refuted.any_of(&symptom.needs)
    };
    let mut named: Vec<&str> =
        findings.iter().flat_map(|finding| finding.mistakes.iter().copied()).collect();
    let mut found = Vec::new();
    for part in parts_up_to(course, test) {
        for symptom in catalogue.symptoms_of(part).filter(fits) {
            let mut mistakes: Vec<&str> = symptom.mistakes.iter().map(String::as_str).collect();
            mistakes.retain(|id| !named.contains(id) && catalogue.is_possible(id, &refuted));
            named.extend(&mistakes);
            if !mistakes.is_empty() {
                found.push(Possibility { symptom, mistakes });
            }
        }
    }
    found
}

/// Returns the ids of the failure and of the findings.
fn matching_ids(evidence: &Evidence<'_>, findings: &[Finding]) -> Vec<String> {
    let cause = evidence.run.failure_cause();
    // A clue to a failed check rules out most mistakes in the general row of that check.
    let narrows = |finding: &Finding| finding.kind == Kind::Clue && !finding.mistakes.is_empty();
    // The general rows of a timeout are about hangs.
    let is_slow = cause.is(CauseId::TimeLimit) && findings.iter().any(|it| it.kind == Kind::Slow);
    let is_narrowed = is_slow || (cause.kind == CauseKind::Check && findings.iter().any(narrows));
    let mut ids: Vec<String> = findings.iter().map(|finding| finding.id.to_owned()).collect();
    ids.extend((!is_narrowed).then_some(cause.id));
    ids
}

/// Returns the place of the run's panic, unless a suspect explains that panic.
fn unexplained_panic(evidence: &Evidence<'_>) -> Option<String> {
    let cause = evidence.run.failure_cause();
    cause.place.filter(|_| cause.kind == CauseKind::Panic && cause.suspects.is_empty())
}

/// Returns the test's part and the parts before it, nearest first. A mistake from an earlier part
/// may show only in a later one.
fn parts_up_to<'c>(course: &'c Course, test: &str) -> Vec<&'c str> {
    let Some((own, _)) = course.test(test) else { return Vec::new() };
    let parts = course.parts.iter().rev().filter(|part| !part.is_beyond());
    let parts = parts.filter(|part| !part.on_request || part.package == own.package);
    parts.map(|part| part.name.as_str()).skip_while(|name| *name != own.in_course()).collect()
}
