//! Finds and completes what earlier releases of the runner have left in a tree. The formats that
//! other programs read too are in [`course::stored`].

use crate::report::text::short;
use crate::run::scenario_files::FOLDER;
use course::{CauseId, edition};
use std::path::{Path, PathBuf};
use std::{fs, io};

/// Returns the folder in which version 2026.5 has kept the scenarios of another edition.
pub(crate) fn folder_of_scenarios(workspace: &Path) -> PathBuf {
    let target = course::ask_for_target_directory().unwrap_or_else(|| workspace.join("target"));
    let own = edition().own(FOLDER);
    let earlier = target.join(&own);
    if fs::read_dir(&earlier).is_ok_and(|mut files| files.next().is_some()) {
        eprintln!(
            "NOTICE: there are scenarios in {}, which `cargo clean` deletes: move them to {}",
            short(&earlier).display(),
            own.display()
        );
    }
    earlier
}

/// Moves the disks of a real cluster out of Cargo's target directory.
pub(crate) fn rescue_cluster(data: &Path) -> io::Result<()> {
    labos::files::rescue_folder(&edition().results_in(Path::new("target")).join("cluster"), data)
}

/// Returns the invariant on messages that a recorded failure is about. Files of events from before
/// 2027.1 have only its text.
pub(crate) fn invariant_on_messages(id: Option<&str>, text: &str) -> Option<CauseId> {
    let mut invariants = CauseId::ALL.iter().copied().filter(|it| it.is_rule_on_messages());
    invariants.find(|invariant| match id {
        Some(id) => id == invariant.as_str(),
        None => without_part(text).starts_with(without_part(invariant.claim())),
    })
}

/// Removes a leading part such as `2C: `, because each edition has its own name for it.
fn without_part(text: &str) -> &str {
    match text.split_once(": ") {
        Some((part, rest)) if !part.contains(' ') => rest,
        _ => text,
    }
}
