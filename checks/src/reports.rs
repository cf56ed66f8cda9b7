//! Stored reports, and the samples that the pages take from them.
//!
//! A file in `checks/reports` is a header, an empty line, and the output of one command.
//! `Bug` names a bug of the zoo. Without it, the command runs on the reference. `Edition` is for
//! a part that the default edition lacks. The bug is then one of that edition's own. The
//! solution's assertions are on, as in a guided workspace.
//!
//! ```text
//! Bug: votes-twice
//! Command: make sim TEST=re_election_2a SEED=6
//! Screen: 80x24
//! ```
//!
//! In a page, a comment directly above a block of code names the report and the [`excerpt`] that
//! the block shows. A `console` block begins with the command.
//!
//! ```text
//! <!-- report broken-rule: FAIL, error..harm, again -->
//! ```
//!
//! Comments cannot be nested. So if the block begins a hidden passage, the comment is directly
//! above the passage's `<!-- only 2026`.
//!
//! To add a sample, write the header, the comment and an empty block, and run `make reports`.

pub mod excerpt;
#[cfg(test)]
mod tests;

use crate::tree::{Source, files_below, read_text, root};
use course::{Result, about};
use std::path::{Path, PathBuf};

/// The command that rewrites the stored reports and the samples.
pub const REWRITE: &str = "make rewrite";

const FOLDER: &str = "checks/reports";
const MARKER: &str = "<!-- report ";
const FENCE: &str = "```";

/// The output of a command, and what is needed to repeat it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredReport {
    pub name: String,
    pub edition: Option<String>,
    pub bug: Option<String>,
    /// The arguments of make.
    pub arguments: String,
    pub columns: u16,
    pub rows: u16,
    pub output: String,
}

/// Reads all stored reports, in the order of their names.
pub fn read_all() -> Result<Vec<StoredReport>> {
    let folder = root().join(FOLDER);
    let is_other = |path: &Path| path.extension().is_none_or(|extension| extension != "txt");
    let mut files = files_below(&folder, |_| false, is_other)?;
    files.sort();
    let read = |file: &PathBuf| {
        let name = file.file_stem().unwrap_or_default().to_string_lossy();
        let file = folder.join(file);
        StoredReport::parse(&name, &read_text(&file)?).map_err(about(&file))
    };
    files.iter().map(read).collect()
}

impl StoredReport {
    pub fn parse(name: &str, text: &str) -> Result<StoredReport> {
        let (header, output) = text.split_once("\n\n").unwrap_or((text, ""));
        let mut edition = None;
        let mut bug = None;
        let mut arguments = None;
        let mut screen = None;
        for line in header.lines() {
            match line.split_once(": ") {
                Some(("Edition", name)) => edition = Some(name.to_owned()),
                Some(("Bug", name)) => bug = Some(name.to_owned()),
                Some(("Command", command)) => arguments = command.strip_prefix("make "),
                Some(("Screen", size)) => screen = parse_screen(size),
                _ => {
                    return Err(format!(
                        "unknown line {line:?}: use Edition, Bug, Command and Screen"
                    )
                    .into());
                }
            }
        }
        let arguments = arguments.ok_or("the header needs a line such as `Command: make sim`")?;
        let (columns, rows) = screen.ok_or("the header needs a line such as `Screen: 80x24`")?;
        Ok(StoredReport {
            name: name.to_owned(),
            edition,
            bug,
            arguments: arguments.to_owned(),
            columns,
            rows,
            output: output.to_owned(),
        })
    }

    /// The path of the file, from the root of the tree.
    pub fn path(&self) -> PathBuf {
        Path::new(FOLDER).join(format!("{}.txt", self.name))
    }

    /// The text of the file.
    pub fn text(&self) -> String {
        let StoredReport { arguments, columns, rows, output, .. } = self;
        let edition = optional_line("Edition", self.edition.as_deref());
        let bug = optional_line("Bug", self.bug.as_deref());
        format!("{edition}{bug}Command: make {arguments}\nScreen: {columns}x{rows}\n\n{output}")
    }
}

fn optional_line(field: &str, value: Option<&str>) -> String {
    value.map(|value| format!("{field}: {value}\n")).unwrap_or_default()
}

fn parse_screen(size: &str) -> Option<(u16, u16)> {
    let (columns, rows) = size.split_once('x')?;
    Some((columns.parse().ok()?, rows.parse().ok()?))
}

/// Whether this line of a page names a stored report.
pub fn is_marker(line: &str) -> bool {
    line.starts_with(MARKER)
}

/// Whether this line of a page opens a comment that hides a passage of another edition.
pub fn begins_hidden_passage(line: &str) -> bool {
    line.starts_with("<!-- only ") && !line.contains("-->")
}

/// Returns the text of a page, with each sample taken from its stored report.
pub fn with_samples(page: &Source, stored: &[StoredReport]) -> Result<String> {
    let mut text = String::new();
    let mut lines = (1..).zip(page.text.split_inclusive('\n')).peekable();
    while let Some((number, line)) = lines.next() {
        text += line;
        if !is_marker(line) {
            continue;
        }
        if let Some((_, mark)) = lines.next_if(|(_, line)| begins_hidden_passage(line)) {
            text += mark;
        }
        let no_block = || page.finding(number, "a block of code must follow this comment");
        let (_, opening) =
            lines.next().filter(|(_, line)| line.starts_with(FENCE)).ok_or_else(no_block)?;
        let (_, closing) = lines.find(|(_, line)| line.starts_with(FENCE)).ok_or_else(no_block)?;
        let shows_command = opening.trim_end().ends_with("console");
        let sample =
            sample(line, shows_command, stored).map_err(|what| page.finding(number, what))?;
        let is_handed_out = page.path != Path::new("README.md");
        let sample = if is_handed_out { excerpt::without_code(&sample) } else { sample };
        text.extend([opening, &sample, closing]);
    }
    Ok(text)
}

fn sample(marker: &str, shows_command: bool, stored: &[StoredReport]) -> Result<String> {
    let inner = marker[MARKER.len()..].trim_end().strip_suffix(" -->");
    let (name, parts) = inner
        .and_then(|inner| inner.split_once(": "))
        .ok_or("write this comment as `<!-- report NAME: PART, PART -->`")?;
    let report = stored.iter().find(|report| report.name == name);
    let report = report.ok_or_else(|| format!("there is no {FOLDER}/{name}.txt"))?;
    let excerpt = excerpt::excerpt(&report.output, parts).map_err(about(&report.path()))?;
    if shows_command { Ok(format!("$ make {}\n{excerpt}", report.arguments)) } else { Ok(excerpt) }
}
