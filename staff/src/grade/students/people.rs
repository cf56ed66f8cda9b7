//! Finds the student whom an upload or a saved grade names. An exact match wins. A loose match
//! counts only if no other student fits, and the staff are asked to check it.

use crate::grade::names::{are_equivalent, are_identical, composed, letters, lowercase};
use crate::grade::names::{without_accents, words};
use crate::grade::sanitize::escape_control_characters;
use crate::grade::students::clue::Clue;
use course::Result;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

#[derive(Debug, Default, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Person {
    pub name: String,
    /// Numbers, logins and addresses, the most important first.
    pub ids: Vec<String>,
}

impl Person {
    pub(crate) fn new(name: &str, ids: impl IntoIterator<Item = impl AsRef<str>>) -> Person {
        let clean = |text: &str| escape_control_characters(&composed(text.trim()));
        let ids = ids.into_iter().map(|id| clean(id.as_ref())).filter(|id| !id.is_empty());
        Person { name: clean(name), ids: ids.collect() }
    }

    pub(crate) fn id(&self) -> &str {
        self.ids.first().map_or("", String::as_str)
    }

    /// A saved grade may have the name with decomposed accents.
    pub(crate) fn is(&self, other: &Person) -> bool {
        Person::new(&self.name, &self.ids) == Person::new(&other.name, &other.ids)
    }

    /// Returns a name that any file system can store: `Ames-Alice_11`.
    pub(crate) fn folder_name(&self) -> String {
        const MAX_CHARS: usize = 30;
        let plain = |text: &str| words(text).join("-").chars().take(MAX_CHARS).collect::<String>();
        let id = self.id().split('@').next().unwrap_or_default();
        let name = format!("{}_{}", plain(&self.name), plain(id));
        Some(name.trim_matches('_')).filter(|it| !it.is_empty()).unwrap_or("student").to_owned()
    }
}

impl fmt::Display for Person {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.name.as_str(), self.id()) {
            (only, "") | ("", only) => write!(formatter, "{only}"),
            (name, id) => write!(formatter, "{name} ({id})"),
        }
    }
}

/// The students whom a name identifies: none, one, or the members of a group.
#[derive(Debug, Default, Clone, PartialEq)]
pub(crate) struct Match {
    pub students: Vec<usize>,
    /// Whether the staff must check the match.
    pub is_loose: bool,
}

impl Match {
    pub(crate) fn certain(students: impl IntoIterator<Item = usize>) -> Match {
        Match { students: Vec::from_iter(students), is_loose: false }
    }

    pub(crate) fn loose(students: impl IntoIterator<Item = usize>) -> Match {
        let students = Vec::from_iter(students);
        Match { is_loose: !students.is_empty(), students }
    }

    pub(crate) fn is_nobody(&self) -> bool {
        self.students.is_empty()
    }
}

/// Positions in [`People::all`].
type Students = BTreeSet<usize>;

/// The students of a class, who are known by their position.
#[derive(Debug, Default)]
pub(crate) struct People {
    pub all: Vec<Person>,
    by_id: BTreeMap<String, Students>,
    /// The keys are the loose spellings of each name.
    by_name: BTreeMap<String, Students>,
}

impl People {
    pub(crate) fn new(all: Vec<Person>) -> People {
        let mut people = People::default();
        for (position, person) in all.iter().enumerate() {
            for id in &person.ids {
                people.by_id.entry(lowercase(id)).or_default().insert(position);
            }
            for spelling in loose_spellings(&person.name) {
                people.by_name.entry(spelling).or_default().insert(position);
            }
        }
        People { all, ..people }
    }

    /// Returns the only student who fits, if any does. The error continues a sentence that begins
    /// with the source of the clue.
    pub(crate) fn find(&self, clue: &Clue) -> Result<Match> {
        let named = self.with_name(clue);
        let with_id = self.with_any_id(&clue.ids);
        let with_inner_id = self.with_any_id(&clue.inner_ids);
        let with_some_id = &with_id | &with_inner_id;

        let confirmed = &named & &with_some_id;
        if !confirmed.is_empty() {
            let has_id_of_another = with_some_id != confirmed;
            return self.unique_match(&confirmed, has_id_of_another);
        }
        // A number confirms a name even with leading zeros: `0007_bo` is the Bo with id 7.
        let with_number = self.filter(&named, |person| has_number(person, clue));
        if !with_number.is_empty() {
            let has_rival = with_number != named || !with_some_id.is_empty();
            return self.unique_match(&with_number, has_rival);
        }
        if with_id.is_empty() {
            self.find_by_name(clue, &named, &with_inner_id)
        } else {
            self.find_by_id(clue, &named, &with_id)
        }
    }

