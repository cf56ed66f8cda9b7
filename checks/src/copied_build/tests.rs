//! A copied build spares the compiler, and never runs another tree's code. These tests use the real
//! Cargo on a tiny tree, whose program prints a word from its kit and one from its `raft`.

use super::*;
use crate::sample::Folder;
use handout::tree::Tree;
use staff::work_tree::WorkTree;

fn tiny_tree(of_kit: &str, of_raft: &str) -> Tree {
    let package = |name: &str| format!("package = {{ name = '{name}', edition = '2024' }}\n");
    let configuration = fs::read_to_string(root().join(".cargo/config.toml")).expect("readable");
    let reads_tree = r#"const _: Option<&str> = option_env!("RAFTLAB_TREE");"#;
    let main = format!(r#"fn main() {{ print!("<{{}} {of_raft}>", labrt::WORD) }}"#);
    let files = [
        (".cargo/config.toml", configuration),
        ("Cargo.toml", String::from("workspace = { resolver = '3', members = ['raft'] }")),
        ("kit/labrt/Cargo.toml", package("labrt")),
        ("kit/labrt/src/lib.rs", format!("{reads_tree} pub const WORD: &str = {of_kit:?};")),
        ("raft/Cargo.toml", package("raft") + "dependencies.labrt.path = '../kit/labrt'"),
        ("raft/src/main.rs", main),
    ];
    files.into_iter().map(|(path, text)| (path.into(), text.into_bytes())).collect()
}

fn built_tree(work_tree: &WorkTree) -> BuiltTree<'_> {
    BuiltTree { tree: &work_tree.tree, build: &work_tree.build }
}

fn run(work_tree: &WorkTree, files: &Tree) -> String {
    work_tree.replace(files).expect("writable");
    let (has_passed, said) = work_tree.cargo(&["run", "--color=never"]).expect("Cargo runs");
    assert!(has_passed, "{said}");
    said
}

/// Returns what a tree prints in a copy of the build of another tree.
fn run_in_copy(of_origin: &Tree, of_copy: &Tree) -> String {
    let folder = Folder::with(&[]);
    let origin = WorkTree::in_folder(&folder.at("origin")).expect("writable");
    let copy = WorkTree::in_folder(&folder.at("copy")).expect("writable");
    // These files are older than the origin's build, so Cargo would take them for compiled.
    copy.replace(of_copy).expect("writable");
    run(&origin, of_origin);
    start(built_tree(&copy), built_tree(&origin), &["raft".into()]).expect("it can be copied");
    let files = list_files(&copy.build, Path::new("")).expect("readable");
    let of_solution = files.iter().find(|path| path.to_string_lossy().contains("raft-"));
    assert_eq!(of_solution, None);
    run(&copy, of_copy)
}

#[test]
fn a_bug_in_either_solution_stays_there_and_the_kit_is_compiled_once() {
    for (of_origin, of_copy) in [("correct", "planted"), ("planted", "correct")] {
        let said = run_in_copy(&tiny_tree("kit", of_origin), &tiny_tree("kit", of_copy));
        assert!(said.starts_with(&format!("<kit {of_copy}>")), "{said}");
        assert!(said.contains("Compiling raft") && !said.contains("Compiling labrt"), "{said}");
    }
}

#[test]
fn a_kit_that_differs_is_compiled_again() {
    let said = run_in_copy(&tiny_tree("one", "raft"), &tiny_tree("other", "raft"));
    assert!(said.starts_with("<other raft>"), "{said}");
}

#[test]
fn a_work_tree_with_a_build_stays_as_it_is() {
    let folder = Folder::with(&["origin/build/debug/a/new", "copy/build/debug/a/old"]);
    let origin = WorkTree::in_folder(&folder.at("origin")).expect("writable");
    let copy = WorkTree::in_folder(&folder.at("copy")).expect("writable");
    start(built_tree(&copy), built_tree(&origin), &["raft".into()]).expect("nothing is copied");
    assert!(folder.at("copy/build/debug/a/old").exists());
    assert!(!folder.at("copy/build/debug/a/new").exists());
}

#[test]
fn a_command_that_is_typed_in_a_work_tree_spoils_no_shared_build() {
    let folder = Folder::with(&[]);
    let origin = WorkTree::in_folder(&folder.at("origin")).expect("writable");
    let planted = WorkTree::in_folder(&folder.at("planted")).expect("writable");
    run(&origin, &tiny_tree("kit", "correct"));
    planted.replace(&tiny_tree("kit", "planted")).expect("writable");
    let mut by_hand = cargo();
    by_hand.arg("run").current_dir(&planted.tree).env_remove("RAFTLAB_TREE");
    by_hand.env("CARGO_TARGET_DIR", &origin.build).env("CARGO_BUILD_BUILD_DIR", &origin.build);
    assert_eq!(by_hand.output().expect("Cargo runs").stdout, b"<kit planted>");
    let said = run(&origin, &tiny_tree("kit", "correct"));
    assert!(said.starts_with("<kit correct>"), "{said}");
}
