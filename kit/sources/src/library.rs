//! Finds the files that the compiler reads for a student's library.

use crate::files::is_source;
use crate::scan::{Included, Scanned, Scope, scan};
use crate::{Unreadable, tokens};
use proc_macro2::TokenStream;
use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

pub struct Source {
    /// The text, without a byte order mark.
    pub text: String,
    pub tokens: Result<TokenStream, Unreadable>,
    /// Whether its tokens are known, and all files that it names exist.
    pub is_whole: bool,
    pub(crate) scanned: Scanned,
    /// The files that it includes although they are not sources, each with its line.
    pub(crate) other_files: Vec<(usize, PathBuf)>,
}

/// Returns the files of the crate with this name, by their paths from `root`.
pub fn library(root: &Path, name: &str, scope: Scope) -> BTreeMap<PathBuf, Source> {
    let sources = Path::new(name).join("src");
    let mut files = BTreeMap::new();
    let mut open = vec![(sources.join("lib.rs"), sources)];
    while let Some((file, modules)) = open.pop() {
        if files.contains_key(&file) {
            continue;
        }
        let bytes = fs::read(root.join(&file)).unwrap_or_default();
        let bytes = bytes.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&bytes);
        let text = String::from_utf8_lossy(bytes).into_owned();
        let tokens = tokens(bytes);
        let stream = tokens.clone().unwrap_or_else(|_| tokens_of_valid_lines(&text));
        let scanned = scan(&file, &modules, stream, scope);
        let mut is_whole = tokens.is_ok();
        let mut other_files = Vec::new();
        for Included { line, places } in &scanned.included {
            match places.iter().find(|(path, _)| root.join(path).is_file()).cloned() {
                Some((path, modules)) if is_source(&path) => open.push((path, modules)),
                Some((path, _)) => other_files.push((*line, path)),
                None => is_whole = false,
            }
        }
        files.insert(file, Source { text, tokens, is_whole, scanned, other_files });
    }
    files
}

/// In the middle of an edit, these lines still name the file's modules.
fn tokens_of_valid_lines(text: &str) -> TokenStream {
    // The semicolon keeps an attribute from reaching the next item.
    text.lines().flat_map(|line| line.parse::<TokenStream>().or_else(|_| ";".parse())).collect()
}
