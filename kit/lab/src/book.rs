//! `lab book`: builds the guide as a book, with mdbook.

use crate::exit::CommandError;
use crate::run::cargo::cannot_start;
use course::{edition, root};
use std::fs;
use std::path::PathBuf;
use std::process::Command;

const MDBOOK_VERSION: &str = "0.5.4";

/// Builds the book. A warning from mdbook counts as a failure.
pub fn book() -> Result<String, CommandError> {
    let tree = tree_with_guide()?;
    let mut build = Command::new(mdbook()?);
    build.args(["build", "docs"]).current_dir(root().join(&tree)).env("MDBOOK_LOG", "warn");
    let book = edition().results_in("target".as_ref()).join("book");
    let output = build.arg("--dest-dir").arg(root().join(&book)).output()?;
    let said = String::from_utf8_lossy(&output.stderr);
    if !output.status.success() || said.contains("WARN") || said.contains("ERROR") {
        return Err(CommandError::kit_fault(format!(
            "mdbook found a problem:\n{}",
            said.trim_end()
        )));
    }
    Ok(format!("The book: {}\n", book.join("index.html").display()))
}

/// Returns the tree whose `docs` are this edition's. Only a handout has another edition's pages
/// side by side.
fn tree_with_guide() -> Result<PathBuf, CommandError> {
    if edition().is_main() {
        return Ok(PathBuf::new());
    }
    let tree = edition().results_in("target".as_ref()).join("course/guide");
    let _ = fs::remove_dir_all(root().join(&tree));
    let mut cargo = course::cargo();
    cargo.args(["run", "--quiet", "--package=staff", "handout"]).arg(&tree).current_dir(root());
    if !cargo.status().map_err(|error| cannot_start(&cargo, &error))?.success() {
        return Err(CommandError::kit_fault(String::from("cannot make the pages: see above")));
    }
    Ok(tree)
}

/// Returns the mdbook on the path. If there is none, builds one into `target`, once.
fn mdbook() -> Result<PathBuf, CommandError> {
    let folder = root().join("target/mdbook");
    let own = folder.join("bin/mdbook");
    let runs = |program: &PathBuf| Command::new(program).arg("--version").output().is_ok();
    if let Some(found) = [PathBuf::from("mdbook"), own.clone()].into_iter().find(runs) {
        return Ok(found);
    }
    let mut cargo = course::cargo();
    cargo.args([
        "install",
        "mdbook",
        "--version",
        MDBOOK_VERSION,
        "--locked",
        "--no-default-features",
    ]);
    cargo.args(["--debug", "--root"]).arg(folder);
    if !cargo.status().map_err(|error| cannot_start(&cargo, &error))?.success() {
        let problem = "mdbook is not installed and cannot be built: put it on the PATH";
        return Err(CommandError::kit_fault(problem.to_owned()));
    }
    Ok(own)
}
