//! The table of a class, which only the staff read.

use crate::grade::results::corrections::Corrections;
use crate::grade::results::sheet::{Grade, NO_UPLOAD, PartGrade};
use crate::grade::spreadsheet::Table;
use crate::grade::uploads::files::name_without_archive_ending;
use course::{Course, Result, format_points};

type Detail = fn(&Grade, &PartGrade) -> Option<String>;

/// The further columns of each part.
const DETAILS: [(&str, Detail); 6] = [
    ("upload", upload),
    ("time", |_, part| part.upload.as_ref()?.time.clone()),
    ("late", |_, part| Some(if part.upload.as_ref()?.late? { "yes" } else { "no" }.into())),
    ("replaced upload", |_, part| Some(part.replaced.as_ref()?.upload.list())),
    ("replaced points", |_, part| part.replaced.as_ref()?.score.map(format_points)),
    ("tested points", |_, part| part.corrected?.from.map(format_points)),
];

/// Returns a row for each student: name, points, points of each part, and the reason if some tests
/// were not run. Further columns follow only if some student has a value in them.
pub(crate) fn to_csv(
    course: &Course,
    grades: &[Grade],
    corrections: &Corrections,
) -> Result<String> {
    let first_of = |name: &str| grades.iter().find_map(|grade| grade.part(name));
    let parts: Vec<&PartGrade> = course.parts.iter().filter_map(|it| first_of(&it.name)).collect();
    let table = Table { headings: vec![], rows: vec![vec![]; grades.len()], separator: b',' };
    let mut columns = Columns { table, grades };
    columns.add("name", |grade| Some(grade.name.clone()));
    columns.add("points", |grade| grade.score.map(format_points));
    columns.add("possible", |grade| possible(grade, &parts).map(format_points));
    for PartGrade { part, .. } in &parts {
        columns.add(part, |grade| grade.part(part)?.score.map(format_points));
    }
    columns.add("reason", |grade| Some(reason(grade, &parts)));
    columns.add_if_used("student", |grade| Some(grade.student.as_ref()?.name.clone()));
    columns.add_if_used("id", |grade| Some(grade.student.as_ref()?.id().to_owned()));
    for PartGrade { part, .. } in &parts {
        for (heading, detail) in DETAILS {
            columns.add_if_used(&format!("{part} {heading}"), |it| detail(it, it.part(part)?));
        }
        columns
            .add_if_used(&format!("{part} correction"), |it| corrections.reasons(&it.name, part));
    }
    // The students choose the names of their uploads.
    columns.table.without_formulas().to_csv()
}

struct Columns<'c> {
    table: Table,
    grades: &'c [Grade],
}

impl Columns<'_> {
    fn add(&mut self, heading: &str, cell: impl Fn(&Grade) -> Option<String>) {
        self.table.headings.push(heading.to_owned());
        for (row, grade) in self.table.rows.iter_mut().zip(self.grades) {
            row.push(cell(grade).unwrap_or_default());
        }
    }

    fn add_if_used(&mut self, heading: &str, cell: impl Fn(&Grade) -> Option<String>) {
        if self.grades.iter().any(|grade| cell(grade).is_some()) {
            self.add(heading, cell);
        }
    }
}

/// Returns the parts that a student has not handed in. A row without a student may be only one of
/// somebody's uploads, so it misses nothing.
fn missed<'p>(grade: &Grade, parts: &[&'p PartGrade]) -> Vec<&'p PartGrade> {
    let is_missed = |it: &&PartGrade| grade.student.is_some() && grade.part(&it.part).is_none();
    parts.iter().copied().filter(is_missed).collect()
}

fn possible(grade: &Grade, parts: &[&PartGrade]) -> Option<f64> {
    let missed: f64 = missed(grade, parts).iter().map(|part| part.possible).sum();
    (!grade.is_unreadable()).then_some(grade.possible + missed)
}

fn reason(grade: &Grade, parts: &[&PartGrade]) -> String {
    let missed: Vec<&str> = missed(grade, parts).iter().map(|it| it.part.as_str()).collect();
    let missed = (!missed.is_empty()).then(|| format!("{}: {NO_UPLOAD}", missed.join(" ")));
    Vec::from_iter(grade.why_not_run().into_iter().chain(missed)).join("; ")
}

/// Returns the upload, unless the name of the row says the same.
fn upload(grade: &Grade, part: &PartGrade) -> Option<String> {
    let list = part.upload.as_ref()?.list();
    let is_same = list == grade.name || name_without_archive_ending(list.as_ref()) == grade.name;
    (grade.student.is_some() || !is_same).then_some(list)
}
