//! Decides what becomes of each file outside the students' crates. A file that neither version has
//! handed out stays where it is.

use crate::files::{LOCK_FILE, Scratch, has_extension, in_student_crate, is_litter};
use crate::manifest_merge::Merged;
use crate::old_tree::parse;
use crate::plan::{Change, Outcome, Plan};
use crate::{git, manifest_merge};
use course::Solutions;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

pub fn plan(plan: &mut Plan) -> Result<(), String> {
    let old = plan.old;
    let scratch = Scratch::beside(&old.root)?;
    let paths: BTreeSet<&PathBuf> = plan.new.files.keys().chain(old.record.hashes.keys()).collect();
    for path in paths {
        let is_filter = [".gitignore", ".ignore"].iter().any(|name| path == Path::new(name));
        let is_owners = is_filter && old.files.contains_key(path);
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
            "A push would publish the answers. To stop that, add the line /{file} to .gitignore,\n\
             and run `git rm --cached --force --ignore-unmatch {file}` in your workspace.\n\
             Earlier commits still contain them."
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
            plan.note(Outcome::Replaced, format!("your own {name}: the kit has such a file now"));
        }
    } else if old.original(path) == new_hash {
        plan.note(Outcome::Kept, format!("{name}: only you have changed it"));
    } else if let Some(merged) = merge(plan, scratch, path) {
        plan.set(path, Change { text: Some(merged.text), is_copied: true });
        let has = match old.original_text(path) {
            Some(_) => "your changes and the kit's",
            None => "your additions, but the kit's values, because Git lacks its original",
        };
        plan.note(Outcome::Merged, format!("{name}: it has {has}"));
        for key in merged.conflicts {
            plan.note(
                Outcome::Replaced,
                format!("you had changed {key} in {name}, and so had the kit"),
            );
        }
    } else {
        let kits = if text.is_some() { "so had the kit" } else { "the kit has removed it" };
        plan.set(path, Change { text, is_copied: true });
        plan.note(Outcome::Replaced, format!("you had changed {name}, and {kits}"));
    }
}

/// Merged sources of the kit might not compile, and grading uses the originals anyway.
fn merge(plan: &Plan, scratch: &Scratch, path: &Path) -> Option<Merged> {
    let old = plan.old;
    let new = plan.new.files.get(path).filter(|_| !has_extension(path, "rs"))?;
    if manifest_merge::is_of_cargo(path) {
        return manifest_merge::merge(&old.files[path], old.original_text(path).as_deref(), new);
    }
    let text = old.merge(scratch, path, new)?;
    let is_valid = !has_extension(path, "toml") || parse(&text).is_some();
    is_valid.then_some(Merged { text, conflicts: Vec::new() })
}
