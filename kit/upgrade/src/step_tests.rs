//! Brings this version's step tests to a crate that keeps its code, as far as they compile with it.

use crate::files::{is_step_test_of, steps_root};
use crate::plan::{Change, Changes, Outcome, Plan};
use crate::trial::Trial;
use crate::{OldTree, differences, earlier};
use course::Result;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

const DECLARATION: &str = "\n#[cfg(test)]\nmod steps;\n";

pub(crate) fn plan(plan: &mut Plan, trial: &mut Trial, name: &str) -> Result<()> {
    let old = plan.old;
    let root = steps_root(name);
    if !plan.new.files.contains_key(&root) || old.is_bare(name) {
        return Ok(());
    }
    let library = library_of(name);
    let has_files = old.files.keys().any(|path| is_step_test_of(name, path));
    let is_first_time = !has_files && !are_declared(old, name) && !may_have_had_any(old, name);
    let is_in_use = old.files.contains_key(&root) && are_declared(old, name);
    if !old.files.contains_key(&library) || !(is_first_time || is_in_use) {
        let why = "you seem to have removed them (src/steps.rs, or `mod steps;` in src/lib.rs)";
        plan.could_not_update(format!("the unit tests of {name}"), why);
        return Ok(());
    }
    let mut changes = Changes::new();
    let paths = old.files.keys().chain(plan.new.files.keys());
    for path in BTreeSet::from_iter(paths.filter(|path| is_step_test_of(name, path))) {
        changes.extend(change_of(plan, trial, path).map(|change| (path.clone(), change)));
    }
    if is_first_time {
        let mut text = old.files[&library].clone();
        text.extend(DECLARATION.bytes());
        changes.insert(library, Change { text: Some(text), is_copied: true });
    }
    drop_what_fails(plan, trial, name, &mut changes)?;
    let tests = changes.keys().filter(|path| is_step_test_of(name, path));
    let tests: Vec<PathBuf> = tests.cloned().collect();
    for path in &tests {
        plan.record_as_new(path);
        if old.is_untouched(path) == Some(false) {
            plan.note_merge(path);
        }
    }
    if !tests.is_empty() {
        let how = match is_first_time {
            true => String::from("added them, and the line `mod steps;` in src/lib.rs"),
            false => format!("updated {}", list(&tests)),
        };
        plan.note(Outcome::Upgraded, format!("the unit tests of {name}: {how}"));
    }
    plan.changes.extend(changes);
    Ok(())
}

fn library_of(name: &str) -> PathBuf {
    format!("{name}/src/lib.rs").into()
}

/// Whether a crate has a module with the name of the step tests.
pub(crate) fn are_declared(old: &OldTree, name: &str) -> bool {
    let library = old.text(library_of(name));
    let mut code = library.lines().filter_map(|line| line.split("//").next());
    code.any(|line| line.contains("mod steps;") || line.contains("mod steps {"))
}

fn may_have_had_any(old: &OldTree, name: &str) -> bool {
    let is_crate_known = old.original(&library_of(name)).is_some();
    old.original(&steps_root(name)).is_some() || (!is_crate_known && earlier::had_step_tests(name))
}

/// Returns the change that would bring a file to this version, without losing the owner's work.
fn change_of(plan: &mut Plan, trial: &Trial, path: &Path) -> Option<Change> {
    let old = plan.old;
    let text = plan.new.files.get(path).cloned();
    let new_hash = plan.new.record.hashes.get(path);
    let Some(own_hash) = old.hashes.get(path) else {
        let is_deleted = old.original(path).is_some();
        return (!is_deleted).then_some(Change { text, is_copied: false });
    };
    if Some(own_hash) == new_hash {
        plan.record_as_new(path);
        return None;
    }
    let is_untouched = old.is_untouched(path);
    if is_untouched == Some(true) {
        return Some(Change { text, is_copied: true });
    }
    // Without a newer text, the file is the owner's, or only the owner has changed it.
    let text = text.filter(|_| old.original(path) != new_hash)?;
    if let Some(merged) = old.merge(trial.scratch(), path, &text) {
        return Some(Change { text: Some(merged), is_copied: true });
    }
    let have = if is_untouched.is_some() { "have" } else { "may have" };
    differences::name(plan, trial, path, &format!("you {have} changed it"));
    None
}

/// Drops changes until the crate's tests compile, and notes each file that stays old.
fn drop_what_fails(
    plan: &mut Plan,
    trial: &mut Trial,
    name: &str,
    changes: &mut Changes,
) -> Result<()> {
    let root = steps_root(name);
    let is_root_old = plan.record.hashes.get(&root) != plan.new.record.hashes.get(&root);
    loop {
        if is_root_old && !changes.contains_key(&root) {
            // The root names the other files, so none can be added or removed without it.
            changes.retain(|path, change| {
                let is_present = plan.old.files.contains_key(path);
                is_step_test_of(name, path) && is_present && change.text.is_some()
            });
        }
        if changes.is_empty() {
            return Ok(());
        }
        let Some(errors) = trial.check_tests(plan, changes, name)? else { return Ok(()) };
        let tests = changes.keys().filter(|path| is_step_test_of(name, path));
        let mut failed: Vec<PathBuf> = tests.cloned().collect();
        let is_in_tests = errors.files.iter().any(|path| is_step_test_of(name, path));
        if failed.iter().any(|path| errors.files.contains(path)) {
            failed.retain(|path| errors.files.contains(path));
        } else if is_in_tests && changes.contains_key(&root) {
            // A file that stays old needs the old root.
            failed = vec![root.clone()];
        } else {
            changes.clear();
        }
        changes.retain(|path, _| !failed.contains(path));
        let files = list(&failed);
        let why = format!(
            "your crate would not compile with the newer {files}: {errors}; if you fix that, the \
             next upgrade tries again"
        );
        plan.could_not_update(format!("the unit tests of {name}"), &why);
    }
}

fn list(paths: &[PathBuf]) -> String {
    let names = paths.iter().filter_map(|path| path.file_name()?.to_str());
    names.collect::<Vec<_>>().join(", ")
}
