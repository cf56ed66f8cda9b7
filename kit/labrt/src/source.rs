//! Whose code a source file is. Only reports and records ask this. It never affects a seed.
//!
//! labrt knows where its own sources are, and how the toolchain names those of libraries. Crates
//! that wrap labrt and test harnesses [`declare`] their folders. Everything else is the user's.

use std::env;
use std::panic::Location;
use std::path::{Path, PathBuf};

use crate::process_lock::ProcessLock;
use crate::thread_info::ThreadInfo;

/// Whose code a file is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Owner {
    /// Std, a crate from a registry, the C library, or the guard that intercepts its functions.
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
    is_absolute(file) && (file.starts_with("/rustc/") || slashed(file).contains("/rustlib/src/"))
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

/// Whose code this file is. Its path is as [`from_workspace_root`] returns it.
#[must_use]
pub fn owner_of(file: &Path) -> Owner {
    let text = file.to_string_lossy();
    if file.extension().is_none_or(|extension| extension != "rs")
        || ["/rustc/", "/rustlib/src/", "/registry/src/"].iter().any(|part| text.contains(part))
    {
        return Owner::Library;
    }
    let own_sources = from_workspace_root(concat!(env!("CARGO_MANIFEST_DIR"), "/src"));
    let guard = from_workspace_root(crate::sim::guard::SOURCE_FILE).with_extension("");
    if file.starts_with(own_sources) {
        // labrt's own tests use it like any other code.
        return match file.ends_with("tests.rs") {
            true => Owner::User,
            false if file.with_extension("").starts_with(guard) => Owner::Library,
            false => Owner::Runtime,
        };
    }
    declared_owner(file)
}

/// Whether the file of a [`Location`] belongs to the runtime or a framework. This does not
/// allocate, because an allocator may use recorded atomics.
pub(crate) fn is_in_kit(file: &str) -> bool {
    let file = Path::new(file);
    let is_own = Path::new(file!()).parent().is_some_and(|sources| file.starts_with(sources));
    is_own || matches!(declared_owner(file), Owner::Runtime | Owner::Framework)
}

fn declared_owner(file: &Path) -> Owner {
    DECLARED.with(|declared| {
        let around = declared.iter().filter(|(folder, _)| file.starts_with(folder));
        around.max_by_key(|(folder, _)| folder.as_os_str().len()).map_or(Owner::User, |it| it.1)
    })
}

/// The path as the compiler names it: from the root of the workspace, if it is inside. A backtrace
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
    let within = copy.into_iter().chain(built_in).find_map(|root| file.strip_prefix(root).ok());
    slashed(&within.unwrap_or(&file).to_string_lossy()).into()
}
