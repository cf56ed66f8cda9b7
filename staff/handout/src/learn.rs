//! `make learn`: a tree for self-study, which starts with the dependencies that this clone has
//! compiled.

use crate::files::{copy_with_times, files_below, root};
use crate::{Order, build};
use course::{Course, MAKE, Result, about, cargo};
use labos::files::{canonical, move_folder};
use serde_json::Value;
use std::fs;
use std::path::Path;

/// A larger build contains mostly the kit's own checks, and is not worth copying.
const MOST_BYTES_TO_COPY: u64 = 1 << 30;

pub fn learn(course: &Course, order: Order) -> Result<String> {
    crate::make(course, &order)?;
    let directory = &order.directory;
    let unfinished = directory.join("target.unfinished");
    // Without the copy, the first build only takes longer.
    if copy_dependencies(directory, &unfinished).is_err() {
        let _ = fs::remove_dir_all(unfinished);
    }
    let directory = labos::shell::quoted(&directory.to_string_lossy());
    Ok(format!("Your workspace is ready.\n\nnext  cd {directory}\n      {MAKE} watch"))
}

/// Copies this clone's build, and lets Cargo remove the workspace's own crates from the copy. Only
/// then does it become the tree's build, so no test can run the compiled reference.
fn copy_dependencies(tree: &Path, unfinished: &Path) -> Result<()> {
    let mut describe = cargo();
    describe.args(["metadata", "--no-deps", "--format-version=1"]).current_dir(root());
    let described = build::output(&mut describe)?.stdout;
    let metadata: Value = serde_json::from_slice(&described).map_err(about(tree))?;
    let target = root().join("target");
    let is_elsewhere = |key| metadata[key].as_str().is_some_and(|it| Path::new(it) != target);
    let built = target.join("debug");
    if ["target_directory", "build_directory"].into_iter().any(is_elsewhere)
        || size_of(&built)? > MOST_BYTES_TO_COPY
    {
        return Ok(());
    }
    let copy = unfinished.join("debug");
    fs::create_dir_all(&copy).map_err(about(&copy))?;
    // The files at the top are finished programs, and the runner's notes about this clone.
    for entry in fs::read_dir(&built).map_err(about(&built))?.flatten() {
        if entry.path().is_dir() {
            copy_with_times(&entry.path(), &copy.join(entry.file_name())).map_err(about(&copy))?;
        }
    }
    // Cargo writes this mark only into a folder that it creates itself.
    fs::copy(target.join("CACHEDIR.TAG"), unfinished.join("CACHEDIR.TAG")).map_err(about(tree))?;
    let packages = metadata["packages"].as_array().into_iter().flatten();
    let names = packages.filter_map(|package| package["name"].as_str());
    let mut clean = cargo();
    clean.args(["clean", "--target-dir"]).arg(canonical(unfinished).map_err(about(tree))?);
    build::run(&root(), clean, names.flat_map(|name| ["--package", name]))?;
    move_folder(unfinished, &tree.join("target")).map_err(about(tree))
}

fn size_of(folder: &Path) -> Result<u64> {
    let files = files_below(folder, Path::is_dir, |_| false)?;
    Ok(files.iter().flat_map(|file| fs::metadata(folder.join(file))).map(|it| it.len()).sum())
}
