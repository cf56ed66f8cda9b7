//! Makes the pages of a handout from the shared ones and the edition's own.

use super::tree::{Tree, files};
use course::{Error, Part, Result, edition, root};
use labos::files::with_slashes;
use std::mem;
use std::path::{Path, PathBuf};

const SUMMARY: &str = "docs/SUMMARY.md";
/// The page that precedes the first shared part.
const INTRODUCTION: &str = "raft.md";
const SCENARIO_HEADER: &str = "raftlab scenario 1";
const REPORT_HEADING: &str = "scenario of part";

/// Returns a shared page as this edition has it.
pub(crate) fn render(path: &Path, text: &[u8]) -> Result<Vec<u8>> {
    let rendered = edition().render(&path.to_string_lossy(), &String::from_utf8_lossy(text))?;
    if !rendered.missing.is_empty() {
        let advice = "put the passage into a block, as docs/editions.md describes";
        return Err(format!("{}: {advice}", rendered.missing.join("\n")).into());
    }
    // Pages show how a scenario begins in a file, and in a report.
    let suffix = edition().suffix();
    let mut text = rendered.text.replace(SCENARIO_HEADER, &format!("{SCENARIO_HEADER}{suffix}"));
    if let Some(start) = text.find(REPORT_HEADING)
        && let Some(length) = text[start..].find(',')
    {
        text.insert_str(start + length, &suffix);
    }
    Ok(text.into_bytes())
}

/// Replaces the folder `docs`. The error names the wrong lines of all pages.
pub(crate) fn make_guide(tree: &mut Tree) -> Result<()> {
    let summary = tree.remove(Path::new(SUMMARY));
    let mut problems = Vec::new();
    for (path, text) in mem::take(tree) {
        match in_this_edition(path, text) {
            Ok(file) => tree.extend(file),
            Err(problem) => problems.push(problem),
        }
    }
    if !problems.is_empty() {
        return Err(Vec::from_iter(problems.into_iter().map(|it: Error| it.message))
            .join("\n")
            .into());
    }
    if !edition().is_main() {
        let own = files(&root().join(edition().own("")))?;
        for (path, text) in own.into_iter().filter(|(path, _)| path.starts_with("docs")) {
            refuse_blocks(&edition().own(&path), &text)?;
            tree.insert(path, text);
        }
        remove_unused_pictures(tree);
    }
    if let Some(summary) = summary {
        let summary = summary_of(tree, &String::from_utf8_lossy(&summary));
        tree.insert(SUMMARY.into(), summary.into_bytes());
    }
    Ok(())
}

/// Returns `None` for a page or a scenario that the edition lacks.
fn in_this_edition(path: PathBuf, text: Vec<u8>) -> Result<Option<(PathBuf, Vec<u8>)>> {
    let names = &edition().names;
    let is_text = path.extension().is_some_and(|extension| extension == "md" || extension == "txt");
    if !path.starts_with("docs") || !is_text {
        return Ok(Some((path, text)));
    }
    if path.starts_with("docs/scenarios") {
        let is_playable = names.counterpart(&String::from_utf8_lossy(&text)).is_some();
        let text = edition().adopt_scenario(&root().join(&path), text);
        return Ok(is_playable.then_some((path, text)));
    }
    let Some(new_path) = names.counterpart(&path.to_string_lossy()) else { return Ok(None) };
    let rendered = render(&path, &text)?;
    let is_left_out = rendered.is_empty() && !text.is_empty();
    Ok((!is_left_out).then(|| (new_path.into(), rendered)))
}

fn refuse_blocks(path: &Path, text: &[u8]) -> Result<()> {
    let is_mark =
        |line: &str| ["only", "not", "row"].iter().any(|it| line.contains(&format!("<!-- {it} ")));
    match String::from_utf8_lossy(text).lines().position(is_mark) {
        Some(at) => Err(Error::from(format!(
            "{}:{}: only a shared page has blocks",
            path.display(),
            at + 1
        ))),
        None => Ok(()),
    }
}

fn remove_unused_pictures(tree: &mut Tree) {
    let pages = tree.iter().filter(|(path, _)| path.extension().is_some_and(|it| it == "md"));
    let pages: String = pages.map(|(_, text)| String::from_utf8_lossy(text)).collect();
    tree.retain(|path, _| match path.strip_prefix("docs/pictures") {
        Ok(name) => pages.contains(&*name.to_string_lossy()),
        Err(_) => true,
    });
}

