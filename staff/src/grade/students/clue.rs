//! What an upload or a saved grade says about its student.

use crate::grade::names::{letters, without_accents, words};
use crate::grade::students::people::Person;
use crate::grade::uploads::files::name_without_archive_ending;
use crate::grade::uploads::upload_names::{ExportedName, Service, personal_words};

/// A shorter number in the name of an upload may count a lab or a version.
const MIN_ID_LENGTH: usize = 3;

#[derive(Debug, Default)]
pub(crate) struct Clue {
    /// The name as it is written.
    pub text: String,
    /// The text without ids, and without words such as `raft`.
    pub name: String,
    /// Whether the name is surely a person's, unlike the word in `1001_solution`.
    pub is_real_name: bool,
    /// The ids that a service has named, or the whole text.
    pub ids: Vec<String>,
    /// The pieces of the text that may be ids.
    pub inner_ids: Vec<String>,
    /// The ways to spell the name as a login: `ann.li`.
    pub logins: Vec<String>,
    /// These may be ids, so they only confirm a name. Leading zeros do not count.
    pub numbers: Vec<String>,
    /// A namesake who has another id of the same kind as one of these is another person.
    deciding_ids: Vec<String>,
}

impl Clue {
    pub(crate) fn of_person(person: &Person) -> Clue {
        Clue {
            text: person.name.clone(),
            name: person.name.clone(),
            is_real_name: true,
            ids: person.ids.clone(),
            numbers: person.ids.clone(),
            deciding_ids: person.ids.clone(),
            ..Clue::default()
        }
    }

    /// A student may have joined Gradescope with a private address.
    pub(crate) fn of_submitter(person: &Person) -> Clue {
        let mut clue = Clue::of_person(person);
        clue.deciding_ids.retain(|id| !is_address(id));
        clue
    }

    /// A service's own number may be unknown to the roster, so a name is enough there.
    pub(crate) fn of_export(exported: &ExportedName) -> Clue {
        let Person { name, ids } = exported.person();
        let named = Clue { text: name.clone(), name, ..Clue::default() };
        match exported.service {
            Service::Blackboard => Clue { ids, ..Clue::default() },
            // Moodle's number belongs to one assignment, so it equals an id only by chance.
            Service::Moodle => named,
            Service::Canvas | Service::Brightspace => Clue { numbers: ids, ..named },
        }
    }

    /// Reads a name that a person chose, such as `1001_Ann_Li-raft.zip`.
    pub(crate) fn of_name(upload: &str) -> Clue {
        let text = name_without_archive_ending(upload.as_ref());
        let has_digit = |word: &String| word.contains(|it: char| it.is_ascii_digit());
        let mut inner_ids = personal_words(&text);
        inner_ids.retain(has_digit);
        let numbers = text.split(|it: char| !it.is_ascii_alphanumeric()).map(String::from);
        let numbers: Vec<String> = numbers.filter(|it| it.parse::<u128>().is_ok()).collect();
        inner_ids.extend(numbers.iter().cloned());
        inner_ids.retain(|id| id.len() >= MIN_ID_LENGTH);

        let words = personal_words(&text);
        let mut names: Vec<String> = words.into_iter().map(without_attached_number).collect();
        names.retain(|word| !has_digit(word));
        let mut logins = Vec::new();
        if inner_ids.is_empty() {
            logins.extend([".", "-", "_"].map(|separator| names.join(separator)));
        }
        Clue {
            name: names.concat(),
            is_real_name: false,
            ids: vec![text.clone()],
            deciding_ids: inner_ids.clone(),
            text,
            inner_ids,
            logins,
            numbers,
        }
    }

    /// Whether a namesake is another person, because their id differs.
    pub(crate) fn excludes(&self, namesake: &Person) -> bool {
        have_same_kind(&self.deciding_ids, &namesake.ids)
    }

    /// Whether a service and the roster both have an id of one kind for a namesake, such as an
    /// address. The caller has found that none of the ids are equal.
    pub(crate) fn has_other_id_than(&self, namesake: &Person) -> bool {
        self.is_real_name && have_same_kind(&self.ids, &namesake.ids)
    }

    /// Whether it matters that a person with an equal id has another name. A second equal id
    /// settles the question, and one list may have the name in Chinese and the other in Pinyin.
    pub(crate) fn name_mismatch_matters(&self, person: &Person) -> bool {
        let ours = letters(&self.name);
        let theirs = letters(&person.name);
        let is_latin = |name: &str| name.contains(|it: char| it.is_ascii_alphabetic());
        let are_comparable =
            !ours.is_empty() && !theirs.is_empty() && is_latin(&ours) == is_latin(&theirs);
        let shared_ids = person.ids.iter().filter(|id| self.ids.contains(id)).count();
        self.is_real_name && are_comparable && shared_ids < 2
    }

    /// Ids of different kinds may be equal by chance. Then the names have nothing in common.
    pub(crate) fn contradicts(&self, person: &Person) -> bool {
        let shares_word =
            has_word_of(&self.name, &person.name) || has_word_of(&person.name, &self.name);
        self.name_mismatch_matters(person) && !shares_word
    }
}

fn is_address(id: &str) -> bool {
    id.contains('@')
}

fn have_same_kind(ids: &[String], others: &[String]) -> bool {
    ids.iter().any(|id| others.iter().any(|other| is_address(id) == is_address(other)))
}

/// In `1001张三`, nothing separates the id from the name. A login such as `ann7` stays whole.
fn without_attached_number(word: String) -> String {
    let rest = word.trim_matches(|it: char| it.is_ascii_digit());
    if rest.contains(|it: char| it.is_ascii()) { word } else { rest.to_owned() }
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
    // So the shorter a word is, the more exactly it must fit. Two letters must begin the name and
    // be followed by another whole word.
    others.iter().any(|word| match word.len() {
        ..3 => joined.strip_prefix(word).is_some_and(is_word),
        3 => joined.starts_with(word) || joined.ends_with(word),
        _ => joined.contains(word),
    })
}

fn words_without_accents(name: &str) -> Vec<String> {
    words(&without_accents(name)).iter().map(|word| letters(word)).collect()
}
