//! Lets a work tree use a build that was copied from this tree, or from another work tree.
//!
//! Cargo compiles the whole kit again if `RAFTLAB_TREE` changes (.cargo/config.toml). That variable
//! only separates trees that share a target directory. A work tree's own commands never share one,
//! so they all get the value of this tree. Any other command there gets the work tree's own.

use course::root;
use handout::Vendor;
use std::borrow::Cow;
use std::path::Path;
use std::process::Command;

const SETTING: &str = r#"RAFTLAB_TREE = { value = ".", relative = true, force = "#;

/// Returns the text that a file has in a work tree, where the environment may set the variable,
/// and where Cargo uses the vendored crates of this tree.
pub(crate) fn as_written<'t>(path: &Path, text: &'t [u8]) -> Cow<'t, [u8]> {
    if path != Path::new(Vendor::CONFIGURATION) {
        return text.into();
    }
    let [forced, open] = [true, false].map(|force| format!("{SETTING}{force}"));
    let mut text = String::from_utf8_lossy(text).replace(&forced, &open).into_bytes();
    Vendor::remove_from(&mut text);
    text.extend(Vendor::of(root()).to_text().bytes());
    text.into()
}

/// The command must have a target directory that only its work tree uses.
pub(super) fn set(command: &mut Command) {
    command.env("RAFTLAB_TREE", root().join("."));
}
