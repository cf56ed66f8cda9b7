//! What the runner knows about its builds. It keeps files of its own for that, because Cargo does
//! not document where it puts libraries, or how it locks them.

use crate::run::profile::Profile;
use course::{last_change_of_kit, root};
use labos::lock::{self, Access};
use std::env;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

/// The name of the mark that every build leaves, because each one includes the kit's libraries.
pub(crate) const ANY_PACKAGE: &str = "kit";

/// Returns the empty file that says that the runner has built something before.
fn mark_of_build(name: &str, profile: Profile, target: &Path) -> PathBuf {
    let (folder, extension) = match profile {
        Profile::Unoptimized | Profile::Film => ("debug", "unoptimized"),
        Profile::Optimized => ("optimized", "optimized"),
        Profile::Debugger => ("debug", "debugger"),
    };
    target.join(folder).join(format!("{name}.{extension}"))
}

pub(crate) fn was_built(name: &str, profile: Profile, target: &Path) -> bool {
    mark_of_build(name, profile, target).exists()
}

/// Whether the kit's crates below a package need no compiler. After an upgrade of the kit or of
/// Rust, the runner is newer than the mark.
pub(crate) fn is_kit_compiled(package: &str, profile: Profile, target: &Path) -> bool {
    let time = |file: PathBuf| file.metadata().and_then(|it| it.modified()).ok();
    let marked = time(mark_of_build(package, profile, target));
    marked.is_some() && marked >= env::current_exe().ok().and_then(time)
}

/// Whether a build can use the optimized kit at once. After an edit of the kit, it would wait for
/// the optimizer.
pub(crate) fn is_optimized_kit_ready(package: &str, target: &Path) -> bool {
    let marked = mark_of_build(package, Profile::Optimized, target).metadata();
    is_kit_compiled(package, Profile::Optimized, target)
        && !is_built_in_background(target)
        && marked.and_then(|it| it.modified()).is_ok_and(|time| time > last_change_of_kit(root()))
}

pub(crate) fn mark_as_built(package: &str, profile: Profile, target: &Path) {
    for name in [package, ANY_PACKAGE] {
        // Without the mark, the next build is only announced as a first one.
        let _ = fs::write(mark_of_build(name, profile, target), "");
    }
}

fn open_lock(target: &Path) -> Option<File> {
    File::create(target.join("optimized/background.lock")).ok()
}

/// Announces an optimized build in the background, until the result is dropped. This only explains
/// a wait. Nothing waits for it, because a watch may be suspended long after its Cargo has ended.
pub(crate) fn announce_background_build(target: &Path) -> Option<File> {
    let _ = fs::create_dir_all(target.join("optimized"));
    open_lock(target).filter(|file| matches!(lock::try_lock(file, Access::Shared), Ok(true)))
}

/// Returns the file that gets Cargo's messages about that build, so that others can show its
/// progress.
pub(crate) fn messages_of_background_build(target: &Path) -> PathBuf {
    target.join("optimized/background.jsonl")
}

pub(crate) fn is_built_in_background(target: &Path) -> bool {
    let is_taken = |file: File| matches!(lock::try_lock(&file, Access::Exclusive), Ok(false));
    open_lock(target).is_some_and(is_taken)
}
