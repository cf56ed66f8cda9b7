//! Ends a command of grading: applies the corrections to all grades, and writes the files that
//! describe the whole class.

use crate::grade::results::class_table;
use crate::grade::results::comparison::{Comparison, compare};
use crate::grade::results::corrections::Corrections;
use crate::grade::results::exports::{Export, Exports, Settings, points_of};
use crate::grade::results::falls::Baseline;
use crate::grade::results::feedback::{self, FEEDBACK_FILE};
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::imports;
use crate::grade::results::own_files::OwnFiles;
use crate::grade::results::saved_grades::{TABLE_FILE, save_grade};
use crate::grade::results::sheet::{Grade, NO_UPLOAD, PartGrade};
use crate::grade::rules::GradingRules;
use crate::grade::shown;
use crate::grade::spreadsheet::BYTE_ORDER_MARK;
use crate::grade::students::rows::Row;
use course::{Course, Part, Result};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

pub(crate) struct Tables<'t> {
    pub course: &'t Course,
    pub rules: &'t GradingRules,
    pub out: &'t Path,
    /// The parts of this command.
    pub parts: &'t [&'t Part],
    pub corrections: &'t Corrections,
    pub gradebook: Option<Gradebook<'t>>,
    /// The row of each student of the roster.
    pub listed: &'t [Row],
    /// The settings with which this command writes its gradebook.
    pub settings: Settings,
    /// Whether the gradebook replaces grades that did not come from this folder.
    pub overwrites: bool,
    pub baseline: &'t Baseline,
}

#[derive(Default)]
pub(crate) struct Written {
    /// The copies of files that were in the way.
    pub copies: Vec<PathBuf>,
    pub notices: Vec<String>,
    /// Why the gradebook was not written.
    pub refusal: Option<String>,
}