    /// Decides if some students have the clue's id, but none of them has its name.
    fn find_by_id(&self, clue: &Clue, named: &Students, with_id: &Students) -> Result<Match> {
        // The whole text is one student's id, but it may also be another student's name.
        if !clue.is_real_name {
            let rivals = self.filter(named, |person| are_equivalent(&person.name, &clue.text));
            return self.unique_match(&(with_id | &rivals), false);
        }
        // The id and the name belong to different students, so the match is refused as ambiguous.
        if !named.is_empty() {
            return self.unique_match(&(with_id | named), true);
        }
        let possible = self.filter(with_id, |person| !clue.contradicts(person));
        let is_loose = possible.iter().any(|it| clue.name_mismatch_matters(&self.all[*it]));
        self.unique_match(&possible, is_loose)
    }

    /// Finds the student when nobody has the clue's id. `named` are the students whose names fit
    /// loosely. `with_inner_id` are other students, whose ids occur inside the clue's text.
    fn find_by_name(
        &self,
        clue: &Clue,
        named: &Students,
        with_inner_id: &Students,
    ) -> Result<Match> {
        let is_whole_text = |person: &Person| are_identical(&person.name, &clue.text);
        let has_id_of_another = !with_inner_id.is_empty();
        // A namesake whose id differs is another person: `1099_bo` is not the Bo with id 7.
        let may_be_meant = |person: &Person| {
            // If an upload has exactly a student's name, any digits in it are not an id.
            let is_exact_upload_name = !clue.is_real_name && is_whole_text(person);
            // If 1001 is Ann's id, Bo stays a candidate for `1001_bo`, so that it is ambiguous.
            is_exact_upload_name || has_id_of_another || !clue.excludes(person)
        };
        let named = self.filter(named, may_be_meant);
        // An identical name wins. Otherwise loose names, inner ids and logins all count equally.
        let mut fitting = self.filter(&named, is_whole_text);
        if fitting.is_empty() {
            fitting = &(&named | with_inner_id) | &self.with_any_id(&clue.logins);
        }
        // The staff must check the match, unless the text is the name and no id disagrees.
        let is_certain = |person: &Person| {
            are_equivalent(&person.name, &clue.text) && !clue.has_other_id_than(person)
        };
        let is_loose = self.filter(&fitting, is_certain).is_empty();
        self.unique_match(&fitting, is_loose)
    }

    fn with_name(&self, clue: &Clue) -> Students {
        let spellings = [letters(&clue.text), letters(&clue.name)];
        spellings.iter().filter_map(|it| self.by_name.get(it)).flatten().copied().collect()
    }

    fn with_any_id(&self, ids: &[String]) -> Students {
        ids.iter().filter_map(|id| self.by_id.get(&lowercase(id))).flatten().copied().collect()
    }

    fn filter(&self, students: &Students, is_wanted: impl Fn(&Person) -> bool) -> Students {
        students.iter().copied().filter(|it| is_wanted(&self.all[*it])).collect()
    }

    /// Returns the one student who fits, or nobody. Several students are an error.
    fn unique_match(&self, fitting: &Students, is_loose: bool) -> Result<Match> {
        let students = fitting.iter().copied();
        match fitting.len() {
            2.. => Err(format!("fits {}", self.list(students)).into()),
            _ if is_loose => Ok(Match::loose(students)),
            _ => Ok(Match::certain(students)),
        }
    }

    pub(crate) fn list(&self, students: impl IntoIterator<Item = usize>) -> String {
        Vec::from_iter(students.into_iter().map(|it| self.all[it].to_string())).join(" and ")
    }
}

/// Returns the letters of a name, with the family name first or last, and with or without accents.
/// An upload may leave accents out, but it never has other ones: Hùng and Hưng are two people.
fn loose_spellings(name: &str) -> Vec<String> {
    let mut words = words(name);
    let mut spellings = Vec::new();
    for _ in 0..words.len() {
        words.rotate_left(1);
        let joined = words.concat();
        spellings.extend([letters(&joined), letters(&without_accents(&joined))]);
    }
    spellings.retain(|spelling| !spelling.is_empty());
    spellings
}

fn has_number(person: &Person, clue: &Clue) -> bool {
    let mut ids = person.ids.iter().map(|id| id.trim_start_matches('0'));
    ids.any(|id| clue.numbers.iter().any(|number| number.trim_start_matches('0') == id))
}

#[cfg(test)]
mod tests;
