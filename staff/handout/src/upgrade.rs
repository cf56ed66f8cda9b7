//! `make upgrade DIR=...`: replaces the kit, the tests and the guide of an earlier tree.
//!
//! All copies are made before the first change, each file is replaced in one step, and the record
//! of the originals comes last. So an upgrade that is interrupted can simply run again.

use crate::bare::{STEPS, TABLE, is_page_of, remove_steps};
use crate::build::{copy_executable_bit, run};
use crate::files::{about, read_text, replace_file, root, write_file};
use crate::problem::Problem;
use crate::through::Through;
use crate::tree::{Tree, in_student_crate};
use course::{Course, DEFAULT_EDITION, MAKE, Part, RELEASE, Solutions, cargo, edition};
use restrictions::Originals;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

const COPIES: &str = ".before-upgrade";
const LOCK_FILE: &str = "Cargo.lock";

/// A file that differs between the two trees. `None` means that a tree lacks it.
struct Change {
    path: PathBuf,
    old: Option<Vec<u8>>,
    new: Option<Vec<u8>>,
}

pub fn upgrade(course: &Course, directory: &Path) -> Result<String, Problem> {
    let name = directory.display();
    let refusal = |why| Problem::Usage(format!("{name} {why}; nothing was changed"));
    check_fit(directory).map_err(refusal)?;
    let originals = Originals::read(directory);
    let changes = changes(directory, new_files(course, directory)?, &originals)
        .map_err(|why| format!("{why}; nothing was changed"))?;
    // Cargo rewrites this file in every tree.
    if changes.iter().all(|change| change.path == Path::new(LOCK_FILE)) {
        return Ok(format!("{name} is up to date, at version {}", course::version()));
    }
    let copies = keep_copies(directory, &changes, &originals)?;
    for change in &changes {
        apply(directory, change).map_err(|why| format!("{why}; fix that, and upgrade again"))?;
    }
    // This removes the staff's packages from the lock file. If it fails, the next build does that.
    let _ = run(directory, cargo(), ["metadata", "--format-version=1"]);
    let kept = "Your crates, scenarios and progress are as they were.";
    Ok(format!("{name} is now at version {}. {kept}{copies}", course::version()))
}

/// Refuses a folder that is not a student's tree of this edition, or that is newer than this kit.
fn check_fit(directory: &Path) -> Result<(), String> {
    let read = |path| read_text(&directory.join(path));
    let (Ok(manifest), Ok(table)) = (read("Cargo.toml"), read(TABLE)) else {
        return Err(format!("is not a tree that {MAKE} learn or {MAKE} handout has made"));
    };
    if directory.join("staff/Cargo.toml").exists() {
        return Err(String::from("is a clone of the kit: upgrade it with git pull"));
    }
    // The tables of 2026.5 and before do not name their edition.
    let unnamed = if table.contains("\"kvsrv1-tests\"") { "2026" } else { DEFAULT_EDITION };
    let theirs = string_in(&table, &["edition", "name"]).unwrap_or_else(|| unnamed.into());
    if theirs != edition().name() {
        return Err(format!("has the edition {theirs}: upgrade it with EDITION={theirs}"));
    }
    let version = string_in(&manifest, &["workspace", "package", "version"]).unwrap_or_default();
    let numbers = |it: &str| it.split('.').take(2).flat_map(str::parse).collect::<Vec<u32>>();
    if numbers(&version) > numbers(RELEASE) {
        return Err(format!("has version {version}, which is newer than this clone: run git pull"));
    }
    Ok(())
}

fn string_in(toml: &str, keys: &[&str]) -> Option<String> {
    let root: serde_json::Value = toml::from_str(toml).ok()?;
    keys.iter().fold(&root, |table, key| &table[key]).as_str().map(String::from)
}

