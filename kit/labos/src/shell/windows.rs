//! What cmd and PowerShell have in common.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::path::Path;

pub const HAS_MAKE: bool = false;

pub const DEBUGGERS: [(&str, &str); 2] = [
    ("Visual Studio, from its developer command prompt", "devenv /debugexe"),
    ("WinDbg, from cmd", "windbgx"),
];

/// No path contains a double quote.
pub fn quoted(word: &str) -> String {
    if super::is_plain(word) { word.to_owned() } else { format!("\"{word}\"") }
}

/// Both shells would keep the variables for later commands, so the line starts another.
pub fn with_variables(variables: &[(&str, String)], command: &str) -> String {
    let settings = variables.iter().map(|(name, value)| format!("set {name}={value}&& "));
    format!("cmd /c \"{}{command}\"", settings.collect::<String>())
}

/// These shells leave patterns to the program. A file's name may have one star.
pub fn expanded(text: &OsStr) -> Option<Vec<OsString>> {
    let mut is_quoted = false;
    let words = text.to_str()?.split(|character| {
        is_quoted ^= character == '"';
        character == ' ' && !is_quoted
    });
    let mut paths = Vec::new();
    for word in words.filter(|word| !word.is_empty()) {
        paths.extend(files_in_argument(word.replace('"', "").into()));
    }
    Some(paths)
}

pub fn files_in_argument(argument: OsString) -> Vec<OsString> {
    matches_of(Path::new(&argument)).unwrap_or_else(|| vec![argument])
}

fn matches_of(pattern: &Path) -> Option<Vec<OsString>> {
    let (start, end) = pattern.file_name()?.to_str()?.split_once('*')?;
    let mut paths = Vec::new();
    for entry in fs::read_dir(pattern.with_file_name(".")).ok()?.flatten() {
        let name = entry.file_name();
        if name.to_string_lossy().strip_prefix(start).is_some_and(|rest| rest.ends_with(end)) {
            paths.push(pattern.with_file_name(name).into_os_string());
        }
    }
    paths.sort();
    (!paths.is_empty()).then_some(paths)
}
