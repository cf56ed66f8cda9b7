//! Replaces the students' crates that were not begun. In any doubt, a crate counts as begun.

use crate::files::{is_code_of, is_step_test_of, link_before, steps_root};
use crate::given_code::{GivenCode, is_outdated};
use crate::old_tree::parts;
use crate::plan::{Change, Changes, Outcome, Plan};
use crate::trial::Trial;
use crate::{Style, Tree, differences, earlier, step_tests};
use course::{GIVEN_PARTS_FILE, Part, Result, edition, student_crates};
use sources::{tasks_in, tokens};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

const OTHER_PARTS: &str =
    "you have started it, and the newer version comes with different parts already solved";

/// Why a crate is not replaced.
enum Stay {
    /// The owner works in it. The kit's changes are merged into it.
    Begun,
    /// Its code stays as it is, but its step tests can be upgraded.
    Old(&'static str),
    /// Nothing in it may change.
    Whole(String),
}

pub(crate) fn plan(plan: &mut Plan, trial: &mut Trial) -> Result<()> {
    let mut replaced = BTreeMap::new();
    let mut staying = BTreeMap::new();
    let is_handed_out = |name: &&str| plan.new.files.keys().any(|path| path.starts_with(name));
    let names: Vec<&str> = student_crates().iter().copied().filter(is_handed_out).collect();
    for name in &names {
        match reason_to_stay(plan, name) {
            Some(stay) => _ = staying.insert(*name, stay),
            // Cargo cannot load the workspace without it.
            None if !plan.old.root.join(name).exists() => {
                plan.changes.extend(replacement(plan, name));
                let note = format!("{name}: added this crate, which your workspace did not have");
                plan.note(Outcome::Upgraded, note);
            }
            None => _ = replaced.insert(*name, replacement(plan, name)),
        }
    }
    let is_begun = |name: &&str| matches!(staying.get(name), Some(Stay::Begun));
    let begun: Vec<&str> = names.iter().copied().filter(is_begun).collect();
    let compare = |name: &&'static str| GivenCode::compare(plan, trial, name, &begun);
    let mut given: Vec<GivenCode> = begun.iter().map(compare).collect();
    // A newer skeleton may need the newer given code of a begun crate, and the other way round.
    given.iter_mut().try_for_each(|code| code.take_what_compiles(plan, trial))?;
    while let Some((name, why)) = first_misfit(plan, trial, &names, &replaced, &staying)? {
        replaced.remove(name);
        staying.insert(name, Stay::Whole(why));
    }
    for name in replaced.keys() {
        for path in unreplaceable(plan, name) {
            plan.record_as_old(&path);
            differences::name(plan, trial, &path, "you may have changed it");
        }
    }
    replaced.retain(|_, changes| !changes.is_empty());
    for name in names.iter().filter(|name| replaced.contains_key(*name)) {
        plan.changes.extend(replaced[name].clone());
        let why = if plan.new.is_release { "" } else { ", because you had not started it" };
        plan.note(Outcome::Upgraded, format!("{name}: replaced with the newer skeleton{why}"));
    }
    if !replaced.is_empty() {
        given.iter_mut().try_for_each(|code| code.take_what_compiles(plan, trial))?;
    }
    plan_given_parts(plan, &staying);
    let mut given = given.into_iter();
    for name in names {
        let Some(stay) = staying.remove(name) else { continue };
        paths_of(plan, name).iter().for_each(|path| plan.record_as_old(path));
        match stay {
            Stay::Begun => given.next().expect("each begun crate was compared").finish(plan, trial),
            Stay::Old(why) => keep_code(plan, trial, name, why),
            Stay::Whole(why) => {
                plan.could_not_update(name, &why);
                continue;
            }
        }
        step_tests::plan(plan, trial, name)?;
    }
    Ok(())
}

fn reason_to_stay(plan: &Plan, name: &str) -> Option<Stay> {
    let old = plan.old;
    let paths = paths_of(plan, name);
    if paths.iter().any(|path| link_before(&old.root, path).is_some()) {
        let why = "it is or contains a symbolic link; replace the link with a copy of what it \
                   points to, and run the upgrade again";
        return Some(Stay::Whole(why.into()));
    }
    if !old.root.join(name).exists() {
        return None;
    }
    if old.style() == Style::Exercise {
        let why = "the workspace may be a debugging exercise, whose bug an update would remove";
        return Some(Stay::Whole(why.into()));
    }
    let present = earlier::digest(name, &old.hashes);
    let newest = earlier::digest(name, &plan.new.record.hashes);
    let recorded = earlier::digest(name, &old.record.hashes);
    let committed = earlier::digest(name, &old.first_commit);
    let is_released = present.as_ref().is_some_and(|own| earlier::is_known(Path::new(name), own));
    let is_original = present.is_some() && [&newest, &recorded, &committed].contains(&&present);
    let handed_out = recorded.or(committed);
    let needs_merge = unreplaceable(plan, name).iter().any(|path| old.original(path).is_some());
    if (!is_released && !is_original) || needs_merge || has_own_step_tests(plan, name) {
        return Some(match handed_out {
            _ if present == newest || handed_out == newest => Stay::Begun,
            _ if has_other_given_parts(plan, name) => Stay::Old(OTHER_PARTS),
            Some(_) => Stay::Begun,
            None if is_released => Stay::Old("you have changed its unit tests"),
            None => Stay::Old("you may have started it (it matches no known skeleton)"),
        });
    }
    if !is_released && first_open_part(name, &plan.new.files) < first_open_part(name, &old.files) {
        return Some(Stay::Old("it came with a solution that the newer version lacks"));
    }
    None
}

/// A merge would mix the owner's solution of such a part with the kit's.
fn has_other_given_parts(plan: &Plan, name: &str) -> bool {
    let before = plan.old.text(GIVEN_PARTS_FILE);
    let is_in = |list: &str, part: &Part| list.lines().any(|given| given == part.name);
    let mut parts = parts().filter(|part| part.student_crate() == name);
    parts.any(|part| is_in(&before, part) != is_in(&plan.new.given_parts, part))
}

/// Returns the paths that a crate has or had in either tree.
pub(crate) fn paths_of(plan: &Plan, name: &str) -> BTreeSet<PathBuf> {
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
        let is_free = is_replaceable(plan, name, &path);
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
    handed_out: &[&'static str],
    replaced: &BTreeMap<&'n str, Changes>,
    staying: &BTreeMap<&str, Stay>,
) -> Result<Option<(&'n str, String)>> {
    let changes: Changes = replaced.values().flat_map(Changes::clone).collect();
    let can_stay = |name: &str| !replaced[name].is_empty();
    for name in handed_out {
        let group = with_dependencies(name);
        let mut suspects = replaced.keys().filter(|name| group.contains(*name) && can_stay(name));
        let Some(suspect) = suspects.clone().find(|own| *own == name).or_else(|| suspects.next())
        else {
            continue;
        };
        if !group.iter().any(|name| staying.contains_key(name)) {
            continue;
        }
        if let Some(errors) = trial.check_library(plan, &changes, name)? {
            let why = format!("{name} would not compile with the newer skeleton: {errors}");
            return Ok(Some((suspect, why)));
        }
    }
    Ok(None)
}

pub(crate) fn with_dependencies(name: &'static str) -> BTreeSet<&'static str> {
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

/// Leaves the newer text of each file beside a crate's code, which stays old.
fn keep_code(plan: &mut Plan, trial: &Trial, name: &str, why: &str) {
    for path in paths_of(plan, name) {
        if is_outdated(plan, name, &path) {
            let (place, text) = differences::difference(plan, trial, &path);
            plan.differences.insert(place, text);
        }
    }
    let place = differences::FOLDER;
    let advice = format!("see {place}/{name} for changes that you can make by hand");
    plan.could_not_update(format!("the code of {name}"), &format!("{why}; {advice}"));
}

/// Returns the files of a crate that [`replacement`] would leave old, such as an edited manifest.
fn unreplaceable(plan: &Plan, name: &str) -> Vec<PathBuf> {
    let paths = paths_of(plan, name).into_iter();
    paths
        .filter(|path| !is_replaceable(plan, name, path) && is_outdated(plan, name, path))
        .collect()
}

fn is_replaceable(plan: &Plan, name: &str, path: &Path) -> bool {
    is_code_of(name, path)
        || is_step_test_of(name, path)
        || !plan.old.files.contains_key(path)
        || plan.old.is_untouched(path) == Some(true)
}
