//! The edition of the course in which this process works.
//!
//! An edition is a table. `tests/course.toml` is the *main* one of its tree, and the only one in a
//! handout. The staff's tree has others in `editions/NAME/course.toml`, which may share parts of
//! the main one under other names.

mod blocks;
mod names;
mod outline;
mod read;
mod rows;
mod shared;

pub use blocks::Rendered;
pub use names::Names;
pub use outline::{Outline, StudentCrate};

use crate::{Course, Error, Part, Result, Test, root, sorted};
use read::Scope;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::{env, fs};

/// The edition of stored files that name none. The kit's own texts have its names.
pub const DEFAULT_EDITION: &str = "2023";

const FOLDER: &str = "editions";
const MAIN_TABLE: &str = "tests/course.toml";

/// Processes inherit this variable, so a test works in the edition of its runner.
const VARIABLE: &str = "EDITION";

static CURRENT: OnceLock<&Edition> = OnceLock::new();

#[derive(Debug)]
pub struct Edition {
    pub outline: Outline,
    pub course: Course,
    pub names: Names,
    /// `editions/NAME`, or empty for the main edition.
    folder: PathBuf,
    /// In a test's process, the parts lack all other tests.
    has_all_tests: bool,
}

/// The edition of this process. The first call reads files, so it must not be inside a world.
///
/// # Panics
/// If its table is wrong. Programs call [`Edition::current`] first.
pub fn edition() -> &'static Edition {
    Edition::current().unwrap_or_else(|problem| panic!("{problem}"))
}

/// The crates that students complete, each in a folder with the same name. No crate depends on a
/// later one. The kit marks tasks in these crates, names their lines in failures, and uses their
/// modules as log topics.
pub fn student_crates() -> &'static [&'static str] {
    static NAMES: OnceLock<Vec<&str>> = OnceLock::new();
    NAMES.get_or_init(|| edition().outline.crate_names().collect())
}

/// Returns a text of the kit with the names that its parts, labs and tests have in this edition.
pub fn translated(text: &str) -> String {
    edition().names.translate(text)
}

