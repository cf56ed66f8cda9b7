//! Adapts the manifests to a handout, in which plain `cargo test` builds only the students' crates
//! and the graded tests, and `cargo run` starts the runner.
//!
//! Edits use the positions that `toml` reports, so comments and layout stay. toml_edit would turn
//! on features of winnow, and every student's first build would have to compile them.

use super::editions::foreign_paths;
use super::in_order;
use super::marks::join_collapsing_blanks;
use super::tree::Tree;
use course::{LEGACY_DEPENDENCY, Result, dependencies, edition, student_crates};
use std::collections::BTreeSet;
use std::ops::Range;
use std::path::Path;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

const MANIFEST: &str = "Cargo.toml";

/// A later compiler may warn about the kit, and a student can do nothing about that.
pub(crate) const NO_WARNINGS: &str = "[lints.rust]\nwarnings = \"allow\"";

const WHY_ALL_ARE_USED: &str =
    "// Without this, Cargo would advise you to remove the crates that you do not use yet.";

/// A key with its value, or a string in an array.
pub struct Entry<'e> {
    /// The keys that lead to the entry. A string in an array counts as the last key.
    pub path: &'e [&'e str],
    pub value: &'e DeValue<'e>,
    pub source: &'e str,
}

/// Returns the manifest of the workspace. `is_left_out` says whether a folder is left out.
pub(crate) fn adapt_workspace_manifest(
    text: &str,
    is_left_out: impl Fn(&Path) -> bool,
) -> Result<String> {
    let text = edit(text, |entry| {
        let folder = match entry.path {
            ["workspace", "members", folder] | ["profile", _, "package", folder] => folder,
            ["workspace", "dependencies", _] => entry.value.get("path")?.get_ref().as_str()?,
            _ => return None,
        };
        is_left_out(folder.as_ref()).then(String::new)
    })?;
    edit(&text, |entry| match entry.path {
        ["workspace", "members"] => {
            let (first, others) = entry.source.split_once('[')?;
            let members = format!("{first}[\n    {:?},{others}", in_order::FOLDER);
            Some(format!("default-members = {:?}\n{members}", default_members()))
        }
        // Its programs are compiled again after each edit, like those of Raft's tests.
        ["profile", "dev", "package", "raft-tests"] => {
            let copy = entry.source.replacen("raft-tests", in_order::PACKAGE, 1);
            Some(format!("{}\n{copy}", entry.source))
        }
        _ => None,
    })
}

/// Removes each dependency of the workspace that no package of the tree inherits, because Cargo
/// warns about it.
pub(crate) fn remove_unused_dependencies(tree: &mut Tree) -> Result<()> {
    let manifests = tree.iter().filter(|(path, _)| path.ends_with(MANIFEST));
    let texts = manifests.map(|(_, bytes)| String::from_utf8_lossy(bytes));
    let used = BTreeSet::from_iter(texts.flat_map(|text| upgrade::inherited_dependencies(&text)));
    let Some(workspace) = tree.get_mut(Path::new(MANIFEST)) else { return Ok(()) };
    let text = edit(&String::from_utf8_lossy(workspace), |entry| match entry.path {
        ["workspace", "dependencies", name] if !used.contains(*name) => Some(String::new()),
        _ => None,
    })?;
    *workspace = text.into_bytes();
    Ok(())
}

/// Returns the lines for a student's crate that count as a use of each dependency. The table
/// `[lints.cargo]` could silence Cargo too, but its older versions warn about that table.
pub(crate) fn use_of_all(name: &str) -> String {
    let mut crates = dependencies(name);
    crates.retain(|dependency| *dependency != "std");
    crates.push(LEGACY_DEPENDENCY);
    crates.sort_unstable();
    let imports = crates.iter().map(|dependency| dependency.replace('-', "_") + " as _");
    format!("\n{WHY_ALL_ARE_USED}\nuse ::{{{}}};\n", Vec::from_iter(imports).join(", "))
}

/// Leaves out an optional crate, whose open tasks would stop plain `cargo test`.
fn default_members() -> Vec<&'static str> {
    let is_usual = |name: &&str| !edition().course.is_optional_crate(name);
    let crates = student_crates().iter().copied().filter(is_usual);
    crates.chain([in_order::FOLDER, "kit/lab"]).collect()
}

