//! The folder of the grades, `OUT`.

use super::rules::seeds;
use super::testing::{evidence, records};
use super::{print_notice, shown};
use crate::folder_lock::FolderLock;
use crate::work_tree::target_directory;
use course::Result;
use handout::files::normalize;
use labos::files::rescue_folder;
use labos::lock::Access;
use std::path::{self, Path, PathBuf};

/// Returns the folder that the staff have named, or else the default one.
pub(super) fn find(given: Option<&Path>) -> Result<PathBuf> {
    if let Some(out) = given {
        return Ok(out.to_owned());
    }
    let out = course::edition().lasting_folder("grades");
    let old = course::edition().results_in(&target_directory()).join("grades");
    rescue_folder(shown(&old), &out).map_err(|error| error.to_string())?;
    Ok(out)
}

/// A command's claim to the folder. The jobs of a divided class use the folder together, because
/// each writes only the grades of its own students. They take turns for everything before that.
pub(super) struct Claim {
    _folder: FolderLock,
    turn: Option<FolderLock>,
}

impl Claim {
    /// Creates the folder if necessary, and waits for the commands that are in the way.
    pub(super) fn new(out: &Path, is_job: bool) -> Result<Claim> {
        let access = if is_job { Access::Shared } else { Access::Exclusive };
        let folder = FolderLock::with_access(out, access)?;
        let turn = is_job.then(|| FolderLock::acquire(&out.join(".jobs"))).transpose()?;
        seeds::protect(out, &[evidence::FOLDER, records::STAFF_FOLDER])?;
        Ok(Claim { _folder: folder, turn })
    }

    pub(crate) fn end_turn(&mut self) {
        self.turn = None;
    }
}

/// Refuses a folder that the kit deletes, and warns of one that Cargo deletes.
pub(super) fn check(out: &Path) -> Result<()> {
    let absolute = out.canonicalize().or_else(|_| path::absolute(out)).unwrap_or_default();
    let absolute = normalize(&absolute);
    let target = target_directory();
    let out = shown(out).display();
    if absolute.starts_with(target.join("course")) {
        return Err(
            format!("OUT is {out}, where the kit deletes files: name another folder").into()
        );
    }
    if absolute.starts_with(target) {
        print_notice(format!("OUT is {out}, which `cargo clean` deletes"));
    }
    Ok(())
}