impl Edition {
    /// Loads the edition of this process. The error says what is wrong with its table.
    pub fn current() -> Result<&'static Edition> {
        match CURRENT.get() {
            Some(edition) => Ok(edition),
            None => Ok(read::edition(root(), &asked_folder(), Scope::Whole)?.install()),
        }
    }

    /// Keeps this edition for good. The first one becomes the edition of this process.
    pub fn install(self) -> &'static Edition {
        let edition = &*Box::leak(Box::new(self));
        CURRENT.get_or_init(|| edition);
        edition
    }

    /// Loads all editions of a tree, the main one first.
    pub fn all(tree: &Path) -> Result<Vec<Edition>> {
        folders(tree).iter().map(|folder| read::edition(tree, folder, Scope::Whole)).collect()
    }

    /// Like [`Edition::all`], but leaves wrong rows out. So staff can change the main table without
    /// caring for the editions that they do not teach.
    pub fn valid_rows_of_all(tree: &Path) -> Result<Vec<Edition>> {
        folders(tree).iter().map(|folder| read::edition(tree, folder, Scope::ValidRows)).collect()
    }

    /// Loads the first edition that has this test, without its other tests. A test's process would
    /// spend more time on them than on a simulated seed.
    pub fn with_test(source: &Path, function: &str) -> Result<Option<Edition>> {
        for folder in [asked_folder()].into_iter().chain(folders(root())) {
            // Only the whole table has the right line for an error.
            let edition = read::edition(root(), &folder, Scope::Test(function))
                .or_else(|_| read::edition(root(), &folder, Scope::Whole))?;
            if edition.test_in(source, function).is_some() {
                return Ok(Some(edition));
            }
        }
        Ok(None)
    }

    /// Finds the test that a function in this source file runs. Functions of different packages may
    /// have the same name.
    pub fn test_in(&self, source: &Path, function: &str) -> Option<(&Part, &Test)> {
        let package = source.iter().filter_map(|it| it.to_str()).rfind(|it| it.ends_with("-tests"));
        self.course.tests().find(|(part, test)| {
            test.function == function && package.is_none_or(|package| package == part.package)
        })
    }

    pub(crate) fn whole_course(&self) -> Result<Course> {
        match self.has_all_tests {
            true => Ok(self.course.clone()),
            false => Ok(read::edition(root(), &self.folder, Scope::Whole)?.course),
        }
    }

    /// Refuses the name of another edition than this one, which was loaded because no edition has
    /// that name.
    pub(crate) fn check_asked(&self, asked: &str) -> Result<()> {
        let main = self.name();
        if asked == main {
            return Ok(());
        }
        Err(Error::kit_fault(match other_names(root()).join(", ").as_str() {
            "" => format!(
                "this workspace has only the edition {main}, not {asked}: leave EDITION out"
            ),
            others => {
                let all = format!("{main} (the default), {others}");
                format!("there is no edition {asked:?}; the editions are {all}")
            }
        }))
    }

    pub fn name(&self) -> &str {
        &self.outline.name
    }

    /// Whether the files of this tree have this edition's names.
    pub fn is_main(&self) -> bool {
        self.folder.as_os_str().is_empty()
    }

    /// What a command of make needs at its end to run in this edition: ` EDITION=2026`, or nothing.
    pub fn setting(&self) -> String {
        if self.is_main() { String::new() } else { format!(" {VARIABLE}={}", self.name()) }
    }

    /// What any other command needs in its environment.
    pub fn variable(&self) -> Option<(&'static str, String)> {
        (!self.is_main()).then(|| (VARIABLE, self.name().to_owned()))
    }

    /// What follows a version in reports and stored files, so that no edition takes another one's
    /// files for its own: `, edition 2026`, or nothing.
    pub fn suffix(&self) -> String {
        match self.name() {
            DEFAULT_EDITION => String::new(),
            name => format!(", edition {name}"),
        }
    }

    /// The path of the table in the tree.
    pub fn table(&self) -> PathBuf {
        table_in(&self.folder)
    }

    /// Where this edition has its own version of a path of the tree.
    pub fn own(&self, path: impl AsRef<Path>) -> PathBuf {
        self.folder.join(path)
    }

    /// The folder for this edition's logs and progress, in Cargo's target directory.
    /// Scripts rely on this path.
    pub fn results_in(&self, target: &Path) -> PathBuf {
        if self.is_main() { target.to_owned() } else { target.join(&self.folder).join("target") }
    }

    /// The name of a folder for results that no command can make again, such as `grades`. It lies
    /// beside the target directory, which Cargo may delete.
    pub fn lasting_folder(&self, name: &str) -> PathBuf {
        if self.is_main() { name.into() } else { format!("{name}-{}", self.name()).into() }
    }

    /// The file in which the runner remembers the second look at a part.
    pub fn look_in(&self, target: &Path, part: &Part) -> PathBuf {
        target.join(format!("debug/second-look-{}-{}.json", self.name(), part.name))
    }

    /// Whether the sources and the page of a part have its name in the main edition.
    pub fn shares(&self, part: &Part) -> bool {
        !self.is_main() && part.key.is_of_default_edition()
    }

    /// The name of a part's test program in a handout.
    pub fn binary_in_handout(&self, part: &Part) -> String {
        if self.shares(part) { self.names.translate(&part.binary) } else { part.binary.clone() }
    }

    /// The name that a part has in the files of this tree.
    pub fn name_in_files<'p>(&self, part: &'p Part) -> &'p str {
        if self.shares(part) { part.key.as_str() } else { part.in_course() }
    }
}

/// The folder of the edition that the environment names, or that of the main edition.
fn asked_folder() -> PathBuf {
    let asked = env::var(VARIABLE).unwrap_or_default();
    let name = other_names(root()).into_iter().find(|name| name == asked.trim());
    name.map(|name| Path::new(FOLDER).join(name)).unwrap_or_default()
}

fn folders(tree: &Path) -> Vec<PathBuf> {
    let mut folders = vec![PathBuf::new()];
    for name in other_names(tree) {
        folders.push(Path::new(FOLDER).join(name));
    }
    folders
}

fn other_names(tree: &Path) -> Vec<String> {
    let mut names = Vec::new();
    for entry in fs::read_dir(tree.join(FOLDER)).into_iter().flatten().flatten() {
        if table_in(&entry.path()).exists() {
            names.push(entry.file_name().to_string_lossy().into_owned());
        }
    }
    sorted::sort(&mut names);
    names
}

fn table_in(folder: &Path) -> PathBuf {
    if folder.as_os_str().is_empty() { MAIN_TABLE.into() } else { folder.join("course.toml") }
}

#[cfg(test)]
mod tests;
