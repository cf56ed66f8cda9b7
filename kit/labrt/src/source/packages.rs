//! Tells the packages that a user writes from those that Cargo has fetched.
//!
//! The name of a folder proves nothing, because `cargo vendor` and `CARGO_HOME` accept any folder.
//! So these functions look for the files that Cargo keeps at the root of a package.

use std::fs;
use std::path::Path;

const MANIFEST: &str = "Cargo.toml";

/// Cargo requires the first file in each vendored package. It writes the second one after it has
/// unpacked a package from a registry, or checked out a Git repository.
const MARKS_OF_FETCHING: [&str; 2] = [".cargo-checksum.json", ".cargo-ok"];

/// Whether a file is in a package that Cargo builds from a path. A file whose package is not on
/// this machine, such as a dependency of std, is not.
pub(super) fn is_in_local_package(file: &Path) -> bool {
    let Some(package) = package_of(file) else { return false };
    let below = file.strip_prefix(package).unwrap_or(file);
    // A Git repository has its mark above the packages that it contains.
    !package.ancestors().any(is_fetched) && !is_from_cargo(package, below)
}

/// Whether Cargo has fetched or generated a file. Only the folders below `root` count, because the
/// workspace itself may be in any place.
pub(super) fn is_from_cargo(root: &Path, file: &Path) -> bool {
    let mut folders = folders_around(file).map(|folder| root.join(folder));
    folders.any(|folder| is_fetched(&folder) || is_generated_in(&folder, file))
}

/// The name of the package that contains a file.
pub(super) fn package_name(file: &Path) -> Option<String> {
    package_of(file).and_then(name_in_manifest).or_else(|| name_of_folder(file))
}

fn folders_around(file: &Path) -> impl Iterator<Item = &Path> {
    file.ancestors().skip(1).filter(|folder| !folder.as_os_str().is_empty())
}

fn package_of(file: &Path) -> Option<&Path> {
    folders_around(file).find(|folder| folder.join(MANIFEST).is_file())
}

fn is_fetched(folder: &Path) -> bool {
    MARKS_OF_FETCHING.iter().any(|mark| folder.join(mark).is_file())
}

/// A library's build script writes its code into the target directory, which has this tag.
fn is_generated_in(folder: &Path, file: &Path) -> bool {
    file.iter().any(|name| name == "out") && folder.join("CACHEDIR.TAG").is_file()
}

fn name_in_manifest(package: &Path) -> Option<String> {
    let manifest = fs::read_to_string(package.join(MANIFEST)).ok()?;
    let mut lines = manifest.lines().skip_while(|line| line.trim() != "[package]");
    let value = lines.find_map(|line| line.strip_prefix("name")?.trim_start().strip_prefix('='))?;
    Some(value.split(['"', '\'']).nth(1)?.to_owned())
}

/// Returns `md-5` for `md-5-0.10.6/src/lib.rs`, and for `md-5/src/lib.rs`.
fn name_of_folder(file: &Path) -> Option<String> {
    let sources = folders_around(file).find(|folder| folder.ends_with("src"))?;
    let folder = sources.parent()?.file_name()?.to_str()?;
    // The name of a package cannot contain a dot, so the first one is in the version.
    let name = folder.split_once('.').and_then(|(start, _)| start.rsplit_once('-'));
    Some(name.map_or(folder, |(name, _major)| name).to_owned())
}
