//! The check `last-release`: a learner upgrades a solved workspace of the last release, and the
//! commands and examples of that release's manual still work in it.
//!
//! The guided workspace contains the first sample solution. The bare one contains a solution with
//! its own threads, messages and facts, which a model wrote. The archives leave out the files that
//! an upgrade replaces anyway.

use crate::archives::{pack, unpack};
use crate::check::programs::{empty_folder, expect};
use crate::check::{CheckRun, trees};
use crate::places;
use checks::tree::read_text;
use course::{Error, Make, RELEASE, Result, root};
use handout::tree::{Tree, in_student_crate};
use staff::work_tree::{WorkTree, target_directory};
use std::path::Path;
use std::process::Command;

const FOLDER: &str = "checks/release";

/// The messages of the bare solution, whose fields have the paper's names.
const MESSAGES: &str = "raft/src/rpc.rs";

/// The arguments of make, and words of its output. Each command must succeed in both workspaces.
const COMMANDS: [(&str, &str); 14] = [
    ("list", "rejoin_2b"),
    ("test-2A MODE=sim SEED=0", "PASS  3 of 3 tests passed"),
    ("test-2B MODE=sim SEED=0 ADVICE=0", "100/100 points"),
    ("test TEST=initial_election", "Passed --"),
    ("sim TEST=snapshot_install_crash SEEDS=2 RULES=required", "PASS"),
    ("sim TEST=one_partition_3a SEEDS=1 OPTIMIZED=0", "PASS"),
    ("sim TEST=join_leave_4b SEEDS=1 OPTIMIZED=0", "PASS"),
    ("hunt-2B N=5", "PASS"),
    ("stress-2A N=2 OPTIMIZED=0", "0 failed"),
    ("replay TEST=re_election_2a SEED=3", "re_election_2a"),
    ("log", "S0"),
    ("picture", "picture.html"),
    ("hint TEST=2B", "2B"),
    ("next", "next  "),
];

pub fn follow_manual(check: &CheckRun) -> Result<()> {
    let work_tree = places::for_handout()?;
    for name in ["guided.tar.gz", "bare.tar.gz"] {
        let mut files = upgraded(&root().join(FOLDER).join(name)).map_err(|it| it.at(name))?;
        keep_for_next_release(&files, name)?;
        let examples = read_text(&root().join(FOLDER).join("examples.rs"))?;
        files.insert("raft/tests/examples.rs".into(), examples.into());
        work_tree.replace(&files)?;
        run_commands(&work_tree).map_err(|problem| problem.at(name))?;
        check.add_passed(COMMANDS.len() + 1);
        if files.contains_key(Path::new(MESSAGES)) {
            paste_facts(&work_tree, files)?;
        }
    }
    Ok(())
}

/// Returns the files of a workspace after `make upgrade`.
fn upgraded(archive: &Path) -> Result<Tree> {
    let workspace = empty_folder("tmp/last-release")?;
    unpack(archive, &workspace)?;
    let version = format!("version = {:?}", env!("CARGO_PKG_VERSION"));
    if read_text(&workspace.join("Cargo.toml"))?.contains(&version) {
        return Err(Error::found(format!("this tree still has the last release's {version}")));
    }
    let mut make = Command::new("make");
    Make::clear(make.current_dir(root()).arg("upgrade"));
    make.arg(format!("DIR={}", workspace.display()));
    expect(&mut make, true, &format!("is now at version {RELEASE}"))?;
    trees::files_of(&workspace)
}

fn run_commands(work_tree: &WorkTree) -> Result<()> {
    for (arguments, words) in COMMANDS {
        let mut make = work_tree.command("make");
        expect(make.args(arguments.split(' ')).env("LC_ALL", "C"), true, words)?;
    }
    let mut cargo = work_tree.command(course::cargo().get_program());
    expect(cargo.args(["test", "-p", "raft", "--test", "examples"]), true, "0 failed").map(drop)
}

/// Follows the changelog's step for a solution without facts: the functions that its failed test
/// prints make it pass.
fn paste_facts(work_tree: &WorkTree, mut files: Tree) -> Result<()> {
    let mut source = String::from_utf8_lossy(&files[Path::new(MESSAGES)]).into_owned();
    while let Some(start) = source.find("    fn fact(") {
        let length = source[start..].find("\n}").expect("an `impl Rpc` ends");
        source.replace_range(start..start + length, "// PASTE");
    }
    let mut test = |source: &str, must_pass, words| {
        files.insert(MESSAGES.into(), source.into());
        work_tree.replace(&files)?;
        let mut make = work_tree.command("make");
        make.args(["test", "TEST=snapshot_install_crash", "MODE=sim", "SEED=0", "LC_ALL=C"]);
        expect(&mut make, must_pass, words)
    };
    let printed = test(&source, false, "TODO  snapshot_install_crash")?;
    for functions in printed.split("\n\n").filter(|paragraph| paragraph.contains("fn fact(")) {
        source = source.replacen("// PASTE", functions, 1);
    }
    test(&source, true, "PASS").map(drop)
}

/// Writes the archive that takes the place of today's when this version is released.
fn keep_for_next_release(files: &Tree, name: &str) -> Result<()> {
    let is_kept = |path: &Path| {
        let is_at_top = path.iter().count() == 1 && !path.ends_with(course::Solutions::FILE);
        let is_table = path.parent() == Some(Path::new("tests"));
        is_at_top || is_table || path.starts_with(".cargo") || in_student_crate(path)
    };
    let mut kept = files.clone();
    kept.retain(|path, _| is_kept(path));
    pack(&kept, &target_directory().join("next-release").join(name))
}
