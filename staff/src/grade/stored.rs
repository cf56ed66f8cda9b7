//! Supplies what the grades, records and uploads of earlier releases lack.

use super::policy::Kind;
use super::results::exports::{ColumnName, Export};
use super::results::sheet::PartGrade;
use super::spreadsheet::number;
use super::uploads::origin::Origin;
use course::{Course, Part, format_points};

/// The kit's folders that uploads from the handouts up to 2027.1 have under other names.
pub(super) const RENAMED_FOLDERS: [&str; 5] =
    ["kit/cluster", "kit/raftlab", "kit/restrictions", "kit/rules", "kit/step-rules"];

/// The grades of 2027.1 and earlier do not name their policy, but their tests show it.
pub(super) fn policy_of(grade: &PartGrade, course: &Course) -> Kind {
    let mut owners = grade.tests.iter().filter_map(|test| Some(course.test(&test.test)?.0));
    let is_extra = |owner: &Part| owner.name != grade.part && owner.in_course() == grade.part;
    if owners.any(is_extra) {
        Kind::Recommended
    } else if grade.tests.iter().any(|test| test.runs > 1) {
        Kind::File
    } else {
        Kind::Mit
    }
}

/// A grade without a record of its upload has a row that is named after the upload.
pub(super) fn upload_of(grade: &PartGrade, row: &str) -> Origin {
    grade.upload.clone().unwrap_or_else(|| Origin::named(vec![row.to_owned()]))
}

/// Stands for the column of an export of 2026.9, until [`complete_export`] has named it.
pub(super) fn unrecorded_column() -> Option<ColumnName> {
    Some(ColumnName::default())
}

/// Release 2026.9 recorded only the setting `COLUMN`.
pub(super) fn complete_export(export: &mut Export) {
    if export.column == unrecorded_column() {
        let setting = export.settings.iter().find(|(name, _)| name == "COLUMN");
        let heading = setting.map(|(_, heading)| heading.clone());
        export.column = heading.map(|heading| ColumnName { heading, participants: Vec::new() });
    }
}

/// Returns the number in a row's cell of the last gradebook. A record of 2027.1 or earlier knows
/// no other number that was written.
pub(super) fn last_written(exports: &[&Export], row: &str) -> Option<String> {
    let points = exports.iter().map(|export| number(export.points.get(row)?));
    points.sum::<Option<f64>>().filter(|_| !exports.is_empty()).map(format_points)
}
