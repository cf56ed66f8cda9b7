//! Replaces the students' crates that were not begun. In any doubt, a crate stays.

use crate::files::{is_code_of, is_step_test_of, link_before, steps_root};
use crate::old_tree::parts;
use crate::plan::{Change, Changes, Outcome, Plan};
use crate::trial::Trial;
use crate::{Style, Tree, earlier, step_tests};
use course::{GIVEN_PARTS_FILE, edition, student_crates};
use restrictions::{tasks_in, tokens};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// Why a crate keeps its code.
enum Stay {
    /// The owner works in it, and this version has the same skeleton.
    Current,
    /// The owner may work in it, or it has a given part. Its step tests can be upgraded.
    Old(&'static str),
    /// Nothing in it may change.
    Whole(String),
}

pub fn plan(plan: &mut Plan, trial: &mut Trial) -> Result<(), String> {
    let mut replaced = BTreeMap::new();
    let mut staying = BTreeMap::new();
    let is_handed_out = |name: &&str| plan.new.files.keys().any(|path| path.starts_with(name));
    let names: Vec<&str> = student_crates().iter().copied().filter(is_handed_out).collect();
    for name in &names {
        match reason_to_stay(plan, name) {
            Some(stay) => _ = staying.insert(*name, stay),
            None => _ = replaced.insert(*name, replacement(plan, name)),
        }
    }
    while let Some((name, why)) = first_misfit(plan, trial, &replaced, &staying)? {
        replaced.remove(name);
        staying.insert(name, Stay::Whole(why));
    }
    plan_given_parts(plan, &staying);
    for name in &names {
        if let Some(changes) = replaced.remove(name).filter(|changes| !changes.is_empty()) {
            plan.changes.extend(changes);
            let is_added = !plan.old.root.join(name).exists();
            let why = if is_added { "your tree lacked it" } else { "you had not begun it" };
            plan.note(Outcome::Upgraded, format!("{name}: {why}"));
        }
    }
    for name in names {
        if let Some(stay) = staying.remove(name) {
            keep(plan, trial, name, stay)?;
        }
    }
    Ok(())
}

fn reason_to_stay(plan: &Plan, name: &str) -> Option<Stay> {
    let old = plan.old;
    let paths = paths_of(plan, name);
    if paths.iter().any(|path| link_before(&old.root, path).is_some()) {
        return Some(Stay::Whole("it is behind a link".into()));
    }
    if !old.root.join(name).exists() {
        return None;
    }
    if old.style() == Style::Exercise {
        return Some(Stay::Whole("the tree may be an exercise, with a bug to find".into()));
    }
    let present = earlier::digest(name, &old.hashes);
    let newest = earlier::digest(name, &plan.new.record.hashes);
    let recorded = earlier::digest(name, &old.record.hashes);
    let committed = earlier::digest(name, &old.first_commit);
    let is_released = present.as_ref().is_some_and(|own| earlier::is_known(Path::new(name), own));
    let is_original = present.is_some() && [&newest, &recorded, &committed].contains(&&present);
    let handed_out = recorded.or(committed);
    let has_own_step_tests = has_own_step_tests(plan, name);
    if (!is_released && !is_original) || has_own_step_tests {
        return Some(match handed_out {
            _ if present == newest || handed_out == newest => Stay::Current,
            _ if is_released || is_original => Stay::Old("you have changed its step tests"),
            Some(_) => Stay::Old("you have begun it"),
            None => Stay::Old("it differs from each known skeleton, so you may have begun it"),
        });
    }
    if !is_released && first_open_part(name, &plan.new.files) < first_open_part(name, &old.files) {
        return Some(Stay::Old("it came with a part filled in, which this version leaves open"));
    }
    None
}

/// Returns the paths that a crate has or had in either tree.
fn paths_of(plan: &Plan, name: &str) -> BTreeSet<PathBuf> {
    let old = plan.old;
    let known = old.record.hashes.keys().chain(old.first_commit.keys());
    let paths = known.chain(old.files.keys()).chain(plan.new.files.keys());
    paths.filter(|path| path.starts_with(name)).cloned().collect()
}

/// Whether the owner may have edited, added or deleted step tests.
fn has_own_step_tests(plan: &Plan, name: &str) -> bool {
    let old = plan.old;
    let is_own = |path: &PathBuf| {
        old.is_untouched(path) != Some(true)
            && old.hashes.get(path) != plan.new.record.hashes.get(path)
    };
    let are_deleted =
        step_tests::are_declared(old, name) && !old.files.contains_key(&steps_root(name));
    are_deleted || old.files.keys().filter(|path| is_step_test_of(name, path)).any(is_own)
}

/// Returns the place in the course of the first part with a task in this crate.
fn first_open_part(name: &str, files: &Tree) -> usize {
    let mut open = BTreeSet::new();
    for (path, text) in files.iter().filter(|(path, _)| is_code_of(name, path)) {
        let text = String::from_utf8_lossy(text);
        open.extend(
            tasks_in(path, &text, &tokens(text.as_bytes())).into_iter().map(|task| task.part),
        );
    }
    parts().position(|part| open.contains(&part.name)).unwrap_or(usize::MAX)
}

/// Returns the changes that give a crate this version's sources. Other files, such as the manifest,
/// are replaced only if they are untouched.
fn replacement(plan: &Plan, name: &str) -> Changes {
    let mut changes = Changes::new();
    for path in paths_of(plan, name) {
        let text = plan.new.files.get(&path);
        let is_free = is_code_of(name, &path)
            || is_step_test_of(name, &path)
            || !plan.old.files.contains_key(&path)
            || plan.old.is_untouched(&path) == Some(true);
        if is_free && plan.old.hashes.get(&path) != plan.new.record.hashes.get(&path) {
            changes.insert(path, Change { text: text.cloned(), is_copied: true });
        }
    }
    changes
}

/// Compiles each crate in which replaced and staying code would meet. Returns a crate that cannot
/// be replaced, with the reason.
fn first_misfit<'n>(
    plan: &Plan,
    trial: &mut Trial,
    replaced: &BTreeMap<&'n str, Changes>,
    staying: &BTreeMap<&str, Stay>,
) -> Result<Option<(&'n str, String)>, String> {
    let changes: Changes = replaced.values().flat_map(Changes::clone).collect();
    // The workspace cannot do without a crate that the old tree lacks.
    let can_stay = |name: &str| !replaced[name].is_empty() && plan.old.root.join(name).exists();
    for name in student_crates() {
        let group = with_dependencies(name);
        let mut suspects = replaced.keys().filter(|name| group.contains(*name) && can_stay(name));
        let Some(suspect) = suspects.clone().find(|own| *own == name).or_else(|| suspects.next())
        else {
            continue;
        };
        let is_present = replaced.contains_key(name) || staying.contains_key(name);
        if !is_present || !group.iter().any(|name| staying.contains_key(name)) {
            continue;
        }
        if let Some(errors) = trial.check_library(plan, &changes, name)? {
            let why = format!("with this version's skeleton, {name} does not compile: {errors}");
            return Ok(Some((suspect, why)));
        }
    }
    Ok(None)
}

