//! The copies of the dependencies that `cargo vendor` has put into a tree. Cargo verifies each file
//! of them, so a copy of the tree uses them where they are.

use crate::manifest::Manifest;
use crate::old_tree::parse;
use labos::files::canonical;
use serde_json::Value;
use std::fs;
use std::path::{Path, PathBuf};

/// The sources of a tree's configuration. It is empty unless one of them is a folder.
#[derive(Default)]
pub struct Vendor {
    /// Their paths are absolute.
    pub folders: Vec<PathBuf>,
    /// The name of each source, with its lines. These work in any folder.
    sources: Vec<(Value, Vec<String>)>,
}

impl Vendor {
    pub const CONFIGURATION: &str = ".cargo/config.toml";

    pub fn of(root: &Path) -> Vendor {
        let text = fs::read(root.join(Vendor::CONFIGURATION)).unwrap_or_default();
        let configuration = parse(&text).unwrap_or_default();
        let mut vendor = Vendor::default();
        for (name, source) in configuration["source"].as_object().into_iter().flatten() {
            let mut source = source.as_object().cloned().unwrap_or_default();
            if let Some(Value::String(directory)) = source.get_mut("directory") {
                let folder = root.join(&*directory);
                let folder = canonical(&folder).unwrap_or(folder);
                *directory = folder.to_string_lossy().into_owned();
                vendor.folders.push(folder);
            }
            // A string of JSON is a string of TOML.
            let lines = source.iter().map(|(key, value)| format!("{key} = {value}"));
            vendor.sources.push((name.as_str().into(), lines.collect()));
        }
        if vendor.folders.is_empty() { Vendor::default() } else { vendor }
    }

    /// Returns the options with which Cargo uses these sources in another tree.
    pub fn cargo_options(&self) -> Vec<String> {
        let mut options = Vec::new();
        for (name, lines) in &self.sources {
            options.extend(lines.iter().map(|line| format!("--config=source.{name}.{line}")));
        }
        options
    }

    /// Returns the same for another tree's configuration.
    pub fn to_text(&self) -> String {
        let section = |(name, lines): &(Value, Vec<String>)| {
            format!("\n[source.{name}]\n{}\n", lines.join("\n"))
        };
        self.sources.iter().map(section).collect()
    }

    /// Removes the sources from a configuration that names a folder, because no handout has that.
    pub fn remove_from(configuration: &mut Vec<u8>) {
        let Some(mut manifest) = Manifest::parse(configuration) else { return };
        let is_source = |name: &str| name.starts_with("source.");
        let is_folder = |name: &str| is_source(name) && manifest.entry(name, "directory").is_some();
        if manifest.0.iter().any(|section| is_folder(&section.name.0)) {
            manifest.0.retain(|section| !is_source(&section.name.0));
            *configuration = manifest.to_string().into_bytes();
        }
    }
}
