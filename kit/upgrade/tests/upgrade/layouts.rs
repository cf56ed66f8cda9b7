//! The same upgrade, wherever the tree is and however it gets its dependencies.

use crate::bench::{Bench, Folder, PAGE, PART_2A, RAFT};
use course::{Error, Exit};
use upgrade::Vendor;

const CONFIGURATION: &str = Vendor::CONFIGURATION;

/// The SHA-256 of an empty file.
const EMPTY: &str = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

#[derive(Debug, Clone, Copy, PartialEq)]
enum Layout {
    Alone,
    InRepository,
    Vendored,
    WithoutGit,
}

/// Gives `raft` a vendored dependency with a hidden folder, which Cargo verifies.
fn vendor(tree: &Folder) {
    let sources =
        "[source.crates-io]\nreplace-with = 'ours'\n[source.ours]\ndirectory = 'vendor'\n";
    tree.append(CONFIGURATION, sources);
    tree.append("raft/Cargo.toml", "[dependencies]\ncopied = '1'\n");
    tree.write("vendor/copied/Cargo.toml", "[package]\nname = 'copied'\nversion = '1.0.0'\n");
    tree.write("vendor/copied/src/lib.rs", "");
    tree.write("vendor/copied/.github/ci.yml", "");
    let checksums =
        format!(r#"{{"files": {{".github/ci.yml": "{EMPTY}"}}, "package": "{EMPTY}"}}"#);
    tree.write("vendor/copied/.cargo-checksum.json", &checksums);
}

/// Returns a tree in which the owner and the kit have changed the same files.
fn changed_by_both(layout: Layout) -> Bench {
    let bench = Bench::new();
    for folder in [&bench.tree, &bench.handout] {
        folder.write(CONFIGURATION, "[alias]\nlab = 'run'\n");
    }
    bench.tree.record(|_| {});
    match layout {
        Layout::Alone | Layout::Vendored => bench.tree.commit_as_handed_out(),
        Layout::InRepository => Folder(bench.parent.path().into()).commit_as_handed_out(),
        Layout::WithoutGit => {}
    }
    if layout == Layout::Vendored {
        vendor(&bench.tree);
    }
    bench.tree.append(CONFIGURATION, "[net]\nretry = 5\n");
    bench.handout.replace(CONFIGURATION, "'run'", "'run --quiet'");
    bench.tree.replace(PAGE, "one", "mine");
    bench.handout.replace(PAGE, "five", "newer");
    bench.tree.replace(RAFT, "pub fn term", "// mine\npub fn term");
    bench.handout.append(RAFT, "// newer\n");
    bench.handout.append(PART_2A, "// newer\n");
    bench
}

#[test]
fn both_sides_keep_their_changes_in_each_layout() {
    for layout in [Layout::Alone, Layout::InRepository, Layout::Vendored, Layout::WithoutGit] {
        let bench = changed_by_both(layout);
        let report = bench.upgrade(&["merged     .cargo/config.toml"]);
        let configuration = bench.tree.text(CONFIGURATION);
        assert!(configuration.contains("--quiet") && configuration.contains("retry"), "{layout:?}");
        assert_eq!(configuration.contains("directory = 'vendor'"), layout == Layout::Vendored);
        bench.assert_upgraded(PART_2A);
        for path in [PAGE, RAFT] {
            let text = bench.tree.text(path);
            let is_merged = text.contains("mine") && text.contains("newer");
            assert_eq!(is_merged, layout != Layout::WithoutGit, "{layout:?}: {report}");
        }
        if layout == Layout::WithoutGit {
            assert!(bench.tree.text(&format!(".before-upgrade/1/{PAGE}")).contains("mine"));
            let left = bench.tree.text(&format!(".before-upgrade/differences/{RAFT}"));
            assert_eq!(left, bench.handout.text(RAFT));
        }
    }
}

#[test]
fn a_vendored_handout_does_not_pass_on_its_sources() {
    let bench = changed_by_both(Layout::Alone);
    bench.handout.append(CONFIGURATION, "[source.ours]\ndirectory = 'vendor'\n");
    bench.upgrade(&[]);
    assert!(!bench.tree.text(CONFIGURATION).contains("vendor"));
}

#[test]
fn a_failure_of_cargo_is_not_the_owners() {
    let bench = changed_by_both(Layout::Vendored);
    bench.tree.remove("vendor/copied/.github/ci.yml");
    let before = bench.tree.files();
    let result = bench.try_upgrade(false);
    let Err(Error { exit: Exit::KitFault, message: why }) = result else {
        panic!("it has not failed: {result:?}")
    };
    assert!(why.contains("not because of your code") && why.contains("checksum"), "{why}");
    assert!(bench.tree.files() == before, "a file has changed");
}
