//! Adapts the manifests to a handout, in which plain `cargo test` builds only the students' crates
//! and the graded tests, and `cargo run` starts the runner.

use super::tree::lines_where;
use course::STUDENT_CRATES;
use std::path::Path;

/// Returns the manifest of the workspace. `is_left_out` says whether a folder is left out.
pub fn of_workspace(text: &str, is_left_out: impl Fn(&Path) -> bool) -> String {
    // `"staff",`, `story = { path = "kit/story" }` or the row `staff = { .. }` of a profile
    let folder = |line: &'_ str| {
        let member = line.trim().strip_prefix('"').and_then(|rest| rest.strip_suffix("\","));
        let path = || line.split_once("path = \"")?.1.split('"').next();
        member.or_else(path).or_else(|| Some(line.split_once(" = {")?.0)).map(str::to_owned)
    };
    let text = lines_where(text, |line| !folder(line).is_some_and(|it| is_left_out(it.as_ref())));
    let names = STUDENT_CRATES.into_iter().chain(["tests/*", "kit/lab"]);
    let names: Vec<String> = names.map(|name| format!("\"{name}\"")).collect();
    let default = format!("default-members = [{}]", names.join(", "));
    text.replacen("\nmembers = [", &format!("\n{default}\nmembers = ["), 1)
}

/// Returns the manifest of a package, without the dependencies of tests that are not handed out.
pub fn of_package(path: &Path, text: &str) -> String {
    let mut is_kept = true;
    let text = lines_where(text, |line| {
        if line.starts_with('[') {
            is_kept = line.trim() != "[dev-dependencies]";
        }
        is_kept
    });
    // `cargo test` would compile these a second time, to find no test in them.
    match path {
        _ if path.starts_with("tests") => text + "\n[lib]\ntest = false\ndoctest = false\n",
        _ if path.starts_with("kit/lab") => text + "\n[[bin]]\nname = \"lab\"\ntest = false\n",
        _ => text,
    }
}
