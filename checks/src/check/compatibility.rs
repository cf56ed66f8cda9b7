//! The checks of the two promises (docs/CONTRIBUTING.md): `last-release` for solutions and
//! commands, and `stored-runs` for what users have stored. They read archives, so they need no Git
//! history.

mod last_release;
mod stored_runs;

pub use last_release::follow_manual;
pub use stored_runs::{WITH_CLIENTS, replay_on_moved_sources, replay_stored_runs};

use crate::archives::unpack;
use course::{Result, root};
use staff::work_tree::target_directory;
use std::path::PathBuf;

/// Unpacks an archive of stored files, and returns their folder. Steps run side by side, so each
/// has its own copy.
pub fn unpack_stored(name: &str, step: &str) -> Result<PathBuf> {
    let folder = target_directory().join("releases").join(step).join(name);
    unpack(&root().join(format!("kit/lab/tests/stored/{name}.tar.gz")), &folder)?;
    Ok(folder.join(name))
}
