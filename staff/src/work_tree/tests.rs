//! Each tree replaces the previous one, and make's settings do not affect its tests. Cargo's
//! messages are parsed.

use super::*;
use crate::sample::Folder;
use course::Error;
use serde_json::json;
use std::time::SystemTime;

fn opened() -> (Folder, WorkTree) {
    let folder = Folder::with(&[]);
    let work_tree = WorkTree::in_folder(&folder.at("")).expect("the directory is writable");
    (folder, work_tree)
}

fn tree(files: &[(&str, &str)]) -> Tree {
    let owned = |(path, text): &(&str, &str)| (PathBuf::from(path), text.as_bytes().to_vec());
    files.iter().map(owned).collect()
}

#[test]
fn a_tree_replaces_the_one_before_it_but_for_what_is_the_same() {
    let (_folder, work_tree) = opened();
    let first = tree(&[("a/same.rs", "1"), ("a/changed.rs", "1"), ("b/gone.rs", "1")]);
    work_tree.replace(&first).expect("the directory is writable");
    assert_eq!(work_tree.read(), Ok(first));
    let long_ago = SystemTime::UNIX_EPOCH;
    for path in ["a/same.rs", "a/changed.rs"] {
        let file = fs::File::options().append(true).open(work_tree.tree.join(path));
        file.and_then(|file| file.set_modified(long_ago)).expect("the directory is writable");
    }
    let second = tree(&[("a/same.rs", "1"), ("a/changed.rs", "2"), ("c/new.rs", "2")]);
    work_tree.replace(&second).expect("the directory is writable");
    assert_eq!(work_tree.read(), Ok(second));
    let written = |path: &str| fs::metadata(work_tree.tree.join(path)).and_then(|it| it.modified());
    assert_eq!(written("a/same.rs").expect("the file exists"), long_ago);
    assert_ne!(written("a/changed.rs").expect("the file exists"), long_ago);
}

#[test]
fn a_warning_is_found_among_cargos_messages() {
    let artifact = r#"{"reason":"compiler-artifact","target":{"name":"raft"}}"#;
    let message = |level: &str| {
        let message = json!({ "level": level, "rendered": format!("{level}: x") });
        json!({ "reason": "compiler-message", "message": message }).to_string()
    };
    let messages = |lines: &[&str]| first_warning(lines.join("\n").as_bytes());
    assert_eq!(messages(&[artifact, "no JSON", ""]), None);
    assert_eq!(messages(&[artifact, &message("note")]), None);
    for level in ["warning", "error"] {
        assert_eq!(messages(&[artifact, &message(level)]), Some(format!("{level}: x")));
    }
}

#[test]
fn what_is_set_for_this_run_does_not_reach_the_trees() {
    let (_folder, work_tree) = opened();
    let command = work_tree.command("make");
    let cleared: Vec<_> = command.get_envs().filter(|(_, value)| value.is_none()).collect();
    let is_cleared = |name: &str| cleared.iter().any(|(cleared, _)| *cleared == name);
    let help = fs::read_to_string(root().join("docs/help-all.txt")).expect("readable");
    // `make help-all` describes each setting on a line of its own, which begins with the setting's
    // name.
    let lines = help.lines().filter_map(|line| line.strip_prefix("  "));
    let names = lines.filter_map(|line| Some(line.split_once('=')?.0));
    let settings: Vec<_> = names.filter(|name| !name.contains(' ')).collect();
    assert!(settings.contains(&"SEEDS") && settings.len() > 9, "{settings:?}");
    let left: Vec<_> = settings.iter().filter(|name| !is_cleared(name)).collect();
    assert!(left.is_empty(), "{left:?}");
}

#[test]
fn a_problem_is_problem_with_where_it_was_met_and_keeps_its_kind() {
    let found = Error::found("two leaders");
    assert_eq!(found.at("2A"), Error::found("2A: two leaders"));
    let not_checked = Error::kit_fault("no space left");
    assert_eq!(not_checked.at("2A"), Error::kit_fault("2A: no space left"));
}

#[test]
fn a_build_starts_from_what_was_kept_and_from_nothing_else() {
    let (_folder, work_tree) = opened();
    let build = &work_tree.build;
    let write = |name: &str| fs::write(build.join(name), name).expect("the directory is writable");
    let left = || {
        work_tree.reset_build().expect("the directory is writable");
        fs::read_dir(build).expect("the directory is readable").count()
    };
    write("of one submission");
    assert_eq!(left(), 0);
    write("the kit");
    let modified = || fs::metadata(build.join("the kit")).and_then(|it| it.modified()).ok();
    let built_at = modified();
    fs::rename(build, &work_tree.kept_build).expect("the directory is writable");
    for _ in 0..2 {
        assert_eq!((left(), modified()), (1, built_at));
        write("of one submission");
    }
}

#[test]
fn the_files_of_a_crate_are_listed_where_cargo_says_and_a_missing_list_is_an_error() {
    let (folder, work_tree) = opened();
    let message = json!({ "target": { "name": "raft" }, "manifest_path": "/raft/Cargo.toml",
        "filenames": [folder.at("build/libraft.rlib"), folder.at("build/any/libraft-1.rmeta")] });
    folder.write("build/messages.json", message.to_string());
    assert!(work_tree.files_compiled_for("raft").is_err(), "there is no list");
    folder.write("build/any/raft-1.d", "");
    assert!(work_tree.files_compiled_for("raft").is_err(), "the list is empty");
    let list =
        "/b/libraft.rlib: raft/src/lib.rs\n\nraft/src/lib.rs:\n/etc/a\\ b:\n# env-dep:A=b:\n";
    folder.write("build/any/raft-1.d", list);
    folder.write("build/any/raft-2.d", "of-another-build.rs:\n");
    let files = ["raft/src/lib.rs", "/etc/a b"].map(PathBuf::from);
    assert_eq!(work_tree.files_compiled_for("raft"), Ok(files.into()));
    assert!(work_tree.files_compiled_for("rsm").is_err(), "Cargo has not built it");
}

#[test]
fn a_build_is_in_its_own_folder_whatever_cargo_is_set_to() {
    let (_folder, work_tree) = opened();
    let command = work_tree.command("make");
    for name in ["CARGO_TARGET_DIR", "CARGO_BUILD_BUILD_DIR"] {
        let own = (OsStr::new(name), Some(work_tree.build.as_os_str()));
        assert!(command.get_envs().any(|variable| variable == own), "{name}");
    }
}

#[test]
fn an_adopted_build_is_newer_than_the_kit_and_older_than_any_solution() {
    let (first_folder, first) = opened();
    let (folder, mut second) = opened();
    let files = tree(&[("kit/a.rs", "1"), ("raft/src/lib.rs", "1")]);
    second.replace(&files).expect("the directory is writable");
    folder.write("kept-build/of an earlier kit", "");
    first_folder.write("kept-build/the kit", "");
    second.adopt_build(&first, &files).expect("the directory is writable");
    second.reset_build().expect("the directory is writable");
    assert_eq!(fs::read_dir(&second.build).expect("readable").count(), 1);
    let modified =
        |path| fs::metadata(folder.at(path)).and_then(|it| it.modified()).expect("a file");
    assert!(modified("tree/kit/a.rs") < modified("build/the kit"));
    assert!(modified("tree/raft/src/lib.rs") >= modified("build/the kit"));
}
