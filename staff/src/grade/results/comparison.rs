//! Compares what the roster had, what the saved grades say, and what goes into the gradebook.
//! Nothing reaches the gradebook except through this comparison.

mod notices;

use crate::grade::results::exports::{Exports, Points, Settings, points_of};
use crate::grade::results::gradebook::{Column, GRADEBOOK_FILE, Gradebook};
use crate::grade::results::sheet::{Grade, NO_UPLOAD};
use crate::grade::results::tables::Tables;
use crate::grade::spreadsheet::number;
use course::Part;
use course::format_points;
use std::collections::{BTreeMap, BTreeSet};

/// Canvas's mark for a student who is excused from an assignment.
const EXCUSED: &str = "EX";

/// A student is a position in the roster.
#[derive(Default)]
pub(super) struct Comparison<'c> {
    /// The cells that get points.
    pub filled: Vec<FilledCell<'c>>,
    /// Why a student's cells stay as they are, and which cells these are.
    kept: BTreeMap<(Kept, usize), KeptCells<'c>>,
    /// The students whose saved points came from an upload that the roster does not give them.
    misassigned: BTreeSet<(usize, &'c str)>,
    /// If any points were earned under another maximum, no gradebook is written.
    other_maximums: Vec<OtherMaximum<'c>>,
    /// The parts whose points have changed, although this command does not export them.
    outdated: Vec<Outdated<'c>>,
}

pub(crate) struct FilledCell<'c> {
    pub student: usize,
    pub column: usize,
    /// What the roster had.
    before: &'c str,
    pub points: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Kept {
    NoUpload,
    /// Has the reason why the points are not known.
    Unknown(String),
    Excused,
    /// The roster has a grade that did not come from this folder. Has the saved points.
    Foreign(String),
}

#[derive(Default)]
struct KeptCells<'c> {
    parts: Vec<&'c str>,
    /// The grades that the roster has in these cells, by column.
    grades: BTreeMap<usize, &'c str>,
}

struct OtherMaximum<'c> {
    part: &'c Part,
    row: &'c str,
    possible: f64,
}

struct Outdated<'c> {
    part: &'c str,
    rows: Vec<String>,
    /// `None` if no export of this part is on record, or if its policy no longer fits.
    settings: Option<&'c Settings>,
}

/// `before` has the grades as this command found them. `after` has them as they are now, with one
/// for each listed student.
pub(super) fn compare<'c>(
    tables: &'c Tables,
    exports: &'c Exports,
    before: &[Grade],
    after: &'c [Grade],
) -> Comparison<'c> {
    let mut comparison = Comparison::default();
    if let Some(gradebook) = &tables.gradebook {
        for (student, grade) in tables.listed_grades(after).into_iter().enumerate() {
            for column in &gradebook.columns {
                let written = exports.written(&column.parts, &grade.name);
                let may_replace = |cell: &str| {
                    tables.overwrites || written.iter().any(|ours| number(ours) == number(cell))
                };
                comparison.add_cell(gradebook, student, grade, column, may_replace);
            }
            for part in tables.parts {
                comparison.check_maximum(grade, part, tables.rules.points_for(part));
                comparison.check_upload(gradebook, student, grade, part);
            }
        }
    }
    let uses_gradebooks = tables.gradebook.is_some() || tables.out.join(GRADEBOOK_FILE).exists();
    for Part { name, .. } in tables.course.parts.iter().filter(|it| !tables.exports(it)) {
        let export = exports.parts.get(name);
        let now = points_of(name, after);
        let mut rows = match export {
            Some(export) => changed_rows(&export.points, &now),
            None if uses_gradebooks => changed_rows(&points_of(name, before), &now),
            None => Vec::new(),
        };
        // The staff delete the folder of a row that belongs to nobody.
        rows.retain(|row| after.iter().any(|grade| grade.name == *row));
        if !rows.is_empty() {
            let export = export.filter(|export| has_maximum(name, export.maximum, after));
            let settings = export.map(|export| &export.settings);
            comparison.outdated.push(Outdated { part: name, rows, settings });
        }
    }
    comparison
}

