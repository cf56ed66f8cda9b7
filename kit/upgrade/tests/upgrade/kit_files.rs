//! The owner's changes of the kit's files are kept, merged or copied.

use crate::bench::{Bench, PAGE};

/// Adds a dependency that Cargo finds outside the tree.
fn add_dependency(bench: &Bench) {
    bench.tree.write("../extra/Cargo.toml", "[package]\nname = 'extra'\nedition = '2024'\n");
    bench.tree.write("../extra/src/lib.rs", "");
    bench.tree.append("Cargo.toml", "extra = { path = '../extra' }\n");
    bench.tree.append("raft/Cargo.toml", "[dev-dependencies]\nextra.workspace = true\n");
}

#[test]
fn an_edited_file_that_the_kit_has_not_changed_is_kept() {
    let bench = Bench::new();
    add_dependency(&bench);
    bench.tree.append(PAGE, "mine\n");
    let before = bench.tree.files();
    bench.upgrade(&["is up to date", "kept       Cargo.toml", "kept       docs/raft.md"]);
    assert!(bench.tree.files() == before, "a file has changed");

    bench.handout.append("Makefile", "newer:\n");
    bench.upgrade(&["is now at version", "kept       Cargo.toml"]);
    bench.assert_upgraded("Makefile");
    assert!(bench.tree.text("Cargo.lock").contains("extra"));
    assert!(!bench.tree.has(".before-upgrade"));
}

#[test]
fn with_git_both_changes_are_merged_unless_they_conflict_or_are_code() {
    let bench = Bench::new();
    bench.tree.commit_as_handed_out();
    add_dependency(&bench);
    bench.handout.replace("Cargo.toml", "'3'", "'2'");
    bench.tree.replace(PAGE, "two", "mine");
    bench.handout.replace(PAGE, "two", "newer");
    bench.tree.replace("kit/source.rs", "one", "mine");
    bench.handout.replace("kit/source.rs", "three", "newer");
    let before = bench.tree.files();
    let expected = ["merged     Cargo.toml", "replaced   docs/raft.md", "replaced   kit/source.rs"];
    bench.upgrade(&expected);
    let manifest = bench.tree.text("Cargo.toml");
    assert!(manifest.contains("resolver = '2'") && manifest.contains("extra"), "{manifest}");
    bench.assert_upgraded(PAGE);
    bench.assert_upgraded("kit/source.rs");
    for path in ["Cargo.toml", PAGE, "kit/source.rs"] {
        let copy = bench.tree.text(&format!(".before-upgrade/1/{path}"));
        assert_eq!(copy.as_bytes(), before[std::path::Path::new(path)], "{path}");
    }
}

#[test]
fn an_upgrade_after_which_cargo_could_not_load_the_tree_is_refused() {
    let bench = Bench::new();
    add_dependency(&bench);
    bench.handout.append("Cargo.toml", "extra = { path = 'elsewhere' }\n");
    bench.refuses(&["would not be able to load", "`extra`", "Check Cargo.toml, which both you"]);
}

#[test]
fn a_file_that_the_kit_has_dropped_is_removed_and_an_own_file_stays() {
    let bench = Bench::new();
    bench.tree.write("tests/gone-tests/src/lib.rs", "");
    bench.tree.record(|_| {});
    bench.tree.write("docs/mine.md", "mine");
    bench.upgrade(&["is now at version"]);
    assert!(!bench.tree.has("tests/gone-tests") && bench.tree.has("docs/mine.md"));
}

#[test]
fn a_merged_file_is_merged_again_by_each_later_upgrade() {
    let bench = Bench::new();
    bench.tree.commit_as_handed_out();
    bench.tree.replace(PAGE, "three", "mine");
    for (before, after) in [("one", "newer"), ("newer", "newest"), ("newest", "last")] {
        bench.handout.replace(PAGE, before, after);
        bench.upgrade(&["merged     docs/raft.md"]);
        let page = bench.tree.text(PAGE);
        assert!(page.contains(after) && page.contains("mine"), "{page}");
        let files = bench.tree.files();
        let originals = files.keys().filter(|path| path.starts_with("kit/upgrade/originals"));
        assert_eq!(originals.count(), 1);
    }
}

#[test]
fn an_own_file_is_named_if_the_kit_takes_its_place() {
    let bench = Bench::new();
    bench.tree.write("docs/notes.md", "mine");
    bench.handout.write("docs/notes.md", "the kit's");
    bench.upgrade(&["replaced   docs/notes.md: the newer version has a file with this name"]);
    assert_eq!(bench.tree.text(".before-upgrade/1/docs/notes.md"), "mine");
}

#[test]
fn a_tree_that_cargo_cannot_load_is_not_called_up_to_date() {
    let bench = Bench::new();
    bench.tree.append("raft/Cargo.toml", "[dev-dependencies]\nunknown.workspace = true\n");
    bench.refuses(&["would not be able to load", "`unknown`"]);
}

#[test]
fn an_editors_settings_are_upgraded_only_if_they_are_not_the_owners() {
    for path in [".vscode/tasks.json", ".devcontainer.json"] {
        let bench = Bench::new();
        for text in ["first\n", "second\n"] {
            bench.handout.write(path, text);
            bench.upgrade(&[]);
            bench.assert_upgraded(path);
        }
        let edited = bench;
        let earlier = Bench::new();
        for bench in [edited, earlier] {
            bench.tree.write(path, "mine\n");
            for text in ["third\n", "fourth\n"] {
                bench.handout.write(path, text);
                bench.upgrade(&[&format!("kept       {path}")]);
                assert_eq!(bench.tree.text(path), "mine\n");
            }
        }
    }
}

#[test]
fn changed_settings_stay_without_git() {
    let bench = Bench::new();
    let files = [("clippy.toml", "max-struct-bools"), ("rustfmt.toml", "max_width")];
    for (path, key) in files {
        bench.tree.write(path, &format!("{key} = 1\n"));
        bench.handout.write(path, &format!("{key} = 1\nnewer = true\n"));
    }
    bench.tree.record(|_| {});
    for (path, _) in files {
        bench.tree.replace(path, "= 1", "= 2");
    }
    bench.upgrade(&["kept       rustfmt.toml: your max_width stays"]);
    for (path, key) in files {
        assert_eq!(bench.tree.text(path), format!("{key} = 2\nnewer = true\n"));
    }
}
