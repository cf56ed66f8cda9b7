//! Asks Git how a file was handed out, and lets it merge files. Without Git, there are no answers.

use crate::Tree;
use crate::files::{Scratch, write_file};
use sources::hash;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;

/// The committer and the subject of a tree's first commit. Amending it changes the committer.
const FIRST_COMMIT: &str = "raftlab@localhost The labs, as handed out";

fn git(folder: &Path) -> Command {
    let mut git = Command::new("git");
    // Git sets these variables if a hook or an alias runs this program.
    for name in ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        git.env_remove(name);
    }
    git.current_dir(folder).stderr(Stdio::null());
    git
}

fn answer(git: &mut Command) -> Option<Vec<u8>> {
    let output = git.output().ok()?;
    output.status.success().then_some(output.stdout)
}

/// Returns `None` unless the tree is the root of a repository.
fn ask_own(tree: &Path, arguments: &[&str]) -> Option<String> {
    tree.join(".git").exists().then(|| ask(tree, arguments))?
}

/// Asks the repository that contains the tree. Paths are relative to the tree.
fn ask(tree: &Path, arguments: &[&str]) -> Option<String> {
    let mut git = git(tree);
    git.args(["-c", "log.showSignature=false"]).args(arguments);
    String::from_utf8(answer(&mut git)?).ok()
}

pub(crate) fn commit_time(tree: &Path) -> Option<u64> {
    ask_own(tree, &["log", "-1", "--format=%ct"])?.trim().parse().ok()
}

/// Whether a commit of all changes would contain this file, once it exists.
pub(crate) fn would_commit(tree: &Path, file: &str) -> bool {
    let succeeds = |arguments: [&str; 2]| answer(git(tree).args(arguments)).is_some();
    // A tracked file never counts as ignored.
    succeeds(["rev-parse", "--git-dir"]) && !succeeds(["check-ignore", file])
}

/// Returns the files of the commit with which the tree was handed out.
pub(crate) fn first_commit(tree: &Path) -> Option<Tree> {
    let roots = ask_own(tree, &["log", "--max-parents=0", "--format=%H %ce %s"])?;
    let mut roots = roots.lines().filter_map(|line| line.split_once(' '));
    let (commit, _) = roots.find(|(_, description)| *description == FIRST_COMMIT)?;
    let paths = ask(tree, &["ls-tree", "-r", "-z", "--name-only", commit])?;
    let paths: Vec<&str> = paths.split_terminator('\0').collect();
    let names: Vec<String> = paths.iter().map(|path| format!("{commit}:{path}")).collect();
    let texts = read_objects(tree, &names)?;
    paths.into_iter().zip(texts).map(|(path, text)| Some((PathBuf::from(path), text?))).collect()
}

/// Returns the committed version of a file that has this hash.
pub(crate) fn version_with_hash(tree: &Path, path: &Path, wanted: &str) -> Option<Vec<u8>> {
    let path = path.to_str()?;
    let commits = ask(tree, &["log", "--all", "--full-history", "--format=%H", "--", path])?;
    let names: Vec<String> = commits.lines().map(|commit| format!("{commit}:./{path}")).collect();
    read_objects(tree, &names)?.into_iter().flatten().find(|text| hash(text) == wanted)
}

/// Returns the text of each object, or `None` in the place of one that does not exist.
fn read_objects(tree: &Path, names: &[String]) -> Option<Vec<Option<Vec<u8>>>> {
    let mut git = git(tree);
    git.args(["cat-file", "--batch=%(objectsize)"]).stdin(Stdio::piped()).stdout(Stdio::piped());
    let mut child = git.spawn().ok()?;
    let mut input = child.stdin.take()?;
    let request: String = names.iter().map(|name| format!("{name}\n")).collect();
    // Git answers while it reads, so one thread could fill both pipes.
    thread::spawn(move || input.write_all(request.as_bytes()));
    let output = child.wait_with_output().ok()?.stdout;
    let mut rest = output.as_slice();
    let mut texts = Vec::new();
    for _ in names {
        let (header, after) = rest.split_at(rest.iter().position(|byte| *byte == b'\n')? + 1);
        rest = after;
        let Ok(size) = String::from_utf8_lossy(header).trim().parse::<usize>() else {
            texts.push(None);
            continue;
        };
        texts.push(Some(rest.get(..size)?.to_vec()));
        rest = rest.get(size + 1..)?;
    }
    Some(texts)
}

/// Returns a text with the changes of both sides, unless they conflict.
pub(crate) fn merge(scratch: &Scratch, own: &[u8], base: &[u8], new: &[u8]) -> Option<Vec<u8>> {
    let mut git = git(scratch.path());
    git.args(["merge-file", "--stdout"]);
    for (name, text) in [("own", own), ("base", base), ("new", new)] {
        let text = str::from_utf8(text).ok()?.replace("\r\n", "\n");
        write_file(&scratch.path().join(name), text.as_bytes()).ok()?;
        git.arg(name);
    }
    answer(&mut git)
}

/// Returns a change of a file in the form that `git apply` and `patch -p1` read.
pub(crate) fn difference(
    scratch: &Scratch,
    path: &Path,
    base: &[u8],
    new: &[u8],
) -> Option<Vec<u8>> {
    let folder = scratch.path().join(".difference");
    let mut git = git(&folder);
    git.args(["diff", "--no-index", "--no-prefix", "--no-color", "--no-ext-diff", "--"]);
    for (side, text) in [("a", base), ("b", new)] {
        let file = format!("{side}/{}", path.display());
        let text = str::from_utf8(text).ok()?.replace("\r\n", "\n");
        write_file(&folder.join(&file), text.as_bytes()).ok()?;
        git.arg(file);
    }
    // Git's exit code is 1 if the files differ.
    Some(git.output().ok()?.stdout).filter(|difference| !difference.is_empty())
}
