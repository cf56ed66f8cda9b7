//! Puts a new tree under Git, and adds later releases to it.

use crate::build::{output, run};
use course::Solutions;
use std::fs;
use std::path::Path;
use std::process::Command;
use upgrade::Record;

const FIRST_SUBJECT: &str = "The labs, as handed out";

/// Makes the first commit. If that is not possible or not wanted, returns a notice that says why.
pub fn start(tree: &Path) -> Option<String> {
    if !succeeds(tree, &["--version"]) {
        return Some("Git is not installed, so the workspace is not a repository".into());
    }
    let repository = tree.join(".git");
    let has_repository = repository.exists();
    let is_ours = match has_repository {
        true => !succeeds(tree, &["rev-parse", "--verify", "HEAD"]),
        // A repository that ignores the tree would never contain its files.
        false => !succeeds(tree, &["rev-parse"]) || succeeds(tree, &["check-ignore", "Cargo.toml"]),
    };
    if !is_ours {
        let advice = "commit its files there (docs/setup.md#commit-your-work)";
        return Some(format!("the workspace is in a repository of yours: {advice}"));
    }
    let problem = first_commit(tree).err()?;
    if !has_repository {
        let _ = fs::remove_dir_all(repository);
    }
    Some(format!("the workspace is ready, but has no commit, because {problem}"))
}

fn succeeds(tree: &Path, arguments: &[&str]) -> bool {
    let said = output(Command::new("git").args(arguments).current_dir(tree));
    said.is_ok_and(|said| said.status.success())
}

fn first_commit(tree: &Path) -> Result<(), String> {
    let without_answers = format!(":(exclude){}", Solutions::FILE);
    run(tree, git(), ["init", "--quiet"])?;
    run(tree, git(), ["add", "--all", "--force", "--", ".", &without_answers])?;
    commit(tree, FIRST_SUBJECT)
}

fn git() -> Command {
    Command::new("git")
}

fn commit(tree: &Path, subject: &str) -> Result<(), String> {
    // The user's own Git settings (author, signing, hooks) must not affect this commit.
    let author = ["user.name=raftlab", "user.email=raftlab@localhost"];
    let settings = author.into_iter().chain(["commit.gpgsign=false", "core.hooksPath=/dev/null"]);
    let commit = ["commit", "--quiet", "--message", subject];
    run(tree, git(), settings.flat_map(|setting| ["-c", setting]).chain(commit))
}

/// Whether a folder is a handout with a repository of its own.
pub fn is_handed_out(tree: &Path) -> bool {
    let record = format!("HEAD:{}", Record::FILE);
    tree.join(".git").exists() && succeeds(tree, &["cat-file", "-e", &record])
}

/// Returns the changed and the untracked files, one per line.
pub fn uncommitted(tree: &Path) -> Result<String, String> {
    let status = ["status", "--porcelain", "--untracked-files=normal"];
    let said = output(git().args(status).current_dir(tree))?;
    match said.status.success() {
        true => Ok(String::from_utf8_lossy(&said.stdout).trim_end().to_owned()),
        false => Err(String::from_utf8_lossy(&said.stderr).trim_end().to_owned()),
    }
}

/// Commits all changes. The user's own list of ignored files must not hide a file of the kit.
pub fn commit_release(tree: &Path, subject: &str) -> Result<(), String> {
    run(tree, git(), ["add", "--all"])?;
    let files = Record::read(tree).hashes.into_keys().filter(|path| tree.join(path).exists());
    let mut add = git();
    add.args(["--literal-pathspecs", "add", "--force", "--"]).args(files);
    run(tree, add, [])?;
    commit(tree, subject)
}
