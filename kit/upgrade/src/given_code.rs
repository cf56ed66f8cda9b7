//! Brings the kit's changes of the given code into a crate that its owner has begun. A file is
//! taken if it merges, opens no finished part again, and everything that compiled still does. Any
//! other file is named, and its difference is left for the owner.

use crate::crates::{paths_of, with_dependencies};
use crate::files::{has_extension, is_code_of, is_step_test_of};
use crate::plan::{Change, Changes, Outcome, Plan};
use crate::trial::{Errors, Trial};
use crate::{differences, git, manifest_merge};
use course::Result;
use sources::{hash, tasks_in, tokens};
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The files of a begun crate that the kit has changed, apart from its step tests.
pub(crate) struct GivenCode {
    name: &'static str,
    /// This crate, and the begun crates that use it.
    users: Vec<&'static str>,
    /// The changes that merge, until they are known to compile.
    untried: Changes,
    taken: Vec<PathBuf>,
    /// The reason why each other file stays old.
    reasons: BTreeMap<PathBuf, String>,
}

impl GivenCode {
    pub(crate) fn compare(
        plan: &Plan,
        trial: &Trial,
        name: &'static str,
        begun: &[&'static str],
    ) -> GivenCode {
        let users = begun.iter().copied().filter(|user| with_dependencies(user).contains(name));
        let mut code = GivenCode {
            name,
            users: users.collect(),
            untried: Changes::new(),
            taken: Vec::new(),
            reasons: BTreeMap::new(),
        };
        let own_code = plan.old.files.iter().filter(|(path, _)| is_code_of(name, path));
        let open: BTreeSet<String> =
            own_code.flat_map(|(path, text)| open_parts(path, text)).collect();
        for path in paths_of(plan, name).into_iter().filter(|path| is_outdated(plan, name, path)) {
            match merged(plan, trial, &path, &open) {
                Ok(text) => _ = code.untried.insert(path, Change { text, is_copied: true }),
                Err(why) => _ = code.reasons.insert(path, why.message),
            }
        }
        code
    }

    /// Takes all changes if they compile together, and otherwise each one that compiles by itself.
    pub(crate) fn take_what_compiles(&mut self, plan: &mut Plan, trial: &mut Trial) -> Result<()> {
        if self.untried.is_empty() {
            return Ok(());
        }
        let all = self.untried.clone();
        if self.try_to_take(plan, trial, all.clone())? || all.len() == 1 {
            return Ok(());
        }
        for change in all {
            self.try_to_take(plan, trial, Changes::from([change]))?;
        }
        Ok(())
    }

    fn try_to_take(
        &mut self,
        plan: &mut Plan,
        trial: &mut Trial,
        changes: Changes,
    ) -> Result<bool> {
        if let Some(errors) = self.errors_with(plan, trial, &changes)? {
            let why = match trial.check_library(plan, &Changes::new(), self.name)? {
                Some(own) => format!(
                    "your crate {} does not compile: {own}; fix that, and run the upgrade again",
                    self.name
                ),
                None => format!("your code would not compile with the newer file: {errors}"),
            };
            self.reasons.extend(changes.into_keys().map(|path| (path, why.clone())));
            return Ok(false);
        }
        for (path, change) in changes {
            self.untried.remove(&path);
            self.reasons.remove(&path);
            plan.set(&path, change);
            self.taken.push(path);
        }
        Ok(true)
    }

    /// Returns the errors that these changes cause. A later crate or a test that is broken without
    /// them does not count.
    fn errors_with(
        &self,
        plan: &Plan,
        trial: &mut Trial,
        changes: &Changes,
    ) -> Result<Option<Errors>> {
        let none = Changes::new();
        for user in &self.users {
            if let Some(errors) = trial.check_library(plan, changes, user)?
                && (*user == self.name || trial.check_library(plan, &none, user)?.is_none())
            {
                return Ok(Some(errors));
            }
        }
        let Some(errors) = trial.check_tests(plan, changes, self.name)? else { return Ok(None) };
        let with_newer_tests = changes.clone().into_iter().chain(self.newer_step_tests(plan));
        let is_harmless =
            trial.check_tests(plan, &with_newer_tests.collect(), self.name)?.is_none()
                || trial.check_tests(plan, &none, self.name)?.is_some();
        Ok((!is_harmless).then_some(errors))
    }

    /// Returns the changes of the step tests that the owner has not touched.
    fn newer_step_tests(&self, plan: &Plan) -> Changes {
        let old = plan.old;
        let is_free = |path: &PathBuf| match old.files.contains_key(path) {
            true => old.is_untouched(path) == Some(true),
            false => old.original(path).is_none(),
        };
        let paths = paths_of(plan, self.name).into_iter();
        let paths = paths.filter(|path| is_step_test_of(self.name, path) && is_free(path));
        let change = |path: PathBuf| {
            let text = plan.new.files.get(&path).cloned();
            (path, Change { text, is_copied: true })
        };
        paths.map(change).collect()
    }

    /// Records and reports what became of each file.
    pub(crate) fn finish(self, plan: &mut Plan, trial: &Trial) {
        let old = plan.old;
        for path in paths_of(plan, self.name) {
            if old.hashes.get(&path) == plan.new.record.hashes.get(&path) {
                plan.record_as_new(&path);
            }
        }
        for path in &self.taken {
            plan.record_as_new(path);
            let name = path.display();
            if plan.file(path) == plan.new.files.get(path).map(Vec::as_slice) {
                plan.note(Outcome::Upgraded, format!("{name}: now matches the newer version"));
            } else {
                plan.keep_original(path);
                plan.note_merge(path);
            }
        }
        for (path, why) in self.reasons {
            differences::name(plan, trial, &path, &why);
        }
    }
}

/// Whether the kit may have changed a file since it was handed out, and the tree lacks that change.
pub(crate) fn is_outdated(plan: &Plan, name: &str, path: &Path) -> bool {
    let new_hash = plan.new.record.hashes.get(path);
    !is_step_test_of(name, path)
        && plan.old.hashes.get(path) != new_hash
        && plan.old.original(path) != new_hash
}

/// Returns the part of each open task in a file.
fn open_parts(path: &Path, text: &[u8]) -> Vec<String> {
    if !has_extension(path, "rs") {
        return Vec::new();
    }
    let tasks = tasks_in(path, &String::from_utf8_lossy(text), &tokens(text));
    tasks.into_iter().map(|task| task.part).collect()
}

/// Returns the text with the changes of both sides, which is `None` if the file is removed. The
/// error says why the file stays old. `open` has the parts with open tasks in the crate.
fn merged(
    plan: &Plan,
    trial: &Trial,
    path: &Path,
    open: &BTreeSet<String>,
) -> Result<Option<Vec<u8>>> {
    let old = plan.old;
    let new = plan.new.files.get(path);
    let text = match (old.files.get(path), old.is_untouched(path), new) {
        (None, ..) if old.original(path).is_some() => Err("you have deleted it"),
        (None, ..) | (_, Some(true), _) => Ok(new.cloned()),
        (Some(_), None, _) => Err("you may have written or changed it yourself"),
        (Some(_), Some(false), None) => {
            Err("you have changed it, and the newer version removes it")
        }
        (Some(own), Some(false), Some(new)) => merged_text(plan, trial, path, own, new).map(Some),
    }?;
    let mut parts = text.iter().flat_map(|text| open_parts(path, text));
    match parts.find(|part| !open.contains(part)) {
        Some(part) => Err(format!(
            "the newer file would add a task to part {part}, in which you have no tasks left"
        )
        .into()),
        None => Ok(text),
    }
}

fn merged_text(
    plan: &Plan,
    trial: &Trial,
    path: &Path,
    own: &[u8],
    new: &[u8],
) -> Result<Vec<u8>, &'static str> {
    let base = plan.old.original_text(path);
    let conflict = "your changes conflict with the newer version's";
    let base = base.ok_or(
        "you have changed it, and a merge needs the original file, which is not in your \
         Git history",
    )?;
    if manifest_merge::is_merged_by_keys(path) {
        let merged = manifest_merge::merge(own, Some(&base), new);
        return merged.filter(|it| it.conflicts.is_empty()).map(|it| it.text).ok_or(conflict);
    }
    let merged = git::merge(trial.scratch(), own, &base, new).ok_or(conflict)?;
    // The owner may have made the kit's change by hand, in a file with other line breaks.
    Ok(if hash(&merged) == hash(own) { own.to_vec() } else { merged })
}
