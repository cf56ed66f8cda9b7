//! The names that other courses use for our parts and tests: PartA, MIT's numbers since 2024, and
//! the names of the tests in Go. Our own names always come first, so these functions are for words
//! that name nothing here.

use crate::{Course, Test};

/// The letters of Raft's parts, which may follow "Part", each with our part.
const LETTERS: [(&str, &str); 4] = [("A", "2A"), ("B", "2B"), ("C", "2C"), ("D", "2D")];

/// MIT's labs and parts since 2025, each with ours. Its Lab 5 has a different design, so each of
/// its parts stands for our whole Lab 4.
const MIT_NAMES: [(&str, &str); 14] = [
    ("3", "2"),
    ("3A", "2A"),
    ("3B", "2B"),
    ("3C", "2C"),
    ("3D", "2D"),
    ("4", "3"),
    ("4A", "3R"),
    ("4B", "3A"),
    ("4C", "3B"),
    ("5", "4"),
    ("5A", "4"),
    ("5B", "4"),
    ("5C", "4"),
    ("5D", "4"),
];

/// Those of MIT's names that we do not use, and that stand for one part.
const FREE_MIT_NAMES: [&str; 3] = ["3C", "3D", "4C"];

/// The parts that MIT named differently in 2024. They matter only at the end of a test's name.
const MIT_NAMES_OF_2024: [(&str, &str); 2] = [("4A", "3A"), ("4B", "3B")];

/// The tests whose names in Go do not follow from ours.
const GO_NAMES: [(&str, &str); 2] =
    [("SnapshotInstallUnCrash", "snapshot_install_unreliable_crash_2d"), ("Basic", "basic_4a")];

/// Returns our part or lab for MIT's name, even if we use that name for something else.
pub fn meaning_at_mit(name: &str) -> Option<&'static str> {
    look_up(&MIT_NAMES, name)
}

/// Returns our part for another name of exactly that part: "2A" for "PartA", "part-a" and "A", and
/// "2C" for "3C".
pub fn our_part(name: &str) -> Option<&'static str> {
    let name = simplified(name);
    let name = name.strip_prefix("part").unwrap_or(&name);
    let is_free = FREE_MIT_NAMES.iter().any(|free| free.eq_ignore_ascii_case(name));
    look_up(&LETTERS, name).or(meaning_at_mit(name).filter(|_| is_free))
}

impl Course {
    /// Finds a test by its name in Go, such as `TestInitialElection3A`, or by our name with another
    /// name of the part, such as `initial_election_3a`.
    pub fn test_by_other_name(&self, word: &str) -> Option<&Test> {
        let name = simplified(word);
        let in_go = name.strip_prefix("test");
        let name = in_go.unwrap_or(&name);
        let of_course = || self.tests().filter(|(part, _)| !part.is_beyond());
        // Of several tests that fit, the one whose part has the likeliest meaning is the best.
        let ranked = of_course().filter_map(|(part, test)| {
            let subject = simplified(test.name.rsplit_once('_')?.0);
            let renamed = GO_NAMES.iter().find(|(_, ours)| *ours == test.name);
            let renamed = renamed.and_then(|(go, _)| name.strip_prefix(&simplified(go)));
            let rank = match renamed.or(name.strip_prefix(&subject))? {
                "" => in_go.map(|_| usize::from(renamed.is_none())),
                ending => {
                    // Without "Test", this would be our own name, misspelled.
                    let own = in_go.map(|_| ending);
                    let older = look_up(&MIT_NAMES_OF_2024, ending);
                    let meanings = [own, meaning_at_mit(ending), older, our_part(ending)];
                    meanings.into_iter().position(|meaning| {
                        meaning.is_some_and(|it| {
                            it == part.lab() || it.eq_ignore_ascii_case(&part.name)
                        })
                    })
                }
            };
            Some((rank?, test))
        });
        let mut ranked: Vec<(usize, &Test)> = ranked.collect();
        ranked.sort_by_key(|(rank, _)| *rank);
        match ranked[..] {
            [(one, _), (other, _), ..] if one == other => None,
            _ => Some(ranked.first()?.1),
        }
    }
}

fn look_up(table: &[(&str, &'static str)], name: &str) -> Option<&'static str> {
    table.iter().find(|(theirs, _)| theirs.eq_ignore_ascii_case(name)).map(|(_, ours)| *ours)
}

fn simplified(name: &str) -> String {
    name.to_lowercase().replace(['-', '_', ' '], "")
}

#[cfg(test)]
mod tests;
