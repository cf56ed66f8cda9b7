//! `make rewrite`: brings the generated files up to date, and shows what has changed. It accepts no
//! changed verdict, and no changed run of a seed.

use super::{CheckRun, reference, seed_hashes, stored_reports, test_programs};
use crate::reached;
use checks::tree::{Source, sources};
use course::{Result, TestRequest, edition};

/// The number of removed lines that are shown for each file, and that of added ones.
const SHOWN_LINES: usize = 10;

pub fn rewrite_all(check: &CheckRun) -> Result<()> {
    let before = sources();
    let result = rewrite_each(check);
    let mut has_changed = false;
    for new in sources() {
        let old = before.iter().find(|old| old.path == new.path);
        if let Some(old) = old.filter(|old| old.text != new.text) {
            println!("{}", describe_change(old, &new));
            has_changed = true;
        }
    }
    if !has_changed {
        println!("no file has changed");
    }
    result
}

fn rewrite_each(check: &CheckRun) -> Result<()> {
    let request = TestRequest::from_environment().unwrap_or_default();
    if let Some((name, _)) = request.seed_affecting_variables().next() {
        return Err(format!("{name} changes what a seed does, so leave it unset").into());
    }
    test_programs::rewrite_effects(check)?;
    reached::record_new_tests(check.course, &seed_hashes::unrecorded_tests(edition())?)?;
    seed_hashes::record_missing()?;
    // If a seed has changed, the reports below would silently show other runs.
    reference::simulate_graded_tests(check)?;
    stored_reports::rewrite_same_verdicts(check)
}

fn describe_change(old: &Source, new: &Source) -> String {
    // Nothing else guards the effects of existing settings, so the reader must see all of them.
    let limit = if new.path.ends_with("effects.txt") { usize::MAX } else { SHOWN_LINES };
    let mut text = format!("rewrote {}", new.path.display());
    for (sign, known, other) in [('-', new, old), ('+', old, new)] {
        let mut lines = lines_missing_in(&known.text, &other.text);
        text.extend(lines.by_ref().take(limit).map(|line| format!("\n  {sign} {line}")));
        let rest = lines.count();
        if rest > 0 {
            text += &format!("\n  and {rest} more lines, which `git diff` shows");
        }
    }
    text
}

/// Returns the lines of `other` that `text` lacks.
fn lines_missing_in<'t>(text: &'t str, other: &'t str) -> impl Iterator<Item = &'t str> {
    other.lines().filter(|line| text.lines().all(|known| known != *line))
}

#[test]
fn a_change_shows_its_first_lines() {
    let change = |old, new: &str| describe_change(&Source::new("a", old), &Source::new("a", new));
    assert_eq!(change("one\ntwo\n", "one\nthree\n"), "rewrote a\n  - two\n  + three");
    let many = "old\n".repeat(SHOWN_LINES + 2);
    let long = change(&many, "new\n");
    assert!(long.ends_with("- old\n  and 2 more lines, which `git diff` shows\n  + new"), "{long}");
}
