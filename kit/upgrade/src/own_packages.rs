//! Keeps the owner's own packages in the workspace, and in plain `cargo test`.
//!
//! Up to 2026.6, `cargo test` ran every package in `tests`. The upgrade to 2026.7 has dropped such
//! a package from the default members, and sometimes from the members. So a tree up to that version
//! gets them back, also from the copies of its manifest. Later trees say what their owners want.

use crate::OldTree;
use crate::files::MANIFEST;
use crate::journal::COPIES;
use crate::manifest::Manifest;
use crate::old_tree::parse;
use crate::plan::{Change, Changes, Outcome, Plan};
use crate::trial::Trial;
use course::{Error, Exit, Result};
use std::fs;
use std::path::{Path, PathBuf};
use std::slice::from_ref;

const LAST_RELEASE_TO_MEND: [u32; 2] = [2026, 7];

const MEMBERS: &str = "members";
const DEFAULT_MEMBERS: &str = "default-members";
const DEPENDENCIES: &str = "workspace.dependencies";

/// Removes the kit's former members, which a merge without a base takes for the owner's.
pub(crate) fn remove_former_members(plan: &mut Plan) {
    let Some(mut manifest) = planned_manifest(plan) else { return };
    let is_removed = |folder: &str| {
        let change = plan.changes.get(&Path::new(folder).join(MANIFEST));
        change.is_some_and(|change| change.text.is_none())
    };
    let is_former_default = |folder: &str| folder == "tests/*" && is_early(plan.old);
    let before = manifest.to_string();
    manifest.edit_list(MEMBERS, |all| all.retain(|it| !is_removed(it)));
    manifest.edit_list(DEFAULT_MEMBERS, |all| {
        all.retain(|it| !is_removed(it) && !is_former_default(it));
    });
    // Cargo warns of a profile for a package that is gone.
    let gone =
        plan.changes.iter().filter(|(path, it)| path.ends_with(MANIFEST) && it.text.is_none());
    let gone = gone.filter_map(|(path, _)| parse(plan.old.files.get(path)?));
    let gone: Vec<_> = gone.map(|manifest| manifest["package"]["name"].clone()).collect();
    let is_gone = |name: &str| {
        let is_named = |text: &Vec<u8>| parse(text).is_some_and(|it| it["package"]["name"] == name);
        let mut manifests = plan.new.files.iter().filter(|(path, _)| path.ends_with(MANIFEST));
        gone.iter().any(|it| it == name) && !manifests.any(|(_, text)| is_named(text))
    };
    manifest.0.retain_mut(|section| match section.name.0.split('.').collect::<Vec<_>>()[..] {
        ["profile", _, "package", name] => !is_gone(name),
        ["profile", _, "package"] => {
            section.entries.retain(|entry| !is_gone(&entry.name.0));
            true
        }
        _ => true,
    });
    if manifest.to_string() != before {
        plan.set(Path::new(MANIFEST), change_to(&manifest));
    }
}

/// Keeps each dependency of the workspace that the kit has dropped, if a manifest of the owner
/// inherits it.
pub(crate) fn keep_inherited_dependencies(plan: &mut Plan) {
    let old = plan.old;
    let Some(earlier) = Manifest::parse(old.text(MANIFEST).as_bytes()) else { return };
    let is_owners =
        |path: &&PathBuf| path.ends_with(MANIFEST) && old.is_untouched(path) != Some(true);
    for path in old.files.keys().filter(is_owners) {
        let Some(mut manifest) = planned_manifest(plan) else { return };
        let before = manifest.to_string();
        let package = String::from_utf8_lossy(plan.file(path).unwrap_or_default());
        add_inherited(&mut manifest, &package, from_ref(&earlier));
        if manifest.to_string() != before {
            plan.set(Path::new(MANIFEST), change_to(&manifest));
        }
    }
}

