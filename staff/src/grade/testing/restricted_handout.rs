//! Makes the tree in which submissions are compiled: a handout in which restricted crates
//! (`staff/grade`) replace some of the kit's, and in which the students' crates may not use
//! `unsafe`. The compiler therefore refuses all code that could reach the machine, even if a macro
//! generates it.

use crate::grade::copies::fingerprint::hash_of;
use course::{Course, Result, about, student_crates, version};
use handout::files::root;
use handout::manifests::{self, Entry};
use handout::through::Through;
use handout::tree::{self, Tree};
use std::path::Path;

/// The crates that restricted ones in `staff/grade` replace.
const RESTRICTED_CRATES: [&str; 5] = ["labdisk", "labrpc", "labrt", "log", "std"];

pub(crate) fn restricted_handout(course: &Course) -> Result<Tree> {
    restrict_handout(tree::tree(&root(), &Through::nothing(course))?)
}

/// Returns a hash of the files that can change a grade. The guide cannot, apart from its scenarios.
pub(crate) fn kit_hash(handout: &Tree) -> String {
    let is_of_guide = |path: &Path| {
        let is_page = path.extension().is_some_and(|extension| extension == "md");
        is_page || (path.starts_with("docs") && !path.starts_with("docs/scenarios"))
    };
    let files = Vec::from_iter(handout.iter().filter(|(path, _)| !is_of_guide(path)));
    format!("{:016x}", hash_of((files, version())))
}

fn restrict_handout(mut handout: Tree) -> Result<Tree> {
    for &name in student_crates() {
        edit_manifest(&mut handout, &Path::new(name).join("Cargo.toml"), restrict_manifest_entry)?;
    }
    // Nothing is compiled twice in the same place, so incremental compilation would not help.
    edit_manifest(&mut handout, Path::new("Cargo.toml"), |entry| {
        entry.path.ends_with(&["incremental"]).then(|| "incremental = false".to_owned())
    })?;
    let folders = RESTRICTED_CRATES.iter().map(|name| Path::new("grade").join(name));
    let files = folders.flat_map(|it| ["Cargo.toml", "src/lib.rs"].map(|file| it.join(file)));
    handout.extend(tree::read(&root().join("staff"), files.collect())?);
    Ok(handout)
}

/// Returns the replacement for an entry of a student's manifest, or `None` if the entry stays.
fn restrict_manifest_entry(entry: &Entry) -> Option<String> {
    match entry.path {
        ["lints"] => Some(String::from("[lints.rust]\nunsafe_code = \"forbid\"")),
        ["dependencies", name] if RESTRICTED_CRATES.contains(name) => Some(format!(
            "{name} = {{ path = \"../grade/{name}\", package = \"submission-{name}\" }}"
        )),
        _ => None,
    }
}

fn edit_manifest(tree: &mut Tree, path: &Path, change: fn(&Entry) -> Option<String>) -> Result<()> {
    let file = tree.get_mut(path).ok_or_else(|| format!("there is no {}", path.display()))?;
    *file = manifests::edit(&String::from_utf8_lossy(file), change).map_err(about(path))?.into();
    Ok(())
}

#[cfg(test)]
mod tests;
