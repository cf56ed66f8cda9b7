//! The files of a handout, made from a small workspace that has an example of each kind.

use super::*;
use crate::files::root;
use crate::sample::{Folder, nothing};
use course::{Course, Result};

/// Creates a small workspace. `vote` is the text of `raft/src/vote.rs`.
fn workspace(vote: &str) -> Folder {
    let workspace = Folder::new();
    workspace.write("docs/help.txt", "");
    workspace.write(README, "the students' own");
    workspace.write("raft/src/vote.rs", vote);
    workspace
}

fn handout(workspace: &Folder) -> Result<Tree> {
    tree(&workspace.at(""), &nothing())
}

const MARKED: &str = "\
fn vote() {
    // TASK 2A: vote
    cast();
}

#[cfg(test)]
mod tests;
";

fn text(tree: &Tree, path: &str) -> String {
    String::from_utf8_lossy(&tree[Path::new(path)]).into_owned()
}

#[test]
fn the_tree_is_filtered_and_has_a_readme_of_its_own() {
    let tree = handout(&workspace(MARKED)).expect("the handout can be made");
    assert_eq!(text(&tree, "raft/src/vote.rs"), "fn vote() {\n    todo!(\"2A: vote\")\n}\n");
    assert_eq!(text(&tree, "README.md"), "the students' own");
    assert!(tree.contains_key(Path::new("docs/help.txt")), "{:?}", tree.keys());
}

#[test]
fn what_is_for_the_reference_or_a_leftover_is_not_in_it() {
    let workspace = workspace(MARKED);
    let files = [
        ("docs/for-staff.md", false),
        ("checks/fuzz/Cargo.toml", false),
        ("raft/src/vote/tests.rs", false),
        ("raft/src/vote/tests/more.rs", false),
        ("raft/tests/threads.rs", false),
        (".github/workflows/check.yml", false),
        ("staff/src/main.rs", false),
        ("checks/src/main.rs", false),
        ("docs/.page.md.swp", false),
        ("raft/src/vote.rs~", false),
        ("raft/src/vote.rs.orig", false),
        ("kvraft/target/debug/deps/raft.d", false),
        ("kit/labrt/src/sim.rs", true),
        ("kit/labrt/tests/world.rs", false),
        ("labrpc/tests/network/main.rs", false),
        ("kit/plain/suite/cases/mod.rs", false),
        ("tests/raft-tests/tests/failing.rs", false),
        ("tests/raft-tests/tests/part_2a.rs", true),
        ("docs/page.md", true),
        (".devcontainer.json", true),
        (".vscode/tasks.json", true),
        (".vscode/settings.json", false),
        (".gitattributes", true),
        (".gitignore", true),
        ("LICENSE", true),
    ];
    files.iter().for_each(|(path, _)| workspace.write(path, "text"));
    let tree = handout(&workspace).expect("the handout can be made");
    for (path, is_given) in files {
        assert_eq!(tree.contains_key(Path::new(path)), is_given, "{path}");
    }
}

#[test]
fn the_staffs_own_files_are_left_out_and_named() {
    let workspace = workspace(MARKED);
    let clean = handout(&workspace);
    assert_eq!(notices_of_left_out(&workspace.at("")), Ok(Vec::new()));
    let files = [
        (".cargo/credentials.toml", ""),
        ("class", "/alice/raft/src/lib.rs"),
        ("docs/grade.toml", ""),
        ("docs/grades", "/alice/grade.md"),
        ("grade.toml", ""),
        ("kit/class/alice", "/raft/src/lib.rs"),
        ("kit/lab/grade.toml", ""),
        ("kit/lab/src/grades.csv", ""),
        ("raft/grade.toml", ""),
        ("raft/old", "/src/vote.rs"),
        ("raft/src/seeds", ""),
        ("submissions.zip", ""),
        ("tests/grade.toml", ""),
    ];
    files.iter().for_each(|(name, rest)| workspace.write(format!("{name}{rest}"), "secret"));
    assert_eq!(handout(&workspace), clean);
    let notice = notices_of_left_out(&workspace.at("")).expect("readable").concat();
    let names = files.map(|(name, _)| name).join(", ");
    assert!(notice.contains(&format!("left out: {names}. ")), "{notice}");
}

