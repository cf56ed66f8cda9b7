//! The section `[edition]` of a table: what the kit must know besides the parts.

use crate::{LabKind, SortedMap};
use serde::Deserialize;

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Outline {
    /// The value of `EDITION`, which is also the name of the edition's folder.
    pub name: String,
    /// The number of each lab, with `raft`, `service`, `sharded` or `batch`.
    pub labs: SortedMap<String, LabKind>,
    /// No crate uses a later one.
    pub crates: Vec<StudentCrate>,
    /// The packages in `kit` that only some editions hand out.
    #[serde(default)]
    pub packages: Vec<String>,
    /// The targets of MIT's Makefile, each with the labs and parts that it tests. The Makefile
    /// reads this section too, so it needs its own header and one line per target.
    #[serde(default)]
    pub targets: SortedMap<String, String>,
    /// Other names that commands accept, each with its part. `A` also stands for `PartA`.
    #[serde(default)]
    pub other_names: SortedMap<String, String>,
    /// The tests whose names in Go do not follow from ours.
    #[serde(default)]
    pub(crate) go_names: SortedMap<String, String>,
    /// MIT's present labs and parts, each with ours, if the names differ.
    #[serde(default)]
    pub(crate) mit_names: SortedMap<String, String>,
    /// MIT's names of 2024 that now mean another part. They select something only at the end of a
    /// test's name.
    #[serde(default)]
    pub(crate) older_mit_names: SortedMap<String, String>,
}

/// A crate that students complete. Its tests are in the package `NAME-tests`.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StudentCrate {
    pub name: String,
    /// Names that the crate exports, by which grading recognizes a lone `src` folder.
    pub exports: String,
    /// The other crates of the course that it may use.
    #[serde(default)]
    pub uses: Vec<String>,
}

impl Outline {
    /// A target that tests nothing has these words, and then says what the course lacks.
    pub const LEFT_OUT: &str = "left out: ";

    pub fn crate_names(&self) -> impl Iterator<Item = &str> {
        self.crates.iter().map(|student| student.name.as_str())
    }

    pub fn has_package(&self, name: &str) -> bool {
        self.packages.iter().any(|package| package == name)
    }

    /// The folders of the packages that not every edition need have.
    pub fn package_folders(&self) -> Vec<String> {
        let mut folders = Vec::new();
        for name in self.crate_names() {
            folders.push(name.to_owned());
            folders.push(format!("tests/{name}-tests"));
        }
        for name in &self.packages {
            // `cargo install` needs the package's name, but its folder says what it contains.
            let folder = if name == "raftlab" { "real-cluster" } else { name };
            folders.push(format!("kit/{folder}"));
        }
        folders
    }
}