/// Keeps the lines of the summary whose pages the tree has, and lists the edition's parts in place
/// of the main one's.
fn summary_of(tree: &Tree, summary: &str) -> String {
    let mut kept = String::new();
    for line in summary.split_inclusive('\n') {
        match page_of_line(line) {
            Some(page) if !edition().is_main() && is_of_part(&page) => {
                kept.extend(counterpart(&page).map(|page| list_of_parts(tree, &page)));
            }
            Some(page) if !tree.contains_key(&page) => {}
            Some(page) if !edition().is_main() && page.ends_with(INTRODUCTION) => {
                kept += &list_of_parts(tree, &page);
                kept += line;
            }
            _ => kept += line,
        }
    }
    without_empty_sections(&kept)
}

/// Returns the page of a line such as `- [For staff](for-staff.md)`.
fn page_of_line(line: &str) -> Option<PathBuf> {
    let (_, rest) = line.split_once("](")?;
    Some(Path::new("docs").join(rest.split_once(')')?.0))
}

fn is_of_part(page: &Path) -> bool {
    page.file_name().unwrap_or_default().to_string_lossy().starts_with(char::is_numeric)
}

fn counterpart(page: &Path) -> Option<PathBuf> {
    edition().names.counterpart(&with_slashes(page).to_string_lossy()).map(PathBuf::from)
}

/// Removes the sections of a summary that list no page. The first heading is the summary's title.
fn without_empty_sections(summary: &str) -> String {
    let sections = summary.split("\n# ").enumerate();
    let kept = sections.filter(|(index, section)| *index == 0 || section.contains("]("));
    kept.map(|(_, section)| section).collect::<Vec<_>>().join("\n# ")
}

/// Lists the parts that belong to a page of the main edition's summary.
///
/// An edition's own part follows the previous shared part. If there is none, it precedes the
/// introduction to Raft. A part that learners must choose has its place at the end of the book, so
/// no other part joins it.
fn list_of_parts(tree: &Tree, place: &Path) -> String {
    let parts = edition().course.parts.iter().filter(|part| !part.is_beyond());
    let pages = Vec::from_iter(parts.filter_map(|part| Some((part, page_of(tree, part, place)?))));
    let is_anchor = |part: &Part| edition().shares(part) && !part.on_request;
    let introduction = place.with_file_name(INTRODUCTION);
    let mut anchor = introduction.as_path();
    let mut list = String::new();
    for &(part, page) in &pages {
        if is_anchor(part) {
            anchor = page;
        }
        if page == place || (!edition().shares(part) && anchor == place) {
            let text = String::from_utf8_lossy(&tree[page]);
            let title = text.lines().next().unwrap_or_default().trim_start_matches("# ");
            let path = with_slashes(page).display().to_string();
            list += &format!("- [{title}]({})\n", path.trim_start_matches("docs/"));
        }
    }
    list
}

/// Returns the page of a part that is in the same folder as another page.
fn page_of<'t>(tree: &'t Tree, part: &Part, beside: &Path) -> Option<&'t Path> {
    let start = beside.with_file_name(format!("{}-", part.name.to_lowercase()));
    let (page, _) = tree.range(start.clone()..).next()?;
    let start = with_slashes(&start);
    with_slashes(page).to_string_lossy().starts_with(&*start.to_string_lossy()).then_some(page)
}

#[test]
fn the_summary_has_no_empty_section() {
    let tree = Tree::from([("docs/b.md".into(), Vec::new())]);
    let summary = "# Summary\n\n# Staff\n\n- [A](a.md)\n\n# Parts\n\n- [B](b.md)\n";
    assert_eq!(summary_of(&tree, summary), "# Summary\n\n# Parts\n\n- [B](b.md)\n");
}

#[test]
fn the_summary_lists_only_pages_that_are_handed_out() {
    let tree = Tree::from([("docs/start-here.md".into(), Vec::new())]);
    let summary = "- [Start](start-here.md)\n- [For staff](for-staff.md)\nno link\n";
    assert_eq!(summary_of(&tree, summary), "- [Start](start-here.md)\nno link\n");
}
