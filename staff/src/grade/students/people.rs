//! Finds the student whom an upload or a saved grade names. Ids and whole names count, and nothing
//! that is merely similar.

use crate::grade::sanitize::escape_control_characters;
use crate::grade::spreadsheet::letters;
use crate::grade::uploads::files::name_without_archive_ending;
use crate::grade::uploads::upload_names::{ExportedName, Service, personal_words};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// A shorter number in the name of an upload may count a lab or a version.
const MIN_ID_LENGTH: usize = 3;

#[derive(Debug, Default, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Person {
    pub name: String,
    /// Numbers, logins and addresses, the most important first.
    pub ids: Vec<String>,
}

impl Person {
    pub fn new(name: &str, ids: impl IntoIterator<Item = impl AsRef<str>>) -> Person {
        let clean = |text: &str| escape_control_characters(text.trim());
        let ids = ids.into_iter().map(|id| clean(id.as_ref())).filter(|id| !id.is_empty());
        Person { name: clean(name), ids: ids.collect() }
    }

    pub fn id(&self) -> &str {
        self.ids.first().map_or("", String::as_str)
    }

    /// Returns a name that any file system can store: `Ames-Alice_11`.
    pub fn folder_name(&self) -> String {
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

pub fn words(text: &str) -> Vec<&str> {
    text.split(|it: char| !it.is_alphanumeric()).filter(|word| !word.is_empty()).collect()
}

/// Whether a name has a word of another one, apart from initials. This only confirms an id, so it
/// ignores accents, which tell Hùng from Hưng.
fn has_word_of(name: &str, other: &str) -> bool {
    let own = words_without_accents(name);
    let others = words_without_accents(other);
    if others.iter().any(|word| word.len() > 1 && own.contains(word)) {
        return true;
    }
    // Canvas joins the words of a name, and a short word such as `li` is then part of many names.
    let [joined] = &own[..] else { return false };
    let is_word = |rest: &str| others.iter().any(|word| word == rest);
    others.iter().any(|word| match word.len() {
        ..3 => joined.strip_prefix(word).is_some_and(is_word),
        3 => joined.starts_with(word) || joined.ends_with(word),
        _ => joined.contains(word),
    })
}

fn words_without_accents(name: &str) -> Vec<String> {
    let plain: String = name.nfd().filter(|it| !is_combining_mark(*it)).collect();
    words(&plain).into_iter().map(letters).collect()
}

/// What is known about the student who is sought.
#[derive(Debug, Default)]
pub struct Clue {
    name: String,
    ids: Vec<String>,
    /// These may be ids, so they only confirm a name. Leading zeros do not count.
    numbers: Vec<String>,
    /// Whether somebody with the same name, but without one of the ids, is another person.
    needs_id: bool,
    /// Whether the name is surely a person's, unlike the word in `1001_solution`.
    is_real_name: bool,
}

impl Clue {
    pub fn of_person(person: &Person) -> Clue {
        let Person { name, ids } = person.clone();
        Clue { name, needs_id: !ids.is_empty(), is_real_name: true, numbers: ids.clone(), ids }
    }

    /// A service's own number may be unknown to the roster, so a name is enough there.
    pub fn of_export(exported: &ExportedName) -> Clue {
        let Person { name, ids } = exported.person();
        match exported.service {
            Service::Blackboard => Clue { ids, ..Clue::default() },
            _ => Clue { name, numbers: ids, ..Clue::default() },
        }
    }

    /// Ids of different kinds may be equal by chance. Then the names have nothing in common.
    fn contradicts(&self, person: &Person) -> bool {
        let [ours, theirs] = [&self.name, &person.name].map(|name| letters(name));
        // One list may have the name in Chinese, and the other in Pinyin.
        let is_latin = |name: &str| name.contains(|it: char| it.is_ascii_alphabetic());
        let are_comparable =
            !ours.is_empty() && !theirs.is_empty() && is_latin(&ours) == is_latin(&theirs);
        let shares_word =
            has_word_of(&self.name, &person.name) || has_word_of(&person.name, &self.name);
        let shared_ids = person.ids.iter().filter(|id| self.ids.contains(id)).count();
        self.is_real_name && are_comparable && !shares_word && shared_ids < 2
    }

    /// Reads a name that a person chose, such as `1001_Ann_Li-raft.zip`.
    pub fn of_name(upload: &str) -> Clue {
        let stem = name_without_archive_ending(upload.as_ref());
        let has_digit = |word: &String| word.contains(|it: char| it.is_ascii_digit());
        let (logins, names): (Vec<String>, _) =
            personal_words(&stem).into_iter().partition(has_digit);
        // In `1001张三`, nothing separates the id from the name.
        let numbers = stem.split(|it: char| !it.is_ascii_alphanumeric()).map(String::from);
        let numbers: Vec<String> = numbers.filter(|it| it.parse::<u128>().is_ok()).collect();
        let mut ids = [logins, numbers.clone()].concat();
        ids.retain(|id| id.len() >= MIN_ID_LENGTH);
        let needs_id = !ids.is_empty();
        if !needs_id {
            ids.extend([".", "-", "_"].map(|separator| names.join(separator)));
        }
        ids.push(stem);
        Clue { name: names.concat(), ids, numbers, needs_id, is_real_name: false }
    }
}

/// The students of a class, who are known by their position.
#[derive(Debug, Default)]
pub struct People {
    pub all: Vec<Person>,
    by_id: BTreeMap<String, BTreeSet<usize>>,
    by_name: BTreeMap<String, BTreeSet<usize>>,
}

impl People {
    pub fn new(all: Vec<Person>) -> People {
        let mut people = People::default();
        for (position, person) in all.iter().enumerate() {
            for id in &person.ids {
                people.by_id.entry(id.to_lowercase()).or_default().insert(position);
            }
            // The family name may come first or last.
            let mut words = words(&person.name);
            for _ in 0..words.len() {
                words.rotate_left(1);
                people.by_name.entry(letters(&words.concat())).or_default().insert(position);
            }
        }
        People { all, ..people }
    }

    /// Returns the only student who fits, if any does. The error continues a sentence that begins
    /// with the source of the clue.
    pub fn find(&self, clue: &Clue) -> Result<Option<usize>, String> {
        let with_id = clue.ids.iter().filter_map(|id| self.by_id.get(&id.to_lowercase()));
        let mut with_id: BTreeSet<usize> = with_id.flatten().copied().collect();
        let mut named = self.by_name.get(&letters(&clue.name)).cloned().unwrap_or_default();
        let is_confirmed = |it: &usize| with_id.contains(it) || self.has_number(*it, clue);
        if named.iter().any(is_confirmed) {
            let is_exact = !named.is_disjoint(&with_id);
            named.retain(|it| if is_exact { with_id.contains(it) } else { is_confirmed(it) });
            return self.only(named);
        }
        if named.is_empty() {
            with_id.retain(|it| !clue.contradicts(&self.all[*it]));
        }
        if clue.needs_id && with_id.is_empty() {
            named.retain(|it| self.all[*it].ids.is_empty());
        }
        self.only(&named | &with_id)
    }

    fn has_number(&self, position: usize, clue: &Clue) -> bool {
        let mut ids = self.all[position].ids.iter().map(|id| id.trim_start_matches('0'));
        ids.any(|id| clue.numbers.iter().any(|number| number.trim_start_matches('0') == id))
    }

    fn only(&self, fitting: BTreeSet<usize>) -> Result<Option<usize>, String> {
        if fitting.len() < 2 {
            return Ok(fitting.first().copied());
        }
        let names: Vec<String> = fitting.iter().map(|it| self.all[*it].to_string()).collect();
        Err(format!("fits {}", names.join(" and ")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_id_or_a_whole_name_finds_a_student() {
        let class = [
            ("Li Ming", "1001"),
            ("Li Ming", "1002"),
            ("Ames, Alice", "007"),
            ("Bo", "7"),
            ("张三", "2"),
            ("Cy Dee", "cy.d"),
            ("Lê Hùng", "8"),
        ];
        let people = People::new(class.map(|(name, id)| Person::new(name, [id])).into());
        for (upload, expected) in [
            ("1002.zip", Ok(Some(1))),
            ("Li_Ming_1001-raft.tar.gz", Ok(Some(0))),
            ("1001李明", Ok(Some(0))),
            ("alice ames lab2", Ok(Some(2))),
            ("007", Ok(Some(2))),
            ("7", Ok(Some(3))),
            ("0007_bo", Ok(Some(3))),
            ("张三", Ok(Some(4))),
            ("raft-cy.d", Ok(Some(5))),
            ("Lê Hùng", Ok(Some(6))),
            ("Lê Hưng", Ok(None)),
            ("alice", Ok(None)),
            ("zed-lab-2", Ok(None)),
            ("li-ming-hua", Ok(None)),
            ("1099_bo", Ok(None)),
            ("li-ming", Err("fits Li Ming (1001) and Li Ming (1002)")),
            ("1001_bo", Err("fits Li Ming (1001) and Bo (7)")),
        ] {
            let found = people.find(&Clue::of_name(upload));
            assert_eq!(found, expected.map_err(String::from), "{upload}");
        }
    }

    #[test]
    fn an_equal_number_does_not_outweigh_another_name() {
        let people = People::new(vec![Person::new("Lee, Robert", ["12", "rl@example.edu"])]);
        let find = |name, ids: &[&str]| people.find(&Clue::of_person(&Person::new(name, ids)));
        assert_eq!(find("Cy Dee", &["11", "12"]), Ok(None));
        assert_eq!(find("Cy Dee", &["12", "rl@example.edu"]), Ok(Some(0)));
        for name in ["leebob", "李明", ""] {
            assert_eq!(find(name, &["12"]), Ok(Some(0)), "{name}");
        }
    }

    #[test]
    fn names_share_whole_words_with_or_without_accents() {
        for (one, other, is_same) in [
            ("Bo Li", "amesalice", false),
            ("Bo Li", "linalice", false),
            ("Alice M. Ames", "Bo M. Wu", false),
            ("Ann Lee", "Hannah Leeds", false),
            ("Bo Li", "Li, Robert", true),
            ("Bo M. Li", "libo", true),
            ("Jan Berg", "vandenbergjohannes", true),
            ("Alice M. Ames", "amesalice", true),
            ("José Núñez", "Jose Nunez", true),
            ("José Núñez", "nunezpepe", true),
        ] {
            for (listed, sought) in [(one, other), (other, one)] {
                let people = People::new(vec![Person::new(listed, ["12"])]);
                let found = people.find(&Clue::of_person(&Person::new(sought, ["12"])));
                assert_eq!(found, Ok(is_same.then_some(0)), "{sought} as {listed}");
            }
        }
    }

    #[test]
    fn a_name_cannot_lead_out_of_the_folder_of_the_grades() {
        assert_eq!(Person::new("../=A, b", ["a.b@c.edu"]).folder_name(), "A-b_a-b");
        assert_eq!(Person::new("..", [""]).folder_name(), "student");
    }
}
