//! Carries out a plan. All new files and copies are first written into a folder of their own. The
//! upgrade has begun once that folder has its journal, and only moves and removes files after that.
//! So the next run can finish it, with the same report.

use crate::files::{remove_file, write_file};
use crate::plan::Plan;
use course::{Result, about};
use labos::files::{make_executable, move_file, move_folder, remove_folder, set_modified};
use serde::{Deserialize, Serialize};
use sources::hash;
use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

/// It has a numbered folder for the copies of each upgrade.
pub(crate) const COPIES: &str = ".before-upgrade";

const STAGE: &str = ".before-upgrade/unfinished";

const UNFINISHED: &str = "The upgrade is not complete. Fix this problem, and run it again.";

// The names in the stage.
const JOURNAL: &str = "journal.json";
const NEW_FILES: &str = "new";
const OLD_FILES: &str = "old";

#[derive(Serialize, Deserialize)]
struct Journal {
    entries: Vec<Entry>,
    /// The place of the copies, in the tree.
    copies: PathBuf,
    report: String,
}

#[derive(Serialize, Deserialize)]
struct Entry {
    path: PathBuf,
    /// The hash of the file that the plan has seen.
    old_hash: Option<String>,
    is_removed: bool,
}

/// Prepares the changes. After an error, the tree is as it was.
pub(crate) fn begin(plan: &Plan) -> Result<()> {
    stage(plan).inspect_err(|_| clean_up(&plan.old.root))
}

fn stage(plan: &Plan) -> Result<()> {
    let root = &plan.old.root;
    let stage = root.join(STAGE);
    write_file(&root.join(COPIES).join(".gitignore"), b"*\n")?;
    let mut entries = Vec::new();
    for (path, change) in &plan.changes {
        let file = root.join(path);
        let old = plan.old.files.get(path);
        if read(&file)?.as_ref() != old {
            let name = file.display();
            return Err(format!("{name} changed during the upgrade: run the upgrade again").into());
        }
        if let Some(old) = old.filter(|_| change.is_copied) {
            write_file(&stage.join(OLD_FILES).join(path), old)?;
        }
        if let Some(text) = &change.text {
            let staged = stage.join(NEW_FILES).join(path);
            write_file(&staged, text)?;
            if let Ok(metadata) = fs::metadata(&file) {
                fs::set_permissions(&staged, metadata.permissions()).map_err(about(&staged))?;
            }
            if plan.new.executables.contains(path) {
                make_executable(&staged).map_err(about(&staged))?;
            }
        }
        let old_hash = plan.old.hashes.get(path).cloned();
        entries.push(Entry { path: path.clone(), old_hash, is_removed: change.text.is_none() });
    }
    let journal = Journal { entries, copies: unused_folder(root), report: plan.report() };
    let unfinished = stage.join("journal.unfinished");
    write_file(&unfinished, serde_json::to_vec(&journal).map_err(about(&unfinished))?)?;
    move_file(&unfinished, &stage.join(JOURNAL)).map_err(about(&unfinished))
}

fn unused_folder(root: &Path) -> PathBuf {
    let mut folders = (1..).map(|number| PathBuf::from(format!("{COPIES}/{number}")));
    folders.find(|folder| !root.join(folder).exists()).expect("there are enough numbers")
}

/// Finishes the upgrade that has begun, and returns its report. `None` if none has begun.
pub(crate) fn finish(root: &Path) -> Result<Option<String>> {
    let file = root.join(STAGE).join(JOURNAL);
    let mut report = None;
    if let Some(journal) = read(&file)? {
        let journal = serde_json::from_slice(&journal).map_err(about(&file))?;
        let advice = |why| format!("{why}\n{UNFINISHED}");
        report = Some(carry_out(root, journal).map_err(advice)?);
        fs::remove_file(&file).map_err(about(&file))?;
    }
    clean_up(root);
    Ok(report)
}

fn carry_out(root: &Path, journal: Journal) -> Result<String> {
    let stage = root.join(STAGE);
    let copies = root.join(&journal.copies);
    if stage.join(OLD_FILES).exists() {
        move_folder(&stage.join(OLD_FILES), &copies).map_err(about(&copies))?;
    }
    let mut report = journal.report;
    for Entry { path, old_hash, is_removed } in journal.entries {
        let file = root.join(&path);
        let staged = stage.join(NEW_FILES).join(&path);
        if !is_removed && !staged.exists() {
            continue;
        }
        if let Some(text) = read(&file)?.filter(|text| Some(hash(text)) != old_hash) {
            let copy = root.join(unused_folder(root)).join(&path);
            write_file(&copy, text)?;
            let name = path.display();
            let place = copy.display();
            report += &format!("\nYou changed {name} during the upgrade. Your text is in {place}.");
        }
        if is_removed {
            remove_file(&file)?;
            continue;
        }
        fs::create_dir_all(file.with_file_name("")).map_err(about(&file))?;
        // Cargo may have built the tree since the interruption. A read-only file keeps its time.
        let _ = set_modified(&staged, SystemTime::now());
        move_file(&staged, &file).map_err(about(&file))?;
    }
    if copies.exists() {
        let place = copies.display();
        report +=
            &format!("\nIf you had changed a file that was updated, your copy is in {place}.");
    }
    Ok(report)
}

/// Removes the stage, and the folder for copies if it has none.
pub(crate) fn clean_up(root: &Path) {
    let _ = remove_folder(&root.join(STAGE));
    let mut entries = fs::read_dir(root.join(COPIES)).into_iter().flatten().flatten();
    if entries.all(|entry| entry.file_name() == ".gitignore") {
        let _ = remove_folder(&root.join(COPIES));
    }
}

/// Returns `None` for a missing file.
fn read(file: &Path) -> Result<Option<Vec<u8>>> {
    match fs::read(file) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        read => read.map(Some).map_err(about(file)),
    }
}
