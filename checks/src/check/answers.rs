//! The step `answers`: pastes all answers of an edition into its skeleton. The result must
//! be formatted, pass clippy, and pass the unit tests of all steps.

use super::CheckRun;
use super::learner_tree::{LearnerTree, parts_of};
use super::programs::{require_component, run};
use course::{Part, Result};
use handout::editions;
use std::collections::BTreeSet;

pub fn lint_and_test(_: &CheckRun) -> Result<()> {
    require_component("clippy", "clippy")?;
    for edition in editions::all()? {
        let mut tree = LearnerTree::new(edition, "")?;
        parts_of(edition).try_for_each(|part| tree.solve(part))?;
        tree.save()?;
        tree.work_tree.check_formatting()?;
        let own_parts = parts_of(edition).filter(|part| !edition.shares(part));
        let crates: BTreeSet<&str> = own_parts.map(Part::student_crate).collect();
        let cargo = |command: &str, arguments: &[&str]| {
            let mut cargo = tree.work_tree.command(course::cargo().get_program());
            cargo.args([command, "--quiet", "--lib"]);
            cargo.args(crates.iter().flat_map(|name| ["--package", name]));
            run(cargo.arg("--").args(arguments))
        };
        cargo("clippy", &["-Dwarnings"])?;
        cargo("test", &["steps::"])?;
    }
    Ok(())
}
