//! The packages of the workspace and their dependencies, as `cargo metadata` reports them.

use checks::tree::root;
use course::Edition;
use serde_json::Value;
use std::collections::BTreeMap;
use std::env;
use std::process::Command;
use std::sync::LazyLock;

/// The packages of the workspace, each with its dependencies that belong to the workspace, and with
/// whether only its build, tests or benchmarks need them. The names are the real ones, even if a
/// manifest renames a dependency.
pub type Packages = BTreeMap<String, Vec<(String, bool)>>;

pub fn packages() -> Packages {
    let cargo = env::var_os("CARGO").unwrap_or_else(|| "cargo".into());
    let mut command = Command::new(cargo);
    command.args(["metadata", "--format-version", "1", "--no-deps"]).current_dir(root());
    let output = command.output().expect("cannot start cargo");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("cargo writes JSON");
    let list = |value: &Value| value.as_array().expect("a list").clone();
    let name = |value: &Value| value["name"].as_str().expect("a name").to_owned();
    let package = |package: Value| {
        // Packages from outside the workspace have no path.
        let ours = list(&package["dependencies"]).into_iter().filter(|it| it["path"].is_string());
        (name(&package), ours.map(|it| (name(&it), !it["kind"].is_null())).collect())
    };
    list(&metadata["packages"]).into_iter().map(package).collect()
}

/// Returns packages for tests. An asterisk marks a dependency that only a package's tests need.
pub fn sample(packages: &[(&str, &[&str])]) -> Packages {
    let dependency = |name: &&str| (name.trim_end_matches('*').to_owned(), name.ends_with('*'));
    let package =
        |(name, on): &(&str, &[&str])| ((*name).to_owned(), on.iter().map(dependency).collect());
    packages.iter().map(package).collect()
}

pub static EDITIONS: LazyLock<Vec<Edition>> =
    LazyLock::new(|| Edition::all(course::root()).expect("valid tables"));

/// Returns the students' crates of all editions.
pub fn student_crates() -> impl Iterator<Item = &'static str> {
    EDITIONS.iter().flat_map(|edition| edition.outline.crate_names())
}
