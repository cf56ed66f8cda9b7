//! Reads the names of uploads: the student's part of a name from Canvas, Moodle, Blackboard or
//! Brightspace, and the words that mark a copy or a lab instead of a person.

use crate::grade::names::{composed, lowercase};
use crate::grade::students::people::Person;
use course::student_crates;
use std::collections::BTreeSet;

/// The words that people and file managers add to the name of a copy, and that name no person.
pub(crate) const COPY_WORDS: &[&str] = &["backup", "bak", "copy", "of", "副本"];

/// The [`COPY_WORDS`], and the words that may also be part of a student's name.
pub(crate) const VERSION_WORDS: &[&str] =
    &["backup", "bak", "copy", "final", "new", "of", "old", "orig", "副本"];

const SEPARATORS: [char; 4] = [' ', '-', '_', '.'];

/// The name of a file or folder in the export of a class.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct ExportedName<'n> {
    /// The part that names the student: `carol_LATE_3`.
    pub owner: &'n str,
    /// The student's own name for the file: `lib.rs`.
    pub upload: &'n str,
    pub service: Service,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Service {
    /// Canvas adds only numbers, so a name such as `cs_425_1001_raft` may fit by chance.
    Canvas,
    Moodle,
    Blackboard,
    Brightspace,
}

impl<'n> ExportedName<'n> {
    pub(crate) fn parse(name: &'n str) -> Option<ExportedName<'n>> {
        let of = |service| move |(owner, upload)| ExportedName { owner, upload, service };
        moodle(name)
            .map(of(Service::Moodle))
            .or_else(|| blackboard(name).map(of(Service::Blackboard)))
            .or_else(|| brightspace(name).map(of(Service::Brightspace)))
            .or_else(|| canvas(name).map(of(Service::Canvas)))
    }

    pub(crate) fn is_canvas(&self) -> bool {
        self.service == Service::Canvas
    }

    pub(crate) fn is_late(&self) -> bool {
        without_lateness(self.owner) != self.owner
    }

    /// Returns the student's name, and the service's number or login for them.
    pub(crate) fn person(&self) -> Person {
        let student = self.student();
        let (before, last) = student.rsplit_once('_').unwrap_or((&student, ""));
        match self.service {
            Service::Canvas | Service::Moodle => Person::new(before, [last]),
            Service::Blackboard => Person::new("", [last]),
            Service::Brightspace => {
                let (numbers, name) = student.split_once(" - ").unwrap_or_default();
                Person::new(name, numbers.split('-').next())
            }
        }
    }

    /// Identifies the student, whether the upload was late or not.
    pub(crate) fn student(&self) -> String {
        composed(&without_lateness(self.owner))
    }
}

/// `Carol_3_assignsubmission_file_lib.rs`
fn moodle(name: &str) -> Option<(&str, &str)> {
    let (owner, rest) = name.split_once("_assignsubmission_")?;
    Some((owner, rest.split_once('_').map_or(rest, |(_, upload)| upload)))
}

/// `Lab 2_carol_attempt_2026-01-31-23-59-00_lib.rs`
fn blackboard(name: &str) -> Option<(&str, &str)> {
    let (owner, rest) = name.split_once("_attempt_")?;
    let (time, upload) = rest.split_at_checked("2026-01-31-23-59-00".len())?;
    time.split('-').all(is_number).then(|| (owner, upload.trim_start_matches('_')))
}

/// `3-70 - Carol Li - Jan 31, 2026 1159 PM - lib.rs`
fn brightspace(name: &str) -> Option<(&str, &str)> {
    let pieces: Vec<&str> = name.splitn(4, " - ").collect();
    let [numbers, student, _time, ..] = pieces[..] else { return None };
    let (user, folder) = numbers.split_once('-')?;
    let owner = &name[..numbers.len() + " - ".len() + student.len()];
    (is_number(user) && is_number(folder)).then(|| (owner, pieces.get(3).copied().unwrap_or("")))
}

/// `carol_LATE_3_4_lib.rs`
fn canvas(name: &str) -> Option<(&str, &str)> {
    name.match_indices('_').find_map(|(at, _)| {
        let (user, rest) = name[at + 1..].split_once('_')?;
        let (file, upload) = rest.split_once('_')?;
        let owner = &name[..at + 1 + user.len()];
        (is_number(user) && is_number(file) && !names_only_work(owner)).then_some((owner, upload))
    })
}

fn without_lateness(owner: &str) -> String {
    owner.replace("_LATE_", "_").replace("_late_", "_")
}

/// Whether the names that fit Canvas begin with the names of different people, or one is marked as
/// late. Otherwise they may fit by chance, as `cs_425_1001_raft` and `cs_425_1002_raft` do.
pub(crate) fn is_canvas_export<'n>(names: impl Iterator<Item = &'n String>) -> bool {
    let exported: Vec<ExportedName> = names.filter_map(|name| ExportedName::parse(name)).collect();
    let first_words = exported.iter().filter_map(|name| name.owner.split('_').next());
    let people: BTreeSet<String> = first_words.map(lowercase).collect();
    people.len() > 1 || exported.iter().any(ExportedName::is_late)
}

