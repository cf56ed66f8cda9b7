//! The code that a learner has at the end of each part.

use crate::check::learner_tree::{LearnerTree, parts_of};
use crate::check::learners::{after_step, is_shared, patched};
use checks::tree::{read_text, root};
use course::{Edition, Part, Result};
use handout::editions;
use handout::solutions::Sources;

pub const ANSWERS: &str = "answers";

/// The solutions in `checks/learners`. They lack the parts on request.
pub const LEARNERS: [&str; 2] = ["first", "second"];

/// The answers with the other protocol that the page of 4B offers: the new group fetches a shard.
const FETCHING: &str = "fetching";
const FETCHING_CRATE: &str = "shardkv";
const FETCHING_PATCH: &str = "checks/learners/fetching.diff";

/// A solution at the end of a part.
pub struct Stage<'s> {
    /// The edition, the part and the solution: `2023-2A-first`.
    pub name: String,
    pub part: &'s Part,
    pub solution: &'s str,
    pub sources: Sources,
}

impl<'s> Stage<'s> {
    fn new(edition: &Edition, part: &'s Part, solution: &'s str, sources: Sources) -> Stage<'s> {
        let name = format!("{}-{}-{solution}", edition.name(), part.name);
        Stage { name, part, solution, sources }
    }
}

/// For 4B, the answers have a second stage, [`FETCHING`].
pub fn after_each_part<'s>(edition: &'s Edition, solutions: &[&'s str]) -> Result<Vec<Stage<'s>>> {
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
            stages.push(Stage::new(edition, part, solution, tree.sources.clone()));
            if solution == ANSWERS && part.student_crate() == FETCHING_CRATE {
                stages.push(Stage::new(edition, part, FETCHING, with_fetching(&tree.sources)?));
            }
        }
    }
    Ok(stages)
}

fn with_fetching(answers: &Sources) -> Result<Sources> {
    let diff = read_text(&root().join(FETCHING_PATCH))?;
    patched(answers, &diff).map_err(|problem| problem.at(FETCHING_PATCH))
}