#[test]
fn a_clone_hands_out_only_tracked_files_and_names_the_others() {
    let workspace = workspace(MARKED);
    let git = |words: &[&str]| {
        let git = std::process::Command::new("git");
        crate::build::run(&workspace.at(""), git, words.iter().copied()).expect("Git works")
    };
    git(&["init", "--quiet"]);
    git(&["add", "--all", "--force"]);
    let clean = handout(&workspace);
    let private = ["docs/notes.md", "tests/raft-tests/tests/hidden_2a.rs"];
    private.iter().chain(&["grades/ann/grade.md"]).for_each(|it| workspace.write(it, "// secret"));
    workspace.write(".git/info/exclude", private[0]);
    assert_eq!(handout(&workspace), clean);
    let notices = notices_of_left_out(&workspace.at("")).expect("readable").concat();
    let expected = format!("NOTICE: untracked files were left out: {}. ", private.join(", "));
    assert!(notices.starts_with(&expected), "{notices}");
    git(&["add", private[1]]);
    assert!(handout(&workspace).is_ok_and(|tree| tree.contains_key(Path::new(private[1]))));
}

#[test]
fn a_file_of_a_later_part_comes_with_it_and_so_does_its_declaration() {
    let workspace = workspace(MARKED);
    let root = "//! Raft.\n\n/// For later.\nmod encoded;\nmod vote;\n";
    workspace.write("raft/src/lib.rs", root);
    workspace.write("raft/src/encoded.rs", "// FROM 2B\n//! Encoded.\n\nmod inner;\n");
    workspace.write("raft/src/encoded/inner.rs", "fn a() {}\n");
    let tree = handout(&workspace).expect("the handout can be made");
    assert!(!tree.contains_key(Path::new("raft/src/encoded.rs")));
    assert!(!tree.contains_key(Path::new("raft/src/encoded/inner.rs")));
    let left = text(&tree, "raft/src/lib.rs");
    assert!(
        left.starts_with("//! Raft.\n\n#![allow(\n    unused,\n")
            && left.ends_with("\n\nmod vote;\n"),
        "{left}"
    );
    let whole = super::tree(&workspace.at(""), &nothing().everything()).expect("a whole handout");
    assert_eq!(text(&whole, "raft/src/encoded.rs"), "//! Encoded.\n\nmod inner;\n");
    assert!(whole.contains_key(Path::new("raft/src/encoded/inner.rs")));
    assert!(text(&whole, "raft/src/lib.rs").ends_with("/// For later.\nmod encoded;\nmod vote;\n"));
}

#[test]
fn a_wrong_mark_or_one_out_of_place_is_told_with_its_place() {
    let elsewhere = format!(
        "only the students' crates ({}) may contain TASK and FROM marks",
        student_crates().join(", ")
    );
    let unknown = "there is no part \"9Z\"; the parts are 2A, 2B, 3A";
    let kit = "//! The kit.\n\n// FROM 2A\nfn a() {}\n";
    for (path, text, line, problem) in [
        ("raft/src/vote.rs", &*MARKED.replace("2A", "9Z"), 2, unknown),
        ("kit/labrt/src/lib.rs", kit, 3, &elsewhere),
        ("Makefile", "all:\n# FROM 2B: a target\n\ttrue\n", 2, &elsewhere),
        ("raft/Cargo.toml", "[package]\n# FROM 2B\n", 2, &elsewhere),
        ("docs/page.md", "# A page\n<!-- TASK 2A: read it -->\n", 2, &elsewhere),
    ] {
        let workspace = workspace(MARKED);
        workspace.write(path, text);
        assert_eq!(handout(&workspace), Err(format!("{path}:{line}: {problem}").into()));
    }
    let workspace = workspace(MARKED);
    workspace
        .write("docs/page.md", "# FROM here on\n## Task 2A: vote\n# TASKS of 2A\nFROM 2B on\n");
    handout(&workspace).expect("prose is not a mark");
}

#[test]
fn a_tree_without_tasks_is_no_reference() {
    let told = handout(&workspace("fn vote() {}\n")).expect_err("nothing to find");
    assert!(told.message.contains("is this a handout already?"), "{told}");
}

#[test]
fn what_is_left_out_exists() {
    let missing = |path: &&&str| !root().join(path).exists();
    // If a page were renamed but not its entry in the list, the page would be handed out.
    let left_out = LEFT_OUT.iter().filter(|path| path.contains('/'));
    let missing: Vec<_> = left_out.chain([&README]).filter(missing).collect();
    assert!(missing.is_empty(), "{missing:?}");
}

