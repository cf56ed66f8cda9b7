//! Keeps points out of another part's column. For a new deadline, the staff must change several
//! settings, and may forget one.

use super::{Column, Gradebook, POINTS, is_called, joined, title};
use crate::grade::names::words;
use crate::grade::results::exports::{ColumnName, Exports};
use crate::grade::students::roster::moodle::participant;
use course::{Course, Part, Result};

/// Some of this many participants of a worksheet stay in the course.
const REMEMBERED_PARTICIPANTS: usize = 10;

/// Returns the heading in a setting such as `2A=Lab 2B` or `2=Raft`, which names the parts too.
pub(crate) fn deliberate_heading<'s>(setting: &'s str, parts: &[&Part]) -> Result<Option<&'s str>> {
    let looks_like_parts = |(named, _): &(&str, &str)| {
        named.split('+').all(|name| name.len() <= 2 && name.starts_with(char::is_numeric))
    };
    let ours = joined(parts);
    let split = setting.split_once('=').filter(|it| it.0 == ours || looks_like_parts(it));
    let Some((named, heading)) = split else { return Ok(None) };
    if named.eq_ignore_ascii_case(&ours) || parts.iter().all(|part| part.lab() == named) {
        return Ok(Some(heading));
    }
    Err(format!("COLUMN is for the points of {named}, but this command grades {ours}").into())
}

impl Gradebook<'_> {
    /// Refuses a column that belongs to another part. Returns a notice for each part that was last
    /// exported elsewhere.
    pub(crate) fn check_columns(
        &self,
        course: &Course,
        exports: &Exports,
        has_uploads: bool,
    ) -> Result<Vec<String>> {
        let mut notices = Vec::new();
        for column in self.columns.iter().filter(|_| !self.is_deliberate) {
            let heading = self.heading(column.position);
            let ours = joined(&column.parts);
            let mut earlier = column.parts.iter().filter_map(|part| column_of(part, exports));
            let moved = earlier.find(|it| self.find_column(it) != Some(column.position));
            let is_other_sheet = moved.is_some_and(|it| !it.participants.is_empty())
                && self.participants().next().is_some();
            let of_sheet = format!("{ours} was last exported to another assignment's worksheet");
            // Moodle's heading says nothing, and the uploads would replace the saved points.
            let of_sheet = Some(of_sheet).filter(|_| is_other_sheet);
            let why = self.other_owner(column, course, exports);
            if let Some(why) = why.or(of_sheet.clone().filter(|_| has_uploads)) {
                return Err(format!(
                    "the points of {ours} do not go into the column {heading:?}, because {why}. \
                     Check PARTS, RULES, ROSTER and COLUMN. If you do want them there, set \
                     COLUMN=\"{ours}={}\"",
                    title(heading)
                )
                .into());
            }
            notices.extend(of_sheet.or(moved.map(|ColumnName { heading, .. }| {
                format!("{ours} was last exported to {heading:?}, and now goes to another column")
            })));
        }
        Ok(notices)
    }

    /// Says which other part a column belongs to, if there is one.
    fn other_owner(&self, column: &Column, course: &Course, exports: &Exports) -> Option<String> {
        let Column { position, parts } = column;
        let heading = self.heading(*position);
        let is_other = |other: &&Part| parts.iter().all(|it| it.in_course() != other.in_course());
        let others = Vec::from_iter(course.parts.iter().filter(is_other));
        if let Some(other) = others.iter().find(|other| names(heading, &other.name)) {
            return Some(format!("its heading names {}", other.name));
        }
        // A course may number its assignments in its own way, unless our lab has a column too.
        let is_our_lab = |heading: &str| parts.iter().any(|part| names(heading, part.lab()));
        let is_of_lab = heading.to_lowercase().contains("lab") && !is_our_lab(heading);
        let mut labs = self.table.headings.iter().filter(|it| it.to_lowercase().contains("lab"));
        if is_of_lab && labs.any(|other| is_our_lab(other)) {
            let named = others.iter().find(|other| names(heading, other.lab()));
            if let Some(other) = named {
                return Some(format!("its heading names Lab {}", other.lab()));
            }
        }
        let is_here = |name: &ColumnName| self.find_column(name) == Some(*position);
        let received = others.iter().find(|other| column_of(other, exports).is_some_and(is_here));
        received.map(|other| format!("it last received {}", other.name))
    }

    /// Returns `None` for a general heading such as `points` in a plain table, which the staff may
    /// use for every deadline.
    pub(crate) fn name_of_column(&self, position: usize) -> Option<ColumnName> {
        let participants = self.participants().take(REMEMBERED_PARTICIPANTS).map(String::from);
        let heading = self.heading(position).to_owned();
        let name = ColumnName { heading, participants: participants.collect() };
        self.find_column(&name).and(Some(name))
    }

    pub(crate) fn find_column(
        &self,
        ColumnName { heading, participants }: &ColumnName,
    ) -> Option<usize> {
        let is_general = POINTS.iter().any(|general| is_called(heading, general));
        let is_same_sheet = self.participants().any(|own| participants.iter().any(|it| it == own));
        let position = self.table.headings.iter().position(|it| is_called(it, heading));
        position.filter(|_| !is_general || is_same_sheet)
    }

    fn participants(&self) -> impl Iterator<Item = &str> {
        self.table.rows.iter().filter_map(|row| participant(row.first()?))
    }
}

fn column_of<'e>(part: &Part, exports: &'e Exports) -> Option<&'e ColumnName> {
    exports.parts.get(&part.name)?.column.as_ref()
}

/// Whether a heading such as `Lab 2B`, `lab2b` or `Lab 2 Part B` has the name of a part or a lab.
fn names(heading: &str, name: &str) -> bool {
    let words = words(&title(heading).to_uppercase());
    let words = words.iter().map(|word| word.trim_start_matches("LAB").trim_start_matches("PART"));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    words.contains(&name) || words.windows(2).any(|pair| pair.concat() == name)
}
