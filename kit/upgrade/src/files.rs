//! Reads and writes the files of trees, and says what a path in a tree is for.

use crate::{Tree, Vendor};
use course::{Error, Result, about, student_crates};
use labos::files::{canonical, remove_folder, with_slashes};
use std::fs;
use std::path::{Path, PathBuf};

/// Contains the kit's text of each merged file, named by its hash. The next merge starts from it.
pub(crate) const ORIGINALS: &str = "kit/upgrade/originals";
pub(crate) const LOCK_FILE: &str = "Cargo.lock";
pub(crate) const MANIFEST: &str = "Cargo.toml";
pub(crate) const TABLE: &str = "tests/course.toml";

/// Up to 2026.6, an interrupted upgrade left files whose names begin like this.
const LITTER: &str = ".staff-unfinished-";

/// No handout has a larger file, and no build needs one.
const MAX_FILE_BYTES: u64 = 16 << 20;

/// Reads the guide, the editor's settings, and what Cargo needs. Builds, Git's files, vendored
/// crates and folders with data are left out.
pub(crate) fn read_tree(root: &Path) -> Result<Tree> {
    let vendored = Vendor::of(root).folders;
    let is_vendored = |folder: &Path| canonical(folder).is_ok_and(|it| vendored.contains(&it));
    let mut tree = Tree::new();
    let mut folders = vec![PathBuf::new()];
    while let Some(folder) = folders.pop() {
        let place = root.join(&folder);
        for entry in fs::read_dir(&place).map_err(about(&place))? {
            let path = with_slashes(&folder.join(entry.map_err(about(&place))?.file_name()));
            let file = root.join(&path);
            // A link may lead nowhere.
            let Ok(metadata) = fs::metadata(&file) else { continue };
            if metadata.is_dir() && is_read(root, &path) && !is_vendored(&file) {
                folders.push(path);
            } else if metadata.is_file() && metadata.len() <= MAX_FILE_BYTES {
                tree.insert(path, fs::read(&file).map_err(about(&file))?);
            }
        }
    }
    Ok(tree)
}

fn is_read(root: &Path, folder: &Path) -> bool {
    let place = root.join(folder);
    let parent = place.with_file_name("");
    if let (Ok(inner), Ok(outer)) = (canonical(&place), canonical(&parent))
        && outer.starts_with(inner)
    {
        // This link leads in a circle.
        return false;
    }
    if folder.ends_with("target") && parent.join("Cargo.toml").exists() {
        return false;
    }
    if is_hidden(folder) {
        return [".cargo", ".vscode"].iter().any(|name| folder == Path::new(name));
    }
    let is_package = |place: &Path| place.join("Cargo.toml").exists();
    let has_package = || {
        fs::read_dir(&place).into_iter().flatten().flatten().any(|entry| is_package(&entry.path()))
    };
    folder.iter().count() > 1
        || ["docs", "kit", "labgob", "labrpc", "tests"].iter().any(|name| folder == Path::new(name))
        || in_student_crate(folder)
        || is_package(&place)
        || has_package()
}

pub(crate) fn is_hidden(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'))
}

pub(crate) fn is_litter(path: &Path) -> bool {
    path.file_name().is_some_and(|name| name.to_string_lossy().starts_with(LITTER))
}

pub(crate) fn has_extension(path: &Path, extension: &str) -> bool {
    path.extension().is_some_and(|own| own == extension)
}

pub fn in_student_crate(path: &Path) -> bool {
    student_crates().iter().any(|name| path.starts_with(name))
}

fn is_source_of(name: &str, path: &Path) -> bool {
    path.starts_with(format!("{name}/src")) && has_extension(path, "rs") && !is_hidden(path)
}

/// The root of the module with a crate's step tests.
pub(crate) fn steps_root(name: &str) -> PathBuf {
    format!("{name}/src/steps.rs").into()
}

pub(crate) fn is_step_test_of(name: &str, path: &Path) -> bool {
    let is_in_module = path == steps_root(name) || path.starts_with(format!("{name}/src/steps"));
    is_source_of(name, path) && is_in_module
}

/// Whether a path is a source of this crate other than a step test.
pub(crate) fn is_code_of(name: &str, path: &Path) -> bool {
    is_source_of(name, path) && !is_step_test_of(name, path)
}

/// Returns the first link on the way from the root of a tree to a file.
pub(crate) fn link_before(root: &Path, path: &Path) -> Option<PathBuf> {
    let inside = path.ancestors().take(path.iter().count());
    inside.map(|part| root.join(part)).find(|place| place.is_symlink())
}

/// Writes a file, and creates the folders that contain it.
pub fn write_file(file: &Path, text: impl AsRef<[u8]>) -> Result<()> {
    let written = fs::create_dir_all(file.with_file_name("")).and_then(|()| fs::write(file, text));
    written.map_err(about(file))
}

/// Removes a file, and the folders that it leaves empty. Cargo takes each folder in `tests` for a
/// package.
pub(crate) fn remove_file(file: &Path) -> Result<()> {
    if file.exists() {
        fs::remove_file(file).map_err(about(file))?;
    }
    let _ = file.ancestors().skip(1).filter(|folder| folder.exists()).try_for_each(fs::remove_dir);
    Ok(())
}

/// A folder that exists until this value is dropped. After a kill, the next upgrade of the same
/// tree removes it.
pub(crate) struct Scratch(PathBuf);

impl Scratch {
    /// The folder is next to the tree if possible, so that paths such as `../my-crate` work in it.
    pub(crate) fn beside(tree: &Path) -> Result<Scratch> {
        let tree = canonical(tree).map_err(about(tree))?;
        let name = format!(".{}.upgrade", tree.file_name().unwrap_or_default().to_string_lossy());
        let create = |folder: PathBuf| {
            let _ = remove_folder(&folder);
            fs::create_dir(&folder).map_err(about(&folder))?;
            Ok(Scratch(folder))
        };
        create(tree.with_file_name(&name)).or_else(|_: Error| create(tree.join(&name)))
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = remove_folder(&self.0);
    }
}
