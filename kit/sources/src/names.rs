//! The names that grading leaves in the crates that it restricts, and the paths that lead to other
//! names.

use crate::scan::{Name, Scanned};
use std::collections::BTreeSet;

/// A crate or a module of which grading provides only a part.
#[derive(Debug)]
pub struct Restricted {
    pub path: &'static str,
    /// All names that it keeps, separated by spaces. A test of `staff` compares them with the
    /// crates in `staff/grade`.
    pub kept: &'static str,
    /// The best known of the names that it loses. If a path may also lead into the solution's own
    /// code, only these names count.
    pub hidden: &'static str,
}

pub const RESTRICTED: [Restricted; 6] = [
    Restricted {
        path: "std",
        kept: "alloc any array ascii assert assert_eq assert_ne backtrace borrow boxed cell cfg \
            char clone cmp collections column compile_error concat convert dbg debug_assert \
            debug_assert_eq debug_assert_ne default eprint eprintln error f32 f64 file fmt format \
            format_args future hash hint i8 i16 i32 i64 i128 io isize iter line marker matches mem \
            module_path num ops option panic pin prelude primitive print println ptr rc result \
            slice str string stringify sync task thread thread_local time todo u8 u16 u32 u64 u128 \
            unimplemented unreachable usize vec write writeln",
        hidden: "arch env ffi fs net os path process",
    },
    Restricted {
        path: "std::panic",
        kept: "AssertUnwindSafe Location PanicHookInfo RefUnwindSafe UnwindSafe catch_unwind \
            panic_any resume_unwind",
        hidden: "set_hook take_hook",
    },
    Restricted { path: "labdisk", kept: "Persister RaftState", hidden: "" },
    Restricted {
        path: "labrpc",
        kept: "ClientEnd EntryTerms Fact Network Rpc Server ShardFact ShardRecorder view",
        hidden: "",
    },
    Restricted { path: "labrt", kept: "channel rand select sync thread time", hidden: "sim world" },
    Restricted {
        path: "log",
        kept: "Level LevelFilter debug error info log log_enabled max_level trace warn",
        hidden: "set_boxed_logger set_logger set_max_level",
    },
];

/// Returns the hidden paths that a file names, each with its line. If the file imports such a path,
/// only the import counts. `own` contains the names that the solution declares anywhere.
pub(crate) fn hidden_paths(file: &Scanned, own: &BTreeSet<String>) -> Vec<(usize, String)> {
    let mut found = Vec::new();
    for path in &file.paths {
        let Some((first, rest)) = path.split_first() else { continue };
        let imported = file.imports.iter().filter(|(name, _)| *name == first.text);
        let imported: Vec<String> = imported.map(|(_, path)| joined(path)).collect();
        // The solution may have its own module `log`, or import something else by this name.
        let is_certain = !own.contains(&first.text);
        let direct = imported.iter().chain([&first.text]);
        let direct = direct.filter_map(|start| first_hidden(start, rest, is_certain, own));
        let globs = file.globs.iter().filter(|_| imported.is_empty());
        let by_glob = globs.filter_map(|glob| first_hidden(&joined(glob), path, false, own));
        found.extend(direct.chain(by_glob).next());
    }
    found
}

/// Follows `names` from the crate or module `start`, up to the first name that is hidden.
fn first_hidden(
    start: &str,
    names: &[Name],
    is_certain: bool,
    own: &BTreeSet<String>,
) -> Option<(usize, String)> {
    let restricted = RESTRICTED.iter().find(|it| it.path == start)?;
    let (Name { text, line }, rest) = names.split_first()?;
    let is_among = |names: &str| names.split(' ').any(|name| name == text);
    let path = format!("{start}::{text}");
    if is_among(restricted.kept) {
        return first_hidden(&path, rest, is_certain, own);
    }
    (is_certain || (is_among(restricted.hidden) && !own.contains(text))).then_some((*line, path))
}

fn joined(path: &[Name]) -> String {
    path.iter().map(|name| name.text.as_str()).collect::<Vec<_>>().join("::")
}