/// Returns the files of this version for a tree, without those that belong to its owner.
fn new_files(course: &Course, directory: &Path) -> Result<Tree, String> {
    let has_solutions = directory.join(Solutions::FILE).exists();
    let mut tree = crate::checked_tree(course, &Through::nothing(course), has_solutions)?;
    let table = toml::from_str(&read_text(&directory.join(TABLE))?).unwrap_or_default();
    for part in &course.parts {
        let page = tree.keys().find(|path| is_page_of(part, path));
        if page.is_some_and(|page| is_bare(part, &table, &directory.join(page))) {
            remove_steps(&mut tree, part);
        }
    }
    restrictions::record_originals(&mut tree);
    tree.retain(|path, _| !belongs_to_owner(directory, path));
    Ok(tree)
}

/// The tables of 2026.6 and before have no steps, so only the page tells.
fn is_bare(part: &Part, table: &serde_json::Value, page: &Path) -> bool {
    let row = table["part"].as_array().into_iter().flatten().find(|row| row["name"] == *part.name);
    match row.and_then(|row| row["step"].as_array()) {
        Some(steps) => steps.is_empty(),
        None => read_text(page)
            .is_ok_and(|it| it.contains("<!-- hints -->") && !it.contains(STEPS.trim())),
    }
}

fn belongs_to_owner(directory: &Path, path: &Path) -> bool {
    let top = path.iter().next().unwrap_or_default();
    (in_student_crate(path) || top == ".gitignore") && directory.join(top).exists()
}

/// Returns the changes in the order in which they are made. A file that neither version has handed
/// out stays where it is.
fn changes(directory: &Path, mut tree: Tree, originals: &Originals) -> Result<Vec<Change>, String> {
    let is_gone = |path: &&Path| !tree.contains_key(*path) && !belongs_to_owner(directory, path);
    let mut paths: Vec<PathBuf> = originals.paths().filter(is_gone).map(From::from).collect();
    paths.extend(tree.keys().filter(|path| *path != Path::new(Originals::FILE)).cloned());
    paths.push(Originals::FILE.into());
    let mut changes = Vec::new();
    for path in paths {
        let file = directory.join(&path);
        let old = match fs::read(&file) {
            Err(error) if error.kind() == ErrorKind::NotFound => None,
            read => Some(read.map_err(about(&file))?),
        };
        let new = tree.remove(&path);
        if old == new {
            continue;
        }
        let mut inside = file.ancestors().take(path.iter().count());
        if let Some(link) = inside.find(|it| it.is_symlink()) {
            return Err(format!("{} is a link: remove it, or put a copy there", link.display()));
        }
        changes.push(Change { path, old, new });
    }
    Ok(changes)
}

/// Copies each file that is not known to be as it was handed out. Returns lines for the screen.
fn keep_copies(directory: &Path, all: &[Change], originals: &Originals) -> Result<String, String> {
    let mut folders = (1..).map(|number| directory.join(format!("{COPIES}/{number}")));
    let folder = folders.find(|it| !it.exists()).expect("there are enough numbers");
    let mut edited = String::new();
    for Change { path, old, .. } in all {
        let Some(old) = old else { continue };
        let is_changed = originals.is_changed(path, old);
        if is_changed != Some(false) {
            write_file(&folder.join(path), old)?;
        }
        if is_changed == Some(true) && path != Path::new(LOCK_FILE) {
            edited += &format!("\n  you had changed {}", path.display());
        }
    }
    if !folder.exists() {
        return Ok(String::new());
    }
    write_file(&directory.join(COPIES).join(".gitignore"), "*\n")?;
    let place = folder.display();
    Ok(format!("\n{place} has the replaced files that you may have changed.{edited}"))
}

fn apply(directory: &Path, change: &Change) -> Result<(), String> {
    let file = directory.join(&change.path);
    if let Some(text) = &change.new {
        replace_file(&file, text)?;
        return copy_executable_bit(&root().join(&change.path), &file).map_err(about(&file));
    }
    fs::remove_file(&file).map_err(about(&file))?;
    // Cargo takes each folder in `tests` for a package. Only empty folders can be removed.
    let _ = file.ancestors().skip(1).try_for_each(fs::remove_dir);
    Ok(())
}
