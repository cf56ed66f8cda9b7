//! Warns about the parts of a solution that grading would refuse.

use crate::dependencies;
use std::path::Path;

/// Lists all warnings after an empty line. The text is empty if there are none.
pub fn all_warnings(workspace: &Path) -> String {
    dependencies::warnings(workspace).iter().map(|warning| format!("\n{warning}\n")).collect()
}
