//! Writes a handout into a hidden directory, and moves it to its destination when it is complete.

use super::tree::{Tree, notices_of_left_out};
use crate::capture;
use crate::files::{read_text, root, write_file};
use course::{Result, about, cargo, student_crates};
use labos::files::{is_executable, make_executable, move_file, move_folder, set_modified};
use std::fs;
use std::io;
use std::path::Path;
use std::process::{self, Command, Output};
use std::time::SystemTime;
use upgrade::Vendor;

/// The name of the hidden directory contains this.
const UNFINISHED: &str = ".unfinished-";

/// What `cargo vendor` asks to add to the configuration.
const VENDORED_SOURCES: &str = "
[source.crates-io]
replace-with = \"vendored-sources\"

[source.vendored-sources]
directory = \"vendor\"
";

/// Whether a directory with this entry still counts as empty.
pub fn can_stay(entry: &fs::DirEntry) -> bool {
    entry.file_name() == ".git" || is_left_over(entry)
}

/// Whether an interrupted build has left this entry.
fn is_left_over(entry: &fs::DirEntry) -> bool {
    let name = entry.file_name().to_string_lossy().into_owned();
    let process = name.rsplit_once(UNFINISHED).and_then(|(_, id)| id.parse().ok());
    name.starts_with('.') && process.is_some_and(|id| !labos::process::exists(id))
}

/// Writes the tree into a hidden directory, lets rustfmt and Cargo finish it, and moves it to
/// `directory`. Also names the files of the workspace that no tree has.
pub fn build(directory: &Path, tree: &Tree, git: bool) -> Result<()> {
    notices_of_left_out(&root())?.iter().for_each(|notice| eprintln!("{notice}"));
    let name = directory.file_name().expect("a directory without a name was refused");
    let hidden = format!(".{}{UNFINISHED}{}", name.to_string_lossy(), process::id());
    // An existing directory stays, because it may be a mount point, or a shell may be in it.
    let is_filled = directory.exists();
    for entry in fs::read_dir(directory).into_iter().flatten().flatten().filter(is_left_over) {
        fs::remove_dir_all(entry.path()).map_err(about(&entry.path()))?;
    }
    let unfinished =
        if is_filled { directory.join(hidden) } else { directory.with_file_name(hidden) };
    let move_in = if is_filled { move_entries } else { move_folder };
    let built = write(&unfinished, tree)
        .and_then(|()| finish(&unfinished))
        .and_then(|()| set_modified_recursively(&unfinished, SystemTime::now()))
        .and_then(|()| move_in(&unfinished, directory).map_err(about(directory)));
    // An error here is ignored, because the first error is the one to report.
    let _ = fs::remove_dir_all(&unfinished);
    built?;
    if git && let Some(notice) = crate::git::start(directory) {
        eprintln!("NOTICE: {notice}");
    }
    if !Vendor::of(&root()).folders.is_empty() {
        vendor(directory)?;
        eprintln!(
            "NOTICE: this clone is vendored, so the workspace is too; do not hand `vendor` in"
        );
    }
    Ok(())
}

/// Returns Cargo with the vendored crates of this clone, if it has any.
fn cargo_with_our_sources() -> Command {
    let mut cargo = cargo();
    cargo.args(Vendor::of(&root()).cargo_options());
    cargo
}

/// Copies the crates that a tree needs from this clone's, as its owner would by the guide. So the
/// tree's record and its first commit know nothing of them.
fn vendor(tree: &Path) -> Result<()> {
    run(tree, cargo_with_our_sources(), ["vendor", "--quiet", "--respect-source-config"])?;
    let file = tree.join(Vendor::CONFIGURATION);
    write_file(&file, read_text(&file)? + VENDORED_SOURCES)
}

fn move_entries(from: &Path, to: &Path) -> io::Result<()> {
    for entry in fs::read_dir(from)?.collect::<io::Result<Vec<_>>>()? {
        let move_entry = if entry.path().is_dir() { move_folder } else { move_file };
        move_entry(&entry.path(), &to.join(entry.file_name()))?;
    }
    Ok(())
}

/// Writes every file of the tree into a directory. Scripts stay executable.
pub fn write(directory: &Path, tree: &Tree) -> Result<()> {
    let workspace = root();
    for (path, text) in tree {
        let file = directory.join(path);
        write_file(&file, text)?;
        copy_executable_bit(&workspace.join(path), &file).map_err(about(&file))?;
    }
    Ok(())
}

/// Makes a file executable if its source is executable.
fn copy_executable_bit(source: &Path, file: &Path) -> io::Result<()> {
    if is_executable(source) { make_executable(file) } else { Ok(()) }
}

/// Formats the students' crates, and removes the packages that are left out from Cargo.lock.
/// The record of the originals, if the tree has one, gets the hashes of the results.
pub fn finish(directory: &Path) -> Result<()> {
    format(directory)?;
    run(directory, cargo_with_our_sources(), ["metadata", "--format-version", "1"])?;
    crate::upgrade::refresh_record(directory)
}

pub(crate) fn format(directory: &Path) -> Result<()> {
    let packages = student_crates().iter().flat_map(|name| ["--package", name]);
    if output(cargo().args(["fmt", "--version"]))?.status.success() {
        run(directory, cargo(), ["fmt"].into_iter().chain(packages))?;
    } else {
        eprintln!("NOTICE: rustfmt is not installed, so the sources are not formatted");
    }
    Ok(())
}

/// Gives everything below a path the same time, so that files that rustfmt changed do not stand
/// out.
fn set_modified_recursively(path: &Path, time: SystemTime) -> Result<()> {
    if path.is_dir() {
        for entry in fs::read_dir(path).map_err(about(path))? {
            set_modified_recursively(&entry.map_err(about(path))?.path(), time)?;
        }
    }
    set_modified(path, time).map_err(about(path))
}

/// Runs a program in a directory. If it fails, its output is the error.
pub(crate) fn run<'a>(
    directory: &Path,
    mut command: Command,
    arguments: impl IntoIterator<Item = &'a str>,
) -> Result<()> {
    let output = output(command.args(arguments).current_dir(directory))?;
    if output.status.success() {
        return Ok(());
    }
    let said = String::from_utf8_lossy(&output.stderr);
    Err(format!("{} failed in the handout:\n{}", command.get_program().display(), said.trim_end())
        .into())
}

/// Runs a program to its end, whether it fails or not.
pub fn output(command: &mut Command) -> Result<Output> {
    // Git sets these variables if a hook or an alias runs this program. They name another
    // repository.
    for name in ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        command.env_remove(name);
    }
    let output = capture::output(command);
    let program = command.get_program().display();
    Ok(output.map_err(|error| format!("{program} cannot be started: {error}"))?)
}
