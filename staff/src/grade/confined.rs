//! Makes the tree in which submissions are compiled: a handout in which restricted crates
//! (`staff/grade`) replace some of the kit's, and in which the students' crates may not use
//! `unsafe`. The compiler therefore refuses all code that could reach the machine, even if a macro
//! generates it.

use crate::handout::tree::{self, Tree};
use course::STUDENT_CRATES;
use staff::tree::root;
use std::path::Path;

/// The crates that restricted ones in `staff/grade` replace.
const STAND_INS: [&str; 5] = ["labdisk", "labrpc", "labrt", "log", "std"];

pub fn confined(mut handout: Tree) -> Result<Tree, String> {
    for name in STUDENT_CRATES {
        edit(&mut handout, &Path::new(name).join("Cargo.toml"), manifest_of_crate)?;
    }
    // Nothing is compiled twice in the same place, so incremental compilation would not help.
    edit(&mut handout, Path::new("Cargo.toml"), |line| {
        Some(line.replace("incremental = true", "incremental = false"))
    })?;
    let folders = STAND_INS.iter().map(|name| Path::new("grade").join(name));
    let files = folders.flat_map(|it| ["Cargo.toml", "src/lib.rs"].map(|file| it.join(file)));
    handout.extend(tree::read(&root().join("staff"), files.collect())?);
    Ok(handout)
}

/// Returns the replacement for a line of a student's manifest, or `None` if the line stays.
fn manifest_of_crate(line: &str) -> Option<String> {
    let ours = |name: &str| {
        format!("{name} = {{ path = \"../grade/{name}\", package = \"submission-{name}\" }}")
    };
    match line {
        "[lints]" => Some(String::from("[lints.rust]")),
        "workspace = true" => Some(String::from("unsafe_code = \"forbid\"")),
        _ => {
            let name = line.strip_suffix(".workspace = true")?;
            STAND_INS.contains(&name).then(|| ours(name))
        }
    }
}

fn edit(
    tree: &mut Tree,
    path: &Path,
    change: impl Fn(&str) -> Option<String>,
) -> Result<(), String> {
    let file = tree.get_mut(path).ok_or_else(|| format!("there is no {}", path.display()))?;
    let text = String::from_utf8_lossy(file).into_owned();
    let lines = text.lines().map(|line| change(line).unwrap_or_else(|| line.to_owned()) + "\n");
    *file = lines.collect::<String>().into_bytes();
    Ok(())
}

#[cfg(test)]
mod tests;
