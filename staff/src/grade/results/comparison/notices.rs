//! Tells the staff what a [`Comparison`] has found.

use super::{Comparison, FilledCell, Kept, KeptCells, OtherMaximum, Outdated};
use crate::grade::results::exports;
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::tables::Tables;
use crate::grade::students::rows::WRONG_MATCH_ADVICE;
use crate::grade::{notice_of_list, shown};
use course::format_points;
use std::collections::BTreeMap;

/// How many rows a message names if the staff need not look at each of them.
const NAMED_ROWS: usize = 5;

impl Comparison<'_> {
    /// Says why the gradebook must not be written, if there is a reason.
    pub(crate) fn refusal(&self, tables: &Tables) -> Option<String> {
        let mut rows: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for OtherMaximum { part, row, possible } in &self.other_maximums {
            let saved = format_points(*possible);
            let wanted = format_points(tables.rules.points_for(part));
            let name = &part.name;
            let what = format!("{name} is worth {wanted} points, but was graded out of {saved}");
            rows.entry(what).or_default().push((*row).to_owned());
        }
        let lines = rows.iter().map(|(what, rows)| format!("{what} for {}.\n", some_of(rows)));
        let lines: String = lines.collect();
        (!lines.is_empty()).then(|| {
            format!(
                "{GRADEBOOK_FILE} was not written, because the saved points have another \
                 maximum than this command's policy.\n{lines}To grade these students again, \
                 repeat this command with their uploads in DIRS. To keep their points, use the \
                 PARTS or RULES with which you graded them."
            )
        })
    }

    /// Names each cell that the staff should look at before they import the gradebook.
    pub(crate) fn notices_of_cells(&self, gradebook: &Gradebook, part_count: usize) -> Vec<String> {
        let student = |position: usize| &gradebook.roster.people.all[position];
        let changed = self.filled.iter().filter(|cell| cell.replaces_a_grade());
        let changed = changed.map(|FilledCell { student: position, column, before, points }| {
            let heading = gradebook.heading(*column);
            format!("{} from {before} to {points} in {heading:?}", student(*position))
        });
        let changed = notice_of_list(
            &format!("{GRADEBOOK_FILE} changes grades that the roster already had"),
            changed,
        );

        let misassigned = self.misassigned.iter();
        let misassigned = notice_of_list(
            "these students have points from an upload that the roster does not assign to them",
            misassigned.map(|(position, upload)| format!("{} from {upload}", student(*position))),
        );
        let misassigned = misassigned.map(|notice| format!("{notice}. {WRONG_MATCH_ADVICE}"));

        let mut kept: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for ((why, position), KeptCells { parts, grades }) in &self.kept {
            if *why == Kept::NoUpload && gradebook.roster.is_test_student(*position) {
                continue;
            }
            let mut item = student(*position).to_string();
            if parts.len() < part_count {
                item += &format!(" for {}", parts.join(" and "));
            }
            let state = match why {
                Kept::NoUpload => "these students have no upload",
                Kept::Excused => "these students are excused",
                Kept::Foreign(points) => {
                    item += &format!(" ({points} here)");
                    "the roster has other grades for these students, and OVERWRITE=1 is not set"
                }
                Kept::Unknown(reason) => {
                    item += &format!(" ({reason})");
                    "the points of these students are not known"
                }
            };
            if !grades.is_empty() {
                item += &format!(
                    ", who keeps {}",
                    Vec::from_iter(grades.values().copied()).join(" and ")
                );
            }
            kept.entry(state).or_default().push(item);
        }
        let kept = kept.into_iter().filter_map(|(state, items)| {
            notice_of_list(&format!("{state}, so their cells stay as they are"), items)
        });
        kept.chain(misassigned).chain(changed).collect()
    }

    /// Says which commands to repeat, so that every changed point reaches a gradebook.
    pub(crate) fn notices_of_outdated(&self, tables: &Tables) -> Vec<String> {
        let mut changes: BTreeMap<String, Vec<String>> = BTreeMap::new();
        for Outdated { part, rows, settings } in &self.outdated {
            let advice = match settings {
                Some(settings) => format!(
                    "Download that assignment's roster again, run `{}`, and import the new file",
                    exports::command(settings, shown(tables.out))
                ),
                None => format!(
                    "Repeat your `make grade` for {part} with a fresh ROSTER and without DIRS, \
                     and import the new file"
                ),
            };
            changes.entry(advice).or_default().push(format!("{part} for {}", some_of(rows)));
        }
        // Each command overwrites the gradebook of the one before.
        let has_exported = tables.gradebook.is_some() && self.refusal(tables).is_none();
        let first = if has_exported { " Import this command's file before you go on." } else { "" };
        let notice = |(advice, changes): (String, Vec<String>)| {
            let changes = changes.join("; ");
            let what = format!("these points have changed, and are not in {GRADEBOOK_FILE}");
            format!("{what}: {changes}.{first} {advice}")
        };
        changes.into_iter().map(notice).collect()
    }
}

fn some_of(rows: &[String]) -> String {
    match rows.split_at_checked(NAMED_ROWS).filter(|(_, rest)| !rest.is_empty()) {
        Some((named, rest)) => format!("{} and {} more", named.join(", "), rest.len()),
        None => rows.join(", "),
    }
}
