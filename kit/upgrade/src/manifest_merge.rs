//! Merges manifests and settings by their keys, and their lists as sets. Lines would conflict
//! wherever both sides add a member or a dependency at the same place.

use crate::manifest::{Entry, Manifest, Name, Section};
use crate::old_tree::parse;
use serde_json::{Value, json};
use std::path::Path;

#[cfg(test)]
mod tests;

pub(crate) struct Merged {
    pub text: Vec<u8>,
    pub conflicts: Vec<Conflict>,
}

/// An entry for which the owner and the newer version have different values, and either may have
/// changed it. `None` is an entry that was removed.
#[derive(Debug, PartialEq)]
pub(crate) struct Conflict {
    pub key: String,
    pub own: Option<String>,
    pub new: Option<String>,
    /// Otherwise the owner's statement has become a comment.
    pub is_kept: bool,
}

/// The owner's version of something, the kit's as it was handed out, and the kit's newer one.
#[derive(Clone, Copy)]
struct Versions<'v, T> {
    own: Option<&'v T>,
    base: Option<&'v T>,
    new: Option<&'v T>,
}

pub(crate) fn is_merged_by_keys(path: &Path) -> bool {
    let settings = [crate::Vendor::CONFIGURATION, "clippy.toml", "rustfmt.toml"];
    path.ends_with("Cargo.toml") || settings.iter().any(|name| path == Path::new(name))
}

/// Whether the kit's code still compiles if the owner's entry takes the place of the newer one.
fn is_enough_for_kit(section: &str, own: Option<&Entry>, new: &Entry) -> bool {
    match section {
        "workspace.package" | "package" => !["version", "edition"].contains(&new.name.0.as_str()),
        "workspace" | "features" | "lib" => false,
        _ if section.contains("dependencies") => own.is_some_and(|own| provides(own, new)),
        _ => true,
    }
}

/// Whether a dependency has the source of another one, and all its features.
fn provides(own: &Entry, new: &Entry) -> bool {
    let [own, new] = [own, new].map(|entry| match &entry.value {
        Value::String(version) => json!({ "version": version }),
        table => table.clone(),
    });
    let has_feature = |it| own["features"].as_array().is_some_and(|all| all.contains(it));
    ["version", "path", "package"].iter().all(|key| own[key] == new[key])
        && (own["default-features"] != false || new["default-features"] == false)
        && new["features"].as_array().into_iter().flatten().all(has_feature)
}

/// Without a base, whatever only the owner's text has counts as the owner's addition, and every
/// other difference is a conflict. Returns `None` if a text or the result is not TOML.
pub(crate) fn merge(own: &[u8], base: Option<&[u8]>, new: &[u8]) -> Option<Merged> {
    let own = Manifest::parse(own)?;
    let new = Manifest::parse(new)?;
    let base = base.and_then(Manifest::parse).unwrap_or_else(|| guessed_base(&own, &new));
    let mut merged = Manifest(Vec::new());
    let mut conflicts = Vec::new();
    for name in union(new.0.iter().chain(&own.0).map(|section| &section.name)) {
        let versions =
            Versions { own: own.section(name), base: base.section(name), new: new.section(name) };
        merged.0.extend(merge_section(versions, &mut conflicts));
    }
    let text = merged.to_string().into_bytes();
    parse(&text).map(|_| Merged { text, conflicts })
}

/// Returns the owner's text without its additions. That is the base, if the owner has only added.
pub(crate) fn without_additions(own: &[u8], new: &[u8]) -> Option<Vec<u8>> {
    let shared = shared_entries(&Manifest::parse(own)?, &Manifest::parse(new)?, |_, _, _| true);
    Some(shared.to_string().into_bytes())
}

/// Leaves out the values that the owner may have changed. Only the kit changes its version,
/// which the entries of its own crates repeat.
fn guessed_base(own: &Manifest, new: &Manifest) -> Manifest {
    shared_entries(own, new, |section, own, new| {
        let is_version = section == "workspace.package" && own.name.0 == "version";
        let mut updated = own.value.clone();
        if let Some(version) = updated.get_mut("version").filter(|_| new.value["path"].is_string())
        {
            *version = new.value["version"].clone();
        }
        is_version || updated == new.value
    })
}

