//! The work trees in which the checks act as users do. Each starts from a [copied
//! build](crate::copied_build).

use crate::check::programs::package_metadata;
use crate::copied_build::{self, BuiltTree, KIT_FOLDERS};
use course::{Course, Result, root};
use staff::work_tree::{WorkTree, target_directory};
use staff::zoo::plant::Planter;
use std::path::Path;

/// The place for a copy of this tree, in which a step may plant a bug.
pub fn for_clone() -> Result<WorkTree> {
    start_from_this_tree("course/clone", &KIT_FOLDERS)
}

/// The place for handouts and learners' trees. Their kit has no tests, so it is compiled again.
pub fn for_handout() -> Result<WorkTree> {
    start_from_this_tree("course", &[])
}

/// Returns a planter, whose trees are in the place for handouts.
pub fn planter(course: &Course) -> Result<Planter> {
    // Every command takes the planter's lock first, so no two wait for each other.
    let planter = Planter::new(course, &target_directory())?;
    for_handout()?;
    Ok(planter)
}

fn start_from_this_tree(folder: &str, reused: &[&str]) -> Result<WorkTree> {
    let target = target_directory();
    let work_tree = WorkTree::in_folder(&target.join(folder))?;
    let origin = BuiltTree { tree: root(), build: &target };
    let copy = BuiltTree { tree: &work_tree.tree, build: &work_tree.build };
    copied_build::start(copy, origin, &packages_outside(reused)?)?;
    Ok(work_tree)
}

/// Returns the packages of this tree that are in none of these folders.
fn packages_outside(folders: &[&str]) -> Result<Vec<String>> {
    let mut names = Vec::new();
    for package in package_metadata(root(), "--no-deps")? {
        let manifest = Path::new(package["manifest_path"].as_str().unwrap_or_default());
        if !folders.iter().any(|folder| manifest.starts_with(root().join(folder))) {
            names.extend(package["name"].as_str().map(String::from));
        }
    }
    Ok(names)
}
