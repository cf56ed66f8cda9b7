//! The student's source files: which there are, when they were saved, and which code they contain.

pub(crate) mod code_version;

use course::{Part, root, sorted, student_crates, version};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// Begins the `lib.rs` of a crate whose answers the learner has taken. The names of its parts
/// follow. The mark is in the code, so that it goes when the learner's own files return.
pub(crate) const ANSWERS_MARK: &str = "// This crate has the kit's answers to: ";

/// Whether the learner has taken the answers to this part.
pub(crate) fn has_answers(part: &Part) -> bool {
    let file = root().join(part.student_crate()).join("src/lib.rs");
    let text = fs::read_to_string(file).unwrap_or_default();
    let parts = text.lines().next().and_then(|line| line.strip_prefix(ANSWERS_MARK));
    parts.is_some_and(|parts| parts.split_whitespace().any(|name| name == part.name))
}

/// Returns the sources in a folder and below it, in order. Temporary files that editors keep next
/// to the sources are skipped.
pub(crate) fn sources(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let paths = entries
        .filter(|entry| !entry.file_name().to_string_lossy().starts_with(['.', '#']))
        .flat_map(|entry| match entry.path() {
            path if path.is_dir() => sources(&path),
            path => vec![labos::files::with_slashes(&path)],
        });
    let mut found: Vec<PathBuf> =
        paths.filter(|path| path.extension().is_some_and(|extension| extension == "rs")).collect();
    sorted::sort(&mut found);
    found
}

/// Returns the student's sources and manifests, each with the time at which it was saved.
pub(crate) fn save_times(workspace: &Path) -> Vec<(SystemTime, PathBuf)> {
    let mut times = Vec::new();
    for folder in student_crates().iter().map(|name| workspace.join(name)) {
        for file in sources(&folder.join("src")).into_iter().chain([folder.join("Cargo.toml")]) {
            times.extend(fs::metadata(&file).and_then(|it| it.modified()).map(|time| (time, file)));
        }
    }
    times
}

/// Identifies the code that a part runs: its own crate, and those that it is built on.
pub(crate) fn code_of(part: &Part) -> String {
    let crates = part.student_crates().into_iter();
    let hashes = crates.map(|name| code_version::hash(&root().join(name)).unwrap_or_default());
    format!("{} {}", version(), hashes.collect::<Vec<_>>().join(" "))
}

/// Whether this tree is a clone with the solutions, and Git sees no edit in the code of a part.
pub(crate) fn is_unedited_reference(part: &Part) -> bool {
    root().join("staff").is_dir()
        && root().join(".git").exists()
        && code_version::has_changes(root(), &part.student_crates()) == Some(false)
}

#[test]
fn each_save_of_a_source_is_noticed() {
    use std::time::Duration;
    let tree = tempfile::tempdir().unwrap();
    let tree = tree.path();
    assert_eq!(save_times(tree), []);
    let save = |path: &str, second: u64| {
        let path = tree.join(path);
        fs::create_dir_all(path.parent().expect("a file's path")).expect("writable");
        let file = fs::File::create(&path).expect("writable");
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(second);
        file.set_modified(time).expect("the file belongs to this user");
        (time, path)
    };
    let first = save("raft/src/lib.rs", 5);
    let last = save("kvraft/src/server/door.rs", 7);
    save("docs/raft.md", 9);
    save("raft/src/.lib.rs.swp", 9);
    save("raft/src/#lib.rs", 9);
    save("raft/src/notes.txt", 9);
    save("target/raft/src/lib.rs", 9);
    assert_eq!(save_times(tree), [first, last.clone()]);
    let restored = save("raft/src/lib.rs", 4);
    assert_eq!(save_times(tree), [restored, last]);
}