impl Tables<'_> {
    /// `before` has the grades as this command found them, and `graded` as its tests left them.
    pub(crate) fn write(&self, before: &[Grade], graded: &[Grade]) -> Result<Written> {
        let mut written = Written::default();
        let grades = self.correct(graded, &mut written.copies)?;
        written.notices = self.corrections.notices(before, &grades);
        written.notices.extend(self.baseline.notice(&grades));
        let mut files = OwnFiles::in_folder(self.out);
        let table = class_table::to_csv(self.course, &grades, self.corrections)?;
        files.write(TABLE_FILE, format!("{BYTE_ORDER_MARK}{table}"))?;

        let exports = Exports::load(self.out);
        let comparison = compare(self, &exports, before, &grades);
        if let Some(mut refusal) = comparison.refusal(self) {
            if let Some(copy) = files.set_aside(GRADEBOOK_FILE)? {
                let copy = shown(&copy).display();
                refusal += &format!("\nThe earlier gradebook is now {copy}. Do not import it.");
            }
            written.refusal = Some(refusal);
        } else if let Some(gradebook) = &self.gradebook {
            written.notices.extend(self.export(gradebook, &comparison, &grades, &mut files)?);
        }
        written.notices.extend(comparison.notices_of_outdated(self));
        let mut recorded = exports.clone();
        if let Some(gradebook) = &self.gradebook {
            written.notices.extend(imports::notices(self, gradebook, &mut recorded, &grades));
            if written.refusal.is_none() {
                self.record_export(gradebook, &mut recorded, &comparison, [before, &grades]);
            }
            recorded.save(self.out)?;
        }
        written.copies.splice(..0, files.copies);
        Ok(written)
    }

    /// Whether this command's gradebook is for this part.
    pub(crate) fn exports(&self, part: &Part) -> bool {
        self.gradebook.is_some() && self.parts.iter().any(|it| it.name == part.name)
    }

    /// Returns the grades in the order of the roster's students.
    pub(crate) fn listed_grades<'g>(&self, grades: &'g [Grade]) -> Vec<&'g Grade> {
        let by_name: BTreeMap<_, _> = grades.iter().map(|grade| (&grade.name, grade)).collect();
        self.listed.iter().map(|row| by_name[&row.name]).collect()
    }

    /// Writes the files for the service, and returns the notices about them.
    fn export(
        &self,
        gradebook: &Gradebook,
        comparison: &Comparison,
        grades: &[Grade],
        files: &mut OwnFiles,
    ) -> Result<Vec<String>> {
        let mut notices = gradebook.notices_of_maximums(|part| self.rules.points_for(part));
        notices.extend(comparison.notices_of_cells(gradebook, self.parts.len()));
        files.write(GRADEBOOK_FILE, gradebook.filled(&comparison.filled)?)?;
        if gradebook.is_of_service() {
            let archive = feedback::archive(&self.listed_grades(grades), self.parts[0]);
            let (archive, notice) = archive.map_err(|error| error.to_string())?;
            files.write(FEEDBACK_FILE, archive)?;
            notices.extend(notice);
        }
        Ok(notices)
    }

    fn record_export(
        &self,
        gradebook: &Gradebook,
        exports: &mut Exports,
        comparison: &Comparison,
        [before, after]: [&[Grade]; 2],
    ) {
        for column in &gradebook.columns {
            let name = gradebook.name_of_column(column.position);
            for earlier in exports.parts.values_mut() {
                earlier.column.take_if(|it| gradebook.find_column(it) == Some(column.position));
            }
            let of_row = |row: &String| (row.clone(), exports.written(&column.parts, row));
            let mut written = BTreeMap::from_iter(after.iter().map(|grade| of_row(&grade.name)));
            for cell in comparison.filled.iter().filter(|cell| cell.column == column.position) {
                let row = self.listed[cell.student].name.clone();
                written.entry(row).or_default().insert(cell.points.clone());
            }
            for part in &column.parts {
                let awaited = exports.parts.remove(&part.name).unwrap_or_default().awaited;
                let is_corrected = |row: &String| {
                    let mut grades = before.iter().chain(after).filter(|it| it.name == *row);
                    let has_correction = |it: &Grade| it.part(&part.name)?.corrected;
                    awaited.contains_key(row) || grades.any(|it| has_correction(it).is_some())
                };
                let cells = comparison.filled.iter().filter(|it| it.column == column.position);
                let cells = cells.filter(|cell| cell.is_new());
                let cells =
                    cells.map(|it| (self.listed[it.student].name.clone(), it.points.clone()));
                let export = Export {
                    settings: self.settings.clone(),
                    maximum: self.rules.points_for(part),
                    points: points_of(&part.name, after),
                    column: name.clone(),
                    awaited: cells.filter(|(row, _)| is_corrected(row)).collect(),
                    written: written.clone(),
                };
                exports.parts.insert(part.name.clone(), export);
            }
        }
    }

    /// Returns all grades with today's corrections, including one for each listed student. Saves
    /// those that have changed.
    fn correct(&self, grades: &[Grade], copies: &mut Vec<PathBuf>) -> Result<Vec<Grade>> {
        let mut by_name: BTreeMap<_, _> = grades.iter().map(|it| (&it.name, it.clone())).collect();
        let mut adopted = BTreeSet::new();
        for Row { name, student } in self.listed {
            let empty = Grade { name: name.clone(), student: student.clone(), ..Grade::default() };
            let grade = by_name.entry(name).or_insert(empty);
            if grade.student != *student && !grade.is_unreadable() {
                grade.student.clone_from(student);
                adopted.insert(name);
            }
        }
        let possible = |part: &Part| self.possible(part, grades);
        for (name, grade) in &mut by_name {
            let was_corrected = grade.is_corrected();
            *grade = self.corrections.apply_to_all_parts(grade, self.course, possible);
            // An interrupted command may have corrected only some of a student's files.
            if was_corrected || grade.is_corrected() || adopted.contains(name) {
                copies.extend(save_grade(&self.out.join(name), &grade.latest(), grade)?);
            }
        }
        Ok(by_name.into_values().collect())
    }

    /// Returns the full points of a part. Its policy may be that of an earlier command.
    fn possible(&self, part: &Part, grades: &[Grade]) -> f64 {
        let of_class = grades.iter().filter_map(|grade| grade.part(&part.name));
        let lacks_upload = |it: &&PartGrade| it.reason.as_deref() == Some(NO_UPLOAD);
        let is_of_command = self.parts.iter().any(|it| it.name == part.name);
        match of_class.min_by_key(lacks_upload) {
            Some(saved) if !(is_of_command && lacks_upload(&saved)) => saved.possible,
            _ => self.rules.points_for(part),
        }
    }
}
