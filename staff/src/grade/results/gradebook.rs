//! Fills the points into a roster, so that the service that exported it can import it again.

mod guard;

use crate::grade::names::{letters, words};
use crate::grade::results::comparison::FilledCell;
use crate::grade::spreadsheet::{BYTE_ORDER_MARK, Table, number};
use crate::grade::students::roster::{POINTS_POSSIBLE, Roster};
use crate::grade::uploads::upload_names::{Service, is_number};
use course::{Part, Result, format_points};
use std::collections::BTreeSet;

pub(crate) const GRADEBOOK_FILE: &str = "gradebook.csv";

const POINTS: &[&str] = &["points", "Grade", "Score", "Bewertung", "成绩"];
const MAXIMUM: &[&str] = &["Maximum grade", "Bestwertung", "最高分", "最高成绩"];

pub(crate) struct Gradebook<'g> {
    pub roster: &'g Roster,
    /// The roster, with a column for the points if it had none.
    table: Table,
    pub columns: Vec<Column<'g>>,
    /// Whether the staff have named the parts together with the column, as in `2A=Lab 2B`.
    is_deliberate: bool,
}

/// A column that gets the sum of its parts.
pub(crate) struct Column<'g> {
    pub position: usize,
    pub parts: Vec<&'g Part>,
}

impl<'g> Gradebook<'g> {
    /// Chooses the columns for these parts. `heading` is the one that the staff have named.
    pub(crate) fn new(
        roster: &'g Roster,
        parts: &[&'g Part],
        heading: Option<&str>,
    ) -> Result<Gradebook<'g>> {
        let deliberate = guard::deliberate_heading(heading.unwrap_or_default(), parts)?;
        let is_deliberate = deliberate.is_some();
        let heading = deliberate.or(heading);
        let mut table = roster.table.clone();
        let open = open_columns(roster);
        if let Some(columns) = columns_of_parts(&table, &open, parts).filter(|_| heading.is_none())
        {
            return Ok(Gradebook { roster, table, columns, is_deliberate });
        }
        let mut fitting = open.clone();
        if heading.is_some() || roster.service != Some(Service::Canvas) {
            let wanted = if heading.is_some() { heading.as_slice() } else { POINTS };
            fitting.retain(|it| wanted.iter().any(|name| is_called(&table.headings[*it], name)));
        } else {
            fitting.retain(|it| open.len() == 1 && !names_other_work(&table.headings[*it], parts));
        }
        let position = match fitting[..] {
            [only] => only,
            [] if roster.service.is_none() => {
                table.headings.push(heading.unwrap_or(POINTS[0]).to_owned());
                table.rows.iter_mut().for_each(|row| row.push(String::new()));
                table.headings.len() - 1
            }
            _ if open.is_empty() => {
                return Err(String::from(
                    "the roster has no column for an assignment: publish the assignment in Canvas, \
                     and export the gradebook again. If you made this table yourself, call its \
                     first column `name`",
                )
                .into());
            }
            _ => {
                let headings: Vec<&String> = open.iter().map(|it| &table.headings[*it]).collect();
                return Err(format!(
                    "the roster's column for the points is not clear: set COLUMN to one of \
                     {headings:?}"
                )
                .into());
            }
        };
        let columns = vec![Column { position, parts: parts.to_vec() }];
        Ok(Gradebook { roster, table, columns, is_deliberate })
    }

    /// Says which column gets which parts.
    pub(crate) fn summary(&self) -> String {
        let of_column = |Column { position, parts }: &Column| {
            let names = Vec::from_iter(parts.iter().map(|part| part.name.as_str())).join(" + ");
            format!("{names} in the column {:?}", self.heading(*position))
        };
        Vec::from_iter(self.columns.iter().map(of_column)).join(", ")
    }

    /// Warns of each column whose maximum in the service is not that of its parts.
    pub(crate) fn notices_of_maximums(&self, points_for: impl Fn(&Part) -> f64) -> Vec<String> {
        let notice = |Column { position, parts }: &Column| {
            let ours = format_points(parts.iter().map(|part| points_for(part)).sum());
            let theirs = format_points(self.maximum(*position)?);
            let heading = self.heading(*position);
            (ours != theirs).then(|| {
                format!(
                    "the column {heading:?} gets up to {ours} points, but the assignment's maximum \
                     is {theirs}. Before you import {GRADEBOOK_FILE}, change that maximum, or set \
                     `points` in your policy and grade the uploads again"
                )
            })
        };
        self.columns.iter().filter_map(notice).collect()
    }

    pub(crate) fn heading(&self, column: usize) -> &str {
        &self.table.headings[column]
    }

    /// Returns what the roster has in a student's cell.
    pub(crate) fn cell(&self, student: usize, column: usize) -> &str {
        self.table.rows[self.roster.rows[student]][column].trim()
    }

    pub(crate) fn is_of_service(&self) -> bool {
        self.roster.service.is_some()
    }

