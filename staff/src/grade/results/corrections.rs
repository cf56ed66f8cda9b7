//! The staff's corrections of points. Grading reads their file, and never writes it. A reason may
//! name another student, so it reaches only the table of the class.

use crate::grade::notice_of_list;
use crate::grade::results::sheet::{Corrected, Grade, PartGrade};
use crate::grade::rules::our_name;
use crate::grade::spreadsheet::{Table, cell, is_blank, number};
use crate::grade::students::rows::{Row, RowFinder};
use course::{Course, Part, Result};
use std::collections::BTreeMap;
use std::path::Path;

pub(crate) const CORRECTIONS_FILE: &str = "corrections.csv";

const HEADINGS: [&str; 5] = ["student", "part", "points", "change", "reason"];

#[derive(Debug, Default)]
pub(crate) struct Corrections {
    /// The corrections by the name of the row, and then of the part.
    by_row: BTreeMap<String, BTreeMap<String, Correction>>,
    /// Names the lines that have the words of a student's name in another order.
    loose_matches: Vec<String>,
}

/// All lines about one part of one student.
#[derive(Debug, Default)]
struct Correction {
    /// Replaces the points of the tests.
    points: Option<f64>,
    /// Is added after that.
    change: f64,
    reasons: Vec<String>,
}

impl Corrections {
    /// Reads the file in the folder of the grades, if there is one.
    pub(crate) fn read(out: &Path, course: &Course, rows: &[Row]) -> Result<Corrections> {
        let file = out.join(CORRECTIONS_FILE);
        let mut corrections = Corrections::default();
        if file.symlink_metadata().is_err() {
            return Ok(corrections);
        }
        let table = Table::read(&file)?;
        let columns = HEADINGS.map(|heading| table.column(&[heading]));
        if columns[0].is_none() && !table.headings.is_empty() {
            return Err(format!("{} must begin with {}", file.display(), HEADINGS.join(",")).into());
        }
        let finder = RowFinder::new(rows);
        for row in table.rows.iter().filter(|row| !is_blank(row)) {
            let added = corrections.add(columns.map(|it| cell(row, it)), course, &finder);
            added.map_err(|why| format!("{}, in {:?}: {why}", file.display(), row.join(",")))?;
        }
        Ok(corrections)
    }

    fn add(&mut self, cells: [&str; 5], course: &Course, rows: &RowFinder) -> Result<()> {
        let [student, part, points, change, reason] = cells;
        let row = rows.find(student)?;
        if !row.is_called(student) {
            self.loose_matches.push(format!("{student} goes to {}", row.name));
        }
        let [part] = course.parts_named(&our_name(part, course))[..] else {
            return Err(format!("{part:?} is not one part: name one as grades.csv does").into());
        };
        if reason.is_empty() {
            return Err("the column `reason` is empty: say why the points change".into());
        }
        let of_row = self.by_row.entry(row.name.clone()).or_default();
        let correction = of_row.entry(part.name.clone()).or_default();
        correction.reasons.push(reason.to_owned());
        match (number(points), number(change)) {
            (Some(_), _) if correction.points.is_some() => {
                return Err("an earlier line sets these points too: remove one".into());
            }
            (Some(points @ 0.0..), _) if change.is_empty() => correction.points = Some(points),
            (_, Some(change)) if points.is_empty() => correction.change += change,
            _ => {
                return Err(String::from(
                    "set either `points`, such as 30, or `change`, such as -10",
                )
                .into());
            }
        }
        Ok(())
    }

    /// Returns a grade with today's corrections, instead of any earlier ones.
    pub(crate) fn apply(&self, grade: &Grade) -> Grade {
        self.correct(grade.as_tested())
    }

    /// Like [`apply`](Self::apply), and adds the parts that get points without an upload.
    pub(crate) fn apply_to_all_parts(
        &self,
        grade: &Grade,
        course: &Course,
        possible: impl Fn(&Part) -> f64,
    ) -> Grade {
        let mut grade = grade.as_tested();
        for part in &course.parts {
            let has_points = self.of(&grade.name, &part.name).is_some_and(|it| it.points.is_some());
            if has_points && grade.part(&part.name).is_none() && !grade.is_unreadable() {
                grade.parts.push(PartGrade::without_upload(part, possible(part)));
            }
        }
        self.correct(grade)
    }

    fn correct(&self, mut grade: Grade) -> Grade {
        for part in &mut grade.parts {
            let Some(correction) = self.of(&grade.name, &part.part) else { continue };
            let Some(points) = correction.points.or(part.score) else { continue };
            part.corrected = Some(Corrected { from: part.score });
            part.score = Some((points + correction.change).max(0.0));
        }
        grade.with_sum()
    }

    pub(crate) fn reasons(&self, row: &str, part: &str) -> Option<String> {
        Some(self.of(row, part)?.reasons.join("; "))
    }

    /// Names the corrections that may be mistakes. `before` has the grades as this command found
    /// them.
    pub(crate) fn notices(&self, before: &[Grade], after: &[Grade]) -> Vec<String> {
        let what = format!("these names in {CORRECTIONS_FILE} do not match exactly, so check them");
        let mut notices = Vec::from_iter(notice_of_list(&what, self.loose_matches.clone()));
        for (row, parts) in &self.by_row {
            for name in parts.keys() {
                let earlier = corrected_part(before, row, name);
                let effect = match corrected_part(after, row, name) {
                    None => "has no effect, because the student has no points in that part",
                    Some(part) if part.score > Some(part.possible) => {
                        "gives more than the full points"
                    }
                    Some(part) if earlier.is_some_and(|it| it.possible != part.possible) => {
                        "was made when the part had another maximum, so check it"
                    }
                    Some(_) => continue,
                };
                notices.push(format!("the correction of {name} for {row} {effect}"));
            }
        }
        notices
    }

    fn of(&self, row: &str, part: &str) -> Option<&Correction> {
        self.by_row.get(row)?.get(part)
    }
}

fn corrected_part<'g>(grades: &'g [Grade], row: &str, part: &str) -> Option<&'g PartGrade> {
    let grade = grades.iter().find(|grade| grade.name == row)?;
    grade.part(part).filter(|part| part.corrected.is_some())
}
