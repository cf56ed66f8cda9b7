//! Lists and reads the files of a tree, finds the headings, text and code in Markdown pages, and
//! reports the lines that break a rule.

use std::fmt::Display;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Component, Path, PathBuf};
use std::process;

/// A text file. Rules take this type, so that a test can give them a broken sample.
#[derive(Debug)]
pub struct Source {
    /// The path of the file, relative to the root of the tree.
    pub path: PathBuf,
    pub text: String,
}

impl Source {
    pub fn new(path: &str, text: &str) -> Source {
        Source { path: PathBuf::from(path), text: text.to_owned() }
    }

    /// Returns the lines with their numbers, from 1.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        self.text.lines().enumerate().map(|(index, line)| (index + 1, line))
    }

    /// Whether the file has this extension.
    pub fn is(&self, extension: &str) -> bool {
        self.path.extension().is_some_and(|found| found == extension)
    }

    /// Returns the lines of a page outside of code blocks and long comments, with their numbers.
    pub fn text_lines(&self) -> impl Iterator<Item = (usize, &str)> {
        let mut fenced = false;
        let mut is_hidden = false;
        self.lines().filter(move |(_, line)| {
            let fence = is_fence(line);
            fenced ^= fence;
            is_hidden = (is_hidden || line.starts_with("<!--")) && !line.contains("-->");
            !fenced && !fence && !is_hidden
        })
    }

    /// Returns the code blocks of a page, each with the number of its first line.
    pub fn code_blocks(&self) -> Vec<(usize, Vec<&str>)> {
        let mut blocks: Vec<(usize, Vec<&str>)> = Vec::new();
        let mut fenced = false;
        for (number, line) in self.lines() {
            if is_fence(line) {
                fenced = !fenced;
                if fenced {
                    blocks.push((number, vec![line]));
                }
            } else if let (true, Some((_, block))) = (fenced, blocks.last_mut()) {
                block.push(line);
            }
        }
        blocks
    }

    /// Returns the headings of a page, each with its line, level and text.
    pub fn headings(&self) -> impl Iterator<Item = (usize, usize, &str)> {
        self.text_lines().filter_map(|(number, line)| {
            let text = line.trim_start_matches('#');
            let level = line.len() - text.len();
            (level > 0 && text.starts_with(' ')).then(|| (number, level, text.trim()))
        })
    }

    /// Returns a finding: a line that breaks a rule, with what is wrong, the value and the limit,
    /// and what to do.
    pub fn finding(&self, line: usize, what: impl Display) -> String {
        format!("{}:{line}: {what}", self.path.display())
    }
}

fn is_fence(line: &str) -> bool {
    line.trim_start().starts_with("```")
}

/// Fails the calling test, and lists all findings, one per line.
#[track_caller]
pub fn assert_tidy(findings: Vec<String>) {
    assert!(findings.is_empty(), "{} findings:\n{}", findings.len(), findings.join("\n"));
}

/// Returns the root of this tree, which contains the reference.
pub fn root() -> PathBuf {
    course::root().to_owned()
}

/// Returns all text files of this tree, by path.
pub fn sources() -> Vec<Source> {
    let found = sources_in(&root());
    assert!(found.len() > 100, "{} text files in {}", found.len(), root().display());
    found
}

/// Returns all text files of a tree, by path, without build output and git's own files.
pub fn sources_in(root: &Path) -> Vec<Source> {
    let is_left_out = |path: &Path| is_left_out(&root.join(path));
    let mut paths = files_below(root, Path::is_dir, is_left_out).expect("cannot list the tree");
    paths.sort();
    let read = |path: PathBuf| {
        let text = fs::read_to_string(root.join(&path)).ok()?;
        Some(Source { path, text })
    };
    paths.into_iter().filter_map(read).collect()
}

/// Whether a path is skipped. These are build output (which cargo tags), the files of a fuzzer, and
/// git's own files. In a worktree, `.git` is a file, and a copy of it leads git to the original.
fn is_left_out(path: &Path) -> bool {
    let names = ["artifacts", "corpus", "coverage", "target"];
    let is_named = names.iter().any(|name| path.ends_with(name));
    path.ends_with(".git") || (path.is_dir() && (is_named || path.join("CACHEDIR.TAG").exists()))
}

/// Returns the files below a folder, with their paths relative to it. `is_folder` gets full paths,
/// and decides what is searched. `is_left_out` gets relative paths.
pub fn files_below(
    root: &Path,
    is_folder: fn(&Path) -> bool,
    is_left_out: impl Fn(&Path) -> bool,
) -> Result<Vec<PathBuf>, String> {
    let mut files = Vec::new();
    let mut open = vec![PathBuf::new()];
    while let Some(folder) = open.pop() {
        let here = root.join(&folder);
        for entry in fs::read_dir(&here).map_err(about(&here))? {
            let path = folder.join(entry.map_err(about(&here))?.file_name());
            if !is_left_out(&path) {
                let is_folder = is_folder(&root.join(&path));
                if is_folder { &mut open } else { &mut files }.push(path);
            }
        }
    }
    Ok(files)
}

pub fn read_text(file: &Path) -> Result<String, String> {
    fs::read_to_string(file).map_err(about(file))
}

/// Writes a file, and creates the folders that contain it.
pub fn write_file(file: &Path, text: impl AsRef<[u8]>) -> Result<(), String> {
    fs::create_dir_all(file.with_file_name(""))
        .and_then(|()| fs::write(file, text))
        .map_err(about(file))
}

/// Writes a file in one step, so that a full disk leaves the old text whole. If the file is a link,
/// its target is replaced.
pub fn replace_file(file: &Path, text: impl AsRef<[u8]>) -> Result<(), String> {
    let target = file.canonicalize().unwrap_or_else(|_| file.to_owned());
    let unfinished = target.with_file_name(format!(".staff-unfinished-{}", process::id()));
    let keep_permissions = |()| match fs::metadata(&target) {
        Ok(old) => fs::set_permissions(&unfinished, old.permissions()),
        Err(_) => Ok(()),
    };
    fs::create_dir_all(target.with_file_name(""))
        .and_then(|()| fs::write(&unfinished, text))
        .and_then(keep_permissions)
        .and_then(|()| fs::rename(&unfinished, &target))
        .inspect_err(|_| _ = fs::remove_file(&unfinished))
        .map_err(about(file))
}

/// Writes a file that can be executed.
pub fn write_script(file: &Path, text: &str) -> Result<(), String> {
    write_file(file, text)?;
    fs::set_permissions(file, fs::Permissions::from_mode(0o755)).map_err(about(file))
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

/// Returns a function that puts this path in front of an error.
pub fn about<E: Display>(path: &Path) -> impl Fn(E) -> String {
    move |error| format!("{}: {error}", path.display())
}

#[test]
fn the_link_from_a_worktree_to_its_repository_is_not_a_source() {
    let tree = tempfile::tempdir().expect("writable");
    write_file(&tree.path().join(".git"), "gitdir: elsewhere").expect("writable");
    assert!(sources_in(tree.path()).is_empty());
}
