//! Merges Cargo's files by their keys, and their lists as sets. Lines would conflict wherever both
//! sides add a member or a dependency at the same place.

use crate::manifest::{Entry, Manifest, Name, Section};
use crate::old_tree::parse;
use std::path::Path;

#[cfg(test)]
mod tests;

pub struct Merged {
    pub text: Vec<u8>,
    /// The keys that both sides have changed. They have the kit's values.
    pub conflicts: Vec<String>,
}

/// The owner's version of something, the kit's as it was handed out, and the kit's newer one.
#[derive(Clone, Copy)]
struct Versions<'v, T> {
    own: Option<&'v T>,
    base: Option<&'v T>,
    new: Option<&'v T>,
}

pub fn is_of_cargo(path: &Path) -> bool {
    path.ends_with("Cargo.toml") || path == Path::new(crate::Vendor::CONFIGURATION)
}

/// Without a base, whatever only the owner's text has counts as the owner's addition, and the kit's
/// values win. Returns `None` if a text or the result is not TOML.
pub fn merge(own: &[u8], base: Option<&[u8]>, new: &[u8]) -> Option<Merged> {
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

/// Returns the owner's text without its additions.
fn guessed_base(own: &Manifest, new: &Manifest) -> Manifest {
    let mut base = own.clone();
    base.0.retain_mut(|section| {
        let Some(newer) = new.section(&section.name) else { return false };
        section.entries.retain_mut(|entry| {
            let Some(newer) = newer.entry(&entry.name) else { return false };
            if let Some((mut strings, newer)) = entry.strings().zip(newer.strings()) {
                strings.retain(|string| newer.contains(string));
                *entry = entry.with_strings(&strings);
            }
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

fn merge_section(versions: Versions<Section>, conflicts: &mut Vec<String>) -> Option<Section> {
    let Versions { own, base, new } = versions;
    let mut section = Section { entries: Vec::new(), ..new.or(own)?.clone() };
    let entries = new.into_iter().chain(own).flat_map(|section| &section.entries);
    for name in union(entries.map(|entry| &entry.name)) {
        let [own, base, new] = [own, base, new].map(|section| section?.entry(name));
        let entry = merge_entry(Versions { own, base, new }).unwrap_or_else(|Conflict| {
            conflicts.push(format!("{}.{}", section.name.0, name.0));
            new.cloned()
        });
        section.entries.extend(entry);
    }
    let is_removed = base.is_some() && (own.is_none() || new.is_none());
    (!is_removed || !section.entries.is_empty()).then_some(section)
}

struct Conflict;

/// Returns `None` for an entry that is removed.
fn merge_entry(versions: Versions<Entry>) -> Result<Option<Entry>, Conflict> {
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
    let new = new.ok_or(Conflict)?;
    let own = own.ok_or(Conflict)?;
    let added = own.strings().ok_or(Conflict)?;
    let base = base.and_then(Entry::strings).unwrap_or_default();
    let mut strings = new.strings().ok_or(Conflict)?;
    strings.retain(|string| added.contains(string) || !base.contains(string));
    for string in added {
        if !base.contains(&string) && !strings.contains(&string) {
            strings.push(string);
        }
    }
    // The owner's text has their comments.
    Ok(Some(own.with_strings(&strings)))
}
