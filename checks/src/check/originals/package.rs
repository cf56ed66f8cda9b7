//! Writes and builds the scratch package, without the tests that do not compile.

use super::rewrite::{remove_items, wrap_tests};
use super::suites::Suite;
use crate::check::programs::{cargo, list_tests, output};
use checks::tree::{read_text, write_file};
use course::{CargoArtifact, Result, cargo_messages, root};
use serde_json::Value;
use staff::work_tree::target_directory;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The program of each test, or the compiler's error. Each name starts with that of a suite.
pub type CompiledTests = BTreeMap<String, Result<PathBuf>>;

const MANIFEST_TEMPLATE: &str = r#"[workspace]
[package]
name = "{side}"
edition = "2024"
[profile.dev]
debug = false
incremental = false
package.labrt.opt-level = 1
[dependencies]
labrt = { path = "{kit}/labrt" }
"#;

pub const STAND_INS: (&str, &str) = (
    "stand-ins",
    r#"std = { package = "plain-std", path = "{kit}/plain/std" }
parking_lot = { package = "plain-parking-lot", path = "{kit}/plain/parking_lot" }
crossbeam-channel = { package = "plain-crossbeam-channel", path = "{kit}/plain/crossbeam-channel" }
"#,
);

/// Cargo.lock determines the versions.
pub const ORIGINALS: (&str, &str) = ("originals", "parking_lot = '*'\ncrossbeam-channel = '*'\n");

/// Builds the tests with [`STAND_INS`] or [`ORIGINALS`].
pub fn build(suites: &[Suite], side: (&str, &str)) -> Result<CompiledTests> {
    let folder = target_directory().join("originals").join(side.0);
    write_package(&folder, suites, side)?;
    let mut tests = CompiledTests::new();
    // The compiler reports errors in phases, and removing a helper breaks the tests that call it.
    loop {
        let mut build = cargo(&["build", "--tests", "--keep-going", "--message-format=json"]);
        build.args(["--offline", "--target-dir"]).arg(folder.with_file_name("build"));
        let output = output(build.current_dir(&folder))?;
        if output.status.success() {
            CargoArtifact::all_in(&output.stdout)
                .iter()
                .try_for_each(|it| add_listed_tests(it, &mut tests))?;
            return Ok(tests);
        }
        let messages: Vec<Value> = cargo_messages(&output.stdout).collect();
        let errors = messages.iter().map(|it| &it["message"]).filter(|it| it["level"] == "error");
        let errors: Vec<&Value> = errors.collect();
        if !remove_uncompilable_items(&folder, &errors, &mut tests)? {
            errors.iter().for_each(|it| eprint!("{}", it["rendered"].as_str().unwrap_or("")));
            eprint!("{}", String::from_utf8_lossy(&output.stderr));
            return Err(
                format!("the package in {} does not build (see above)", folder.display()).into()
            );
        }
    }
}

fn write_package(folder: &Path, suites: &[Suite], side: (&str, &str)) -> Result<()> {
    let kit = root().join("kit").display().to_string();
    let mut manifest =
        [MANIFEST_TEMPLATE, side.1].concat().replace("{side}", side.0).replace("{kit}", &kit);
    for Suite { name, edition, modules } in suites {
        manifest += &format!("[[test]]\nname = '{name}'\nedition = '{edition}'\n");
        manifest += &format!("path = '{name}/main.rs'\n");
        let mut main = include_str!("support/main.rs").to_owned();
        for (module, text) in modules {
            main += &format!("mod {module};\n");
            write_if_changed(&folder.join(format!("{name}/{module}.rs")), &wrap_tests(text)?)?;
        }
        write_if_changed(&folder.join(name).join("main.rs"), &main)?;
    }
    write_if_changed(&folder.join("Cargo.lock"), &read_text(&root().join("Cargo.lock"))?)?;
    write_if_changed(&folder.join("Cargo.toml"), &manifest)
}

/// Leaves an equal file alone, so that Cargo does not build it again.
fn write_if_changed(path: &Path, text: &str) -> Result<()> {
    if read_text(path).is_ok_and(|old| old == text) { Ok(()) } else { write_file(path, text) }
}

/// Returns whether it has removed anything.
fn remove_uncompilable_items(
    folder: &Path,
    errors: &[&Value],
    tests: &mut CompiledTests,
) -> Result<bool> {
    let mut places: BTreeMap<&str, Vec<(usize, &str)>> = BTreeMap::new();
    for error in errors {
        let spans = error["spans"].as_array().into_iter().flatten();
        for (file, at) in spans.filter(|span| span["is_primary"] == true).filter_map(error_location)
        {
            places.entry(file).or_default().push((at, error["rendered"].as_str().unwrap_or("")));
        }
    }
    let mut has_changed = false;
    for (file, errors) in places {
        let old = read_text(&folder.join(file))?;
        let (mut text, module) = (old.clone(), file.trim_end_matches(".rs").replace('/', "::"));
        for (test, error) in remove_items(&mut text, &errors)? {
            tests
                .entry(format!("{module}::{test}"))
                .or_insert_with(|| Err(error.to_owned().into()));
        }
        has_changed |= text != old;
        write_if_changed(&folder.join(file), &text)?;
    }
    Ok(has_changed)
}

/// Returns the place of an error, or of the outermost macro call, if that is in a file of tests.
fn error_location(mut span: &Value) -> Option<(&str, usize)> {
    while span["expansion"].is_object() {
        span = &span["expansion"]["span"];
    }
    let is_theirs = |file: &&str| Path::new(file).is_relative() && !file.ends_with("main.rs");
    Some((span["file_name"].as_str().filter(is_theirs)?, span["byte_start"].as_u64()? as usize))
}

/// If Cargo has built a test program, adds its tests, except those that it ignores on this system.
fn add_listed_tests(artifact: &CargoArtifact, tests: &mut CompiledTests) -> Result<()> {
    let Some(program) = &artifact.test_program else { return Ok(()) };
    for name in &list_tests(program, &[])? - &list_tests(program, &["--ignored"])? {
        tests.insert(format!("{}::{name}", artifact.name), Ok(program.clone()));
    }
    Ok(())
}
