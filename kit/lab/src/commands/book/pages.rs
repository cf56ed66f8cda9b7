//! Gathers the pages of the book in one folder, because mdbook reads nothing outside its folder.

use std::path::Path;
use std::{fs, io};

const SUMMARY: &str = "SUMMARY.md";

/// The section of the summary that begins with the [`CONTRIBUTORS_PAGES`].
const CONTRIBUTORS: &str = "# Contributors";

/// The path and the title of each page outside `docs` that a clone has, but a handout lacks.
const CONTRIBUTORS_PAGES: [(&str, &str); 3] = [
    ("CHANGELOG.md", "Changelog"),
    ("kit/README.md", "The crates"),
    ("checks/fuzz/README.md", "Fuzzing the kit"),
];

/// Copies `docs` and the other pages of a tree into the folder `book`.
pub(crate) fn gather(tree: &Path, book: &Path) -> io::Result<()> {
    copy(tree, "docs", book)?;
    copy(tree, "README.md", book)?;
    let mut section = format!("{CONTRIBUTORS}\n");
    for (path, title) in CONTRIBUTORS_PAGES {
        if let Some(name) = name_in_book(path).filter(|_| tree.join(path).exists()) {
            copy(tree, path, book)?;
            section += &format!("\n- [{title}]({name})");
        }
    }
    let summary = fs::read_to_string(tree.join("docs").join(SUMMARY))?;
    let summary = summary.replacen('\n', "\n\n[Overview](index.md)\n", 1);
    fs::write(book.join(SUMMARY), summary.replacen(CONTRIBUTORS, &section, 1))
}

/// Returns the name that a file of the tree has in the book, if the book contains it.
fn name_in_book(path: &str) -> Option<String> {
    if path == "README.md" {
        return Some(String::from("index.md"));
    }
    if CONTRIBUTORS_PAGES.iter().any(|(page, _)| *page == path) {
        return Some(path.replace("/README", ""));
    }
    path.strip_prefix("docs/").filter(|name| *name != SUMMARY).map(String::from)
}

fn copy(tree: &Path, path: &str, book: &Path) -> io::Result<()> {
    let source = tree.join(path);
    if source.is_dir() {
        return fs::read_dir(source)?.try_for_each(|entry| {
            copy(tree, &format!("{path}/{}", entry?.file_name().display()), book)
        });
    }
    // An editor's lock file may be a link that leads nowhere.
    let Some(name) = name_in_book(path).filter(|_| source.is_file()) else { return Ok(()) };
    let mut bytes = fs::read(source)?;
    if name.ends_with(".md") {
        bytes = with_links_of_book(tree, path, &String::from_utf8_lossy(&bytes)).into_bytes();
    }
    let file = book.join(name);
    fs::create_dir_all(file.with_file_name(""))?;
    fs::write(file, bytes)
}

fn with_links_of_book(tree: &Path, page: &str, text: &str) -> String {
    let rewritten = |piece: &str| {
        let (start, target) = piece.strip_suffix(')')?.rsplit_once("](")?;
        let (before, label) = start.rsplit_once('[')?;
        Some(format!("{before}{}", link_in_book(tree, page, label, target)?))
    };
    let mut done = String::new();
    let mut rest = text;
    while let Some(end) = rest.find("](").and_then(|at| Some(at + rest[at..].find(')')?)) {
        let (piece, after) = rest.split_at(end + 1);
        done += rewritten(piece).as_deref().unwrap_or(piece);
        rest = after;
    }
    done + rest
}

/// Returns what replaces a link to a file or folder of the tree. The book may be published alone,
/// so it only names the files that it lacks, such as sources.
fn link_in_book(tree: &Path, page: &str, label: &str, target: &str) -> Option<String> {
    let (file, anchor) = target.split_at(target.find('#').unwrap_or(target.len()));
    let path = resolve(page, file);
    if file.is_empty() || !tree.join(&path).exists() {
        return None;
    }
    let up = "../".repeat(name_in_book(page)?.matches('/').count());
    Some(match name_in_book(&path).filter(|_| tree.join(&path).is_file()) {
        Some(name) => format!("[{label}]({up}{name}{anchor})"),
        None if path.contains(label.trim_matches(['`', '/'])) => label.to_owned(),
        None => format!("{label} (`{path}`)"),
    })
}

/// Returns the path, from the root of the tree, of a file that a page links to.
fn resolve(page: &str, file: &str) -> String {
    let mut names = Vec::new();
    for name in page.split('/').chain([".."]).chain(file.split('/')) {
        match name {
            ".." => _ = names.pop(),
            "." => {}
            _ => names.push(name),
        }
    }
    names.join("/")
}

#[test]
fn links_lead_to_the_pages_of_the_book_and_sources_are_only_named() {
    let unchanged = "[a](#b) [a](https://example.org) [a](../gone.md) calls[0](x) ](";
    for (page, text, expected) in [
        ("README.md", "([a (b)\nc](docs/raft.md#d)).", "([a (b)\nc](raft.md#d))."),
        ("docs/zh/raft.md", "[a](../../README.md#b)", "[a](../index.md#b)"),
        ("docs/simulation.md", "[a](../kit/README.md)", "[a](kit.md)"),
        ("kit/README.md", "[`lab`](lab), [MIT](../LICENSE)", "`lab`, MIT (`LICENSE`)"),
        ("docs/simulation.md", unchanged, unchanged),
    ] {
        assert_eq!(with_links_of_book(course::root(), page, text), expected);
    }
}
