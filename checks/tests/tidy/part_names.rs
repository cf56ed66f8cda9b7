//! The kit is the same in all editions, so its code spells no name of a part, a lab or a test. It
//! compares a `course::PartKey`, and passes a message through `course::translated`.

use crate::workspace::EDITIONS;
use checks::tree::{Source, assert_tidy, sources};

/// The starts of the paths that may have names, each with the reason.
const EXCEPTIONS: [(&str, &str); 5] = [
    ("kit/course/src/ids.rs", "`claim` translates the rows"),
    ("kit/course/src/cause/texts.rs", "only the length of a name counts"),
    ("kit/course/src/part_key.rs", "the keys"),
    ("kit/lab/src/sample.rs", "only unit tests use it"),
    ("kit/invariants/src/rule.rs", "only the default edition has the rules on shards"),
];

#[test]
fn the_kit_spells_no_name_of_a_part() {
    assert_tidy(sources().iter().flat_map(spelled_names).collect());
}

fn spelled_names(source: &Source) -> Vec<String> {
    let path = &source.path;
    let is_test = path.iter().any(|name| name == "tests" || name == "tests.rs");
    let is_excepted = EXCEPTIONS.iter().any(|(start, _)| path.starts_with(start));
    if !source.is("rs") || !path.starts_with("kit") || is_test || is_excepted {
        return Vec::new();
    }
    let mut findings = Vec::new();
    let mut is_translated = false;
    for (number, line) in source.lines().take_while(|(_, line)| line.trim() != "#[test]") {
        if line == "mod tests {" {
            break;
        }
        let code = line.split("//").next().unwrap_or_default();
        is_translated |= code.contains("translated(");
        if !is_translated && EDITIONS.iter().any(|edition| edition.names.translate(code) != code) {
            let what = "this name differs between editions: use a PartKey, or course::translated";
            findings.push(source.finding(number, what));
        }
        is_translated &= code.ends_with(['(', '\\']);
    }
    findings
}

#[test]
fn a_name_is_found_unless_it_is_translated() {
    let found = |code| spelled_names(&Source::new("kit/lab/src/a.rs", code)).len();
    assert_eq!(found("part.name == \"2A\"\nname.ends_with(\"_2b\")\n\"in Lab 4\""), 3);
    assert_eq!(found("// 2A\ntranslated(\n\"2A, \\\n 2B\",\n)"), 0);
    assert_eq!(found("translated(\"2A\");\n\"2A\""), 1);
}
