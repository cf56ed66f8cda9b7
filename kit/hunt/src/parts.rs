//! The parts of the edition in which the test runs.

use course::PartKey;
use scenario::Part;

/// Finds the part that a test's source names. A source that editions share has the default
/// edition's name for the running test's part.
pub(crate) fn part_named(name: &str) -> Part {
    let running = harness::running_part().filter(|part| part.key.as_str() == name);
    let name = running.map_or(name, |part| part.in_course());
    scenario::edition().part(name).expect("course.toml should give the part's `scenarios`")
}

/// Whether a part of this edition is the one with this key.
pub fn is_part(part: Part, key: &PartKey) -> bool {
    course::edition().course.part(key).is_some_and(|row| row.name == part.name)
}
