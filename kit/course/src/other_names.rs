//! The names that other courses use for our parts and tests: PartA, MIT's numbers since 2024, and
//! the names of the tests in Go. Our own names always come first, so these functions are for words
//! that name nothing here.

use crate::{Course, Part, SortedMap, Test, edition};

/// Returns our part or lab for MIT's name, even if we use that name for something else.
pub fn meaning_at_mit(name: &str) -> Option<&'static str> {
    look_up(&edition().outline.mit_names, name)
}

/// Returns our part for MIT's name of 2024, if MIT has since given that name to another part.
pub fn older_meaning_at_mit(name: &str) -> Option<&'static str> {
    look_up(&edition().outline.older_mit_names, name)
}

/// Returns our part for another name of exactly that part: "2A" for "PartA", "part-a" and "A", and
/// "2C" for "3C".
pub fn our_part(name: &str) -> Option<&'static str> {
    let name = simplified(name);
    let name = name.strip_prefix("part").unwrap_or(&name);
    look_up(&edition().outline.other_names, name)
}

impl Course {
    /// Finds a test by its name in Go, such as `TestInitialElection3A`, or by our name with another
    /// name of the part, such as `initial_election_3a`.
    pub fn test_by_other_name(&self, word: &str) -> Option<&Test> {
        match self.ranked_by_other_name(word)[..] {
            [(one, ..), (other, ..), ..] if one == other => None,
            [(_, _, test), ..] => Some(test),
            [] => None,
        }
    }

    /// Returns every test that such a name may mean. If [`Course::test_by_other_name`] chooses one
    /// of them, that is the first.
    pub fn tests_by_other_name(&self, word: &str) -> Vec<(&Part, &Test)> {
        let ranked = self.ranked_by_other_name(word).into_iter();
        let reused = reused_names().filter(|(in_go, _)| simplified(in_go) == simplified(word));
        let reused = reused.filter_map(|(_, ours)| self.test(ours));
        ranked.map(|(_, part, test)| (part, test)).chain(reused).collect()
    }

    /// Returns the tests that fit, each with its rank. The likeliest has the lowest, and is first.
    fn ranked_by_other_name(&self, word: &str) -> Vec<(usize, &Part, &Test)> {
        let name = simplified(word);
        let in_go = name.strip_prefix("test");
        let name = in_go.unwrap_or(&name);
        let of_course = || self.tests().filter(|(part, _)| !part.is_beyond());
        // Of several tests that fit, the one whose part has the likeliest meaning is the best.
        let ranked = of_course().filter_map(|(part, test)| {
            let (subject, own_ending) = test.name.rsplit_once('_')?;
            let subject = simplified(subject);
            let renamed = edition().outline.go_names.get(&test.name);
            let renamed = renamed.and_then(|go| name.strip_prefix(&simplified(go)));
            let rank = match renamed.or(name.strip_prefix(&subject))? {
                "" => in_go.map(|_| usize::from(renamed.is_none())),
                ending => {
                    // Without "Test", this would be our own name, misspelled.
                    let own = in_go.map(|_| ending);
                    let older = older_meaning_at_mit(ending);
                    let meanings = [own, meaning_at_mit(ending), older, our_part(ending)];
                    meanings.into_iter().position(|meaning| {
                        meaning.is_some_and(|it| {
                            it == part.lab() || it.eq_ignore_ascii_case(own_ending)
                        })
                    })
                }
            };
            Some((rank?, part, test))
        });
        let mut ranked: Vec<(usize, &Part, &Test)> = ranked.collect();
        ranked.sort_by_key(|(rank, ..)| *rank);
        ranked
    }
}

impl Test {
    /// The name that the test has, or would have, in Go: `TestInitialElection2A`.
    pub fn name_in_go(&self) -> String {
        let (subject, part) = self.name.rsplit_once('_').unwrap_or((&self.name, ""));
        let capitalized = |word: &str| word[..1].to_uppercase() + &word[1..];
        let words = subject.split('_').filter(|word| !word.is_empty());
        let subject = match edition().outline.go_names.get(&self.name) {
            Some(in_go) => in_go.clone(),
            None => words.map(capitalized).collect(),
        };
        format!("Test{subject}{}", part.to_uppercase())
    }
}

/// Returns the names in Go that MIT has given to a second test, each with our name for that test.
fn reused_names() -> impl Iterator<Item = (&'static str, &'static str)> {
    let lines = include_str!("other_names/reused.txt").lines();
    lines.filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(' '))
}

fn look_up(table: &'static SortedMap<String, String>, name: &str) -> Option<&'static str> {
    table
        .iter()
        .find(|(theirs, _)| theirs.eq_ignore_ascii_case(name))
        .map(|(_, ours)| ours.as_str())
}

fn simplified(name: &str) -> String {
    name.to_lowercase().replace(['-', '_', ' '], "")
}

#[cfg(test)]
mod tests;
