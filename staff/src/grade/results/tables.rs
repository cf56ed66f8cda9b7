//! Ends a command of grading: applies the corrections to all grades, and writes the files that
//! describe the whole class.

use crate::grade::print_notice;
use crate::grade::results::class_table;
use crate::grade::results::corrections::Corrections;
use crate::grade::results::feedback::{self, FEEDBACK_FILE};
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::own_files::OwnFiles;
use crate::grade::results::saved_grades::{TABLE_FILE, save_grade};
use crate::grade::results::sheet::{Grade, NO_UPLOAD, PartGrade};
use crate::grade::rules::GradingRules;
use crate::grade::spreadsheet::BYTE_ORDER_MARK;
use crate::grade::students::rows::Row;
use course::{Course, Part};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

pub struct Tables<'t> {
    pub course: &'t Course,
    pub rules: &'t GradingRules,
    pub out: &'t Path,
    /// The parts of this command.
    pub parts: &'t [&'t Part],
    pub corrections: &'t Corrections,
    pub gradebook: Option<Gradebook<'t>>,
    /// The row of each student of the roster.
    pub listed: &'t [Row],
}

impl Tables<'_> {
    /// Returns the copies of files that were in the way.
    pub fn write(&self, grades: &[Grade]) -> Result<Vec<PathBuf>, String> {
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
        let mut copies = Vec::new();
        for (name, grade) in &mut by_name {
            let was_corrected = grade.is_corrected();
            *grade = self.corrections.apply_to_all_parts(grade, self.course, possible);
            // An interrupted command may have corrected only some of a student's files.
            if was_corrected || grade.is_corrected() || adopted.contains(name) {
                copies.extend(save_grade(&self.out.join(name), &grade.latest(), grade)?);
            }
        }
        let grades: Vec<Grade> = by_name.values().cloned().collect();
        self.corrections.notices(&grades).iter().for_each(print_notice);

        let mut files = OwnFiles::in_folder(self.out);
        let table = class_table::to_csv(self.course, &grades, self.corrections)?;
        files.write(TABLE_FILE, format!("{BYTE_ORDER_MARK}{table}"))?;
        if let Some(gradebook) = &self.gradebook {
            let listed: Vec<&Grade> = self.listed.iter().map(|row| &by_name[&row.name]).collect();
            self.notice_of_missing(&listed).iter().for_each(print_notice);
            files.write(GRADEBOOK_FILE, gradebook.filled(&listed)?)?;
            if gradebook.is_of_service() {
                let archive = feedback::archive(&listed, self.parts[0]);
                files.write(FEEDBACK_FILE, archive.map_err(|error| error.to_string())?)?;
            }
        }
        Ok([files.copies, copies].concat())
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

    /// Names a student who lacks parts of this command, and those parts unless they are all.
    fn missing(&self, grade: &Grade) -> Option<String> {
        let student = grade.student.as_ref()?;
        let names = self.parts.iter().map(|part| part.name.as_str());
        let lacking: Vec<&str> = names.filter(|name| grade.part(name).is_none()).collect();
        match lacking.len() {
            0 => None,
            count if count == self.parts.len() => Some(student.to_string()),
            _ => Some(format!("{student} for {}", lacking.join(" and "))),
        }
    }

    fn notice_of_missing(&self, listed: &[&Grade]) -> Option<String> {
        let list = Vec::from_iter(listed.iter().filter_map(|grade| self.missing(grade))).join("; ");
        let text =
            format!("these students have no upload, so their cells stay as they are: {list}");
        (!list.is_empty()).then_some(text)
    }
}
