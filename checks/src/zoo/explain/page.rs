//! Writes the scores of the explanations, for a terminal and as a page in staff/zoo/results.

use super::score::{Causes, Score, StepScore};
use crate::zoo::page::heading_of_page;
use crate::zoo::run::Specimen;
use explain::catalogue::Catalogue;
use std::collections::BTreeMap;

pub struct Row<'z> {
    pub specimen: Specimen<'z>,
    /// `None` if no test has failed within the budget.
    pub score: Option<Score>,
}

/// The heading of a column, and whether a bug counts in it.
type Column<T> = (&'static str, fn(&T) -> bool);

const CAUSE_COLUMNS: [Column<Causes>; 1] = [("in the hint", |hint| hint.has_right_one())];

const STEP_COLUMNS: [Column<StepScore>; 3] = [
    ("transition named", |step| step.is_named),
    ("right transition", |step| step.is_right),
    ("right function", |step| step.shows_function),
];

impl Row<'_> {
    /// Formats the row for a terminal.
    pub fn line(&self) -> String {
        let specimen = self.specimen.to_string();
        let Some(score) = &self.score else { return format!("{specimen:56} not found") };
        let [hint, step, function, findings] = cells(score);
        let line = format!("{specimen:56} {hint:9} {step:6} {function:4} {findings}");
        line.trim_end().to_owned()
    }
}

/// Returns the cells of a bug: the hint, the step, the function and the findings.
fn cells(score: &Score) -> [String; 4] {
    let causes = |causes| match causes {
        None | Some(Causes::NoneListed) => "",
        Some(Causes::RightFirst) => "first",
        Some(Causes::RightLater) => "later",
        Some(Causes::RightLeftOut) => "left out",
    };
    let named = score.step.filter(|step| step.is_named);
    let step = named.map_or("", |step| if step.is_right { "right" } else { "other" });
    let function = named.map_or("", |step| if step.shows_function { "yes" } else { "no" });
    let findings = score.findings.join(", ");
    [causes(score.hint), step, function, &findings].map(str::to_owned)
}

/// Returns the tables of the causes and of the steps.
pub fn summary(rows: &[Row]) -> String {
    let causes = table("bugs", &CAUSE_COLUMNS, rows, |score| score.hint);
    let steps = table("bugs of Raft", &STEP_COLUMNS, rows, |score| score.step);
    format!("{causes}\n{steps}")
}

/// Returns a table with a row for each lab, for each base, and for all bugs. It counts the bugs for
/// which `measure` returns something.
fn table<T: Copy>(
    counted: &str,
    columns: &[Column<T>],
    rows: &[Row],
    measure: impl Fn(&Score) -> Option<T>,
) -> String {
    let mut labs: BTreeMap<String, Vec<T>> = BTreeMap::new();
    let mut bases: BTreeMap<String, Vec<T>> = BTreeMap::new();
    let mut all = Vec::new();
    for Row { specimen, score } in rows {
        let Some(value) = score.as_ref().and_then(&measure) else { continue };
        labs.entry(format!("Lab {}", specimen.patch.lab)).or_default().push(value);
        bases.entry(format!("on {}", specimen.base_name())).or_default().push(value);
        all.push(value);
    }

    let headings: Vec<&str> = columns.iter().map(|(heading, _)| *heading).collect();
    let mut text = format!("| | {counted} | {} |\n", headings.join(" | "));
    text += &format!("|---|---:|{}\n", "---:|".repeat(columns.len()));
    for (group, values) in labs.into_iter().chain(bases).chain([("all".to_owned(), all)]) {
        let share = |(_, counts): &Column<T>| {
            let count = values.iter().filter(|value| counts(value)).count();
            let percent = 100.0 * count as f64 / values.len().max(1) as f64;
            format!("{count} ({percent:.0} %)")
        };
        let shares: Vec<String> = columns.iter().map(share).collect();
        text += &format!("| {group} | {} | {} |\n", values.len(), shares.join(" | "));
    }
    text
}

pub fn page(rows: &[Row]) -> String {
    let mut text = heading_of_page("The explanations", "zoo-explain", "the-table-of-explanations");
    text += "\nThe solution's own assertions were on, as in a guided workspace.\n";
    text += &format!("\n## In short\n\n{}", summary(rows));

    let missed = rows.iter().filter(|row| row.score.is_none());
    let missed = list(missed.map(|row| row.specimen.patch.name.as_str()));
    text +=
        &format!("\nNo test failed within the budget, so these bugs have no score:\n\n{missed}");

    let found = rows.iter().filter_map(|row| row.score.as_ref()).flat_map(|score| &score.findings);
    let found: Vec<&str> = found.map(String::as_str).collect();
    let unused = list(Catalogue::get().findings().filter(|id| !found.contains(id)));
    text += &format!("\n## Findings that no kept run triggers\n\n{unused}");

    text += "\n## Each bug\n\n| bug | mistake | hint | transition | function | findings |\n";
    text += "|---|---|---|---|---|---|\n";
    for Row { specimen, score } in rows {
        let Some(score) = score else { continue };
        let name = &specimen.patch.name;
        let mistake = specimen.patch.mistake.as_deref().unwrap_or_default();
        text += &format!("| `{name}` | {mistake} | {} |\n", cells(score).join(" | "));
    }
    text
}

fn list<'n>(names: impl Iterator<Item = &'n str>) -> String {
    let items: String = names.map(|name| format!("- `{name}`\n")).collect();
    if items.is_empty() { "None.\n".to_owned() } else { items }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::zoo::sample::bug;

    #[test]
    fn each_share_is_of_the_bugs_that_have_a_score() {
        let patch = bug("votes-twice", 1);
        let used = Catalogue::get().findings().next().expect("the catalogue has findings");
        let row = |base, hint, step| {
            let score = Score { findings: vec![used.to_owned()], hint: Some(hint), step };
            Row { specimen: Specimen { patch: &patch, base }, score: Some(score) }
        };
        let right = StepScore { is_named: true, is_right: true, shows_function: false };
        let page = page(&[
            row(None, Causes::RightFirst, Some(right)),
            row(None, Causes::RightLater, Some(StepScore::default())),
            row(None, Causes::NoneListed, None),
            row(Some("naive"), Causes::RightLeftOut, None),
            Row { specimen: Specimen { patch: &patch, base: None }, score: None },
        ]);
        for line in [
            "| Lab 2 | 4 | 2 (50 %) |",
            "| on naive | 1 | 0 (0 %) |",
            "| all | 2 | 1 (50 %) | 1 (50 %) | 0 (0 %) |",
            "- `votes-twice`",
            &format!("| `votes-twice` | vote-not-checked | first | right | no | {used} |"),
        ] {
            assert!(page.lines().any(|present| present == line), "{line}\n{page}");
        }
        for id in Catalogue::get().findings() {
            assert_eq!(page.contains(&format!("- `{id}`")), id != used, "{id}");
        }
    }
}
