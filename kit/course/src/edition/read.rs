//! Reads and checks the table of an edition. Each error names the file and the line.

use super::{DEFAULT_EDITION, Edition, Names, Outline, table_in};
use crate::{Course, Error, Part, Result, sorted, stored};
use serde::Deserialize;
use std::fs;
use std::path::{Path, PathBuf};
use toml::Spanned;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Table {
    edition: Option<Outline>,
    #[serde(default)]
    part: Vec<Spanned<Part>>,
}

struct TableFile {
    path: PathBuf,
    text: String,
}

/// How much of a table is needed.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Scope<'f> {
    Whole,
    /// The parts, and the tests with this function.
    Test(&'f str),
    /// Whatever is valid.
    ValidRows,
}

/// Reads the edition in a folder of a tree.
pub(super) fn edition(tree: &Path, folder: &Path, scope: Scope) -> Result<Edition> {
    let main = match folder.file_name() {
        Some(_) => Some(edition(tree, Path::new(""), scope)?.course),
        None => None,
    };
    let file = TableFile::read(tree, folder, scope)?;
    let mut table = file.parse(&file.text)?;
    let outline = match table.edition {
        Some(outline) => outline,
        None => file.complete_earlier(&mut table.part)?,
    };
    let mut edition = Edition {
        outline,
        course: Course { parts: Vec::new() },
        names: Names::default(),
        folder: folder.to_owned(),
        has_all_tests: scope == Scope::Whole,
    };
    edition.check_name().map_err(|problem| file.error_at_word("[edition]", &problem))?;
    for row in table.part {
        let start = row.span().start;
        let added = edition.add_row(row.into_inner(), main.as_ref());
        if scope != Scope::ValidRows {
            added.map_err(|problem| file.error_at(start, &problem))?;
        }
    }
    if scope == Scope::ValidRows {
        return Ok(edition);
    }
    if edition.course.parts.is_empty() {
        return Err(Error::kit_fault(file.error_at(0, "the table has no [[part]]")));
    }
    if main.is_some() {
        // Shared parts have brought their hunts and their parts beyond the course with them.
        let place = |part: &Part| (part.is_hunt(), part.lab().to_owned(), part.is_beyond());
        sorted::sort_by_key(&mut edition.course.parts, place);
        edition.check_outline(tree, &file)?;
    }
    if edition.name() != DEFAULT_EDITION {
        edition.names = Names::new(&edition.course.parts, main.as_ref());
    }
    Ok(edition)
}

impl TableFile {
    fn read(tree: &Path, folder: &Path, scope: Scope) -> Result<TableFile> {
        let path = table_in(folder);
        let file = tree.join(&path);
        let text = fs::read_to_string(&file);
        let text = text.map_err(|error| format!("cannot read {}: {error}", file.display()))?;
        match scope {
            Scope::Whole | Scope::ValidRows => Ok(TableFile { path, text }),
            Scope::Test(function) => {
                Ok(TableFile { path, text: without_other_tests(&text, function) })
            }
        }
    }

    fn parse(&self, text: &str) -> Result<Table> {
        toml::from_str(text).map_err(|error: toml::de::Error| {
            self.error_at(error.span().map_or(0, |span| span.start), error.message()).into()
        })
    }

    /// Adds what the rows of an earlier table lack, and returns its outline.
    fn complete_earlier(&self, rows: &mut [Spanned<Part>]) -> Result<Outline> {
        let added = self.parse(stored::ADDED_TO_TABLE)?;
        for row in rows.iter_mut().map(Spanned::get_mut) {
            if row.package == "kvsrv1-tests" {
                let advice = "make your changes in the table of the present version";
                return Err(Error::kit_fault(
                    self.error_at(0, &format!("this table of 2026 is outdated: {advice}")),
                ));
            }
            for known in added.part.iter().map(Spanned::get_ref).filter(|it| it.name == row.name) {
                row.scenarios = known.scenarios.clone();
                row.servers = known.servers;
            }
        }
        Ok(added.edition.expect("that text has an outline"))
    }

    fn error_at(&self, position: usize, problem: &str) -> String {
        let breaks = self.text.bytes().take(position).filter(|byte| *byte == b'\n').count();
        format!("{}:{}: {problem}", self.path.display(), breaks + 1)
    }

    /// Returns an error at the first place in the outline that has this word.
    fn error_at_word(&self, word: &str, problem: &str) -> String {
        let outline = self.text.find("\n[edition]").unwrap_or(0);
        let forms = [format!("\"{word}\""), format!("'{word}'"), format!(" {word} ="), word.into()];
        let place = forms.iter().find_map(|form| self.text[outline..].find(form));
        self.error_at(outline + place.unwrap_or(0), problem)
    }
}

/// The tests of a shared part stay, because they may replace this one under another name. A
/// test needs no steps.
fn without_other_tests(table: &str, function: &str) -> String {
    let mut kept = Vec::new();
    let mut is_shared = false;
    for section in table.split("\n[[") {
        let is_one_test = section.starts_with("part.test]]") && !section.contains('[');
        if section.contains("part]]") {
            is_shared = section.contains("same_as");
        }
        let is_step = section.starts_with("part.step]]") && !section.contains("\n[");
        if !is_step && (!is_one_test || is_shared || section.contains(function)) {
            kept.push(section);
        }
    }
    kept.join("\n[[")
}

impl Edition {
    fn check_name(&self) -> Result<(), String> {
        let Some(folder) = self.folder.file_name() else { return Ok(()) };
        if folder != self.name() {
            return Err(format!("[edition] must have the name of its folder: name = {folder:?}"));
        }
        let is_plain = |byte: u8| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-');
        if self.name() == DEFAULT_EDITION || !self.name().bytes().all(is_plain) {
            return Err(String::from("an edition needs its own name, of a to z, digits and -"));
        }
        Ok(())
    }

    /// Checks that the outline names only what exists.
    fn check_outline(&self, tree: &Path, file: &TableFile) -> Result<()> {
        let Outline { labs, crates, targets, other_names, .. } = &self.outline;
        for folder in self.outline.package_folders() {
            if !tree.join(&folder).is_dir() {
                let name = folder.rsplit('/').next().unwrap_or_default().trim_end_matches("-tests");
                return Err(Error::kit_fault(
                    file.error_at_word(name, &format!("there is no package {folder}")),
                ));
            }
        }
        for (position, student) in crates.iter().enumerate() {
            for used in &student.uses {
                let is_earlier = crates[..position].iter().any(|other| other.name == *used);
                if !is_earlier && !self.outline.has_package(used) {
                    let problem =
                        format!("{} uses {used}, which is not an earlier crate", student.name);
                    return Err(Error::kit_fault(file.error_at_word(used, &problem)));
                }
            }
        }
        let tested = targets.values().filter(|words| !words.starts_with(Outline::LEFT_OUT));
        for words in labs.keys().chain(tested).chain(other_names.values()) {
            for word in words.split_whitespace() {
                if self.course.parts_named(word).is_empty() {
                    return Err(Error::kit_fault(
                        file.error_at_word(words, &format!("no part belongs to {word}")),
                    ));
                }
            }
        }
        Ok(())
    }
}
