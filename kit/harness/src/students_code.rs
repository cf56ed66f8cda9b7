//! Which source lines are the student's. This affects only reports and records, never a seed.

use labrt::source::{self, Owner};
use std::panic::Location;
use std::sync::Once;

/// The folders of the workspace that students do not write. The other crates of the workspace are
/// theirs, including those that they add. A vendored library is not a crate of the workspace.
const KIT_FOLDERS: [&str; 4] = ["kit", "labgob", "labrpc", "tests"];

/// The scenarios of the harness's own tests play the student.
const HARNESS_TESTS: &str = "kit/harness/tests";

/// Tells the runtime which folders are the kit's.
pub(crate) fn declare_kit() {
    static DECLARED: Once = Once::new();
    DECLARED.call_once(|| {
        KIT_FOLDERS.into_iter().for_each(|folder| source::declare(folder, Owner::Framework));
        source::declare(HARNESS_TESTS, Owner::User);
    });
}

/// The place (`file:line`) as a path from the workspace's root, if it is in the student's code.
pub(crate) fn students_place(place: &str) -> Option<String> {
    declare_kit();
    let (file, line) = place.rsplit_once(':')?;
    let file = source::from_workspace_root(file);
    (source::owner_of(&file) == Owner::User).then(|| format!("{}:{line}", file.display()))
}

/// `file:line`, if the site is in the student's code.
pub(crate) fn students_line(site: &Location<'_>) -> Option<String> {
    students_place(&format!("{}:{}", site.file(), site.line()))
}

/// The student's place in a line of a backtrace, such as `at ./raft/src/log.rs:31:9`.
pub(crate) fn students_frame(line: &str) -> Option<String> {
    students_place(source::place_in_backtrace(line)?)
}

#[test]
fn a_students_line_is_known_however_its_path_is_written() {
    let known = Some(String::from("raft/src/log.rs:31"));
    assert_eq!(students_place("raft/src/log.rs:31"), known);
    let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap();
    assert_eq!(students_frame(&format!("   at {}/raft/src/log.rs:31:9", root.display())), known);
    assert_eq!(students_frame(r"   at raft\src\log.rs:31"), known, "as on Windows");
    for added in ["kvraft/src/store.rs:4", "lab1/src/lib.rs:4", "kitchen/src/lib.rs:4"] {
        assert_eq!(students_place(added).as_deref(), Some(added));
    }
    assert_eq!(students_place("tests/raft-tests/src/cluster.rs:8"), None);
    assert_eq!(students_frame("   at /rustc/1f/library/core/src/option.rs:31:9"), None);
    assert_eq!(students_frame("  12: raft::log::Log::get"), None);
}
