//! Follows a correction until a roster shows it. Each command overwrites the gradebook of the one
//! before, whether or not the staff have imported that file.

use crate::grade::results::exports::{self, Export, Exports};
use crate::grade::results::gradebook::{GRADEBOOK_FILE, Gradebook};
use crate::grade::results::sheet::Grade;
use crate::grade::results::tables::Tables;
use crate::grade::spreadsheet::number;
use crate::grade::{notice_of_list, shown};

/// Names the corrections that may never reach the service. Forgets those that a roster shows.
pub(super) fn notices(
    tables: &Tables,
    gradebook: &Gradebook,
    exports: &mut Exports,
    grades: &[Grade],
) -> Vec<String> {
    let mut notices = Vec::from_iter(outside_roster(tables, grades));
    for part in tables.course.parts.iter().filter(|part| !tables.exports(part)) {
        if let Some(export) = exports.parts.get_mut(&part.name) {
            notices.extend(not_imported(tables, gradebook, &part.name, export));
        }
    }
    notices
}

fn outside_roster(tables: &Tables, grades: &[Grade]) -> Option<String> {
    let is_corrected = |grade: &&Grade| {
        tables.parts.iter().any(|it| grade.part(&it.name).is_some_and(|it| it.corrected.is_some()))
    };
    let is_unlisted = |grade: &&Grade| tables.listed.iter().all(|row| row.name != grade.name);
    let rows = grades.iter().filter(is_corrected).filter(is_unlisted).map(|it| it.name.clone());
    let what =
        format!("the roster lacks these rows, so their corrections are not in {GRADEBOOK_FILE}");
    notice_of_list(&what, rows)
}

fn not_imported(
    tables: &Tables,
    gradebook: &Gradebook,
    part: &str,
    export: &mut Export,
) -> Option<String> {
    let column = export.column.as_ref().and_then(|name| gradebook.find_column(name));
    let student = |row: &String| tables.listed.iter().position(|listed| listed.name == *row);
    let mut rows = Vec::new();
    export.awaited.retain(|row, points| match (column, student(row)) {
        (Some(column), Some(student)) => {
            let has_arrived = number(gradebook.cell(student, column)) == number(points);
            rows.extend((!has_arrived).then(|| row.clone()));
            !has_arrived
        }
        // This may be the roster of another section.
        (Some(_), None) => true,
        // No later roster can show more than this one, so one notice must do.
        (None, _) => {
            rows.push(row.clone());
            false
        }
    });
    let rows = rows.join(", ");
    if rows.is_empty() {
        return None;
    }
    let what = if column.is_some() {
        format!("the roster does not show the corrected points of {part} for {rows}")
    } else {
        format!("this command replaces a {GRADEBOOK_FILE} that corrected {part} for {rows}")
    };
    Some(format!(
        "{what}. If you have not imported them, first import this command's file. Then download \
         that assignment's roster again, run `{}`, and import the new file",
        exports::command(&export.settings, shown(tables.out))
    ))
}
