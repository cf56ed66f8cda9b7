//! Finds dead links: relative links in Markdown pages whose file does not exist, or whose fragment
//! names no heading.

use crate::tree::{Source, normalize, sources_in};
use std::path::Path;

/// This page becomes the README of a handout, so its links start at the root.
const README_OF_HANDOUTS: &str = "staff/handout/README.md";

/// The pages and the hidden passages of another edition have its names, so their links are checked
/// in its handout.
pub fn dead_links(root: &Path) -> Vec<String> {
    let mut sources = sources_in(root);
    sources.retain(|source| !source.path.starts_with("editions"));
    dead_links_among(&sources, |path| root.join(path).exists())
}

/// Returns the dead links in these sources. `exists` is also true for folders and pictures, which
/// `sources` does not contain.
fn dead_links_among(sources: &[Source], exists: impl Fn(&Path) -> bool) -> Vec<String> {
    let mut findings = Vec::new();
    for page in sources.iter().filter(|source| source.is("md")) {
        for (line, text) in page.text_lines() {
            let dead = link_targets(text)
                .filter_map(|link| dead_link_reason(page, link, sources, &exists));
            findings.extend(dead.map(|what| page.finding(line, what)));
        }
    }
    findings
}

/// Returns the targets of the links in a line: `[text](target)` or `[text]: target`.
fn link_targets(line: &str) -> impl Iterator<Item = &str> {
    let inline = line.split("](").skip(1).filter_map(|rest| rest.split_once(')'));
    let reference = line.strip_prefix('[').and_then(|rest| rest.split_once("]: "));
    inline.map(|(target, _)| target).chain(reference.map(|(_, target)| target.trim()))
}

fn dead_link_reason(
    page: &Source,
    link: &str,
    sources: &[Source],
    exists: &impl Fn(&Path) -> bool,
) -> Option<String> {
    if link.contains("://") || link.starts_with("mailto:") {
        return None; // Links to other sites are not checked.
    }
    let (file, fragment) = link.split_once('#').unwrap_or((link, ""));
    let target = if file.is_empty() { page.path.clone() } else { base_folder(page).join(file) };
    let target = normalize(&target);
    if !exists(&target) {
        return Some(format!("the link `{link}` is dead: there is no {}", target.display()));
    }
    let target = sources.iter().find(|source| source.path == target)?;
    let known = fragment.is_empty() || target.headings().any(|(.., it)| anchor(it) == fragment);
    let target = target.path.display();
    (!known).then(|| format!("the link `{link}` is dead: {target} has no such heading"))
}

/// Returns the folder that a page's links are relative to.
fn base_folder(page: &Source) -> &Path {
    match page.path.parent() {
        Some(folder) if page.path != Path::new(README_OF_HANDOUTS) => folder,
        _ => Path::new(""),
    }
}

/// Returns the anchor of a heading, as GitHub and mdBook make it: lower case, hyphens for spaces,
/// no punctuation.
fn anchor(heading: &str) -> String {
    let kept = |letter: &char| letter.is_alphanumeric() || " -_".contains(*letter);
    heading.to_lowercase().chars().filter(kept).map(|c| if c == ' ' { '-' } else { c }).collect()
}

#[cfg(test)]
mod tests;
