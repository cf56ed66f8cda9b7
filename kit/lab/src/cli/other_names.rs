//! Replaces the names that other courses use for parts and tests with ours, and says so. If a name
//! means one thing here and another at MIT, ours counts, and a notice may point to the other.

use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::open;
use crate::run::select::{is_known, notice_of_choice, usual_parts};
use course::{
    Course, Error, Part, Result, SortedSet, Test, meaning_at_mit, older_meaning_at_mit, our_part,
    root,
};

/// Translates the words that name parts or tests. The notices go to standard error, to keep them
/// out of the results.
pub(crate) fn translate(course: &Course, words: Vec<&mut String>) -> Result<()> {
    for word in words {
        let notice = match is_ours(course, word) {
            true => collision(course, word, Standing::of_student),
            false => replace(course, word)?,
        };
        notice.iter().for_each(|notice| eprintln!("NOTICE: {notice}"));
    }
    Ok(())
}

/// Whether a word names a part or a test, here or in another course.
pub(crate) fn has_meaning(course: &Course, word: &str) -> bool {
    is_known(course, word) || replace(course, &mut word.to_owned()) != Ok(None)
}

/// Whether a word means something here. A scenario such as `3C-bug` does not hide the part 3C.
fn is_ours(course: &Course, word: &str) -> bool {
    let begins_scenario = |(_, test): (&Part, &Test)| {
        test.scenario.is_some() && test.name.starts_with(word) && course.test(word).is_none()
    };
    let hides_part = our_part(split(word).1).is_some() && course.tests().any(begins_scenario);
    is_known(course, word) && !hides_part
}

/// Divides "hunt-3C" into "hunt-" and "3C".
fn split(word: &str) -> (&str, &str) {
    let prefix = ["beyond-", "hunt-", "scenarios-"].into_iter().find(|it| word.starts_with(it));
    word.split_at(prefix.map_or(0, str::len))
}

/// Replaces another name with ours, and returns the notice. An unknown word stays as it is.
fn replace(course: &Course, word: &mut String) -> Result<Option<String>> {
    let (prefix, name) = split(word);
    let (ours, notice) = if let Some(part) = our_part(name) {
        (format!("{prefix}{part}"), format!("{name} is {} here", described(course, part)))
    } else if let Some(test) = course.test_by_other_name(word) {
        let plain = || format!("{word} is {} here", test.name);
        (test.name.clone(), notice_of_choice(course, word).unwrap_or_else(plain))
    } else if let Some(lab) = meaning_at_mit(name).filter(|_| course.parts_named(name).is_empty()) {
        let parts = course.parts_named(lab).into_iter().map(|part| described(course, &part.name));
        let parts = parts.collect::<Vec<_>>().join(" or ");
        return Err(Error::usage(format!(
            "MIT's {name} matches no single part here: name {parts}"
        )));
    } else {
        return Ok(None);
    };
    *word = ours;
    Ok(Some(notice))
}

/// How far the student has come.
struct Standing {
    /// The parts in which a test has passed.
    passed: SortedSet<String>,
    /// The parts with open tasks.
    open: SortedSet<String>,
}

impl Standing {
    fn of_student(course: &Course) -> Standing {
        let progress = Progress::kept();
        let passed = course.tests().filter(|(_, it)| progress.of(&it.name) == Some(&Last::Passed));
        Standing {
            passed: passed.map(|(part, _)| part.name.clone()).collect(),
            open: open(root()).into_iter().map(|task| task.part).collect(),
        }
    }

    /// Returns the lab of the first part that has open tasks, or from which on nothing has passed.
    fn current_lab<'c>(&self, course: &'c Course) -> Option<&'c str> {
        let parts: Vec<&Part> = usual_parts(course).collect();
        let last_passed = parts.iter().rposition(|part| self.passed.contains(&part.name));
        let is_unfinished =
            |(at, part): &(usize, &Part)| self.open.contains(&part.name) || Some(*at) > last_passed;
        Some(parts.into_iter().enumerate().find(is_unfinished)?.1.lab())
    }
}

/// Points to MIT's meaning of one of our names, if the student is working on that lab.
fn collision(
    course: &Course,
    word: &str,
    standing: impl Fn(&Course) -> Standing,
) -> Option<String> {
    let (_, name) = split(word);
    let theirs = meaning_at_mit(name)?;
    let (standing, lab) = (standing(course), course.parts_named(theirs).first()?.lab());
    let has_passed = course.parts_named(name).iter().any(|it| standing.passed.contains(&it.name));
    (!has_passed && standing.current_lab(course) == Some(lab)).then(|| {
        let (ours, theirs) = (described(course, name), described(course, theirs));
        let notice = format!("this is our {ours}; MIT's {} is our {theirs}", name.to_uppercase());
        match older_meaning_at_mit(name) {
            Some(older) => {
                format!("{notice} since 2025, and was our {} in 2024", described(course, older))
            }
            None => notice,
        }
    })
}

/// "2A (leader election)" or "Lab 2".
fn described(course: &Course, name: &str) -> String {
    match course.parts_named(name)[..] {
        [part] if part.lab() != name => format!("{} ({})", part.name, part.title),
        _ => format!("Lab {name}"),
    }
}

#[test]
fn a_colliding_name_points_to_the_other_part_only_while_that_is_the_likely_one() {
    let course = Course::load();
    let pointing = |passed: &str, open: &str| {
        let parts = |names: &str| names.split_whitespace().map(String::from).collect();
        let standing = |_: &Course| Standing { passed: parts(passed), open: parts(open) };
        let names = ["2A", "3", "3A", "hunt-3b", "3R", "4A", "4B", "5A"].into_iter();
        names.filter(|it| collision(&course, it, standing).is_some()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(pointing("", ""), "3 3A hunt-3b");
    assert_eq!(pointing("2A", "1A 3A"), "3 3A hunt-3b");
    assert_eq!(pointing("2D", "2C"), "3 3A hunt-3b");
    assert_eq!(pointing("2D 3A", "2C"), "hunt-3b");
    assert_eq!(pointing("2D", "3A 4A 5A"), "4A 4B");
    assert_eq!(pointing("3B", "4A 5A"), "5A");
    assert_eq!(pointing("4B", "5A"), "");
}

#[test]
fn a_name_that_mit_has_moved_points_to_the_parts_of_both_years() {
    let passed = || [String::from("2D")].into_iter().collect();
    let standing = |_: &Course| Standing { passed: passed(), open: SortedSet::new() };
    let notice = collision(&Course::load(), "4A", standing).expect("Lab 3 is next");
    assert!(
        notice.contains("3R (replicated state machine) since 2025, and was our 3A"),
        "{notice}"
    );
}
