//! Starts a work tree from a build that exists, so that Cargo compiles only what differs.
//!
//! The work tree gets the build and the kit's sources, all with their times. So Cargo sees the same
//! state as in the origin, and each file that the work tree changes is newer than the build.
//! The copy has neither the sources nor the build of any solution.
//!
//! This module relies on no layout of the build. Cargo makes each file again that the copy lacks.

use course::{Result, about, cargo, root};
use handout::build;
use labos::files::{is_executable, set_modified};
use staff::work_tree::remove;
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// The folders whose crates depend on no solution, except `raftlab`.
pub const KIT_FOLDERS: [&str; 3] = ["kit", "labgob", "labrpc"];

/// The folder of the unoptimized build.
const PROFILE: &str = "debug";

/// A tree, and the directory that it is built into.
#[derive(Clone, Copy)]
pub struct BuiltTree<'p> {
    pub tree: &'p Path,
    pub build: &'p Path,
}

/// Replaces the files and the build of `copy`, unless it has a build already. `without` names the
/// packages of this workspace whose builds are left out. Cargo may be at work in `origin`.
pub fn start(copy: BuiltTree, origin: BuiltTree, without: &[String]) -> Result<()> {
    let built = origin.build.join(PROFILE);
    if copy.build.join(PROFILE).exists() || !built.exists() {
        return Ok(());
    }
    // The build gets its name last, so an interrupted copy is made again.
    let unfinished = copy.build.with_extension("unfinished");
    for folder in [copy.build, copy.tree, &unfinished] {
        remove(folder)?;
    }
    // The build comes first. A source that changes during the copy is then newer than the build.
    copy_files(&built, &unfinished.join(PROFILE), is_worth_copying)?;
    for folder in KIT_FOLDERS {
        copy_files(&origin.tree.join(folder), &copy.tree.join(folder), |_, _| true)?;
    }
    remove_packages(&unfinished, without)?;
    fs::rename(&unfinished, copy.build).map_err(about(copy.build))
}

/// Leaves out what takes most of the space: test programs, and the compiler's cache. The files at
/// the top are finished programs, and the runner's notes about the origin.
fn is_worth_copying(path: &Path, file: &Path) -> bool {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let is_program = path.extension().is_none() && is_executable(file);
    let is_needed = !is_program || name.starts_with("build") || name.starts_with("lab-");
    is_needed && path.iter().count() > 1 && !path.starts_with("incremental")
}

/// Copies the files with their times, except those that change meanwhile. All files of the copy
/// therefore existed together at one moment. `is_wanted` gets a relative and a full path.
fn copy_files(from: &Path, to: &Path, is_wanted: fn(&Path, &Path) -> bool) -> Result<()> {
    fs::create_dir_all(to).map_err(about(to))?;
    let paths = list_files(from, Path::new("")).map_err(about(from))?;
    let mut copied: Vec<(PathBuf, SystemTime)> = Vec::new();
    for path in paths.into_iter().filter(|path| is_wanted(path, &from.join(path))) {
        match copy_file(&from.join(&path), &to.join(&path)) {
            Ok(time) => copied.push((path, time)),
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(about(&to.join(path))(error)),
        }
    }
    for (path, time) in copied {
        if modified(&from.join(&path)).ok() != Some(time) {
            fs::remove_file(to.join(&path)).map_err(about(&to.join(&path)))?;
        }
    }
    Ok(())
}

/// Returns the files in a folder below `top`, by their paths from `top`. Cargo may delete a
/// temporary folder at any time, which then counts as empty.
fn list_files(top: &Path, folder: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = match fs::read_dir(top.join(folder)) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut files = Vec::new();
    for entry in entries {
        let path = folder.join(entry?.file_name());
        if top.join(&path).is_dir() {
            files.extend(list_files(top, &path)?);
        } else {
            files.push(path);
        }
    }
    Ok(files)
}

/// Returns the time that the file had before it was copied.
fn copy_file(from: &Path, to: &Path) -> io::Result<SystemTime> {
    let time = modified(from)?;
    fs::create_dir_all(to.with_file_name(""))?;
    fs::copy(from, to)?;
    set_modified(to, time)?;
    Ok(time)
}

fn modified(file: &Path) -> io::Result<SystemTime> {
    fs::metadata(file)?.modified()
}

fn remove_packages(build: &Path, packages: &[String]) -> Result<()> {
    // Later versions of Cargo clean only a folder with this mark.
    let mark = build.join("CACHEDIR.TAG");
    fs::write(&mark, "Signature: 8a477f597d28d172789f06886806bc55\n").map_err(about(&mark))?;
    let mut clean = cargo();
    clean.arg("clean").args(packages.iter().map(|name| format!("--package={name}")));
    clean.current_dir(root()).env("CARGO_TARGET_DIR", build).env("CARGO_BUILD_BUILD_DIR", build);
    let output = build::output(&mut clean)?;
    if !output.status.success() {
        return Err(
            format!("cargo clean failed:\n{}", String::from_utf8_lossy(&output.stderr)).into()
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests;