/// Returns the manifest of a package, without the dependencies of tests that are not handed out,
/// and without those on the crates of other editions.
pub(crate) fn adapt_package_manifest(path: &Path, text: &str) -> Result<String> {
    let is_students = student_crates().iter().any(|name| path.starts_with(name));
    let foreign = foreign_paths()?;
    let is_foreign = |name: &str| foreign.iter().any(|folder| folder == name);
    let text = edit(text, |entry| match entry.path {
        ["dependencies", name] | ["features", "default", name] if is_foreign(name) => {
            Some(String::new())
        }
        ["dev-dependencies"] => Some(String::new()),
        ["lints"] if !is_students => Some(NO_WARNINGS.into()),
        _ => None,
    })?;
    // `cargo test` would compile these a second time, to find no test in them.
    Ok(match path {
        _ if path.starts_with("tests") => text + "\n[lib]\ntest = false\ndoctest = false\n",
        _ if path.starts_with("kit/lab") => text + "\n[[bin]]\nname = \"lab\"\ntest = false\n",
        _ => text,
    })
}

/// Replaces each entry for which `replacement` returns a text. An empty text removes the entry.
pub fn edit(text: &str, replacement: impl Fn(&Entry) -> Option<String>) -> Result<String> {
    let root = DeValue::Table(DeTable::parse(text).map_err(|it| it.to_string())?.into_inner());
    let (mut open, mut edits) = (vec![(Vec::new(), &root)], Vec::new());
    while let Some((parent, value)) = open.pop() {
        for (key, span, value) in children(value) {
            let path = [&parent[..], &[key]].concat();
            match replacement(&Entry { path: &path, value, source: &text[span.clone()] }) {
                Some(new) if new.is_empty() => edits.push((with_separator(text, span), new)),
                Some(new) => edits.push((span, new)),
                None => open.push((path, value)),
            }
        }
    }
    edits.sort_by_key(|(span, _)| span.start);
    let mut text = text.to_owned();
    edits.into_iter().rev().for_each(|(span, new)| text.replace_range(span, &new));
    Ok(join_collapsing_blanks(text.lines()))
}

/// Returns the entries in a table or an array, each with its key and its whole source.
fn children<'v>(value: &'v DeValue<'v>) -> Vec<(&'v str, Range<usize>, &'v DeValue<'v>)> {
    let child = |key, start: usize, value: &'v Spanned<DeValue>| {
        let ends = children(value.get_ref()).into_iter().map(|(_, span, _)| span.end);
        let Range { start: own_start, end } = value.span();
        (key, start.min(own_start)..ends.fold(end, usize::max), value.get_ref())
    };
    let keys = value.as_table().into_iter().flatten();
    let keys = keys.map(|(key, value)| child(&**key.get_ref(), key.span().start, value));
    let items = value.as_array().into_iter().flatten();
    keys.chain(items.filter_map(|it| Some(child(it.get_ref().as_str()?, usize::MAX, it)))).collect()
}

/// Extends the source of an entry to its comma, and to its whole line if nothing else is there.
fn with_separator(text: &str, span: Range<usize>) -> Range<usize> {
    let before = text[..span.start].trim_end_matches(' ');
    let after = text[span.end..].trim_start_matches([' ', ',']);
    let is_alone = before.ends_with('\n') && after.starts_with('\n');
    let end = text.len() - after.len();
    if is_alone { before.len()..end + 1 } else { span.start..end }
}

#[test]
fn the_workspace_keeps_only_the_dependencies_that_a_package_inherits() {
    let workspace = |names: &str| {
        let entries = String::from_iter(names.chars().map(|name| format!("{name} = '1'\n")));
        format!("[workspace.dependencies]\n{entries}").into_bytes()
    };
    let package = "[dependencies]\na.workspace = true\nb = '2'\n\
                   [target.'cfg(unix)'.dependencies]\nc = { workspace = true }\n";
    let mut tree = Tree::from([(MANIFEST.into(), workspace("abcd"))]);
    tree.insert("raft/Cargo.toml".into(), package.into());
    remove_unused_dependencies(&mut tree).expect("valid manifests");
    assert_eq!(tree[Path::new(MANIFEST)], workspace("ac"));
}
