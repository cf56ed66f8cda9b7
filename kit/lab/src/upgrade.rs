//! `lab upgrade`: adapts a solution from kit 2026.1, whose disk was a file in `raft`, to `labdisk`.

use std::fs;
use std::io;
use std::path::Path;

const PERSISTER: &str = "raft/src/persister.rs";

/// Changes only what is not up to date. Returns what it tells the student.
pub fn upgrade(root: &Path) -> io::Result<String> {
    let read = |path: &str| fs::read_to_string(root.join(path)).unwrap_or_default();
    let has_line = |text: &str, start: &str| text.lines().any(|line| line.starts_with(start));
    let manifest = read("raft/Cargo.toml");
    if !has_line(&manifest, "labdisk") && has_line(&manifest, "[dependencies]") {
        let with_labdisk = |line: &str| match line.starts_with("[dependencies]") {
            true => format!("{line}\nlabdisk.workspace = true\n"),
            false => format!("{line}\n"),
        };
        let new = root.join("raft/Cargo.new");
        fs::write(&new, manifest.lines().map(with_labdisk).collect::<String>())?;
        fs::rename(new, root.join("raft/Cargo.toml"))?;
    }
    if !has_line(&read(PERSISTER), "pub struct Persister") {
        return Ok(String::new());
    }
    fs::write(root.join(PERSISTER), "pub use labdisk::{Persister, RaftState};\n")?;
    Ok(format!("{PERSISTER}: replaced with the kit's labdisk\n"))
}

#[test]
fn an_old_solution_is_changed_once() {
    let tree = crate::sample::TempDirectory::new("upgrade");
    fs::create_dir_all(tree.join("raft/src")).expect("writable");
    let files = [tree.join("raft/Cargo.toml"), tree.join(PERSISTER)];
    fs::write(&files[0], "[dependencies]\nlog = \"0.4\"\n").expect("writable");
    fs::write(&files[1], "//! A disk.\npub struct Persister;\n").expect("writable");
    for is_told in [true, false] {
        assert_eq!(upgrade(&tree).expect("writable").contains("replaced"), is_told);
        assert_eq!(
            files.each_ref().map(|file| fs::read_to_string(file).expect("readable")),
            [
                "[dependencies]\nlabdisk.workspace = true\nlog = \"0.4\"\n",
                "pub use labdisk::{Persister, RaftState};\n"
            ]
        );
    }
}
