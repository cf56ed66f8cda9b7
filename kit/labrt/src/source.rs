//! Whose code a source file is. Only reports and records ask this. It never affects a seed.
//!
//! labrt knows where its own sources are. Crates that wrap labrt and test harnesses [`declare`]
//! their folders. The user's code is the rest of the workspace, and any other package that Cargo
//! builds from a path. Everything else is a library.

mod packages;
#[cfg(test)]
mod tests;

use std::env;
use std::panic::Location;
use std::path::{Path, PathBuf};

use crate::process_lock::ProcessLock;
use crate::thread_info::ThreadInfo;

/// Whose code a file is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Owner {
    /// Std, a crate that Cargo has fetched, the C library, or the guard that intercepts its calls.
    Library,
    /// labrt, or a crate that offers it under a name that users know.
    Runtime,
    /// A test harness, with its network, its disks and its scenarios.
    Framework,
    /// The code under test.
    User,
}

static DECLARED: ProcessLock<Vec<(PathBuf, Owner)>> = ProcessLock::new(Vec::new());

/// Says whose code is in a folder, unless a folder inside it is declared, too.
pub fn declare(folder: impl AsRef<Path>, owner: Owner) {
    let folder = from_workspace_root(folder);
    DECLARED.with(|declared| declared.push((folder, owner)));
}

/// Declares the sources of the calling crate as part of the runtime, when the program starts.
#[doc(hidden)]
#[macro_export]
macro_rules! declare_runtime_crate {
    () => {
        const _: () = {
            extern "C" fn declare() {
                let sources = concat!(env!("CARGO_MANIFEST_DIR"), "/src");
                $crate::source::declare(sources, $crate::source::Owner::Runtime);
            }
            #[used]
            #[cfg_attr(target_os = "macos", unsafe(link_section = "__DATA,__mod_init_func"))]
            #[cfg_attr(windows, unsafe(link_section = ".CRT$XCU"))]
            #[cfg_attr(all(unix, not(target_os = "macos")), unsafe(link_section = ".init_array"))]
            static DECLARE_AT_STARTUP: extern "C" fn() = declare;
        };
    };
}

/// Records the caller's line as the place where this thread iterates over a channel. Reports name
/// it if the thread waits inside an adapter of std, such as `take`.
#[track_caller]
pub fn note_iterator() {
    if let Some(info) = ThreadInfo::try_current() {
        info.last_iterator.set(Location::caller());
    }
}

/// Is this a file of std? The first comparisons are enough for the files of the workspace.
#[inline]
pub(crate) fn is_in_std(file: &str) -> bool {
    (is_absolute(file) || file.starts_with("library")) && has_path_of_std(file)
}

fn has_path_of_std(file: &str) -> bool {
    // A distribution's compiler may have any folder before `library`, or none.
    const PARTS: [&str; 4] =
        ["/rustlib/src/", "library/core/src/", "library/alloc/src/", "library/std/src/"];
    let has_part = |file: String| PARTS.iter().any(|part| file.contains(part));
    file.starts_with("/rustc/") || file.starts_with("/rust/deps/") || has_part(slashed(file))
}

/// Does this path begin at the root of a Unix, or with a drive letter?
#[inline]
pub(crate) fn is_absolute(file: &str) -> bool {
    matches!(file.as_bytes(), [b'/', ..] | [_, b':', ..])
}

/// The compiler writes backslashes on Windows. Reports have slashes on every system.
pub(crate) fn slashed(file: &str) -> String {
    file.replace('\\', "/")
}

/// Returns `file:line` from the line `at file:line:column` of a backtrace. Windows knows no column.
#[doc(hidden)]
#[must_use]
pub fn place_in_backtrace(line: &str) -> Option<&str> {
    let place = line.trim_start().strip_prefix("at ")?;
    Some(before_number(place).filter(|rest| before_number(rest).is_some()).unwrap_or(place))
}

fn before_number(place: &str) -> Option<&str> {
    let (rest, number) = place.rsplit_once(':')?;
    number.parse::<u32>().is_ok().then_some(rest)
}

/// Returns the frames of a backtrace that belong to the running coroutine. The frames that resumed
/// it follow them, and belong to another thread.
#[must_use]
pub fn frames_in_coroutine(backtrace: &str) -> &str {
    let mut frame_start = 0;
    let mut line_start = 0;
    for line in backtrace.split_inclusive('\n') {
        if place_in_backtrace(line).is_none() {
            frame_start = line_start;
        }
        if is_of_coroutine_library(line.trim_end()) {
            return &backtrace[..frame_start];
        }
        line_start += line.len();
    }
    backtrace
}

/// An inlined function has no path in its name, and a stripped one has no file, so both count.
fn is_of_coroutine_library(line: &str) -> bool {
    match place_in_backtrace(line).and_then(|place| place.rsplit_once(':')) {
        Some((file, _)) => library_of(&from_workspace_root(file)).as_deref() == Some("corosensei"),
        None => line.contains(": corosensei::") || line.contains(": <corosensei::"),
    }
}