    fn maximum(&self, column: usize) -> Option<f64> {
        let mut rows = self.table.rows.iter();
        match self.table.column(MAXIMUM) {
            Some(maximum) => rows.find_map(|row| number(&row[maximum])),
            None => number(&rows.find(|row| row[0].trim() == POINTS_POSSIBLE)?[column]),
        }
    }

    /// Returns the file. An import writes every cell, and would undo what has changed since the
    /// export. So the file has no other grades, and for a service no row without new points.
    pub(crate) fn filled(&self, cells: &[FilledCell]) -> Result<String> {
        let mut table = self.table.clone();
        let is_plain = !self.is_of_service();
        if !is_plain {
            table.separator = b',';
        }
        let decimal_mark = if table.separator == b';' { "," } else { "." };
        for FilledCell { student, column, points, .. } in cells {
            table.rows[self.roster.rows[*student]][*column] = points.replace('.', decimal_mark);
        }
        let mut unfilled = BTreeSet::from_iter(&self.roster.rows);
        cells.iter().for_each(|cell| _ = unfilled.remove(&self.roster.rows[cell.student]));
        keep_positions(&mut table.rows, |row| is_plain || !unfilled.contains(&row));
        let is_imported = Vec::from_iter((0..table.headings.len()).map(|it| self.is_imported(it)));
        for row in table.rows.iter_mut().chain([&mut table.headings]) {
            keep_positions(row, |column| is_imported[column]);
        }
        // Canvas would read the mark as part of the first heading.
        Ok(format!("{}{}", if is_plain { BYTE_ORDER_MARK } else { "" }, table.to_csv()?))
    }

    fn is_imported(&self, column: usize) -> bool {
        let is_needed = match self.roster.service {
            // Canvas recognizes the file by all its columns up to this one.
            Some(Service::Canvas) => Some(column) <= self.table.column(&["Section"]),
            // Moodle needs the time of each grade, whose heading depends on the language. Its
            // worksheet has no other assignment.
            Some(_) => true,
            None => self.roster.identifying_columns.contains(&column),
        };
        is_needed || self.columns.iter().any(|graded| graded.position == column)
    }
}

fn keep_positions<T>(items: &mut Vec<T>, stays: impl Fn(usize) -> bool) {
    let mut positions = 0..;
    items.retain(|_| positions.next().is_some_and(&stays));
}

fn joined(parts: &[&Part]) -> String {
    Vec::from_iter(parts.iter().map(|part| part.name.as_str())).join("+")
}

/// Returns the columns that may take points. In Canvas, these are the assignments.
fn open_columns(roster: &Roster) -> Vec<usize> {
    let headings = &roster.table.headings;
    let mut columns: Vec<usize> = (0..headings.len()).collect();
    columns.retain(|column| !roster.identifying_columns.contains(column));
    if roster.service == Some(Service::Canvas) {
        let section = roster.table.column(&["Section"]);
        columns.retain(|it| Some(*it) > section);
        let is_assignment = |it: &usize| title(&headings[*it]) != headings[*it].trim();
        // A table that was made by hand may lack the numbers of the assignments.
        if columns.len() > 1 {
            columns.retain(is_assignment);
        }
    }
    columns
}

/// Returns a column for each part, if exactly one heading names it: `Lab 2A (101)`.
fn columns_of_parts<'p>(
    table: &Table,
    open: &[usize],
    parts: &[&'p Part],
) -> Option<Vec<Column<'p>>> {
    let of_part = |part: &&'p Part| {
        let names = ["", "Lab", "Part"].map(|word| format!("{word} {}", part.name));
        let names_it =
            |it: &&usize| names.iter().any(|name| is_called(&table.headings[**it], name));
        match Vec::from_iter(open.iter().filter(names_it))[..] {
            [only] => Some(Column { position: *only, parts: vec![*part] }),
            _ => None,
        }
    };
    parts.iter().map(of_part).collect()
}

/// Whether a heading has the number of another lab or part.
fn names_other_work(heading: &str, parts: &[&Part]) -> bool {
    let is_ours = |word: String| {
        let word = word.to_uppercase();
        let number = word.trim_start_matches("LAB").trim_start_matches("PART");
        parts.iter().any(|part| part.name.starts_with(number) || word.ends_with(&part.name))
    };
    let is_numbered = |word: &String| word.contains(|it: char| it.is_ascii_digit());
    !words(title(heading)).into_iter().filter(is_numbered).all(is_ours)
}

fn is_called(heading: &str, name: &str) -> bool {
    words(heading) == words(name) || letters(title(heading)) == letters(name)
}

/// Returns a heading without the number that Canvas adds to an assignment.
fn title(heading: &str) -> &str {
    let numbered = heading.trim().strip_suffix(')').and_then(|rest| rest.rsplit_once(" ("));
    numbered.filter(|(_, id)| is_number(id)).map_or(heading.trim(), |(title, _)| title)
}