pub(crate) fn restore(plan: &mut Plan, trial: &mut Trial) -> Result<()> {
    if !is_early(plan.old) {
        return Ok(());
    }
    let earlier = earlier_manifests(plan.old);
    for folder in own_packages(plan) {
        let Some(before) = planned_manifest(plan) else { break };
        let after = with_package(before.clone(), &folder, plan.old, &earlier);
        if after.to_string() == before.to_string() {
            continue;
        }
        let changes = Changes::from([(MANIFEST.into(), change_to(&after))]);
        match trial.load(plan, &changes) {
            Ok(_) => {
                plan.set(Path::new(MANIFEST), change_to(&after));
                let note = format!("Cargo.toml: added your package {folder} to the workspace");
                plan.note(Outcome::Changed, note);
            }
            Err(Error { exit: Exit::Usage, .. }) => {
                let why = "`cargo test` does not run it, because Cargo cannot load it as part of \
                           the workspace; check its Cargo.toml, and add it to `members` and \
                           `default-members` in the main Cargo.toml";
                plan.note(Outcome::StaysOld, format!("your package {folder}: {why}"));
            }
            Err(failure) => return Err(failure),
        }
    }
    Ok(())
}

fn is_early(old: &OldTree) -> bool {
    old.release().as_slice() <= LAST_RELEASE_TO_MEND.as_slice()
}

fn planned_manifest(plan: &Plan) -> Option<Manifest> {
    Manifest::parse(plan.file(Path::new(MANIFEST))?)
}

fn change_to(manifest: &Manifest) -> Change {
    Change { text: Some(manifest.to_string().into_bytes()), is_copied: true }
}

/// Returns the tree's manifest, and its copies from earlier upgrades.
fn earlier_manifests(old: &OldTree) -> Vec<Manifest> {
    let folders = (1..).map(|number| old.root.join(format!("{COPIES}/{number}")));
    let copies = folders.take_while(|folder| folder.exists()).map(|folder| folder.join(MANIFEST));
    let texts = [old.root.join(MANIFEST)].into_iter().chain(copies).flat_map(fs::read);
    texts.filter_map(|text| Manifest::parse(&text)).collect()
}

/// Returns the folders of the packages that are neither the kit's nor workspaces of their own.
fn own_packages(plan: &Plan) -> Vec<String> {
    let mut folders = Vec::new();
    for path in plan.old.files.keys().filter(|path| path.ends_with(MANIFEST)) {
        let manifest = plan.file(path).and_then(parse).unwrap_or_default();
        let is_kits = plan.new.files.contains_key(path) || plan.old.original(path).is_some();
        if !is_kits && manifest["package"].is_object() && manifest["workspace"].is_null() {
            folders.extend(path.parent().map(|it| it.to_string_lossy().replace('\\', "/")));
        }
    }
    folders
}

fn with_package(
    mut manifest: Manifest,
    folder: &str,
    old: &OldTree,
    earlier: &[Manifest],
) -> Manifest {
    let parent = folder.rsplit_once('/').map_or("", |(parent, _)| parent);
    let is_listed = |manifest: &Manifest, key: &str| {
        let list = manifest.list(key).unwrap_or_default();
        list.iter().any(|it| it.trim_end_matches('/') == folder || *it == format!("{parent}/*"))
    };
    let was_listed = |key: &str| parent == "tests" || earlier.iter().any(|it| is_listed(it, key));
    if !was_listed(MEMBERS) || is_listed(&manifest, "exclude") {
        return manifest;
    }
    for key in [MEMBERS, DEFAULT_MEMBERS] {
        if was_listed(key) && !is_listed(&manifest, key) {
            manifest.edit_list(key, |all| all.push(folder.to_owned()));
        }
    }
    add_inherited(&mut manifest, &old.text(Path::new(folder).join(MANIFEST)), earlier);
    manifest
}

/// Adds the dependencies that a package inherits, if only an earlier manifest has them.
fn add_inherited(manifest: &mut Manifest, package: &str, earlier: &[Manifest]) {
    for name in inherited_dependencies(package) {
        let entry = earlier.iter().find_map(|it| it.entry(DEPENDENCIES, &name));
        if let Some(entry) = entry.filter(|_| manifest.entry(DEPENDENCIES, &name).is_none()) {
            manifest.set(DEPENDENCIES, entry.clone());
        }
    }
}

/// Returns the names of the dependencies that a package's manifest takes from the workspace.
pub fn inherited_dependencies(package: &str) -> Vec<String> {
    let package = parse(package.as_bytes()).unwrap_or_default();
    let tables = ["dependencies", "dev-dependencies", "build-dependencies"];
    let platforms = package["target"].as_object().into_iter().flat_map(|all| all.values());
    let tables = platforms.chain([&package]).flat_map(|it| tables.map(|table| &it[table]));
    let all = tables.filter_map(|table| table.as_object()).flatten();
    all.filter(|(_, it)| it["workspace"] == true).map(|(name, _)| name.clone()).collect()
}
