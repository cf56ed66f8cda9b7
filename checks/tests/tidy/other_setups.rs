//! What only a later Cargo or GitHub would complain about.

use checks::tree::{read_text, root, sources};

#[test]
fn build_dependencies_have_a_build_script() {
    for source in sources().iter().filter(|source| source.path.ends_with("Cargo.toml")) {
        let script = root().join(source.path.with_file_name("build.rs"));
        let is_needed = source.text.contains("build-dependencies]");
        assert!(script.exists() || !is_needed, "Cargo would warn about {}", source.path.display());
    }
}

#[test]
fn the_nightly_sweep_has_the_earlier_releases() {
    let workflow = read_text(&root().join(".github/workflows/nightly.yml")).expect("readable");
    assert!(workflow.contains("fetch-depth: 0"));
}

#[test]
fn the_workflows_run_both_tiers_with_one_rust() {
    let read =
        |name: &str| read_text(&root().join(".github/workflows").join(name)).expect("readable");
    let [check, nightly] = ["check.yml", "nightly.yml"].map(read);
    assert!(
        check.contains("run: make check\n") && check.contains("run: make check-all STEPS=gate\n")
    );
    assert!(nightly.contains("steps: [gate, nightly]\n"));
    let pinned = check.lines().find(|line| line.starts_with("  RUST: \"1.")).expect("a version");
    assert!(nightly.contains(pinned), "nightly.yml lacks {pinned}");
}
