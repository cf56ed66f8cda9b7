//! Finds the row of an upload by its name alone.

use super::{Assigned, Row, Work};
use crate::grade::names::are_identical;
use crate::grade::results::sheet::Grade;
use crate::grade::uploads::class::Student;
use crate::grade::uploads::files::name_without_archive_ending;
use crate::grade::uploads::upload_names::{ExportedName, is_canvas_export, student_key};
use std::collections::{BTreeMap, BTreeSet};

/// A student keeps the row that an earlier export gave them.
pub(super) fn assign(students: Vec<Student>, saved: &[Grade], has_canvas_roster: bool) -> Assigned {
    let names: BTreeSet<String> = students.iter().map(|it| it.name.clone()).collect();
    let uploads = students.iter().flat_map(Student::upload_names).chain(&names);
    let earlier = saved.iter().flat_map(|grade| grade.upload_names().chain([&grade.name]));
    let is_canvas = is_canvas_export(uploads.chain(earlier)) || has_canvas_roster;
    let rows = by_key(saved, is_canvas);
    let similar = by_key(saved, true);
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    names.iter().for_each(|name| *counts.entry(student_key(name, is_canvas)).or_default() += 1);

    let mut assigned = Assigned::default();
    for mut student in students {
        // Only Canvas shows lateness in a name. In any other export, the word is there by chance.
        if !is_canvas {
            student.deliveries.iter_mut().for_each(|it| it.origin.late = None);
        }
        let name = &student.name;
        let key = student_key(name, is_canvas);
        let is_alone = counts[&key] == 1;
        let mut own = rows.get(&key).cloned().unwrap_or_default();
        // If several uploads share a key, only an identical name shows whose row it is.
        own.retain(|grade| is_alone || are_identical(&grade.name, name));
        own.sort_by_key(|grade| grade.name != *name);
        let new = new_row(&student, is_canvas && is_alone);
        let mut similar = similar.get(&student_key(name, true)).into_iter().flatten();
        // The upload gets a new row, although a similar saved row has no upload of its own name.
        let may_be_same_student = |grade: &&&Grade| own.is_empty() && !names.contains(&grade.name);
        if let Some(other) = similar.find(may_be_same_student) {
            let other = &other.name;
            let notice = format!("{name} and the saved row {other} count as different students");
            assigned.notices.push(notice);
        }
        let rows = continued(new, &own, &mut assigned.notices);
        assigned.works.push(Work { handed_in: student, rows });
    }
    assigned
}

/// A grade that is named after a student is also found by the names of its uploads.
fn by_key(saved: &[Grade], is_canvas: bool) -> BTreeMap<String, Vec<&Grade>> {
    let mut rows: BTreeMap<String, Vec<&Grade>> = BTreeMap::new();
    for grade in saved {
        let uploads = grade.upload_names().filter(|_| grade.student.is_some());
        let stems = uploads.map(|name| name_without_archive_ending(name.as_ref()));
        let keys = stems.chain([grade.name.clone()]).map(|name| student_key(&name, is_canvas));
        for key in BTreeSet::from_iter(keys) {
            rows.entry(key).or_default().push(grade);
        }
    }
    rows
}

/// The number and the lateness in a name from Canvas belong to one upload, and not to the student.
fn new_row(student: &Student, is_canvas: bool) -> Row {
    let exported = ExportedName::parse(student.exported_name());
    match exported.filter(|exported| is_canvas && exported.is_canvas()) {
        Some(it) => Row { name: student_key(&student.name, true), student: Some(it.person()) },
        None => Row { name: student.name.clone(), student: None },
    }
}

/// Returns the saved rows that an upload continues, or else its new row.
fn continued(new: Row, saved: &[&Grade], notices: &mut Vec<String>) -> Vec<Row> {
    let Some((first, others)) = saved.split_first() else { return vec![new] };
    // The members of a team share their upload.
    if saved.iter().all(|grade| grade.student.is_some()) {
        return saved.iter().map(|grade| Row::of(grade)).collect();
    }
    let name = &first.name;
    if !are_identical(name, &new.name) {
        notices.push(format!("the grade of {} goes into the existing row {name}", new.name));
    }
    for other in others {
        notices.push(format!(
            "the rows {name} and {} belong to the same student, and this command uses the first. \
             If you no longer need the second, remove its folder from OUT",
            other.name
        ));
    }
    vec![Row { name: name.clone(), student: first.student.clone().or(new.student) }]
}