fn has_maximum(part: &str, maximum: f64, grades: &[Grade]) -> bool {
    let mut saved = grades.iter().filter_map(|grade| grade.part(part));
    saved.all(|saved| format_points(saved.possible) == format_points(maximum))
}

fn changed_rows(before: &Points, now: &Points) -> Vec<String> {
    let rows = BTreeSet::from_iter(before.keys().chain(now.keys()));
    rows.into_iter().filter(|row| before.get(*row) != now.get(*row)).cloned().collect()
}

impl<'c> Comparison<'c> {
    fn add_cell(
        &mut self,
        gradebook: &'c Gradebook,
        student: usize,
        grade: &Grade,
        column: &'c Column,
        may_replace: impl Fn(&str) -> bool,
    ) {
        let before = gradebook.cell(student, column.position);
        let mut sum = Some(0.0);
        for part in &column.parts {
            let is_excused = before.eq_ignore_ascii_case(EXCUSED);
            match if is_excused { Err(Kept::Excused) } else { points(grade, part) } {
                Ok(points) => sum = sum.map(|sum| sum + points),
                Err(why) => {
                    sum = None;
                    let cells = self.kept.entry((why, student)).or_default();
                    cells.parts.push(&part.name);
                    if is_grade(before) && !is_excused {
                        cells.grades.insert(column.position, before);
                    }
                }
            }
        }
        let Some(points) = sum.map(format_points) else { return };
        let cell = FilledCell { student, column: column.position, before, points };
        if cell.replaces_a_grade() && !may_replace(before) {
            let cells = self.kept.entry((Kept::Foreign(cell.points), student)).or_default();
            cells.parts.extend(column.parts.iter().map(|part| part.name.as_str()));
            cells.grades.insert(column.position, before);
        } else {
            self.filled.push(cell);
        }
    }

    /// Points that the staff gave without an upload were not earned under any maximum.
    fn check_maximum(&mut self, grade: &'c Grade, part: &'c Part, maximum: f64) {
        let Some(saved) = grade.part(&part.name) else { return };
        let is_earned = saved.score.is_some() && saved.reason.as_deref() != Some(NO_UPLOAD);
        if is_earned && format_points(saved.possible) != format_points(maximum) {
            let possible = saved.possible;
            self.other_maximums.push(OtherMaximum { part, row: &grade.name, possible });
        }
    }

    /// An earlier command may have matched an upload wrongly. A correction settles the question.
    fn check_upload(
        &mut self,
        gradebook: &Gradebook,
        student: usize,
        grade: &'c Grade,
        part: &Part,
    ) {
        let saved = grade.part(&part.name).filter(|saved| saved.corrected.is_none());
        let Some(upload) = saved.and_then(|it| it.upload.as_ref()?.names.first()) else { return };
        let roster = gradebook.roster;
        let Ok(owners) = roster.owners_of(upload) else { return };
        // A worksheet may lack ids, so the row of a student who has left may fit a namesake.
        let is_certain =
            roster.is_worksheet_for(upload) || !(owners.is_nobody() || owners.is_loose);
        if is_certain && !owners.students.contains(&student) {
            self.misassigned.insert((student, upload));
        }
    }
}

fn points(grade: &Grade, part: &Part) -> Result<f64, Kept> {
    let unknown = |reason: &Option<String>| Kept::Unknown(reason.clone().unwrap_or_default());
    match grade.part(&part.name) {
        Some(saved) => saved.score.ok_or_else(|| unknown(&saved.reason)),
        None if grade.is_unreadable() => Err(unknown(&grade.reason)),
        None => Err(Kept::NoUpload),
    }
}

impl FilledCell<'_> {
    /// Whether the roster does not have these points yet.
    pub(crate) fn is_new(&self) -> bool {
        number(self.before) != number(&self.points)
    }

    /// Whether the cell had another number, or a text such as `A-`.
    fn replaces_a_grade(&self) -> bool {
        is_grade(self.before) && self.is_new()
    }
}

/// Moodle shows a missing grade as a dash.
fn is_grade(cell: &str) -> bool {
    !["", "-"].contains(&cell)
}
