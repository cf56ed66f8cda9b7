//! Puts solutions from earlier handouts into the current tree, where they must still compile and
//! pass. The solutions are in `staff/earlier`, without their comments.
//!
//! Each solution has its own folder, named after the version of its kit. The folder contains the
//! student's files: the `src` folder of each crate, and the crate's manifest if it differs from the
//! current one.

use course::{Course, Part, PartKey, edition, student_crates};
use handout::through::Through;
use handout::tree::{Tree, read_crates, tree, with_crates};
use staff::tree::{about, root};
use std::fs;
use std::path::Path;

const SOLUTIONS_FOLDER: &str = "staff/earlier";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierSolution {
    /// The version of the kit whose handout this solution was written for.
    pub kit_version: String,
    files: Tree,
}

impl EarlierSolution {
    pub fn all() -> Result<Vec<EarlierSolution>, String> {
        let folder = root().join(edition().own(SOLUTIONS_FOLDER));
        let mut all = Vec::new();
        // A new edition has no earlier handouts.
        if !folder.exists() {
            return Ok(all);
        }
        for entry in fs::read_dir(&folder).map_err(about(&folder))? {
            let entry = entry.map_err(about(&folder))?;
            let kit_version = entry.file_name().to_string_lossy().into_owned();
            // The rest belongs to the steps `old-programs` and `api`.
            if !entry.path().is_dir() || kit_version == "programs" {
                continue;
            }
            all.push(EarlierSolution { kit_version, files: read_crates(&entry.path())? });
        }
        all.sort_by(|one, other| one.kit_version.cmp(&other.kit_version));
        Ok(all)
    }

    /// Returns the current handout with this solution in it.
    pub fn in_current_handout(&self, course: &Course) -> Result<Tree, String> {
        Ok(with_crates(&tree(&root(), &Through::nothing(course))?, &self.files))
    }

    /// Returns the names of the parts that this solution solves. Before there was a part 5A, `raft`
    /// had no file `members.rs`.
    pub fn solved_parts(&self, course: &Course) -> Vec<String> {
        let is_there = |name: &&&str| self.files.contains_key(&Path::new(name).join("src/lib.rs"));
        let packages: Vec<String> =
            student_crates().iter().filter(is_there).map(|name| format!("{name}-tests")).collect();
        let has_members = self.files.contains_key(Path::new("raft/src/members.rs"));
        let is_solved = |part: &&Part| {
            !part.is_beyond()
                && packages.contains(&part.package)
                && (part.key != PartKey::MEMBERS || has_members)
        };
        course.parts.iter().filter(is_solved).map(|part| part.name.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_solution_takes_the_place_of_the_tasks() {
        let course = Course::load();
        let all = EarlierSolution::all().expect("the earlier versions are readable");
        let first = &all[0];
        assert_eq!(first.kit_version, "2026.1");
        assert_eq!(first.solved_parts(&course), ["2A", "2B", "2C", "2D", "3A", "3B"]);
        let tree = first.in_current_handout(&course).expect("the handout can be made");
        let text = |path: &str| tree.get(Path::new(path)).map(|text| String::from_utf8_lossy(text));
        assert!(text("raft/src/vocabulary.rs").is_some(), "a file of its own");
        assert!(text("raft/src/types.rs").is_none(), "a file of today's");
        assert!(text("kvraft/Cargo.toml").is_some_and(|manifest| manifest.contains("rsm")));
        assert!(text("rsm/src/server.rs").is_some_and(|source| source.contains("todo!")));
    }
}
