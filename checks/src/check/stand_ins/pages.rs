//! Reads the stable items, methods and trait implementations from rustdoc's pages.

use super::header::ImplHeader;
use course::{Result, about};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The entries by name: `std::sync::Mutex`, `std::sync::Mutex::new`, `const std::sync::Mutex::new`
/// if it is a `const fn`, and `std::sync::Mutex: From<_>`.
pub type Api = BTreeMap<String, ApiEntry>;

#[derive(Debug, Default, PartialEq)]
pub struct ApiEntry {
    /// The minor version of Rust that made it stable; 0 outside std.
    pub stable_since: u32,
    /// The conditions of a trait implementation, such as `T: Send`.
    pub bounds: BTreeSet<String>,
}

/// Traits that stable programs cannot name, or have no use for in a bound. `AtomicConsume` belongs
/// to another library, which implements it for the real std's types.
const IGNORED_TRAITS: [&str; 5] =
    ["AtomicConsume", "Drop", "Freeze", "StructuralPartialEq", "UnsafeUnpin"];

/// The parts of a type's page that list its own methods and traits.
const PAGE_SECTIONS: [&str; 3] =
    ["implementations", "trait-implementations", "synthetic-implementations"];

/// Fails if an entry of any kind is absent, because rustdoc has then changed its pages.
pub fn require_known_format(api: &Api) -> Result<()> {
    let has = |name: &str, fits: fn(&ApiEntry) -> bool| api.get(name).is_some_and(fits);
    let is_understood = has("const std::sync::Mutex::new", |entry| entry.stable_since == 63)
        && has("std::sync::Mutex::clear_poison", |entry| entry.stable_since == 77)
        && has("std::sync::Mutex: Unpin", |entry| entry.bounds.contains("T: Unpin"))
        && has("parking_lot::Mutex::lock", |_| true);
    let changed = || format!("rustdoc's pages have an unknown format; adapt {} to it", file!());
    Ok(is_understood.then_some(()).ok_or_else(changed)?)
}

/// Reads the pages of a crate, whose own name is left out of all paths.
pub fn read(folder: &Path) -> Result<Api> {
    let mut api = Api::new();
    read_module(folder, "", &mut api)?;
    Ok(api)
}

fn read_module(folder: &Path, prefix: &str, api: &mut Api) -> Result<()> {
    for entry in fs::read_dir(folder).map_err(about(folder))? {
        let file = entry.map_err(about(folder))?.path();
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if file.is_dir() {
            if stable_page(&file.join("index.html")).is_some() {
                read_module(&file, &format!("{prefix}{name}::"), api)?;
            }
        } else if let [kind, name, "html"] = name.split('.').collect::<Vec<_>>()[..]
            && let Some(page) = stable_page(&file)
        {
            let path = format!("{prefix}{name}{}", if kind == "macro" { "!" } else { "" });
            let since = add_entry(path.clone(), text_before(&page, "</pre>"), 0, api);
            let target = (kind == "type").then(|| alias_target(folder, &page)).flatten();
            let (name, page) = target.unwrap_or((name.to_owned(), page));
            read_members(&page, &path, &name, since, api);
        }
    }
    Ok(())
}

/// Returns the contents of a page, unless it is unstable, absent, or only leads to another one.
fn stable_page(file: &Path) -> Option<String> {
    let page = fs::read_to_string(file).ok()?;
    let (_, contents) = page.split_once("id=\"main-content\"")?;
    (!is_unstable(contents)).then(|| contents.to_owned())
}

/// Returns the name and the page of the type that an alias stands for, if it has a page here.
fn alias_target(folder: &Path, page: &str) -> Option<(String, String)> {
    let (_, target) = text_before(page, "</pre>").split_once(" = <a ")?;
    let file = text_between(target, "href=\"", "\"")?;
    Some((text_between(target, ">", "<")?.to_owned(), stable_page(&folder.join(file))?))
}