/// Returns what all names of one student have in common. Canvas gives each upload another number,
/// so a student's name changes from one export to the next.
pub(crate) fn student_key(name: &str, is_canvas_export: bool) -> String {
    match ExportedName::parse(name) {
        Some(exported) if is_canvas_export || !exported.is_canvas() => exported.student(),
        _ => composed(&without_lateness(name)),
    }
}

/// Whether names differ in words that may name a person: `alice` and `bob`, but not `raft`,
/// `lab3-final` and `alice`.
pub(crate) fn name_several_people<'n>(names: impl Iterator<Item = &'n str>) -> bool {
    let mut people = names.map(personal_words).filter(|words| !words.is_empty());
    let first = people.next();
    people.any(|words| Some(words) != first)
}

pub(crate) fn personal_words(name: &str) -> Vec<String> {
    let is_personal = |word: &String| {
        let others = [VERSION_WORDS, student_crates(), &["my", "lab", "zip", "tar", "gz", "tgz"]];
        !others.concat().contains(&word.as_str()) && !is_count(word) && !names_only_work(word)
    };
    let name = composed(name);
    let words = name.split(SEPARATORS).filter(|word| !word.is_empty());
    words.map(str::to_lowercase).filter(is_personal).collect()
}

/// Whether a name describes the work instead of a person: `my_raft`, `Lab 3`, `raft-v2`.
pub(crate) fn names_only_work(name: &str) -> bool {
    let name = name.to_lowercase().replace(SEPARATORS, "");
    let rest = name.strip_prefix("my").unwrap_or(&name);
    let of_project = rest.strip_prefix("raft");
    if matches!(of_project, Some("" | "lab")) {
        return true;
    }
    let rest = of_project.unwrap_or(rest);
    let stage = ["lab", "part", "version", "v"].iter().find_map(|word| rest.strip_prefix(word));
    matches!(stage.map(str::as_bytes), Some([b'0'..=b'9'] | [b'0'..=b'9', b'a'..=b'd']))
}

/// Whether a name only describes work or a class: `kvraft`, `lab2-final`, `submissions`.
pub(crate) fn names_nobody(name: &str) -> bool {
    const GENERAL: [&str; 10] = [
        "class",
        "code",
        "export",
        "labs",
        "solution",
        "src",
        "students",
        "submissions",
        "uploads",
        "workspace",
    ];
    let name = name.to_lowercase();
    let words = Vec::from_iter(name.split(SEPARATORS).filter(|word| !word.is_empty()));
    let is_part = |word: &str| matches!(word.as_bytes(), [b'1'..=b'6', b'a'..=b'd']);
    let is_general = |word: &&str| {
        GENERAL.contains(word)
            || student_crates().contains(word)
            || names_only_work(word)
            || is_part(word)
    };
    // On their own, these words may be a name.
    let is_addition = |word: &&str| VERSION_WORDS.contains(word) || ["my", "lab"].contains(word);
    names_only_work(&name)
        || words.iter().any(is_general)
            && words.iter().all(|word| is_general(word) || is_addition(word))
}

