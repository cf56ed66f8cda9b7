//! The code that a learner has at the end of each part.

use crate::check::learner_tree::{LearnerTree, parts_of};
use crate::check::learners::{after_step, is_shared};
use crate::problem::Problem;
use course::{Edition, Part};
use handout::editions;
use handout::solutions::Sources;

pub const ANSWERS: &str = "answers";

/// The solutions in `checks/learners`. They lack the parts on request.
pub const LEARNERS: [&str; 2] = ["first", "second"];

/// A solution at the end of a part.
pub struct Stage<'s> {
    /// The edition, the part and the solution: `2023-2A-first`.
    pub name: String,
    pub part: &'s Part,
    pub solution: &'s str,
    pub sources: Sources,
}

pub fn after_each_part<'s>(
    edition: &'s Edition,
    solutions: &[&'s str],
) -> Result<Vec<Stage<'s>>, Problem> {
    // The learners solved the shared parts only in the main edition.
    let needs_main = !edition.is_main() && solutions != [ANSWERS];
    let main =
        if needs_main { after_each_part(&editions::all()?[0], solutions)? } else { Vec::new() };
    let mut tree = LearnerTree::new(edition, "")?;
    let skeleton = tree.sources.clone();
    let mut stages = Vec::new();
    for &solution in solutions {
        tree.sources = skeleton.clone();
        for part in parts_of(edition).filter(|part| solution == ANSWERS || !part.on_request) {
            let is_twin = |stage: &&Stage| stage.solution == solution && stage.part.key == part.key;
            if solution == ANSWERS {
                tree.solve(part)?;
            } else if let Some(twin) = main.iter().find(is_twin) {
                let shared = twin.sources.iter().filter(|(path, _)| is_shared(path));
                tree.sources.extend(shared.map(|(path, text)| (path.clone(), text.clone())));
            } else {
                for step in 1..=part.steps().len() {
                    tree.sources = after_step(&tree.sources, solution, part, step)?;
                }
            }
            let name = format!("{}-{}-{solution}", edition.name(), part.name);
            stages.push(Stage { name, part, solution, sources: tree.sources.clone() });
        }
    }
    Ok(stages)
}
