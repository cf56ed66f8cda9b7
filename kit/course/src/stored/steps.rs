//! Reads the steps from a page, for a table without rows for them.

use crate::{Point, StepRow, points};

/// A step has the tasks that it names in backticks.
pub(crate) fn steps_on(page: &str) -> Vec<StepRow> {
    let row = |(point, number): (Point, usize)| {
        let tasks = point.text.split('`').skip(1).step_by(2).map(String::from).collect();
        StepRow { number, tasks, ..StepRow::default() }
    };
    points(page, "steps").into_iter().zip(1..).map(row).collect()
}

/// Splits a bullet such as `Hints 1 and 2. Look at kill.` into the numbers and its own words.
pub(crate) fn split_hint_numbers(bullet: &str) -> (Vec<usize>, &str) {
    let (list, own) = bullet.split_once(['.', '。']).unwrap_or_default();
    let numbers = Vec::from_iter(list.split(|it: char| !it.is_ascii_digit()).flat_map(str::parse));
    let is_list = list.starts_with("Hint") || list.starts_with("提示");
    if is_list && !numbers.is_empty() { (numbers, own) } else { (Vec::new(), bullet) }
}

#[test]
fn a_table_without_steps_gets_those_of_its_pages() {
    for mut part in crate::Course::load().parts.into_iter().filter(|part| !part.is_beyond()) {
        let rows = part.step_rows.take().expect("our table has steps");
        let read = part.steps();
        assert_eq!(read.len(), rows.len(), "{}", part.name);
        for (read, row) in read.iter().zip(&rows) {
            let is_named = |name| read.tasks.contains(name);
            assert!(row.tasks.iter().all(is_named), "{}: {row:?}", part.name);
        }
    }
}
