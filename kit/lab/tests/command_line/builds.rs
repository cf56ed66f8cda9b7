//! What the runner builds with the real Cargo, and whom it blames if that fails. The trees are
//! tiny: their `linear` prints a word from their `raft`.

use crate::bench::{Bench, Ran};
use course::root;
use std::fs::{self, File};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

const WORKSPACE: &str = r#"workspace = { resolver = "3", members = ["kit/linear"] }
profile.optimized.inherits = "dev""#;

const READS_TREE: &str = r#"const _: Option<&str> = option_env!("RAFTLAB_TREE");"#;

fn write(path: &Path, text: &str) {
    fs::create_dir_all(path.parent().expect("a file's path")).expect("writable");
    fs::write(path, text).expect("writable");
}

fn write_word(tree: &Path, word: &str) {
    write(&tree.join("raft/src/lib.rs"), &format!("pub const WORD: &str = {word:?};"));
}

fn tree(bench: &Bench, name: &str, word: &str) -> PathBuf {
    let tree = bench.file(name);
    for file in [".cargo/config.toml", "tests/course.toml"] {
        write(&tree.join(file), &fs::read_to_string(root().join(file)).expect("readable"));
    }
    for (folder, name, dependency) in [
        ("kit/course", "course", ""),
        ("raft", "raft", "course.path = '../kit/course'"),
        ("kit/linear", "linear", "raft.path = '../../raft'"),
    ] {
        let package = format!("package = {{ name = '{name}', edition = '2024' }}");
        let manifest = format!("{package}\n[dependencies]\n{dependency}");
        write(&tree.join(folder).join("Cargo.toml"), &manifest);
    }
    write(&tree.join("Cargo.toml"), WORKSPACE);
    write(&tree.join("kit/course/src/lib.rs"), READS_TREE);
    write(&tree.join("kit/linear/src/main.rs"), r#"fn main() { print!("<{}>", raft::WORD) }"#);
    write_word(&tree, word);
    tree
}

/// Runs a program in a tree. All trees of a bench share one target directory.
fn run_in(bench: &Bench, tree: &Path, mut command: Command) -> Ran {
    command.current_dir(tree).env("CARGO", env!("CARGO")).env("CARGO_MANIFEST_DIR", tree);
    Ran::from(command.env("CARGO_TARGET_DIR", bench.file("shared")).output().expect("it starts"))
}

fn lab(bench: &Bench, tree: &Path, settings: &[(&str, &str)]) -> Ran {
    run_in(bench, tree, bench.lab(&["linear"], settings))
}

fn plain_cargo(bench: &Bench, tree: &Path) -> Ran {
    run_in(bench, tree, bench.program(env!("CARGO"), &["run", "--profile=optimized"], &[]))
}

#[test]
fn trees_that_share_a_target_directory_run_their_own_code() {
    let bench = Bench::new("shared-target");
    let one = tree(&bench, "one", "one");
    let other = tree(&bench, "other", "other");
    lab(&bench, &one, &[]).says("<one>");
    lab(&bench, &other, &[]).says("<other>");
    plain_cargo(&bench, &one).says("<one>");
    lab(&bench, &other, &[]).says("<other>");
    let built = || fs::metadata(bench.file("shared/optimized/linear")).unwrap().modified().unwrap();
    let before = built();
    lab(&bench, &other, &[]).says("<other>");
    plain_cargo(&bench, &other).says("<other>");
    assert_eq!(built(), before, "an unchanged tree was built again");
}

#[test]
fn a_file_from_a_backup_is_compiled() {
    let bench = Bench::new("restored-file");
    let tree = tree(&bench, "tree", "new");
    // The record of the sources is next to the runner's own build.
    fs::create_dir_all(bench.file("shared/debug")).unwrap();
    lab(&bench, &tree, &[]).says("<new>");
    write_word(&tree, "old");
    File::open(tree.join("raft/src/lib.rs")).unwrap().set_modified(SystemTime::UNIX_EPOCH).unwrap();
    lab(&bench, &tree, &[]).says("<old>");
}

#[test]
fn only_an_error_in_the_students_code_is_blamed_on_it() {
    let bench = Bench::new("blamed-build");
    let tree = tree(&bench, "tree", "word");
    let fails = |settings: &[(&str, &str)], code: i32, words: &str| {
        let ran = lab(&bench, &tree, settings);
        let last = ran.exits(code).stderr.lines().last().unwrap_or_default();
        assert!(last.contains(words), "{}", ran.stderr);
    };
    let killer = bench.file("killer");
    write(&killer, "#!/bin/sh\ncase \"$*\" in *'name raft '*) kill -9 $$;; esac\nexec \"$@\"\n");
    // Another thread may fork while this one writes, and a file that is open cannot be started.
    let wrapper = bench.file("wrapper");
    fs::set_permissions(&killer, PermissionsExt::from_mode(0o755)).unwrap();
    assert!(Command::new("cp").args([&killer, &wrapper]).status().unwrap().success());
    let killed = [("RUSTC_WRAPPER", wrapper.to_str().unwrap())];
    fails(&killed, 4, "signal 9, SIGKILL: if memory is short, close other programs, or set CARGO_");
    fails(&[("RUSTFLAGS", "-Clinker=false")], 4, "the compiler reported no error in your code");
    for wrong in [&b"pub const WORD: &str = 1;"[..], b"// \xB3\xD9\n"] {
        fs::write(tree.join("raft/src/lib.rs"), wrong).unwrap();
        fails(&[], 3, "error: your code does not compile");
    }
    write(&tree.join("kit/course/src/lib.rs"), "wrong");
    fails(&[], 4, "error: kit/course does not compile, but it is not your code");
    write(&tree.join("raft/Cargo.toml"), "wrong");
    fails(&[], 4, "error: cargo cannot read a Cargo.toml");
}
