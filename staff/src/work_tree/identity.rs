//! Lets a work tree use a build that was copied from this tree, or from another work tree.
//!
//! Cargo compiles the whole kit again if `RAFTLAB_TREE` changes (.cargo/config.toml). That variable
//! only separates trees that share a target directory. A work tree never shares one, so all work
//! trees have the value of this tree.

use course::root;
use std::borrow::Cow;
use std::path::Path;

const CONFIGURATION: &str = ".cargo/config.toml";

const OWN_FOLDER: &str = r#"RAFTLAB_TREE = { value = ".", relative = true,"#;

/// Returns the text that a file has in a work tree.
pub fn as_written<'t>(path: &Path, text: &'t [u8]) -> Cow<'t, [u8]> {
    if path != Path::new(CONFIGURATION) {
        return text.into();
    }
    // A string of JSON is also one of TOML.
    let folder = serde_json::Value::from(root().join(".").to_string_lossy());
    let line = format!("RAFTLAB_TREE = {{ value = {folder},");
    String::from_utf8_lossy(text).replace(OWN_FOLDER, &line).into_bytes().into()
}

#[test]
fn the_configuration_of_this_tree_gets_the_path_of_this_tree() {
    let text = std::fs::read(root().join(CONFIGURATION)).expect("readable");
    let written = as_written(CONFIGURATION.as_ref(), &text);
    let table: toml::Table = String::from_utf8_lossy(&written).parse().expect("valid TOML");
    let variable = &table["env"]["RAFTLAB_TREE"];
    assert_eq!(variable["value"].as_str(), root().join(".").to_str());
    assert_eq!(variable["force"].as_bool(), Some(true));
    assert_eq!(as_written(CONFIGURATION.as_ref(), &written), written);
}
