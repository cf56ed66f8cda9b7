//! Lists, reads and writes files. Each error names its file.

use course::{Result, about};
use labos::files::{canonical, make_executable, move_file, set_modified, with_slashes};
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Component, Path, PathBuf};
use std::process;

pub use upgrade::write_file;

/// Returns the root of this tree, which contains the reference.
pub fn root() -> PathBuf {
    course::root().to_owned()
}

/// Returns the files below a folder, with their paths relative to it. `is_folder` gets full paths,
/// and decides what is searched. `is_left_out` gets relative paths.
pub fn files_below(
    root: &Path,
    is_folder: fn(&Path) -> bool,
    is_left_out: impl Fn(&Path) -> bool,
) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut open = vec![PathBuf::new()];
    while let Some(folder) = open.pop() {
        let here = root.join(&folder);
        for entry in fs::read_dir(&here).map_err(about(&here))? {
            let path = with_slashes(&folder.join(entry.map_err(about(&here))?.file_name()));
            if !is_left_out(&path) {
                let is_folder = is_folder(&root.join(&path));
                if is_folder { &mut open } else { &mut files }.push(path);
            }
        }
    }
    Ok(files)
}

pub fn read_text(file: &Path) -> Result<String> {
    fs::read_to_string(file).map_err(about(file))
}

/// Writes a file in one step, so that a full disk leaves the old text whole. If the file is a link,
/// its target is replaced.
pub fn replace_file(file: &Path, text: impl AsRef<[u8]>) -> Result<()> {
    let target = canonical(file).unwrap_or_else(|_| file.to_owned());
    let unfinished = target.with_file_name(format!(".staff-unfinished-{}", process::id()));
    let write = |mut file: File| {
        if let Ok(old) = fs::metadata(&target) {
            file.set_permissions(old.permissions())?;
        }
        file.write_all(text.as_ref())
    };
    fs::create_dir_all(target.with_file_name(""))
        .and_then(|()| File::create(&unfinished))
        .and_then(write)
        .and_then(|()| move_file(&unfinished, &target))
        .inspect_err(|_| _ = fs::remove_file(&unfinished))
        .map_err(about(file))
}

/// Writes a file that can be executed.
pub fn write_script(file: &Path, text: &str) -> Result<()> {
    write_file(file, text)?;
    make_executable(file).map_err(about(file))
}

/// Resolves each `.` and `..` in a path, without reading the disk.
pub fn normalize(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for component in path.components() {
        match component {
            Component::ParentDir => _ = normal.pop(),
            Component::CurDir => {}
            other => normal.push(other),
        }
    }
    normal
}

/// Copies a folder, and keeps the times of its files. From these, Cargo knows what is up to date.
pub fn copy_with_times(from: &Path, to: &Path) -> io::Result<()> {
    if from.is_dir() {
        fs::create_dir(to)?;
        for entry in fs::read_dir(from)? {
            let name = entry?.file_name();
            copy_with_times(&from.join(&name), &to.join(name))?;
        }
    } else {
        fs::copy(from, to)?;
    }
    set_modified(to, from.metadata()?.modified()?)
}
