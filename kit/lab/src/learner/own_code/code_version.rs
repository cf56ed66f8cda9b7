//! Identifies the code that ran by a hash of the sources and, if there is one, by the commit.

use std::collections::BTreeMap;
use std::fs;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

/// Returns a hash of all sources of a workspace. Two trees with the same hash contain the same
/// code. A different release of Rust may compute a different hash, but it may also change what a
/// seed does.
pub(crate) fn hash(workspace: &Path) -> io::Result<String> {
    let mut sources = BTreeMap::new();
    read(workspace, Path::new(""), &mut sources)?;
    let mut hasher = DefaultHasher::new();
    sources.hash(&mut hasher);
    Ok(format!("{:016x}", hasher.finish()))
}

/// Reads the sources in the folder `path`, which is relative to the workspace.
fn read(workspace: &Path, path: &Path, sources: &mut BTreeMap<String, Vec<u8>>) -> io::Result<()> {
    for entry in fs::read_dir(workspace.join(path))? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let (inner, kind) = (path.join(&name), entry.file_type()?);
        // Cargo writes these folders next to a manifest. Elsewhere, they may be modules.
        let is_of_cargo = ["target", "vendor"].contains(&name.as_str())
            && workspace.join(path).join("Cargo.toml").exists();
        if name.starts_with('.') || is_of_cargo {
            continue;
        }
        if kind.is_dir() {
            read(workspace, &inner, sources)?;
        } else if ["rs", "toml", "lock"].iter().any(|end| name.ends_with(&format!(".{end}"))) {
            let name = labos::files::with_slashes(&inner).display().to_string();
            sources.insert(name, fs::read(entry.path())?);
        }
    }
    Ok(())
}

/// Returns the commit, as `1a2b3c4` or `1a2b3c4 and changes`. Returns `None` without Git.
pub(crate) fn commit(workspace: &Path) -> Option<String> {
    let commit = git(workspace, &["rev-parse", "--short", "HEAD"])?;
    let has_changes = has_changes(workspace, &["*.rs", "*.toml", "*.lock"])?;
    Some(if has_changes { format!("{commit} and changes") } else { commit })
}

/// Whether these paths differ from the last commit. Returns `None` without Git.
pub(crate) fn has_changes(workspace: &Path, paths: &[&str]) -> Option<bool> {
    let changes = git(workspace, &[&["status", "--porcelain", "--"], paths].concat())?;
    Some(!changes.is_empty())
}

fn git(workspace: &Path, words: &[&str]) -> Option<String> {
    let mut command = Command::new("git");
    let output = command.current_dir(workspace).args(words).stderr(Stdio::null()).output();
    let output = output.ok().filter(|output| output.status.success())?;
    Some(String::from_utf8_lossy(&output.stdout).trim().to_owned())
}

#[test]
fn sources_count_and_what_is_built_does_not() {
    let tree = tempfile::tempdir().unwrap();
    let tree = tree.path();
    let write = |path: &str, text: &str| {
        let path = tree.join(path);
        fs::create_dir_all(path.parent().expect("a file's path")).expect("writable");
        fs::write(path, text).expect("writable");
    };
    let hash = || hash(tree).expect("the tree is readable");
    write("Cargo.toml", "");
    write("raft/src/lib.rs", "one");
    let before = hash();
    write("target/debug/build.rs", "built");
    write("vendor/log/src/lib.rs", "named in Cargo.lock");
    write("docs/raft.md", "read");
    write(".git/config.toml", "hidden");
    assert_eq!(hash(), before);
    write("raft/src/lib.rs", "two");
    assert_ne!(hash(), before);
    write("raft/src/lib.rs", "one");
    assert_eq!(hash(), before);
    write("raft/src/target/mod.rs", "a module");
    assert_ne!(hash(), before, "the hash depends on a module called target");
    fs::remove_dir_all(tree.join("raft/src/target")).expect("writable");
    fs::rename(tree.join("raft/src/lib.rs"), tree.join("raft/src/log.rs")).expect("writable");
    assert_ne!(hash(), before, "the hash depends on file names");
}
