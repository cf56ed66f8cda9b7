//! Keeps points out of another part's column. For a new deadline, the staff must change several
//! settings, and may forget one.

use super::{Column, Gradebook, POINTS, is_called, joined, title};
use crate::grade::names::words;
use crate::grade::results::exports::Exports;
use crate::grade::students::roster::moodle::participant;
use course::{Course, Part};

impl Gradebook<'_> {
    /// Refuses a column that belongs to another part. Returns a notice for each part that was last
    /// exported elsewhere.
    pub fn check_columns(&self, course: &Course, exports: &Exports) -> Result<Vec<String>, String> {
        let mut notices = Vec::new();
        for Column { position, parts } in self.columns.iter().filter(|_| !self.is_deliberate) {
            let heading = self.heading(*position);
            let ours = joined(parts);
            let is_other =
                |other: &&Part| parts.iter().all(|it| it.in_course() != other.in_course());
            let mut others = course.parts.iter().filter(is_other);
            let column_of = |part: &Part| exports.parts.get(&part.name)?.column.as_deref();
            let is_this = |name: &str| self.find_column(name) == Some(*position);
            let named = others.clone().find(|other| names_part(heading, other));
            let named = named.map(|other| format!("its heading names {}", other.name));
            let received = others.find(|other| column_of(other).is_some_and(is_this));
            let received = received.map(|other| format!("it last received {}", other.name));
            if let Some(why) = named.or(received) {
                return Err(format!(
                    "the points of {ours} do not go into the column {heading:?}, because {why}. \
                     Check PARTS, RULES, ROSTER and COLUMN. If you do want them there, set \
                     COLUMN=\"{ours}={}\"",
                    title(heading)
                ));
            }
            let moved = parts.iter().find_map(|part| column_of(part).filter(|it| !is_this(it)));
            notices.extend(moved.map(|earlier| {
                format!("{ours} was last exported to {earlier:?}, and now goes to another column")
            }));
        }
        Ok(notices)
    }

    /// Returns a name by which a later command recognizes this column, if there is one.
    pub fn name_of_column(&self, position: usize) -> Option<String> {
        let heading = self.heading(position);
        if !POINTS.iter().any(|general| is_called(heading, general)) {
            return Some(heading.to_owned());
        }
        // Moodle gives each participant another number in each assignment.
        Some(format!("{heading} of participant {}", self.participants().min()?))
    }

    pub fn find_column(&self, name: &str) -> Option<usize> {
        let (name, participant) = match name.split_once(" of participant ") {
            Some((heading, number)) => (heading, Some(number)),
            None if POINTS.iter().any(|general| is_called(name, general)) => return None,
            None => (name, None),
        };
        let is_same_sheet = participant.is_none_or(|it| self.participants().any(|own| own == it));
        self.table.headings.iter().position(|it| is_called(it, name)).filter(|_| is_same_sheet)
    }

    fn participants(&self) -> impl Iterator<Item = &str> {
        self.table.rows.iter().filter_map(|row| participant(row.first()?))
    }
}

/// Whether a heading such as `Lab 2B`, `lab2b` or `Lab 2 Part B` names a part.
fn names_part(heading: &str, part: &Part) -> bool {
    let words = words(&title(heading).to_uppercase());
    let words = words.iter().map(|word| word.trim_start_matches("LAB").trim_start_matches("PART"));
    let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
    words.contains(&part.name.as_str()) || words.windows(2).any(|pair| pair.concat() == part.name)
}
