//! The tree of an exercise contains the bug, and nothing that reveals it.

use super::*;
use crate::sample::Folder;
use explain::catalogue::Catalogue;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The files that [`exercise_tree`] may change, and all others. The test of every exercise makes
/// its trees without the others, which are the same in all of them.
fn changed_and_others() -> (Tree, Tree) {
    let files = tree::files(&root()).expect("the workspace can be read");
    files
        .into_iter()
        .partition(|(path, _)| tree::in_student_crate(path) || path.parent() == Some(Path::new("")))
}

#[test]
fn every_exercise_has_its_bug_and_nothing_that_says_which() {
    let course = Course::load();
    let zoo = Zoo::read(&course).expect("valid headers");
    let target = Folder::with(&[]);
    let planter = Planter::new(&course, &target.at("")).expect("the workspace can be read");
    let (files, _) = changed_and_others();
    let mut finished = BTreeMap::new();
    for bug in zoo.of(Kind::Bug) {
        let tree = exercise_tree(&course, &planter, &zoo, bug, files.clone());
        let tree = tree.expect("the tree can be made");
        let finished: &Tree = finished.entry(&bug.lab).or_insert_with(|| {
            let last = course.parts_named(&bug.lab).pop().expect("the lab has parts");
            let through = Through::part(&course, &last.name).expect("the course has this part");
            let through = through.in_style(Style::Exercise);
            tree::handed_out(&root(), files.clone(), &through).expect("the tree can be made")
        });
        let differs = |path: &&PathBuf| tree.get(*path) != finished.get(*path);
        let differing: BTreeSet<&Path> =
            tree.keys().chain(finished.keys()).filter(differs).map(PathBuf::as_path).collect();
        let patched = fs::read_to_string(&bug.file).expect("the patch is readable");
        assert!(differing.contains(Path::new("Cargo.toml")));
        assert!(differing.len() > 1, "{}: it has no bug", bug.name);
        if bug.bases[0].is_none() {
            let is_patched = |path: &&&Path| patched.contains(&format!("+++ b/{}", path.display()));
            let others = differing.iter().filter(|path| !is_patched(path));
            assert_eq!(others.count(), 1, "{}: {differing:?}", bug.name);
        }
        for (path, text) in &tree {
            let text = String::from_utf8_lossy(text);
            let tells = ["crate::planted", &bug.name].into_iter().find(|hint| text.contains(hint));
            assert_eq!(tells, None, "{}: {}", bug.name, path.display());
        }
        assert!(!tree.keys().any(|path| path.ends_with("planted.rs")));
    }
}

#[test]
fn the_files_that_all_exercises_share_name_no_bug() {
    let course = Course::load();
    let zoo = Zoo::read(&course).expect("valid headers");
    let through = Through::nothing(&course).everything();
    let (mut files, others) = changed_and_others();
    files.extend(others);
    let tree = tree::handed_out(&root(), files, &through).expect("the tree can be made");
    assert!(!tree.contains_key(Path::new("docs/measurements.md")));
    assert!(!tree.keys().any(|path| path.starts_with("staff")));
    let names: Vec<&str> = zoo.of(Kind::Bug).map(|bug| bug.name.as_str()).collect();
    // Few words have a hyphen, so only these are compared with all names.
    assert!(names.iter().all(|name| name.contains('-')), "a bug's name needs a hyphen");
    let is_of_names = |letter: char| letter.is_ascii_alphanumeric() || letter == '-';
    // The catalogue lists every mistake, so its ids do not say which one is planted.
    let catalogue = Catalogue::get();
    let is_id = |word: &str| catalogue.mistake(word).is_some() || catalogue.has_finding(word);
    let has_name = |word: &str| names.iter().any(|name| word.contains(name));
    let tells = |word: &&str| word.contains('-') && has_name(word) && !is_id(word);
    for (path, text) in &tree {
        let text = String::from_utf8_lossy(text);
        let told = text.split(|letter| !is_of_names(letter)).find(tells);
        assert_eq!(told, None, "{}", path.display());
        assert!(!text.contains("crate::planted"), "{}", path.display());
    }
}

#[test]
fn the_manifest_does_not_say_why_assertions_are_off() {
    let mut tree = Tree::from([(PathBuf::from("Cargo.toml"), b"[workspace]\n".to_vec())]);
    plant::switch_assertions_off(&mut tree);
    let manifest = text_of(&tree[Path::new("Cargo.toml")]);
    assert!(manifest.contains("[profile.dev.package.raft]\ndebug-assertions = false\n"));
    assert!(!manifest.contains('#'), "{manifest}");
}

#[test]
fn comments_that_came_with_the_bug_are_taken_out_but_for_those_of_items() {
    let before = "// Old.\nfn vote() {\n    // Kept.\n    save();\n}\n";
    let text =
        "// Old.\n/// Votes.\nfn vote() {\n    // Not saved.\n    // Kept.\n    let x = 1;\n}\n";
    let expected = "// Old.\n/// Votes.\nfn vote() {\n    // Kept.\n    let x = 1;\n}\n";
    assert_eq!(without_hints(text, before), expected);
}

#[test]
fn an_unknown_number_lists_those_that_there_are() {
    let zoo = Zoo::read(&Course::load()).expect("valid headers");
    let problem = find(&zoo, 4_000_000).expect_err("no bug has this number");
    assert!(
        problem.message.starts_with("there is no bug 4000000: choose one of 1 to "),
        "{problem}"
    );
    assert_eq!(find(&zoo, 1).map(|bug| bug.number), Ok(1));
}

#[test]
fn numbers_are_listed_in_ranges() {
    let numbers = BTreeSet::from([1, 2, 3, 7, 9, 10]);
    assert_eq!(ranges(&numbers), "1 to 3, 7, 9 to 10");
    assert_eq!(ranges(&BTreeSet::new()), "");
}

#[test]
fn the_exercise_that_learners_are_offered_is_a_race_in_the_part_that_the_page_names() {
    let page = fs::read_to_string(root().join("docs/debugging-by-seed.md")).expect("a page");
    let (_, offer) = page.split_once("make exercise BUG=").expect("the page offers an exercise");
    let (number, instructions) = offer.split_once(' ').expect("a folder follows");
    let zoo = Zoo::read(&Course::load()).expect("valid headers");
    let bug = find(&zoo, number.parse().expect("a number")).expect("the exercise exists");
    assert_eq!(bug.mistake.as_deref(), Some("lock-released-midway"));
    assert!(instructions.contains(&format!("make sim-{} ", bug.part)));
}