fn read_members(page: &str, path: &str, name: &str, stable_since: u32, api: &mut Api) {
    let is_own = |part: &&str| PAGE_SECTIONS.contains(&text_before(part, "\""));
    // A heading in the documentation of a method is smaller than `h2`.
    for part in page.split("<h2 id=\"").filter(is_own) {
        for section in part.split("<section id=\"").skip(1).filter(|it| !is_unstable(it)) {
            let heading = text_before(section, "</section>");
            let code = text_between(heading, "class=\"code-header\">", "</h").map(strip_html);
            let Some(code) = code else { continue };
            if let Some(header) = ImplHeader::parse_trait_impl(&code, name) {
                let stable_since = rust_version_after(heading, "Rust version").max(stable_since);
                let entry = ApiEntry { stable_since, bounds: header.bounds };
                if !IGNORED_TRAITS.contains(&header.name.as_str()) {
                    api.insert(format!("{path}: {}", header.name), entry);
                }
            } else if code.starts_with("pub ") {
                let member = text_between(heading, ".", "\"").unwrap_or_default();
                add_entry(
                    format!("{path}::{}", text_before(member, "-")),
                    heading,
                    stable_since,
                    api,
                );
            }
        }
    }
}

/// Adds an item or a member, which is not older than its parent. Returns its version.
fn add_entry(path: String, heading: &str, parent: u32, api: &mut Api) -> u32 {
    let stable_since = rust_version_after(heading, "Rust version").max(parent);
    if heading.contains("pub const fn ") || heading.contains("pub const unsafe fn ") {
        let stable_since = rust_version_after(heading, "const since").max(stable_since);
        api.insert(format!("const {path}"), ApiEntry { stable_since, ..ApiEntry::default() });
    }
    api.insert(path, ApiEntry { stable_since, ..ApiEntry::default() });
    stable_since
}

/// Does the item at the start of this text have the mark of a nightly-only feature?
fn is_unstable(html: &str) -> bool {
    let ends = ["class=\"docblock", "<h2 ", "<section "];
    ends.iter().fold(html, |html, end| text_before(html, end)).contains("stab unstable")
}

/// Returns the minor version of Rust after these words, or 0.
fn rust_version_after(heading: &str, words: &str) -> u32 {
    text_between(heading, &format!("{words} 1."), ".").and_then(|it| it.parse().ok()).unwrap_or(0)
}

fn strip_html(html: &str) -> String {
    let html = html.replace("<div class=\"where\">", " ");
    let text: String =
        html.split('<').map(|piece| piece.split_once('>').map_or(piece, |it| it.1)).collect();
    text.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&").replace("&#39;", "'")
}

fn text_before<'t>(text: &'t str, end: &str) -> &'t str {
    text.split_once(end).map_or(text, |(before, _)| before)
}

fn text_between<'t>(text: &'t str, start: &str, end: &str) -> Option<&'t str> {
    Some(text.split_once(start)?.1.split_once(end)?.0)
}

#[test]
fn only_the_stable_members_of_the_type_itself_are_read() {
    let page = r#"<h2 id="implementations">
        <section id="method.new-1"><span title="Stable since Rust version 1.2.0, const since 1.9.0">
        </span><h4 class="code-header">pub const fn <a>new</a>()</h4></section>
        <section id="method.later"><h4 class="code-header">pub fn later()</h4></section>
        <div class="stab unstable"></div>
        <h2 id="deref-methods-B"><section id="method.b"><h4 class="code-header">pub fn b()</h4>
        <h2 id="trait-implementations">
        <section id="impl-From"><h3 class="code-header">impl <a>From</a>&lt;u8&gt; for A</h3>"#;
    let mut api = Api::new();
    read_members(page, "m::A", "A", 1, &mut api);
    let found: Vec<_> =
        api.iter().map(|(name, entry)| (name.as_str(), entry.stable_since)).collect();
    assert_eq!(found, [("const m::A::new", 9), ("m::A: From<u8>", 1), ("m::A::new", 2)]);
}
