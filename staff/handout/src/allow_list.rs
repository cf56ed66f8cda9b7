//! The names and kinds of files that a handout may contain. The staff keep their own files in this
//! tree too, such as secret seeds, scenarios and submissions, so a file is handed out only if it is
//! known.

use course::student_crates;
use std::path::Path;

/// The names at the top of the workspace, besides the students' crates.
const TOP_LEVEL_NAMES: [&str; 17] = [
    ".cargo",
    ".devcontainer.json",
    ".gitattributes",
    ".gitignore",
    ".vscode",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE",
    "Makefile",
    "README.md",
    "clippy.toml",
    "docs",
    "kit",
    "labgob",
    "labrpc",
    "rustfmt.toml",
    "tests",
];

/// The files at the top of a package.
const PACKAGE_FILES: [&str; 6] =
    ["Cargo.toml", "README.md", "build.rs", "build.sh", "clean.sh", "needs.sh"];

/// The extensions of the kit's sources, and of the files that they include.
const SOURCE_EXTENSIONS: [&str; 7] = ["css", "html", "js", "jsonl", "md", "rs", "txt"];

const PICTURE_EXTENSIONS: [&str; 4] = ["jpg", "png", "svg", "webp"];

/// Whether a file or folder may be handed out. The folder that contains it must be known.
pub(crate) fn is_known(path: &Path, is_folder: bool) -> bool {
    let Some(text) = path.to_str() else { return false };
    let extension = path.extension().unwrap_or_default();
    let is_file = |kinds: &[&str]| !is_folder && kinds.iter().any(|kind| extension == *kind);
    let in_package = |names: &[&str], kinds: &[&str]| match names {
        ["benches" | "examples" | "src" | "tests", ..] => is_folder || is_file(kinds),
        [name] => !is_folder && PACKAGE_FILES.contains(name),
        _ => false,
    };
    match text.split('/').collect::<Vec<_>>().as_slice() {
        [name] => TOP_LEVEL_NAMES.contains(name) || student_crates().contains(name),
        [".cargo", "config.toml"] | [".vscode", "tasks.json"] => true,
        ["tests", "course.toml" | "reached.toml"] => true,
        ["docs", "book.css" | "book.toml" | "help.txt" | "help-all.txt"] => true,
        ["docs", "pictures" | "scenarios" | "zh"] => true,
        ["docs", "scenarios", name] => {
            (name.starts_with("paper-") || name.starts_with("lesson-")) && is_file(&["txt"])
        }
        ["docs", "histories"] => true,
        ["docs", "histories", name] => name.starts_with("history-") && is_file(&["jsonl"]),
        ["docs", _] | ["docs", "zh", _] => is_file(&["md"]),
        ["docs", "pictures", _] => is_file(&PICTURE_EXTENSIONS),
        ["kit", "explain", "catalogue", ..] => is_folder || is_file(&["toml"]),
        ["kit", "plain", _] | ["kit" | "tests", _] => is_folder,
        ["kit", "plain", _, rest @ ..]
        | ["kit" | "tests", _, rest @ ..]
        | ["labgob" | "labrpc", rest @ ..] => in_package(rest, &SOURCE_EXTENSIONS),
        // Marks hide a solution only in a Rust source, not in a copy that an editor left.
        [name, rest @ ..] => student_crates().contains(name) && in_package(rest, &["rs"]),
        [] => false,
    }
}
