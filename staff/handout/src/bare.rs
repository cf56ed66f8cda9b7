//! Turns a guided handout into a bare one, for students who design their own solution.

mod hints;

use super::editions;
use super::through::Through;
use super::tree::{Tree, read_crates, with_crates};
use course::{Course, Part, Result};
use std::path::Path;

/// The folder with the bare crates.
pub(crate) const CRATES: &str = "staff/bare";

pub(crate) const TABLE: &str = "tests/course.toml";

/// The id of the section about the guided handout, on the page of a part.
pub(crate) const STEPS: &str = "\n<!-- steps -->\n";

/// Replaces each crate in which no part is filled in, and removes the steps of its parts.
pub(crate) fn make_bare(workspace: &Path, guided: &Tree, through: &Through) -> Result<Tree> {
    let course = Course::load();
    let filled = course.parts.iter().filter(|part| through.filled().contains(&part.name));
    let filled: Vec<&str> = filled.map(Part::student_crate).collect();
    let mut crates = editions::with_names(read_crates(&workspace.join(CRATES))?)?;
    crates.retain(|path, _| !filled.iter().any(|name| path.starts_with(name)));
    let mut tree = with_crates(guided, &crates);
    for part in course.parts.iter().filter(|part| !filled.contains(&part.student_crate())) {
        remove_steps(&mut tree, part);
    }
    Ok(tree)
}

pub(crate) fn is_page_of(part: &Part, path: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    path.starts_with("docs") && name.starts_with(&format!("{}-", part.name.to_lowercase()))
}

/// Removes the steps of a part from the table and from its pages.
pub(crate) fn remove_steps(tree: &mut Tree, part: &Part) {
    for (path, text) in tree {
        if is_page_of(part, path) {
            let page = String::from_utf8_lossy(text);
            let hints = hints::section_for(&page, path.starts_with("docs/zh"));
            *text = replace_steps(&page, &hints).into_bytes();
        } else if path == Path::new(TABLE) {
            *text = without_step_rows(&String::from_utf8_lossy(text), part).into_bytes();
        }
    }
}

fn without_step_rows(table: &str, part: &Part) -> String {
    if part.step_rows.as_ref().is_none_or(Vec::is_empty) {
        return table.to_owned();
    }
    let name = format!("\nname = {:?}", part.name);
    let mut kept = Vec::new();
    let mut is_in_part = false;
    for section in table.split("\n[[") {
        if section.starts_with("part]]") {
            is_in_part = section.contains(&name);
            kept.push(section.replace(&name, &format!("{name}\nstep = []")));
        } else if !is_in_part || !section.starts_with("part.step]]") {
            kept.push(section.to_owned());
        }
    }
    kept.join("\n[[")
}

fn replace_steps(page: &str, section: &str) -> String {
    let Some((before, after)) = page.split_once(STEPS) else { return page.to_owned() };
    let heading = before.rfind("\n## ").unwrap_or(0);
    page[..heading].to_owned() + section + after.find("\n## ").map_or("", |next| &after[next..])
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::files::root;
    use crate::through::Style;
    use crate::tree::tree;

    fn bare(through: Through) -> Tree {
        tree(&root(), &through.in_style(Style::Bare)).expect("the handout can be made")
    }

    fn text(tree: &Tree, path: &str) -> String {
        String::from_utf8_lossy(&tree[Path::new(path)]).into_owned()
    }

    #[test]
    fn only_the_section_with_the_steps_is_removed() {
        let page = "# A\n\n## B\nb\n\n## C\n<!-- steps -->\n1. c\n### D\nd\n";
        assert_eq!(replace_steps(page, ""), "# A\n\n## B\nb\n");
        assert_eq!(replace_steps(&format!("{page}\n## E\ne\n"), ""), "# A\n\n## B\nb\n\n## E\ne\n");
    }

    #[test]
    fn the_bare_raft_has_fewer_than_300_lines_and_no_page_has_steps() {
        let tree = bare(Through::nothing(&Course::load()));
        let sources = tree.iter().filter(|(path, _)| path.starts_with("raft/src"));
        let lines = sources.flat_map(|(_, text)| text).filter(|byte| **byte == b'\n').count();
        assert!((100..300).contains(&lines), "{lines} lines");
        for (path, text) in tree.iter().filter(|(path, _)| path.starts_with("docs")) {
            let has_steps = String::from_utf8_lossy(text).contains(STEPS);
            assert!(!has_steps, "{}", path.display());
        }
        for part in &Course::load().parts {
            for (path, page) in tree.iter().filter(|(path, _)| is_page_of(part, path)) {
                let hints = course::Hint::all_on(&String::from_utf8_lossy(page));
                assert!(!hints.is_empty(), "{} has lost its hints", path.display());
            }
        }
    }

    #[test]
    fn a_crate_with_a_solution_stays_guided() {
        let tree = bare(Through::part(&Course::load(), "2D").expect("2D is a part"));
        assert!(!text(&tree, "raft/src/election.rs").contains("todo!"));
        assert!(text(&tree, "docs/zh/5a-members.md").contains(STEPS));
        assert!(text(&tree, "rsm/src/lib.rs").contains("todo!"));
        let table: serde_json::Value = toml::from_str(&text(&tree, TABLE)).expect("a valid table");
        let row = |name: &str| table["part"].as_array()?.iter().find(|row| row["name"] == name);
        let steps = |name| Some(row(name)?["step"].as_array()?.len());
        assert_eq!([steps("2A"), steps("3R")], [Some(9), Some(0)]);
        assert!(!tree.contains_key(Path::new("rsm/src/server.rs")));
        assert!(!text(&tree, "docs/zh/3r-replicated-state-machine.md").contains(STEPS));
    }
}
