//! The check `book`: builds the book of each edition, and follows its links, pictures and anchors.

use super::CheckRun;
use super::programs::{lab, run};
use checks::tree::{Source, normalize, root, sources_in};
use course::{Error, Result};
use handout::editions;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// The anchors of each page, by its full path.
type Anchors<'p> = BTreeMap<PathBuf, BTreeSet<&'p str>>;

pub fn build_and_follow_links(_: &CheckRun) -> Result<()> {
    let mut findings = Vec::new();
    for edition in editions::all()?.iter() {
        run(lab(&["book"]).env("EDITION", edition.name()))?;
        let book = edition.results_in("target".as_ref()).join("book");
        if !root().join(&book).join("start-here.html").exists() {
            return Err(Error::found(format!("{} lacks the guide's pages", book.display())));
        }
        let dead = dead_links(&root().join(&book));
        findings.extend(dead.iter().map(|finding| format!("{}/{finding}", book.display())));
    }
    if findings.is_empty() {
        return Ok(());
    }
    println!("{}", findings.join("\n"));
    Err(Error::found("the book has dead links (see above)"))
}

fn dead_links(book: &Path) -> Vec<String> {
    let mut pages = sources_in(book);
    pages.retain(|page| page.is("html"));
    let anchors: Anchors = pages
        .iter()
        .map(|page| (book.join(&page.path), attributes(&page.text, "id").collect()))
        .collect();
    let mut findings = Vec::new();
    for page in &pages {
        for link in attributes(&page.text, "href").chain(attributes(&page.text, "src")) {
            if let Some(reason) = why_dead(book, page, link, &anchors) {
                findings.push(format!("{}: `{link}` is dead: {reason}", page.path.display()));
            }
        }
    }
    findings
}

/// Returns the values of an attribute in all tags but `base`, which is not a link.
fn attributes<'h>(html: &'h str, name: &str) -> impl Iterator<Item = &'h str> {
    let start = format!(" {name}=\"");
    let tags = html.split('<').filter_map(|rest| Some(rest.split_once('>')?.0));
    tags.filter(|tag| !tag.starts_with("base "))
        .filter_map(move |tag| tag.split_once(&start)?.1.split('"').next())
}

/// Links to other sites are not checked.
fn why_dead(book: &Path, page: &Source, link: &str, anchors: &Anchors) -> Option<&'static str> {
    if link.contains("://") || link.starts_with("mailto:") {
        return None;
    }
    let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
    let here = book.join(&page.path);
    let target = if file.is_empty() { here } else { normalize(&here.with_file_name(file)) };
    if !target.starts_with(book) || !target.is_file() {
        return Some("the book has no such file");
    }
    let is_known = anchor.is_empty() || anchors.get(&target)?.contains(anchor);
    (!is_known).then_some("the page has no such anchor")
}

#[test]
fn dead_links_pictures_and_anchors_are_found() {
    let page = r##"<h1 id="选举"><a href="#选举"> <a href="../index.html#top"> <img src="../a.webp">
        <a href="https://example.org"> <code>&lt;a href="sample"&gt;</code>
        <a href="index.html"> <a href="#top"> <a href="../index.html#gone">
        <a href="../../outside.rs"> <img alt="" src="a.webp">"##;
    let folder = tempfile::tempdir().expect("writable");
    for (path, text) in [
        ("book/zh/a.html", page),
        ("book/index.html", r#"<h1 id="top">"#),
        ("book/a.webp", ""),
        ("outside.rs", ""),
    ] {
        checks::tree::write_file(&folder.path().join(path), text).expect("writable");
    }
    let expected = [
        "zh/a.html: `index.html` is dead: the book has no such file",
        "zh/a.html: `#top` is dead: the page has no such anchor",
        "zh/a.html: `../index.html#gone` is dead: the page has no such anchor",
        "zh/a.html: `../../outside.rs` is dead: the book has no such file",
        "zh/a.html: `a.webp` is dead: the book has no such file",
    ];
    assert_eq!(dead_links(&folder.path().join("book")), expected);
}
