//! What the runner builds with the real Cargo, and whom it blames if that fails. The trees are
//! tiny: their `linear` prints a word from their `raft`.

use crate::bench::{Bench, Ran, await_file};
use course::root;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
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
fn run_in(bench: &Bench, tree: &Path, command: Command) -> Ran {
    Ran::from(start_in(bench, tree, command).wait_with_output().expect("it is our child"))
}

fn start_in(bench: &Bench, tree: &Path, mut command: Command) -> Child {
    command.current_dir(tree).env("CARGO", env!("CARGO")).env("CARGO_MANIFEST_DIR", tree);
    command.env("CARGO_TARGET_DIR", bench.file("shared")).spawn().expect("it starts")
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

/// With `HOLD`, this build script keeps Cargo busy for as long as that file exists.
const HOLDS_CARGO: &str = r#"fn main() {
    let Ok(file) = std::env::var("HOLD") else { return };
    std::fs::write(&file, "held\n").unwrap();
    while std::fs::exists(&file).unwrap() {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
}"#;

#[test]
fn each_build_has_its_own_lock_and_a_wait_for_it_is_named() {
    let bench = Bench::new("separate-locks");
    let tree = tree(&bench, "tree", "word");
    let hold = bench.file("hold");
    for (profile, is_in_the_way) in [("--profile=dev", false), ("--profile=optimized", true)] {
        write(&tree.join("raft/build.rs"), &format!("// {profile}\n{HOLDS_CARGO}"));
        let settings = [("HOLD", hold.to_str().unwrap())];
        let other = bench.program(env!("CARGO"), &["build", profile], &settings);
        let mut other = start_in(&bench, &tree, other);
        while !hold.exists() && other.try_wait().unwrap().is_none() {
            std::thread::sleep(std::time::Duration::from_millis(10));
        }
        let mut lab = start_in(&bench, &tree, bench.lab(&["linear"], &[]));
        let mut lines = BufReader::new(lab.stderr.take().unwrap()).lines().map(Result::unwrap);
        if is_in_the_way {
            assert!(lines.any(|line| line.contains("another Cargo may have its lock")));
        } else {
            assert!(lab.wait().unwrap().success());
        }
        fs::remove_file(&hold).unwrap();
        Ran::from(lab.wait_with_output().unwrap()).says("<word>");
        assert!(other.wait().unwrap().success());
    }
}

/// Starts a build that stops in the second of three crates. Returns the lines up to its second
/// report, which must come although Cargo has nothing new to say.
fn progress_of(bench: &Bench, mut command: Command) -> Vec<String> {
    let tree = tree(bench, "tree", "word");
    let hold = bench.file("hold");
    write(&tree.join("raft/build.rs"), HOLDS_CARGO);
    command.env("HOLD", &hold).env("CARGO_BUILD_JOBS", "2");
    let mut build = start_in(bench, &tree, command);
    let mut lines = BufReader::new(build.stderr.take().unwrap()).lines().map(Result::unwrap);
    let mut said: Vec<String> = Vec::new();
    while said.iter().filter(|line| line.starts_with("  1 of 3 crates compiled after")).count() < 2
    {
        said.push(lines.next().unwrap_or_else(|| panic!("the build has ended: {said:?}")));
    }
    await_file(&hold);
    fs::remove_file(&hold).unwrap();
    assert!(build.wait().unwrap().success());
    said
}

#[test]
fn a_long_build_says_how_far_it_is() {
    let bench = Bench::new("progress");
    let said = progress_of(&bench, bench.lab(&["linear"], &[]));
    assert!(said.iter().any(|line| line.contains("only once")), "{said:?}");
}

#[test]
fn the_first_build_of_make_says_how_far_it_is_and_what_to_read() {
    let bench = Bench::new("progress-of-make");
    let script = root().join("kit/lab/build.sh");
    let arguments = [script.to_str().unwrap(), "linear", "docs/start-here.md"];
    let said = progress_of(&bench, bench.program("sh", &arguments, &[])).join("\n");
    assert!(said.contains("only once") && said.contains("read docs/start-here.md"), "{said}");
}

#[test]
fn the_count_of_make_omits_the_crates_that_were_up_to_date() {
    let bench = Bench::new("fresh-crates");
    let tree = tree(&bench, "tree", "word");
    run_in(&bench, &tree, bench.program(env!("CARGO"), &["build"], &[])).exits(0);
    let hold = bench.file("hold");
    write(&tree.join("raft/build.rs"), HOLDS_CARGO);
    let script = root().join("kit/lab/build.sh");
    let settings = [("HOLD", hold.to_str().unwrap())];
    let build = bench.program("sh", &[script.to_str().unwrap(), "linear"], &settings);
    let mut build = start_in(&bench, &tree, build);
    let mut lines = BufReader::new(build.stderr.take().unwrap()).lines().map(Result::unwrap);
    let count = lines.find(|line| line.contains(" of ") && line.contains("crates compiled"));
    await_file(&hold);
    fs::remove_file(&hold).unwrap();
    assert!(build.wait().unwrap().success());
    assert!(count.as_ref().unwrap().starts_with("  0 of 2 crates compiled"), "{count:?}");
}

#[test]
fn a_build_of_make_needs_none_of_the_tools_of_its_display() {
    let bench = Bench::new("broken-tools");
    let tree = tree(&bench, "tree", "word");
    let script = root().join("kit/lab/build.sh");
    for tools in [["grep", "sleep", "tail", "cut", "sort"].as_slice(), &["mkdir"]] {
        // Functions take the place of the programs.
        let broken =
            String::from_iter(tools.iter().map(|tool| format!("{tool}() {{ return 2; }}; ")));
        let arguments = ["-c", &format!("{broken}. \"$0\""), script.to_str().unwrap(), "linear"];
        let _ = fs::remove_file(bench.file("shared/debug/linear"));
        run_in(&bench, &tree, bench.program("sh", &arguments, &[])).exits(0);
        assert!(bench.file("shared/debug/linear").exists());
    }
}

#[test]
fn a_failed_build_of_make_shows_the_errors_and_ends_with_cargos_code() {
    let bench = Bench::new("errors-of-make");
    let tree = tree(&bench, "tree", "word");
    write(&tree.join("kit/course/src/lib.rs"), "pub const A: u8 = missing;");
    let script = root().join("kit/lab/build.sh");
    let build = bench.program("sh", &[script.to_str().unwrap(), "linear"], &[]);
    let ran = run_in(&bench, &tree, build);
    let said = &ran.exits(101).stderr;
    assert!(said.contains("cannot find value `missing`") && !said.contains("Compiling"), "{said}");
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
fn cargo_builds_only_after_a_change_of_anything_that_the_compiler_has_read() {
    let bench = Bench::new("nothing-to-build");
    let tree = tree(&bench, "tree", "");
    fs::create_dir_all(bench.file("shared/debug")).unwrap();
    let outside = bench.file("outside the tree.bin");
    write(&outside, "one");
    let word = format!("concat!(include_str!({outside:?}), env!(\"END\"))");
    write(
        &tree.join("raft/src/lib.rs"),
        &format!("pub const WORD: &str = {word};\nfn idle() {{}}"),
    );
    // Cargo repeats the warning about `idle` whenever it is started.
    let starts_cargo = |settings: &[(&str, &str)], word: &str| {
        lab(&bench, &tree, settings).says(word).stderr.contains("never used")
    };
    let end = [("END", "!")];
    assert!(starts_cargo(&end, "<one!>"));
    // The first build has written Cargo.lock.
    starts_cargo(&end, "<one!>");
    assert!(!starts_cargo(&end, "<one!>"));
    let before = outside.metadata().unwrap().modified().unwrap();
    write(&outside, "two");
    assert!(starts_cargo(&end, "<two!>"));
    assert!(starts_cargo(&[("END", "?")], "<two?>"));
    assert!(starts_cargo(&[("END", "?"), ("RUSTFLAGS", "--cfg=other")], "<two?>"));
    File::open(&outside).unwrap().set_modified(before).unwrap();
    assert!(starts_cargo(&[("END", "?"), ("RUSTFLAGS", "--cfg=other")], "<two?>"));
    fs::remove_file(bench.file("shared/optimized/linear")).unwrap();
    assert!(starts_cargo(&[("END", "?"), ("RUSTFLAGS", "--cfg=other")], "<two?>"));
}

#[test]
fn a_source_that_is_deleted_during_a_build_is_missed_by_the_next_one() {
    let bench = Bench::new("deleted-meanwhile");
    let tree = tree(&bench, "tree", "word");
    fs::create_dir_all(bench.file("shared/debug")).unwrap();
    lab(&bench, &tree, &[]).says("<word>");
    write(&tree.join("raft/src/lib.rs"), "mod word;\npub use word::WORD;");
    write(&tree.join("raft/src/word.rs"), "pub const WORD: &str = \"old\";");
    // `linear` is compiled after `raft`.
    let script = "case \"$*\" in *'name linear '*) rm -f raft/src/word.rs;; esac\nexec \"$@\"";
    let wrapper = program(&bench, script);
    let deletes = [("RUSTC_WRAPPER", wrapper.to_str().unwrap())];
    lab(&bench, &tree, &deletes).says("<old>");
    lab(&bench, &tree, &deletes).exits(3);
}

#[test]
fn a_folder_that_is_replaced_during_a_build_is_compiled_by_the_next_one() {
    let bench = Bench::new("replaced-meanwhile");
    let tree = tree(&bench, "tree", "first");
    fs::create_dir_all(bench.file("shared/debug")).unwrap();
    write(&tree.join("spare/lib.rs"), "pub const WORD: &str = \"spare\";");
    lab(&bench, &tree, &[]).says("<first>");
    write_word(&tree, "second");
    let swap = "[ -d spare ] && mv raft/src gone && mv spare raft/src";
    let wrapper = format!("case \"$*\" in *'name linear '*) {swap};; esac\nexec \"$@\"");
    let wrapper = program(&bench, &wrapper);
    let swaps = [("RUSTC_WRAPPER", wrapper.to_str().unwrap())];
    lab(&bench, &tree, &swaps).says("<second>");
    lab(&bench, &tree, &swaps).says("<spare>");
}

#[test]
fn cargo_is_asked_again_after_an_update_of_rust() {
    let bench = Bench::new("updated-rust");
    let tree = tree(&bench, "tree", "");
    fs::create_dir_all(bench.file("shared/debug")).unwrap();
    write(&tree.join("raft/src/lib.rs"), "pub const WORD: &str = \"word\";\nfn idle() {}");
    // This compiler is never started, because the real one comes first.
    let compiler = bench.file("bin/rustc");
    write(&compiler, "old");
    let path = format!("{}:{}", std::env::var("PATH").unwrap(), bench.file("bin").display());
    let starts_cargo =
        || lab(&bench, &tree, &[("PATH", &path)]).says("<word>").stderr.contains("never used");
    assert!(starts_cargo());
    starts_cargo();
    assert!(!starts_cargo());
    write(&compiler, "newer");
    assert!(starts_cargo());
}

fn program(bench: &Bench, script: &str) -> PathBuf {
    let text = bench.file("script");
    write(&text, &format!("#!/bin/sh\n{script}\n"));
    // Another thread may fork while this one writes, and a file that is open cannot be started.
    let program = bench.file("wrapper");
    fs::set_permissions(&text, PermissionsExt::from_mode(0o755)).unwrap();
    assert!(Command::new("cp").args([&text, &program]).status().unwrap().success());
    program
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
    let wrapper = program(&bench, "case \"$*\" in *'name raft '*) kill -9 $$;; esac\nexec \"$@\"");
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
