//! `lab book`: builds the guide as a book, with mdbook.

use crate::exit::CommandError;
use crate::run::cargo::cannot_start;
use course::root;
use std::path::PathBuf;
use std::process::Command;

const MDBOOK_VERSION: &str = "0.5.4";

/// Builds the book. A warning from mdbook counts as a failure.
pub fn book() -> Result<String, CommandError> {
    let mut build = Command::new(mdbook()?);
    build.args(["build", "docs"]).current_dir(root()).env("MDBOOK_LOG", "warn");
    let output = build.output()?;
    let said = String::from_utf8_lossy(&output.stderr);
    if !output.status.success() || said.contains("WARN") || said.contains("ERROR") {
        return Err(CommandError::kit_fault(format!(
            "mdbook found a problem:\n{}",
            said.trim_end()
        )));
    }
    Ok(String::from("The book: target/book/index.html\n"))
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
