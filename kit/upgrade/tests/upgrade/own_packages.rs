//! A package that plain `cargo test` ran before an upgrade still runs afterwards.

use crate::bench::Bench;
use course::RELEASE;
use serde_json::Value;

const MANIFEST: &str = "Cargo.toml";
const MEMBERS: &str = "members = ['raft', 'rsm'";
const WITH_OWN: &str = "members = ['raft', 'rsm', 'tests/mine'";

/// Returns a tree of this release with these default members, and with a package of its owner that
/// no manifest names yet. The newer kit has another member.
fn of_release(release: &str, default: &str) -> Bench {
    let bench = Bench::new();
    bench.tree.replace(MANIFEST, RELEASE, release);
    bench.tree.replace(MANIFEST, "['raft', 'tests/*']", default);
    bench.tree.record(|_| {});
    bench.handout.replace(MANIFEST, "['raft', 'tests/*']", "['raft']");
    bench.handout.replace(MANIFEST, MEMBERS, "members = ['raft', 'rsm', 'tests/optional'");
    for (folder, name) in [(&bench.tree, "mine"), (&bench.handout, "optional")] {
        folder.write(&format!("tests/{name}/Cargo.toml"), &format!("[package]\nname = '{name}'\n"));
        folder.write(&format!("tests/{name}/src/lib.rs"), "");
    }
    bench
}

/// Asks Cargo which of the two packages in `tests` plain `cargo test` runs.
fn tested(bench: &Bench) -> Vec<&'static str> {
    let mut cargo = course::cargo();
    cargo.args(["metadata", "--no-deps", "--format-version=1"]).current_dir(&bench.tree.0);
    let output = cargo.output().expect("Cargo starts");
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("Cargo loads the tree");
    let default = metadata["workspace_default_members"].to_string();
    ["tests/mine", "tests/optional"].into_iter().filter(|it| default.contains(it)).collect()
}

#[test]
fn a_member_of_2026_6_is_still_tested_with_or_without_git() {
    for has_git in [true, false] {
        let bench = of_release("2026.6", "['raft', 'tests/*']");
        if has_git {
            bench.tree.git("me@example.org", &["init"]);
            bench.tree.git("me@example.org", &["add", MANIFEST]);
            bench.tree.git("me@example.org", &["commit", "--message", "Begin"]);
        }
        bench.tree.replace(MANIFEST, MEMBERS, WITH_OWN);
        bench.upgrade(&["merged     Cargo.toml"]);
        assert_eq!(tested(&bench), ["tests/mine"]);
        bench.upgrade(&["is up to date"]);
    }
}

#[test]
fn a_member_that_2026_7_left_untested_is_tested_again() {
    let bench = of_release("2026.7", "['raft']");
    bench.tree.replace(MANIFEST, MEMBERS, WITH_OWN);
    bench.upgrade(&["your package tests/mine"]);
    assert_eq!(tested(&bench), ["tests/mine"]);
}

#[test]
fn a_member_that_2026_7_dropped_comes_back_with_its_dependencies() {
    let bench = of_release("2026.7", "['raft']");
    bench.tree.append("tests/mine/Cargo.toml", "[dependencies]\nrsm.workspace = true\n");
    bench.upgrade(&["stays old  your package tests/mine: `cargo test` does not run it"]);

    let bench = of_release("2026.7", "['raft']");
    bench.tree.append("tests/mine/Cargo.toml", "[dependencies]\nrsm.workspace = true\n");
    let copy = bench.tree.text(MANIFEST).replace(MEMBERS, WITH_OWN) + "rsm.path = 'rsm'\n";
    bench.tree.write(".before-upgrade/1/Cargo.toml", &copy);
    bench.upgrade(&["added your package tests/mine"]);
    assert_eq!(tested(&bench), ["tests/mine"]);
}

#[test]
fn in_a_later_tree_the_owner_decides_what_is_tested() {
    for (default, expected) in [("['raft']", &[][..]), ("['raft', 'tests/mine']", &["tests/mine"])]
    {
        let bench = of_release(RELEASE, "['raft']");
        bench.tree.replace(MANIFEST, MEMBERS, WITH_OWN);
        bench.tree.replace(MANIFEST, "= ['raft']", &format!("= {default}"));
        bench.upgrade(&["merged     Cargo.toml"]);
        assert_eq!(tested(&bench), expected);
    }
}

#[test]
fn without_git_the_owners_profile_stays_and_the_kits_former_member_goes() {
    let bench = Bench::new();
    bench.tree.replace(MANIFEST, MEMBERS, "members = ['raft', 'rsm', 'kit/gone'");
    bench.tree.append(MANIFEST, "[profile.dev.package]\ngone.opt-level = 1\n");
    bench.tree.write("kit/gone/Cargo.toml", "[package]\nname = 'gone'\n");
    bench.tree.record(|_| {});
    bench.tree.append(MANIFEST, "rsm.opt-level = 3\n");
    bench.upgrade(&["Cargo.toml: now contains your changes"]);
    let manifest = bench.tree.text(MANIFEST);
    assert!(manifest.contains("rsm.opt-level") && !manifest.contains("gone"), "{manifest}");
}

#[test]
fn a_dependency_that_the_kit_has_dropped_stays_only_if_the_owner_uses_it() {
    for table in ["dev-dependencies", "target.'cfg(unix)'.dev-dependencies"] {
        let bench = Bench::new();
        bench.tree.append(MANIFEST, "rsm.path = 'rsm'\nunused = '1'\n");
        bench.tree.record(|_| {});
        bench.tree.append("raft/Cargo.toml", &format!("[{table}]\nrsm.workspace = true\n"));
        bench.upgrade(&[]);
        let manifest = bench.tree.text(MANIFEST);
        assert!(manifest.contains("rsm.path") && !manifest.contains("unused"), "{manifest}");
        bench.upgrade(&["is up to date"]);
    }
}
