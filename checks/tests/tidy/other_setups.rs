//! Finds faults that only a later Cargo, GitHub or an editor would notice.

use checks::reports;
use checks::tree::{read_text, root, sources};
use regex_lite::Regex;
use serde_json::Value;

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

#[test]
fn the_workflow_types_a_students_cargo_test_as_the_manual_does() {
    let workflow = read_text(&root().join(".github/workflows/check.yml")).expect("readable");
    let manual = read_text(&root().join("docs/commands.md")).expect("readable");
    let mut commands = workflow.lines().filter_map(|line| line.trim().strip_prefix("- run: "));
    let command = commands.find(|command| command.contains("--test ")).expect("a command");
    assert!(manual.contains(&format!("`{command}`")), "docs/commands.md lacks `{command}`");
}

fn read_json(path: &str) -> Value {
    serde_json::from_str(&read_text(&root().join(path)).expect("readable")).expect("valid JSON")
}

#[test]
fn the_dev_container_and_gradescope_have_the_rust_of_the_workflows() {
    let workflow = read_text(&root().join(".github/workflows/check.yml")).expect("readable");
    let pinned = workflow.lines().find_map(|line| line.strip_prefix("  RUST: "));
    let pinned = pinned.expect("a version").trim_matches('"');
    assert_eq!(read_json(".devcontainer.json")["image"], format!("rust:{pinned}-bookworm"));
    let setup = read_text(&root().join("staff/gradescope/setup.sh")).expect("readable");
    assert!(setup.contains(&format!("--default-toolchain {pinned} ")), "{setup}");
}

#[test]
fn the_dev_container_has_an_ordinary_user_who_sees_only_the_workspace() {
    let container = read_json(".devcontainer.json");
    assert!(!container.to_string().contains("type=bind"));
    let user = &container["features"]["ghcr.io/devcontainers/features/common-utils:2"]["username"];
    assert!(user.is_string() && *user != "root" && container["remoteUser"] == *user);
    let settings = &container["customizations"]["vscode"]["settings"];
    assert_eq!(settings["rust-analyzer.server.path"], "/usr/local/cargo/bin/rust-analyzer");
}

#[test]
fn a_scheduled_job_runs_only_in_a_repository_that_asks_for_it() {
    for name in ["check.yml", "fuzz.yml", "nightly.yml"] {
        let workflow = read_text(&root().join(".github/workflows").join(name)).expect("readable");
        let jobs = workflow.matches("    runs-on: ").count();
        let guarded = workflow.matches("|| vars.NIGHTLY == 'true'\n").count();
        assert!(guarded == jobs || !workflow.contains("schedule:"), "{name}");
    }
}

#[test]
fn the_task_for_vs_code_finds_the_location_of_each_stored_diagnosis() {
    let tasks = read_json(".vscode/tasks.json");
    let pattern = |index: usize| {
        let text = tasks["tasks"][0]["problemMatcher"]["pattern"][index]["regexp"].as_str();
        Regex::new(text.expect("a pattern")).expect("a valid pattern")
    };
    let headline = pattern(0);
    let location = pattern(1);
    let mut found = 0;
    for report in reports::read_all().expect("readable") {
        let lines = Vec::from_iter(report.output.lines());
        let Some(at) = lines.iter().position(|line| line.contains(" --> ")) else { continue };
        // A stored headline is wrapped, as the terminal shows it. The runner prints one line.
        let first = lines[..at].iter().rfind(|line| !line.starts_with(' ')).expect("a headline");
        assert!(headline.is_match(first), "{}: {first}", report.name);
        let file = location.captures(lines[at]).map(|groups| root().join(&groups[1]));
        assert!(file.is_some_and(|file| file.is_file()), "{}: {}", report.name, lines[at]);
        found += 1;
    }
    assert!(found > 0, "no stored report has a location");
    assert!(headline.is_match("error[E0308]: mismatched types"));
}
