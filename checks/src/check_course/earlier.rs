//! Puts the solutions of earlier [releases](crate::releases) into the current tree, where they must
//! still compile and pass.

use crate::releases::Release;
use checks::tree::root;
use course::{Course, Part, PartKey, edition, student_crates};
use handout::through::Through;
use handout::tree::{Tree, in_student_crate, tree, with_crates};
use std::path::Path;

/// Two releases print the version 2026.2. The solution of the first one has that name.
const FIRST_OF_2026_2: &str = "2026.2a";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct EarlierSolution {
    /// The version of the kit whose handout this solution was written for.
    pub kit_version: String,
    release: String,
    /// The `src` folder of each crate, and its manifest if that differs from the current one.
    files: Tree,
}

impl EarlierSolution {
    /// Returns the solutions of this edition, the oldest first.
    pub fn all() -> Result<Vec<EarlierSolution>, String> {
        let mut all = Vec::new();
        for release in Release::all()?.iter().filter(|it| it.edition() == edition().name()) {
            let mut files = release.files()?;
            files.retain(|path, _| in_student_crate(path));
            let release = release.version().to_owned();
            let kit_version = release.replace(FIRST_OF_2026_2, "2026.2");
            all.push(EarlierSolution { kit_version, release, files });
        }
        Ok(all)
    }

    pub fn is_named(&self, name: &str) -> bool {
        name == self.kit_version || name == self.release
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
    fn every_release_has_a_solution_and_keeps_its_name() {
        let all = EarlierSolution::all().expect("the archives are readable");
        for name in "2026.1 2026.2 2026.2a 2026.2b 2026.3 2026.6 2026.7 2026.8 2026.9".split(' ') {
            let named: Vec<_> = all.iter().filter(|solution| solution.is_named(name)).collect();
            assert_eq!(named.len(), 1, "{name}");
            assert!(named[0].solved_parts(&Course::load()).contains(&"3B".into()), "{name}");
        }
    }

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
