//! Chooses the packages and graded tests of one edition, and gives its names to those that it
//! shares with the main edition. The kit's own sources never change.

use super::kit_tests;
use super::tree::{Tree, read_crates};
use course::{DEFAULT_EDITION, Edition, Part, Result, about, edition, root};
use std::path::Path;
use std::sync::LazyLock;

/// The folder of an edition with sources that its students get instead of a task.
pub(crate) const PROVIDED: &str = "provided";

/// The files of MapReduce. A course's own tables may all be older, and then none of them lists it.
const MAPREDUCE: [&str; 4] =
    ["mr", "tests/mr-tests", "docs/1a-mapreduce.md", "docs/zh/1a-mapreduce.md"];

/// Returns the editions of this tree, the main one first.
pub fn all() -> Result<&'static [Edition]> {
    static ALL: LazyLock<Result<Vec<Edition>>> =
        LazyLock::new(|| Edition::valid_rows_of_all(root()));
    ALL.as_deref().map_err(Clone::clone)
}

/// Returns the paths of the packages and pages that only other editions have.
pub fn foreign_paths() -> Result<Vec<String>> {
    let own = edition().outline.package_folders();
    let folders = all()?.iter().flat_map(|other| other.outline.package_folders());
    let mut foreign: Vec<String> = folders.filter(|folder| !own.contains(folder)).collect();
    if !own.iter().any(|folder| MAPREDUCE.contains(&folder.as_str())) {
        foreign.extend(MAPREDUCE.map(String::from));
    }
    Ok(foreign)
}

/// Removes the test programs and the graded tests that only other editions list.
pub(crate) fn remove_foreign_tests(tree: &mut Tree) -> Result<()> {
    let ours = &edition().course;
    for part in all()?.iter().flat_map(|other| &other.course.parts) {
        let program = Path::new("tests").join(&part.package).join("tests").join(&part.binary);
        let sources = [program.with_extension("rs"), program.join("main.rs")];
        let is_same_program = |it: &Part| it.package == part.package && it.binary == part.binary;
        let kept = ours.tests().filter(|(own, _)| is_same_program(own));
        let kept: Vec<&str> = kept.map(|(_, test)| test.function.as_str()).collect();
        let functions = part.tests.iter().map(|test| test.function.as_str());
        let foreign: Vec<&str> = functions.filter(|name| !kept.contains(name)).collect();
        for path in sources.iter().filter(|_| !foreign.is_empty()) {
            let Some(text) = tree.remove(path) else { continue };
            if kept.is_empty() {
                tree.retain(|other, _| !other.starts_with(&program));
                continue;
            }
            let text = kit_tests::without_functions(&String::from_utf8_lossy(&text), &foreign);
            tree.insert(path.clone(), text.map_err(about(path))?.into_bytes());
        }
    }
    Ok(())
}

/// Translates the files and marks of the shared students' crates, and of their tests.
pub fn with_names(tree: Tree) -> Result<Tree> {
    if edition().is_main() {
        return Ok(tree);
    }
    let names = &edition().names;
    let mut shared = all()?[0].outline.package_folders();
    shared.retain(|folder| !folder.starts_with("kit/"));
    let foreign_task = format!("TODO {DEFAULT_EDITION}/");
    let mut renamed = Tree::new();
    for (mut path, mut text) in tree {
        if shared.iter().any(|folder| path.starts_with(folder)) {
            path = names.translate(&path.to_string_lossy()).into();
            let source = names.translate(&String::from_utf8_lossy(&text));
            let lines = source.split_inclusive('\n').filter(|line| !line.contains(&foreign_task));
            text = lines.collect::<String>().into_bytes();
        }
        renamed.insert(path, text);
    }
    Ok(renamed)
}

/// Replaces the files with open tasks that this edition does not set.
pub(crate) fn add_provided(tree: &mut Tree) -> Result<()> {
    let folder = root().join(edition().own(PROVIDED));
    if edition().is_main() || !folder.exists() {
        return Ok(());
    }
    for (path, provided) in read_crates(&folder)? {
        if tree.get(&path).is_some_and(|text| String::from_utf8_lossy(text).contains("todo!(")) {
            tree.insert(path, provided);
        }
    }
    Ok(())
}
