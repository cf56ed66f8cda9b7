//! The parts of the edition in which the test runs.

use course::PartKey;
use scenario::Part;

pub(crate) fn scenario_edition() -> scenario::Edition {
    let edition = course::edition();
    let other_names = edition.outline.other_names.iter();
    let other_names = other_names.map(|(theirs, ours)| (theirs.as_str(), ours.as_str()));
    let mut parts = scenario::Edition::new(edition.name(), other_names.collect());
    for part in &edition.course.parts {
        parts.add(&part.name, part.scenarios.as_deref(), part.servers);
    }
    parts
}

/// Finds the part that a test's source names. A source that editions share has the default
/// edition's name for the running test's part.
pub(crate) fn part_named(name: &str) -> Part {
    let running = harness::running_part().filter(|part| part.key.as_str() == name);
    let name = running.map_or(name, |part| part.in_course());
    scenario_edition().part(name).expect("course.toml should give the part's `scenarios`")
}

/// Whether a part of this edition is the one with this key.
pub fn is_part(part: Part, key: &PartKey) -> bool {
    course::edition().course.part(key).is_some_and(|row| row.name == part.name)
}

#[test]
fn the_table_has_the_built_in_parts() {
    let edition = scenario_edition();
    assert!(Part::ALL.iter().all(|part| edition.parts().contains(part)));
}
