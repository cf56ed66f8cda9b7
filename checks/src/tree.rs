//! Lists and reads the files of a tree, finds the headings, text and code in Markdown pages, and
//! reports the lines that break a rule.

use std::fmt::Display;
use std::fs;
use std::path::{Path, PathBuf};

pub use handout::files::*;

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

    pub fn is_page_of_part(&self) -> bool {
        let name = self.path.file_name().unwrap_or_default().to_string_lossy();
        self.is("md") && name.starts_with(char::is_numeric)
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

#[test]
fn the_link_from_a_worktree_to_its_repository_is_not_a_source() {
    let tree = tempfile::tempdir().expect("writable");
    write_file(&tree.path().join(".git"), "gitdir: elsewhere").expect("writable");
    assert!(sources_in(tree.path()).is_empty());
}
