//! Remembers which points of each part went into a gradebook, and with which command. A later
//! command can then tell that a gradebook is outdated.

use crate::grade::results::sheet::Grade;
use crate::grade::stored;
use course::{DEFAULT_EDITION, Part, Result, format_points};
use handout::files::replace_file;
use labos::shell::quoted;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

const FILE: &str = ".exported.json";
const FORMAT_VERSION: u32 = 1;

/// The points of one part as a gradebook shows them, by the name of the row.
pub(crate) type Points = BTreeMap<String, String>;

/// The settings of `make grade` that write a gradebook again, as names and values.
pub(crate) type Settings = Vec<(String, String)>;

#[derive(Debug, Default, Clone, Serialize, Deserialize)]
pub(crate) struct Exports {
    version: u32,
    /// The last export of each part.
    pub parts: BTreeMap<String, Export>,
}

#[derive(Debug, Default, Clone, Serialize, Deserialize)]
pub(crate) struct Export {
    pub settings: Settings,
    pub maximum: f64,
    pub points: Points,
    /// The column that has these points, unless it cannot be recognized, or has received another
    /// part since.
    #[serde(default = "stored::unrecorded_column")]
    pub column: Option<ColumnName>,
    /// The cells that a correction has changed, and that no roster has shown yet.
    #[serde(default, skip_serializing_if = "Points::is_empty")]
    pub awaited: Points,
    /// Each number that a gradebook has had in a row's cell. Any of these files may be the one that
    /// the staff have imported.
    #[serde(default)]
    pub written: BTreeMap<String, BTreeSet<String>>,
}

/// What a later command recognizes a column by.
#[derive(Debug, Default, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct ColumnName {
    pub heading: String,
    /// All of Moodle's worksheets have the same heading, but each numbers its participants anew.
    pub participants: Vec<String>,
}

impl Exports {
    /// Without a readable record, a command can only compare the points before and after itself.
    pub(crate) fn load(out: &Path) -> Exports {
        let bytes = fs::read(out.join(FILE)).unwrap_or_default();
        let exports: Option<Exports> = serde_json::from_slice(&bytes).ok();
        let mut exports = exports.filter(|it| it.version == FORMAT_VERSION).unwrap_or_default();
        exports.parts.values_mut().for_each(stored::complete_export);
        exports
    }

    /// Returns the numbers that gradebooks have had for these parts, in the cell of a row.
    pub(crate) fn written(&self, parts: &[&Part], row: &str) -> BTreeSet<String> {
        let exports = Vec::from_iter(parts.iter().filter_map(|part| self.parts.get(&part.name)));
        let written = exports.iter().filter_map(|export| export.written.get(row)).flatten();
        written.cloned().chain(stored::last_written(&exports, row)).collect()
    }

    pub(crate) fn save(mut self, out: &Path) -> Result<()> {
        self.version = FORMAT_VERSION;
        let text = serde_json::to_string(&self).map_err(|error| error.to_string())?;
        replace_file(&out.join(FILE), text)
    }
}

pub(crate) fn points_of(part: &str, grades: &[Grade]) -> Points {
    let points =
        |grade: &Grade| Some((grade.name.clone(), format_points(grade.part(part)?.score?)));
    grades.iter().filter_map(points).collect()
}

/// Returns the command that writes a gradebook with these settings, and tests nobody.
pub(crate) fn command(settings: &Settings, out: &Path) -> String {
    let mut command = format!("make grade OUT={}", quoted(&out.to_string_lossy()));
    for (name, value) in settings {
        command += &format!(" {name}={}", quoted(value));
    }
    let edition = course::edition().name();
    if edition != DEFAULT_EDITION {
        command += &format!(" EDITION={edition}");
    }
    command
}
