//! `lab upgrade`: adapts a solution from kit 2026.1, whose disk was a file in `raft`, to `labdisk`.
//! It keeps a copy of each file that it changes.

use std::fs;
use std::io;
use std::path::Path;

const MANIFEST: &str = "raft/Cargo.toml";
const PERSISTER: &str = "raft/src/persister.rs";

/// What the `persister.rs` of kit 2026.1 defines. A student may have edited the rest of that file.
const OLD_DEFINITIONS: [[&str; 2]; 6] = [
    ["struct", "Persister"],
    ["struct", "RaftState"],
    ["fn", "save"],
    ["fn", "state_size"],
    ["fn", "snapshot_size"],
    ["fn", "copy"],
];

/// Changes only what is not up to date. Returns what it tells the student.
pub fn upgrade(root: &Path) -> io::Result<String> {
    let mut report = String::new();
    if let Some(manifest) = with_labdisk(&read(root, MANIFEST)?) {
        let copy = replace(root, MANIFEST, &manifest)?;
        report += &format!("{MANIFEST}: added labdisk; the old file is {copy}\n");
    }
    if is_old_persister(&read(root, PERSISTER)?) {
        let copy = replace(root, PERSISTER, "pub use labdisk::{Persister, RaftState};\n")?;
        report += &format!(
            "{PERSISTER}: replaced with the kit's labdisk; the old file is {copy}, with anything \
             that you added to it\n"
        );
    }
    if report.is_empty() {
        report +=
            "Your code needs no upgrade. To get a newer kit, see docs/the-kit.md#upgrading.\n";
    }
    Ok(report)
}

/// Returns the text of a file. A missing file is empty.
fn read(root: &Path, path: &str) -> io::Result<String> {
    match fs::read(root.join(path)) {
        Ok(bytes) => Ok(String::from_utf8_lossy(&bytes).into_owned()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(String::new()),
        Err(error) => Err(io::Error::new(error.kind(), format!("cannot read {path}: {error}"))),
    }
}

/// Returns the manifest with `labdisk` as a dependency, or `None` if it needs no change.
fn with_labdisk(manifest: &str) -> Option<String> {
    let names_labdisk = |line: &str| {
        let line = line.trim_start();
        line.starts_with("labdisk") || line.starts_with("[dependencies.labdisk]")
    };
    if manifest.lines().any(names_labdisk) {
        return None;
    }
    let mut lines: Vec<&str> = manifest.lines().collect();
    let heading = lines.iter().position(|line| line.trim_start().starts_with("[dependencies]"))?;
    lines.insert(heading + 1, "labdisk.workspace = true");
    let newline = if manifest.contains("\r\n") { "\r\n" } else { "\n" };
    Some(lines.join(newline) + newline)
}

/// Whether a source is the disk of kit 2026.1, and not a student's own file of the same name.
fn is_old_persister(source: &str) -> bool {
    let code = source.lines().map(|line| line.split_once("//").map_or(line, |(code, _)| code));
    let is_separator = |character: char| !character.is_alphanumeric() && character != '_';
    let words: Vec<&str> =
        code.flat_map(|line| line.split(is_separator)).filter(|word| !word.is_empty()).collect();
    let is_defined = |definition: &[&str; 2]| words.windows(2).any(|pair| pair == definition);
    OLD_DEFINITIONS.iter().all(is_defined) && !words.contains(&"labdisk")
}

/// Copies a file to a name that is not taken, and then replaces its text. Returns that name.
fn replace(root: &Path, path: &str, text: &str) -> io::Result<String> {
    let mut names = (1..).map(|number| format!("{path}.~{number}~"));
    let is_free = |name: &String| root.join(name).symlink_metadata().is_err();
    let copy = names.find(is_free).expect("there are enough numbers");
    let cannot = |what: String| {
        move |error: io::Error| io::Error::new(error.kind(), format!("cannot {what}: {error}"))
    };
    fs::copy(root.join(path), root.join(&copy)).map_err(cannot(format!("copy {path}")))?;
    fs::write(root.join(path), text)
        .map_err(cannot(format!("write {path}, whose old text is in {copy}")))?;
    Ok(copy)
}

#[cfg(test)]
mod tests {
    use super::*;

    const OLD_MANIFEST: &str = "[dependencies]\nlog = \"0.4\"\n";

    fn old_persister() -> String {
        let mut tar = std::process::Command::new("tar");
        tar.args(["-xzOf", "kit/lab/tests/stored/solutions.tar.gz"]).current_dir(course::root());
        tar.arg(format!("solutions/2026.1/{PERSISTER}"));
        let output = tar.output().expect("tar runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("a source is text")
    }

    #[test]
    fn an_old_solution_is_changed_once_and_its_files_are_kept() {
        let tree = tempfile::tempdir().unwrap();
        let tree = tree.path();
        fs::create_dir_all(tree.join("raft/src")).expect("writable");
        let write = |path: &str, text: &str| fs::write(tree.join(path), text).expect("writable");
        write(MANIFEST, OLD_MANIFEST);
        write(PERSISTER, &old_persister());
        write("raft/src/persister.rs.~1~", "an editor's copy");
        for report in ["the old file is raft/src/persister.rs.~2~", "needs no upgrade"] {
            assert!(upgrade(tree).expect("writable").contains(report));
            for (path, text) in [
                (MANIFEST, "[dependencies]\nlabdisk.workspace = true\nlog = \"0.4\"\n"),
                (PERSISTER, "pub use labdisk::{Persister, RaftState};\n"),
                ("raft/Cargo.toml.~1~", OLD_MANIFEST),
                ("raft/src/persister.rs.~1~", "an editor's copy"),
                ("raft/src/persister.rs.~2~", &old_persister()),
            ] {
                assert_eq!(read(tree, path).expect("readable"), text, "{path}");
            }
        }
    }

    #[test]
    fn only_the_old_kits_persister_is_replaced() {
        let old = old_persister();
        assert!(is_old_persister(&format!("\u{feff}// Not labdisk.\n{old}").replace('\n', "\r\n")));
        for own in [
            "#[derive(Default)]\npub struct PersisterStats {\n    pub saves: u64,\n}\n",
            "pub struct Persister(crate::Persister);\npub struct RaftState;\n",
            &old.replace("Persister", "PersisterCache"),
            &old.replace("Mutex<(RaftState, Bytes)>", "labdisk::Persister"),
            &old.replace('\n', "\n// "),
        ] {
            assert!(!is_old_persister(own), "{own}");
        }
    }

    #[test]
    fn labdisk_is_not_added_twice() {
        for entry in ["  labdisk.workspace = true", "[dependencies.labdisk]\nworkspace = true"] {
            assert_eq!(with_labdisk(&format!("{OLD_MANIFEST}{entry}\n")), None);
        }
    }
}