fn with_dependencies(name: &'static str) -> BTreeSet<&'static str> {
    let mut group = BTreeSet::from([name]);
    // No crate uses a later one.
    for row in edition().outline.crates.iter().rev() {
        if group.contains(row.name.as_str()) {
            group.extend(row.uses.iter().map(String::as_str));
        }
    }
    group
}

/// A part counts as given if its crate came with it.
fn plan_given_parts(plan: &mut Plan, staying: &BTreeMap<&str, Stay>) {
    let before = plan.old.text(GIVEN_PARTS_FILE);
    let mut after = String::new();
    for part in parts() {
        let is_staying = staying.contains_key(part.student_crate());
        let list = if is_staying { &before } else { &plan.new.given_parts };
        if list.lines().any(|name| name == part.name) {
            after += &format!("{}\n", part.name);
        }
    }
    if after != before {
        let text = (!after.is_empty()).then(|| after.into_bytes());
        plan.set(Path::new(GIVEN_PARTS_FILE), Change { text, is_copied: true });
    }
}

fn keep(plan: &mut Plan, trial: &mut Trial, name: &str, stay: Stay) -> Result<(), String> {
    for path in paths_of(plan, name) {
        let is_current = matches!(stay, Stay::Current) && is_code_of(name, &path);
        if !is_current {
            plan.record_as_old(&path);
        }
    }
    match stay {
        Stay::Current => {}
        Stay::Old(why) => plan.note(Outcome::StaysOld, format!("the code of {name}: {why}")),
        Stay::Whole(why) => {
            plan.note(Outcome::StaysOld, format!("{name}: {why}"));
            return Ok(());
        }
    }
    step_tests::plan(plan, trial, name)
}