/// Returns the owner's entries that both texts have: the common items of lists, and the other
/// values that `is_wanted` accepts. It gets the name of the section, and both entries.
fn shared_entries(
    own: &Manifest,
    new: &Manifest,
    is_wanted: fn(&str, &Entry, &Entry) -> bool,
) -> Manifest {
    let mut base = own.clone();
    base.0.retain_mut(|section| {
        let Some(newer) = new.section(&section.name) else { return false };
        section.entries.retain_mut(|entry| {
            let Some(newer) = newer.entry(&entry.name) else { return false };
            let Some((mut strings, items)) = entry.strings().zip(newer.strings()) else {
                return is_wanted(&section.name.0, entry, newer);
            };
            strings.retain(|string| items.contains(string));
            *entry = entry.with_strings(&strings);
            true
        });
        true
    });
    base
}

fn union<'n>(names: impl Iterator<Item = &'n Name>) -> Vec<&'n Name> {
    let mut union = Vec::new();
    for name in names {
        if !union.contains(&name) {
            union.push(name);
        }
    }
    union
}

fn merge_section(versions: Versions<Section>, conflicts: &mut Vec<Conflict>) -> Option<Section> {
    let Versions { own, base, new } = versions;
    let mut section = Section { entries: Vec::new(), ..new.or(own)?.clone() };
    let entries = new.into_iter().chain(own).flat_map(|section| &section.entries);
    for name in union(entries.map(|entry| &entry.name)) {
        let [own, base, new] = [own, base, new].map(|section| section?.entry(name));
        let entry = merge_entry(Versions { own, base, new }).unwrap_or_else(|BothChanged| {
            let text = |entry: Option<&Entry>| Some(entry?.statement.trim().to_owned());
            let key = format!("{}.{}", section.name.0, name.0).trim_start_matches('.').to_owned();
            let is_kept = new.is_none_or(|new| is_enough_for_kit(&section.name.0, own, new));
            conflicts.push(Conflict { key, own: text(own), new: text(new), is_kept });
            let mut entry = if is_kept { own } else { new }?.clone();
            let replaced = own.filter(|_| !is_kept).into_iter().flat_map(|it| it.statement.lines());
            entry.comments.extend(replaced.map(|line| format!("# before the upgrade: {line}\n")));
            Some(entry)
        });
        section.entries.extend(entry);
    }
    let is_removed = base.is_some() && (own.is_none() || new.is_none());
    (!is_removed || !section.entries.is_empty()).then_some(section)
}

struct BothChanged;

/// Returns `None` for an entry that is removed.
fn merge_entry(versions: Versions<Entry>) -> Result<Option<Entry>, BothChanged> {
    let Versions { own, base, new } = versions;
    let [own_value, base_value, new_value] = [own, base, new].map(|entry| Some(&entry?.value));
    if new == base {
        return Ok(own.cloned());
    }
    let has_own_comments = own.zip(base).is_some_and(|(own, base)| {
        own.strings().is_some() && own.statement.contains('#') && own.statement != base.statement
    });
    if own_value == base_value && !(has_own_comments && new.and_then(Entry::strings).is_some()) {
        return Ok(new.cloned());
    }
    if new_value == base_value || new_value == own_value {
        return Ok(own.cloned());
    }
    let new = new.ok_or(BothChanged)?;
    let own = own.ok_or(BothChanged)?;
    let added = own.strings().ok_or(BothChanged)?;
    let base = base.and_then(Entry::strings).unwrap_or_default();
    let mut strings = new.strings().ok_or(BothChanged)?;
    strings.retain(|string| added.contains(string) || !base.contains(string));
    for string in added {
        if !base.contains(&string) && !strings.contains(&string) {
            strings.push(string);
        }
    }
    // The owner's text has their comments.
    Ok(Some(own.with_strings(&strings)))
}
