//! Asks Git which files of the clone it tracks, puts a new tree under Git, and adds later releases
//! to it.

use crate::build::{output, run};
use course::{Result, Solutions};
use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use upgrade::Record;

const FIRST_SUBJECT: &str = "The labs, as handed out";

/// Divides files of a folder into those that Git tracks, and the others. If it tracks nothing
/// there, the folder is not part of a clone, and all files count as tracked.
pub(crate) fn tracked_and_not(folder: &Path, files: Vec<PathBuf>) -> (Vec<PathBuf>, Vec<PathBuf>) {
    let tracked = tracked_in(folder).unwrap_or_default();
    // Git lists a submodule or a link to a folder, but not the files in it.
    let is_tracked = |file: &PathBuf| file.ancestors().any(|path| tracked.contains(path));
    files.into_iter().partition(|file| tracked.is_empty() || is_tracked(file))
}

/// Refuses a clone in which Git cannot tell the staff's own files from the kit's.
pub(crate) fn check_clone(clone: &Path) -> Result<()> {
    match tracked_in(clone) {
        Err(why) if clone.join(".git").exists() => {
            Err(format!("a handout contains only tracked files, but Git cannot list them: {why}")
                .into())
        }
        _ => Ok(()),
    }
}

fn tracked_in(folder: &Path) -> Result<BTreeSet<PathBuf>> {
    Ok(answer(folder, &["ls-files", "-z"])?.split_terminator('\0').map(PathBuf::from).collect())
}

fn answer(folder: &Path, arguments: &[&str]) -> Result<String> {
    let said = output(git().args(arguments).current_dir(folder))?;
    let text = |bytes| String::from_utf8_lossy(bytes).trim_end().to_owned();
    if said.status.success() { Ok(text(&said.stdout)) } else { Err(text(&said.stderr).into()) }
}

/// Makes the first commit. If that is not possible or not wanted, returns a notice that says why.
pub(crate) fn start(tree: &Path) -> Option<String> {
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
    answer(tree, arguments).is_ok()
}

fn first_commit(tree: &Path) -> Result<()> {
    let without_answers = format!(":(exclude){}", Solutions::FILE);
    run(tree, git(), ["init", "--quiet"])?;
    run(tree, git(), ["add", "--all", "--force", "--", ".", &without_answers])?;
    commit(tree, FIRST_SUBJECT)
}

fn git() -> Command {
    Command::new("git")
}

fn commit(tree: &Path, subject: &str) -> Result<()> {
    // The user's own Git settings (author, signing, hooks) must not affect this commit.
    let author = ["user.name=raftlab", "user.email=raftlab@localhost"];
    let settings = author.into_iter().chain(["commit.gpgsign=false", "core.hooksPath=/dev/null"]);
    let commit = ["commit", "--quiet", "--message", subject];
    run(tree, git(), settings.flat_map(|setting| ["-c", setting]).chain(commit))
}

/// Whether a folder is a handout with a repository of its own.
pub(crate) fn is_handed_out(tree: &Path) -> bool {
    let record = format!("HEAD:{}", Record::FILE);
    tree.join(".git").exists() && succeeds(tree, &["cat-file", "-e", &record])
}

/// Returns the changed and the untracked files, one per line.
pub(crate) fn uncommitted(tree: &Path) -> Result<String> {
    answer(tree, &["status", "--porcelain", "--untracked-files=normal"])
}

/// Commits all changes. The user's own list of ignored files must not hide a file of the kit.
pub(crate) fn commit_release(tree: &Path, subject: &str) -> Result<()> {
    run(tree, git(), ["add", "--all"])?;
    let files = Record::read(tree).hashes.into_keys().filter(|path| tree.join(path).exists());
    let mut add = git();
    add.args(["--literal-pathspecs", "add", "--force", "--"]).args(files);
    run(tree, add, [])?;
    commit(tree, subject)
}
