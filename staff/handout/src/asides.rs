//! Leaves the asides for bare workspaces out of a guided one's pages, and the reverse.
//!
//! An aside is marked as `<!-- bare -->text<!-- /bare -->`, or likewise with `guided`. An aside
//! marked `self-study` needs a clone of the kit, so only a tree from `make learn` keeps it.

use super::bare::is_page_of;
use super::through::{Style, Through};
use super::tree::Tree;
use course::{Part, Result, about, edition};
use std::ops::Range;

pub(crate) fn choose_asides(tree: &mut Tree, through: &Through) -> Result<()> {
    let parts = &edition().course.parts;
    let filled = parts.iter().filter(|part| through.filled().contains(&part.name));
    let filled: Vec<&str> = filled.map(Part::student_crate).collect();
    for (path, text) in tree {
        if !path.starts_with("docs") || path.extension().is_none_or(|it| it != "md") {
            continue;
        }
        // The pages that belong to no part take their examples from Raft.
        let part = parts.iter().find(|part| is_page_of(part, path));
        let student_crate = part.map_or("raft", Part::student_crate);
        let is_bare = through.style == Style::Bare && !filled.contains(&student_crate);
        let page =
            for_workspace(&String::from_utf8_lossy(text), is_bare, through.is_for_self_study);
        *text = page.map_err(about(path))?.into_bytes();
    }
    Ok(())
}

fn for_workspace(page: &str, is_bare: bool, is_for_self_study: bool) -> Result<String> {
    let mut page = page.to_owned();
    let kinds = [("self-study", is_for_self_study), ("guided", !is_bare), ("bare", is_bare)];
    for (kind, is_kept) in kinds {
        while let Some([opening, closing]) = first_aside(&page, kind)? {
            if is_kept {
                cut(&mut page, closing);
                cut(&mut page, opening);
            } else {
                cut(&mut page, opening.start..closing.end);
            }
        }
    }
    Ok(page)
}

/// Returns the places of the two marks.
fn first_aside(page: &str, kind: &str) -> Result<Option<[Range<usize>; 2]>> {
    let opening = format!("<!-- {kind} -->");
    let closing = format!("<!-- /{kind} -->");
    let place = |mark: &str| page.find(mark).map(|start| start..start + mark.len());
    match (place(&opening), place(&closing)) {
        (None, None) => Ok(None),
        (Some(first), Some(last)) if first.start < last.start => Ok(Some([first, last])),
        _ => Err(format!("each aside must begin with `{opening}` and end with `{closing}`").into()),
    }
}

/// Removes a passage, with the space or the empty line that it would leave behind.
fn cut(page: &mut String, passage: Range<usize>) {
    let mut before = &page[..passage.start];
    let mut after = &page[passage.end..];
    let trimmed = before.trim_end_matches(' ');
    let begins_line = trimmed.ends_with('\n');
    if begins_line && after.starts_with('\n') {
        before = trimmed;
        after = if before.ends_with("\n\n") { after.trim_start_matches('\n') } else { &after[1..] };
    } else if begins_line {
        after = after.trim_start_matches(' ');
    } else if after.starts_with([' ', '\n']) {
        before = trimmed;
    }
    *page = format!("{before}{after}");
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    #[test]
    fn each_workspace_keeps_only_its_own_asides() {
        for (page, guided, bare) in [
            ("A. <!-- bare -->B.<!-- /bare --> C.\n", "A. C.\n", "A. B. C.\n"),
            ("A. <!-- guided -->B\nb.<!-- /guided -->\n", "A. B\nb.\n", "A.\n"),
            ("A\n\n<!-- bare -->\nB\n<!-- /bare -->\n\nC\n", "A\n\nC\n", "A\n\nB\n\nC\n"),
            ("- A\n  <!-- bare -->\n  B\n  <!-- /bare -->\n- C", "- A\n- C", "- A\n  B\n- C"),
            ("一<!-- guided -->二<!-- /guided --><!-- bare -->三<!-- /bare -->", "一二", "一三"),
        ] {
            assert_eq!(for_workspace(page, false, false).as_deref(), Ok(guided));
            assert_eq!(for_workspace(page, true, false).as_deref(), Ok(bare));
        }
    }

    #[test]
    fn only_a_tree_for_self_study_offers_an_exercise() {
        let course = course::Course::load();
        for has_solutions in [true, false] {
            let tree = crate::checked_tree(&course, &Through::nothing(&course), has_solutions);
            let tree = tree.expect("the tree can be made");
            let pages = tree.iter().filter(|(path, _)| path.starts_with("docs"));
            let pages: String = pages.map(|(_, text)| String::from_utf8_lossy(text)).collect();
            for offer in ["make exercise", "#find-a-race", "#找出一个竞争"] {
                assert_eq!(pages.contains(offer), has_solutions, "{offer}");
            }
            assert!(!pages.contains("self-study -->"));
        }
    }

    #[test]
    fn a_mark_without_its_partner_is_refused() {
        for page in ["<!-- bare -->a", "a<!-- /guided -->", "<!-- /bare -->a<!-- bare -->"] {
            assert!(for_workspace(page, true, false).is_err(), "{page}");
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(0), ..Default::default() })]
        #[test]
        fn no_mark_reaches_a_workspace(page in "(<!-- /?(bare|guided) -->|[a一 \n]){0,12}") {
            for is_bare in [false, true] {
                assert!(!for_workspace(&page, is_bare, false).unwrap_or_default().contains("<!--"));
            }
        }
    }
}
