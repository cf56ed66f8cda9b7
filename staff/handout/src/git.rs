//! Puts a new tree under Git.

use crate::build::{output, run};
use course::Solutions;
use std::fs;
use std::path::Path;
use std::process::Command;

/// Makes the first commit. If that is not possible or not wanted, returns a notice that says why.
pub fn start(tree: &Path) -> Option<String> {
    if !succeeds(tree, &["--version"]) {
        return Some("Git is not installed, so the tree is not a repository".into());
    }
    let repository = tree.join(".git");
    let has_repository = repository.exists();
    let is_ours = match has_repository {
        true => !succeeds(tree, &["rev-parse", "--verify", "HEAD"]),
        // A repository that ignores the tree would never contain its files.
        false => !succeeds(tree, &["rev-parse"]) || succeeds(tree, &["check-ignore", "Cargo.toml"]),
    };
    if !is_ours {
        return Some("the tree is in a repository of yours: commit its files there".into());
    }
    let problem = commit(tree).err()?;
    if !has_repository {
        let _ = fs::remove_dir_all(repository);
    }
    Some(format!("the tree is ready, but has no commit, because {problem}"))
}

fn succeeds(tree: &Path, arguments: &[&str]) -> bool {
    let said = output(Command::new("git").args(arguments).current_dir(tree));
    said.is_ok_and(|said| said.status.success())
}

fn commit(tree: &Path) -> Result<(), String> {
    let git = || Command::new("git");
    // The user's own Git settings (author, signing, hooks) must not affect this commit.
    let author = ["user.name=raftlab", "user.email=raftlab@localhost"];
    let settings = author.into_iter().chain(["commit.gpgsign=false", "core.hooksPath=/dev/null"]);
    let commit = ["commit", "--quiet", "--message", "The labs, as handed out"];
    let without_answers = format!(":(exclude){}", Solutions::FILE);
    run(tree, git(), ["init", "--quiet"])?;
    run(tree, git(), ["add", "--all", "--force", "--", ".", &without_answers])?;
    run(tree, git(), settings.flat_map(|setting| ["-c", setting]).chain(commit))
}