/// The name of the crate that contains this file, if that is a library other than std. The path is
/// as [`from_workspace_root`] returns it.
pub(crate) fn library_of(file: &Path) -> Option<String> {
    let is_named = is_rust(file) && !is_in_std(&file.to_string_lossy()) && !is_in_labrt(file);
    (is_named && owner_of(file) == Owner::Library).then(|| packages::package_name(file))?
}

fn is_rust(file: &Path) -> bool {
    file.extension().is_some_and(|extension| extension == "rs")
}

fn is_in_labrt(file: &Path) -> bool {
    Path::new(file!()).parent().is_some_and(|sources| file.starts_with(sources))
}

/// Whose code this file is. Its path is as [`from_workspace_root`] returns it.
#[must_use]
pub fn owner_of(file: &Path) -> Owner {
    let text = file.to_string_lossy();
    if !is_rust(file) || is_in_std(&text) {
        return Owner::Library;
    }
    if is_in_labrt(file) {
        let guard = from_workspace_root(crate::sim::guard::SOURCE_FILE).with_extension("");
        // labrt's own tests use it like any other code.
        return match file.ends_with("tests.rs") {
            true => Owner::User,
            false if file.with_extension("").starts_with(guard) => Owner::Library,
            false => Owner::Runtime,
        };
    }
    if is_absolute(&text) { owner_outside_workspace(file) } else { declared_owner(file) }
}

/// Whether a file is the user's. Its path is as the compiler or a backtrace names it.
pub(crate) fn is_users_file(file: &str) -> bool {
    owner_of(&from_workspace_root(file)) == Owner::User
}

pub(crate) fn is_users_site(site: &Location<'_>) -> bool {
    is_users_file(site.file())
}

fn owner_outside_workspace(file: &Path) -> Owner {
    match declaration_around(file) {
        // A declared folder may contain vendored libraries, or be in a vendored package itself.
        Some((depth, owner)) => {
            let folder: PathBuf = file.iter().take(depth).collect();
            let below: PathBuf = file.iter().skip(depth).collect();
            if packages::is_from_cargo(&folder, &below) { Owner::Library } else { owner }
        }
        None if packages::is_in_local_package(file) => Owner::User,
        None => Owner::Library,
    }
}

/// Whether the file of a [`Location`] belongs to the runtime or a framework. This does not
/// allocate, because an allocator may use recorded atomics.
pub(crate) fn is_in_kit(file: &str) -> bool {
    let file = Path::new(file);
    is_in_labrt(file) || matches!(declared_owner(file), Owner::Runtime | Owner::Framework)
}

fn declared_owner(file: &Path) -> Owner {
    declaration_around(file).map_or(Owner::User, |(_, owner)| owner)
}

/// The innermost declared folder around a file: the number of its components, and its owner.
fn declaration_around(file: &Path) -> Option<(usize, Owner)> {
    DECLARED.with(|declared| {
        let around = declared.iter().filter(|(folder, _)| file.starts_with(folder));
        let depths = around.map(|(folder, owner)| (folder.iter().count(), *owner));
        depths.max_by_key(|(depth, _)| *depth)
    })
}

/// The path as the compiler names it: from the root of the workspace, if it belongs to the
/// workspace. A vendored library keeps its whole path, even if it is stored inside. A backtrace
/// names files by their whole path, or as `./file` below the current directory. The result has
/// slashes on every system.
#[must_use]
pub fn from_workspace_root(file: impl AsRef<Path>) -> PathBuf {
    let here = env::current_dir().unwrap_or_default();
    let file = file.as_ref();
    let file = file.strip_prefix(".").map_or_else(|_| file.to_owned(), |below| here.join(below));
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let depth = Path::new(file!()).ancestors().nth(2).map_or(0, |path| path.iter().count());
    // If labrt is outside the workspace, the compiler names it by its whole path.
    let built_in = package.ancestors().nth(depth).filter(|_| Path::new(file!()).is_relative());
    // In a tree that was copied with its build, some crates were compiled in the original.
    let copy = built_in.and_then(|_| here.ancestors().find(|root| root.join(file!()).is_file()));
    let roots = Vec::from_iter(copy.into_iter().chain(built_in));
    slashed(&in_workspace(&file, &roots).unwrap_or(&file).to_string_lossy()).into()
}

/// Returns the path from the root, if the file belongs to the workspace that is in these folders.
fn in_workspace<'a>(file: &'a Path, roots: &[&Path]) -> Option<&'a Path> {
    let within = roots.iter().find_map(|root| file.strip_prefix(root).ok())?;
    // The original of a copied tree may be gone, so Cargo's marks count in either one.
    (!roots.iter().any(|root| packages::is_from_cargo(root, within))).then_some(within)
}
