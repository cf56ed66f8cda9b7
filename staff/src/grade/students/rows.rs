//! Gives each student one row in the grades, whatever their uploads are called from one deadline to
//! the next.

mod by_name;
mod by_person;
mod saved_rows;

use crate::grade::names::{are_equivalent, are_identical, lowercase};
use crate::grade::results::sheet::Grade;
use crate::grade::students::people::{People, Person};
use crate::grade::students::roster::Roster;
use crate::grade::uploads::class::{Class, Student};
use crate::grade::uploads::upload_names::Service;
use course::{Part, Result};
use saved_rows::SavedRows;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) const WRONG_MATCH_ADVICE: &str =
    "To undo a wrong match, see docs/grading.md#a-wrong-match";

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Row {
    /// The name of the row, and of the student's folder.
    pub name: String,
    pub student: Option<Person>,
}

/// A submission, and the rows that get its grade. A team has several.
pub(crate) struct Work {
    pub handed_in: Student,
    pub rows: Vec<Row>,
}

#[derive(Default)]
pub(crate) struct Assigned {
    pub works: Vec<Work>,
    /// The row of each student of the roster. It may have no grade yet.
    pub listed: Vec<Row>,
    pub notices: Vec<String>,
}

/// Finds the rows for the uploads of a class. The error names each match that is ambiguous.
pub(crate) fn assign(
    mut class: Class,
    roster: Option<&Roster>,
    saved: &[Grade],
    parts: &[&Part],
) -> Result<Assigned> {
    let of_names = class.decode_names();
    let has_canvas_roster = roster.is_some_and(|it| it.service == Some(Service::Canvas));
    let mut assigned = by_name::assign(class.students, saved, has_canvas_roster);
    let submitters = assigned.works.iter().flat_map(|work| &work.handed_in.team);
    let submitters = People::new(BTreeSet::from_iter(submitters.cloned()).into_iter().collect());
    let people = roster.map_or(&submitters, |roster| &roster.people);
    if !people.all.is_empty() {
        by_person::assign(&mut assigned, &SavedRows { people, roster, grades: saved, parts })?;
    }
    let mut owners = BTreeMap::new();
    for Work { handed_in, rows } in &assigned.works {
        for row in rows {
            if let Some(other) = owners.insert(&row.name, &handed_in.name) {
                return Err(format!(
                    "nothing was graded, because the uploads {other} and {} both belong to {}. \
                     Remove the one that should not count, or rename it to its student's id",
                    handed_in.name, row.name
                )
                .into());
            }
        }
    }
    assigned.notices.splice(..0, class.notices.into_iter().chain(of_names));
    Ok(assigned)
}

impl Assigned {
    /// Returns the rows of the saved grades, of the roster and of the uploads, each once.
    pub(crate) fn all_rows(&self, saved: &[Grade]) -> Vec<Row> {
        let of_works = self.works.iter().flat_map(|work| &work.rows);
        let rows = saved.iter().map(Row::of).chain(self.listed.iter().chain(of_works).cloned());
        BTreeMap::from_iter(rows.map(|row| (row.name.clone(), row))).into_values().collect()
    }
}

impl Row {
    pub(crate) fn of(grade: &Grade) -> Row {
        Row { name: grade.name.clone(), student: grade.student.clone() }
    }

    /// Whether a word is the name of this row, or its student's name or id.
    pub(crate) fn is_called(&self, word: &str) -> bool {
        let is_word = |name: &String| {
            are_equivalent(name, word) || are_equivalent(name, word.trim_start_matches('\''))
        };
        self.names().any(is_word)
    }

    fn names(&self) -> impl Iterator<Item = &String> {
        let of_student = self.student.iter().flat_map(|it| it.ids.iter().chain([&it.name]));
        of_student.chain([&self.name]).filter(|word| !word.is_empty())
    }
}

/// Finds the row that the staff mean: by its name, or by the student's name or id.
pub(crate) struct RowFinder<'r>(BTreeMap<String, Vec<&'r Row>>);

impl<'r> RowFinder<'r> {
    pub(crate) fn new(rows: &'r [Row]) -> RowFinder<'r> {
        let mut by_word: BTreeMap<String, Vec<&Row>> = BTreeMap::new();
        for row in rows {
            for word in BTreeSet::from_iter(row.names().map(|word| search_key(word))) {
                by_word.entry(word).or_default().push(row);
            }
        }
        RowFinder(by_word)
    }

    pub(crate) fn find(&self, word: &str) -> Result<&'r Row> {
        let key = search_key(word);
        // The table puts an apostrophe before a name that looks like a formula.
        let rows = self.0.get(&key).or_else(|| self.0.get(&search_key(word.strip_prefix('\'')?)));
        let advice = "use a name or an id from grades.csv";
        let rows = match rows.map_or(&[][..], Vec::as_slice) {
            [] => return Err(format!("unknown student {word:?}: {advice}").into()),
            [only] => return Ok(only),
            several => several,
        };
        let is_row = |row: &&Row| row.name == word;
        let is_student = |row: &&Row| {
            row.student.as_ref().is_some_and(|student| are_identical(&student.name, word))
        };
        let mut exact: Vec<&Row> = rows.iter().copied().filter(is_row).collect();
        if exact.is_empty() {
            exact.extend(rows.iter().copied().filter(is_student));
        }
        let names: Vec<&str> = rows.iter().map(|row| row.name.as_str()).collect();
        match exact[..] {
            [only] => Ok(only),
            _ => Err(format!("{word:?} fits {}: {advice}", names.join(" and ")).into()),
        }
    }
}

/// `Ames, Alice` and `alice ames` have the same key.
fn search_key(text: &str) -> String {
    let text = lowercase(text).replace(',', " ");
    let mut words: Vec<&str> = text.split_whitespace().collect();
    words.sort();
    words.join(" ")
}
