//! Decides what becomes of each file outside the students' crates. A file that neither version has
//! handed out stays where it is.

use crate::files::{LOCK_FILE, Scratch, has_extension, in_student_crate, is_litter};
use crate::manifest_merge::{Conflict, Merged};
use crate::old_tree::parse;
use crate::plan::{Change, Outcome, Plan};
use crate::{git, manifest_merge};
use course::{Result, Solutions};
use sources::hash;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

pub(crate) fn plan(plan: &mut Plan) -> Result<()> {
    let old = plan.old;
    let scratch = Scratch::beside(&old.root)?;
    let paths: BTreeSet<&PathBuf> = plan.new.files.keys().chain(old.record.hashes.keys()).collect();
    for path in paths {
        let is_filter = [".gitignore", ".ignore"].iter().any(|name| path == Path::new(name));
        let is_of_editor = path.starts_with(".vscode") || path == Path::new(".devcontainer.json");
        let is_own_setting = is_of_editor && old.is_untouched(path) != Some(true);
        let is_owners = (is_filter || is_own_setting) && old.files.contains_key(path);
        let is_newer = old.original(path) != plan.new.record.hashes.get(path);
        if is_owners && is_own_setting && is_newer {
            let what = "your own settings stay, although the newer version has others";
            plan.note(Outcome::Kept, format!("{}: {what}", path.display()));
        }
        if !is_owners && !in_student_crate(path) && path != Path::new(LOCK_FILE) {
            plan_file(plan, &scratch, path);
        }
    }
    // Cargo rewrites the lock file in every tree, so it changes only along with other files.
    if !plan.changes.is_empty() {
        let text = plan.new.files.get(Path::new(LOCK_FILE)).cloned();
        plan.set(Path::new(LOCK_FILE), Change { text, is_copied: true });
    }
    for path in old.files.keys().filter(|path| is_litter(path)) {
        plan.set(path, Change { text: None, is_copied: false });
    }
    let file = Solutions::FILE;
    if plan.new.files.contains_key(Path::new(file)) && git::would_commit(&old.root, file) {
        plan.remarks.push(format!(
            "Git does not ignore the file {file}, so a push could publish the labs' solutions.\n\
             To prevent that, add the line /{file} to .gitignore,\n\
             and run `git rm --cached --force --ignore-unmatch {file}` in your workspace.\n\
             If you have already committed the file, those commits still contain it."
        ));
    }
    Ok(())
}

fn plan_file(plan: &mut Plan, scratch: &Scratch, path: &Path) {
    let old = plan.old;
    let name = path.display();
    let text = plan.new.files.get(path).cloned();
    let new_hash = plan.new.record.hashes.get(path);
    let is_untouched = old.is_untouched(path);
    // With equal hashes, only white space differs, and either side may have changed it.
    let is_alike = old.hashes.get(path) == new_hash;
    if is_untouched != Some(false) || is_alike {
        plan.set(path, Change { text, is_copied: is_untouched.is_none() || is_alike });
        // Only records from 2026.7 on, which have a style, list every file that was handed out.
        let is_owners = old.record.style.is_some() && old.files.contains_key(path);
        if is_owners && is_untouched.is_none() && !is_alike {
            let what = "the newer version has a file with this name, which replaces yours";
            plan.note(Outcome::Replaced, format!("{name}: {what}"));
        }
    } else if old.original(path) == new_hash {
        plan.note(
            Outcome::Kept,
            format!("{name}: only you have changed it, so your version stays"),
        );
    } else if let Some(merged) = merge(plan, scratch, path) {
        plan.set(path, Change { text: Some(merged.text), is_copied: true });
        plan.note_merge(path);
        merged.conflicts.iter().for_each(|conflict| note_conflict(plan, path, conflict));
    } else {
        let what = if text.is_some() { "replaces" } else { "removes" };
        plan.set(path, Change { text, is_copied: true });
        let note = format!("{name}: you had changed it, but the newer version {what} it");
        plan.note(Outcome::Replaced, note);
    }
}

fn note_conflict(plan: &mut Plan, path: &Path, conflict: &Conflict) {
    let Conflict { key, own, new, is_kept } = conflict;
    let [own, new] =
        [own, new].map(|text| text.as_ref().map_or("no entry".into(), |it| format!("`{it}`")));
    let (outcome, what) = match is_kept {
        true => (Outcome::Kept, format!("your {key} stays, although the newer version has {new}")),
        false => (Outcome::Replaced, format!("the kit needs {new} for {key}, where you had {own}")),
    };
    plan.note(outcome, format!("{}: {what}", path.display()));
}

/// Merged sources of the kit might not compile, and grading uses the originals anyway.
fn merge(plan: &Plan, scratch: &Scratch, path: &Path) -> Option<Merged> {
    let old = plan.old;
    let new = plan.new.files.get(path).filter(|_| !has_extension(path, "rs"))?;
    if manifest_merge::is_merged_by_keys(path) {
        let own = &old.files[path];
        let is_original = |text: &Vec<u8>| old.original(path) == Some(&hash(text));
        let restored = || manifest_merge::without_additions(own, new).filter(is_original);
        let base = old.original_text(path).or_else(restored);
        return manifest_merge::merge(own, base.as_deref(), new);
    }
    let text = old.merge(scratch, path, new)?;
    let is_valid = !has_extension(path, "toml") || parse(&text).is_some();
    is_valid.then_some(Merged { text, conflicts: Vec::new() })
}