/// `staff check-course` relies on this. It does not test a lab again after later labs are filled
/// in, because they do not change the lab's crates. Only Lab 5 changes crates of other labs.
#[test]
fn the_tasks_of_a_crate_are_of_one_lab_and_of_lab_5() {
    let through = Through::nothing(&Course::load());
    let sources = take_sources(&mut files(&root()).expect("readable"));
    for &name in student_crates() {
        let of_crate = sources.iter().filter(|(path, _)| path.starts_with(name));
        let parts = of_crate.flat_map(|(_, text)| {
            let source = MarkedSource::read(text, &through).expect("valid marks");
            source.part_of_each_line().into_iter().flatten().collect::<Vec<_>>()
        });
        let labs: BTreeSet<&str> = parts.map(|part| &part[..1]).filter(|lab| *lab != "5").collect();
        assert_eq!(labs.len(), 1, "{name}: {labs:?}");
    }
}

fn without(path: &str, text: &str) -> String {
    adapt_for_handout(Path::new(path), text).expect("the file is valid")
}

#[test]
fn lines_that_name_what_is_left_out_go_and_no_others() {
    let manifest = "[dependencies]\na = 1\n\n[dev-dependencies]\nb = 1\n\n[features]\nc = []\n";
    for (path, text, expected) in [
        (
            "Cargo.toml",
            "[workspace]\nmembers = [\n    \"raft\",\n    'staff',\n    \"checks\", \"rsm\",\n]\n\
             [workspace.dependencies]\n# Why.\nstory.path=\"kit/trace-text\"\nlog = \"1\"\n\
             [profile.dev.package]\nstaff = { debug = false }\n",
            "[workspace]\ndefault-members = [\"raft\", \"rsm\", \"kvraft\", \"shardctrler\", \
             \"shardkv\", \"tests/in-order\", \"kit/lab\"]\n\
             members = [\n    \"tests/in-order\",\n    \"raft\",\n    \"rsm\",\n]\n\
             [workspace.dependencies]\n# Why.\nlog = \"1\"\n[profile.dev.package]\n",
        ),
        (
            "Makefile",
            "all:\n\ninclude other.mk\n-include staff/staff.mk\n",
            "all:\n\ninclude other.mk\n",
        ),
        ("raft/Cargo.toml", manifest, "[dependencies]\na = 1\n\n[features]\nc = []\n"),
        ("kit/labrt/Cargo.toml", manifest, "[dependencies]\na = 1\n\n[features]\nc = []\n"),
        ("kit/labrt/src/lib.rs", "mod c;\n", "mod c;\n"),
    ] {
        assert_eq!(without(path, text), expected, "{path}");
    }
}

#[test]
fn an_example_in_a_students_crate_is_compiled_only() {
    let text =
        "//! A.\n//!\n//! ```\n//! a();\n//! ```\n//!\n//! ```\n//! b();\n//! ```\n\nmod c;\n";
    let expected =
        text.replace("```\n//! a", "```no_run\n//! a").replace("```\n//! b", "```no_run\n//! b");
    let text = without("raft/src/lib.rs", text);
    let (head, _) = expected.split_once("\n\n").expect("a head");
    assert!(text.starts_with(head), "{text}");
}

#[test]
fn each_crate_of_a_student_uses_all_its_dependencies() {
    for style in [Style::Guided, Style::Bare] {
        let through = Through::nothing(&course::Course::load()).in_style(style);
        let handout = tree(course::root(), &through).expect("the handout can be made");
        for name in student_crates() {
            let text = |file| String::from_utf8_lossy(&handout[&Path::new(name).join(file)]);
            let mut inherited = upgrade::inherited_dependencies(&text("Cargo.toml"));
            inherited.retain(|dependency| dependency != "std");
            let library = text("src/lib.rs");
            assert_eq!(library.matches(" as _").count(), inherited.len(), "{library}");
            for dependency in inherited {
                let import = dependency.replace('-', "_") + " as _";
                assert!(library.contains(&import), "{name} does not use {dependency}");
            }
        }
    }
}

#[test]
fn a_module_has_a_file_and_modules_within() {
    let file = |source: &str| file_of_module(Path::new(source), "tests");
    assert_eq!(file("raft/src/lib.rs"), Path::new("raft/src/tests.rs"));
    assert_eq!(file("raft/src/log.rs"), Path::new("raft/src/log/tests.rs"));
    let belongs = |source: &str| is_in_module(Path::new(source), Path::new("raft/src/log.rs"));
    assert!(belongs("raft/src/log.rs") && belongs("raft/src/log/tests.rs"));
    assert!(!belongs("raft/src/logs.rs") && !belongs("raft/src/lib.rs"));
}
