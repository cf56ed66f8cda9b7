//! Reads the steps from a page, for a table without rows for them.

use crate::{Point, StepRow, points};

/// A step has the tasks that it names in backticks.
pub fn steps_on(page: &str) -> Vec<StepRow> {
    let row = |(point, number): (Point, usize)| {
        let tasks = point.text.split('`').skip(1).step_by(2).map(String::from).collect();
        let (list, _) = point.split_note();
        let hints = list.split(|it: char| !it.is_ascii_digit()).flat_map(str::parse).collect();
        StepRow { number, tasks, hints, ..StepRow::default() }
    };
    points(page, "steps").into_iter().zip(1..).map(row).collect()
}

#[test]
fn a_table_without_steps_gets_those_of_its_pages() {
    for mut part in crate::Course::load().parts.into_iter().filter(|part| !part.is_beyond()) {
        let rows = part.step_rows.take().expect("our table has steps");
        let read = part.steps();
        assert_eq!(read.len(), rows.len(), "{}", part.name);
        for (read, row) in read.iter().zip(&rows) {
            assert_eq!(read.hints, row.hints, "{}: {row:?}", part.name);
            let is_named = |name| read.tasks.contains(name);
            assert!(row.tasks.iter().all(is_named), "{}: {row:?}", part.name);
        }
    }
}