/// Returns the name of which this name is a copy: `my-raft` for `my-raft copy 2`. The rest stays as
/// it is, because `li-ming` and `li_ming` are two students.
pub(crate) fn original_name<'n>(name: &'n str, marks: &[&str]) -> &'n str {
    let is_mark = |word: &str| marks.contains(&word.to_lowercase().as_str());
    let (before, last) = split_last_word(name);
    // Other numbers may tell students apart: `group 1`, `group (2)`.
    let counts_copies = is_count(last)
        && (is_mark(split_last_word(before).1) || (last.starts_with('(') && name.contains("raft")));
    if is_mark(last) || counts_copies {
        return original_name(before, marks);
    }
    match name.split_once(SEPARATORS) {
        Some((first, rest)) if is_mark(first) => original_name(rest, marks),
        _ => name,
    }
}

/// Returns a name without the crate at its start or end: `bob` for `bob-kvraft`.
pub(crate) fn without_crate(name: &str) -> &str {
    match (split_last_word(name), name.split_once(SEPARATORS)) {
        ((before, last), _) if student_crates().contains(&last) => before,
        (_, Some((first, rest))) if student_crates().contains(&first) => rest,
        _ => name,
    }
}

/// Returns a name without the number that a browser gives a second download: `bob (1)`.
pub(crate) fn without_download_count(name: &str) -> &str {
    let (before, last) = split_last_word(name);
    if last.starts_with('(') && is_count(last) { before } else { name }
}

fn split_last_word(name: &str) -> (&str, &str) {
    let (before, last) = name.rsplit_once(SEPARATORS).unwrap_or(("", name));
    (before.trim_end_matches(SEPARATORS), last)
}

fn is_count(word: &str) -> bool {
    is_number(word.trim_matches(['(', ')']))
}

pub(crate) fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    fn is_same_student(one: &str, other: &str, is_canvas_export: bool) -> bool {
        student_key(one, is_canvas_export) == student_key(other, is_canvas_export)
    }

    #[test]
    fn a_student_is_recognized_in_a_later_export() {
        for (one, other, expected) in [
            ("bob_12_502_raft", "bob_LATE_12_777_lab2-final", true),
            ("bob_12_502_lab2-submission", "bob_12_777_lab3-fixed", true),
            ("bob_12_502_raft", "bob_12", true),
            ("Al Li_3_assignsubmission_file_", "Al Li_3", true),
            ("bob_12_502_raft", "bob_13_503_raft", false),
            ("lab_2_1001_alice", "lab_2_1002_bob", false),
            ("li-ming", "li_ming", false),
        ] {
            assert_eq!(is_same_student(one, other, true), expected, "{one} and {other}");
        }
        assert!(!is_same_student("cs_425_1001_raft", "cs_425_1002_raft", false));
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]

        #[test]
        fn each_service_gives_back_the_student_and_the_upload(
            student in "[a-z张é]{1,8}", user in 0..999_u32, upload in "[a-z张. _-]{0,8}[a-z]",
        ) {
            let upload = format!("x{upload}");
            for (owner, between) in [
                (format!("{student}_{user}"), "_7_"),
                (format!("{student}_{user}"), "_assignsubmission_file_"),
                (format!("Lab 2_{student}"), "_attempt_2026-01-31-23-59-00_"),
                (format!("{user}-70 - {student}"), " - Jan 31, 2026 1159 PM - "),
            ] {
                let name = format!("{owner}{between}{upload}");
                let parsed = ExportedName::parse(&name).map(|name| (name.owner, name.upload));
                prop_assert_eq!(parsed, Some((&*owner, &*upload)));
            }
        }

        #[test]
        fn any_name_can_be_read(name in "([ _.()-]|[0-9]|张|copy|raft|_attempt_| - ){0,24}") {
            prop_assert!(name.contains(original_name(&name, VERSION_WORDS)));
            prop_assert!(is_same_student(&name, &name, true));
        }
    }
}
