//! Writes the commands that the kit advises. Where there is no make, `cargo lab` takes its words.

use labos::shell::{HAS_MAKE, quoted};
use std::path::Path;

/// Every message begins its commands with this, as in `format!("{MAKE} replay")`.
pub const MAKE: &str = if HAS_MAKE { "make" } else { "cargo lab" };

/// Deletes the builds, and keeps the results. On Windows, the runner cannot delete itself.
pub const CLEAN: &str = if HAS_MAKE { "make clean" } else { "cargo clean --profile dev" };

/// Returns a page of the guide or the help with the commands of this system.
pub fn advised(page: &str) -> String {
    with_program(page, MAKE)
}

/// A command is in backticks, or indented. Elsewhere, "make" is a verb.
fn with_program(page: &str, program: &str) -> String {
    let page = page.replace("`make ", &format!("`{program} "));
    let rewrite = |line: &str| match line.strip_prefix("  make ") {
        Some(rest) if rest.contains(['=', '-']) || rest.contains("  ") => {
            format!("  {program} {rest}")
        }
        _ => line.to_owned(),
    };
    page.split_inclusive('\n').map(rewrite).collect()
}

/// Returns a path as the value of a setting.
pub fn path_in_command(path: &Path) -> String {
    quoted(&labos::files::with_slashes(path).to_string_lossy())
}

#[test]
fn only_commands_are_rewritten() {
    let page = "Run `make sim`, to make tests fail and\n  make sure.\n  make log    print it\n";
    let expected = page.replace("make sim", "lab sim").replace("make log", "lab log");
    assert_eq!(with_program(page, "lab"), expected);
}
