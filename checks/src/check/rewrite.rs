//! `make rewrite`: brings the generated files up to date, and shows what has changed. It accepts no
//! changed verdict, and no changed run of a seed.

use super::{CheckRun, reference, seed_hashes, stored_reports, test_programs};
use crate::problem::Problem;
use crate::reached;
use checks::tree::{Source, sources};

/// The number of changed lines that are shown for each file.
const SHOWN_LINES: usize = 10;

pub fn rewrite_all(check: &CheckRun) -> Result<(), Problem> {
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

fn rewrite_each(check: &CheckRun) -> Result<(), Problem> {
    test_programs::rewrite_effects(check)?;
    reached::record_new_tests(check.course)?;
    seed_hashes::record_new_tests()?;
    // If a seed has changed, the reports below would silently show other runs.
    reference::simulate_graded_tests(check)?;
    stored_reports::rewrite_same_verdicts(check)
}

fn describe_change(old: &Source, new: &Source) -> String {
    let removed = lines_missing_in(&new.text, &old.text).map(|line| format!("\n  - {line}"));
    let added = lines_missing_in(&old.text, &new.text).map(|line| format!("\n  + {line}"));
    let mut lines: Vec<String> = removed.chain(added).collect();
    if lines.len() > SHOWN_LINES {
        let rest = lines.split_off(SHOWN_LINES).len();
        lines.push(format!("\n  and {rest} more lines, which `git diff` shows"));
    }
    format!("rewrote {}{}", new.path.display(), lines.concat())
}

/// Returns the lines of `other` that `text` lacks.
fn lines_missing_in<'t>(text: &'t str, other: &'t str) -> impl Iterator<Item = &'t str> {
    other.lines().filter(|line| text.lines().all(|known| known != *line))
}

#[test]
fn a_change_shows_its_first_lines() {
    let change = |old, new: &str| describe_change(&Source::new("a", old), &Source::new("a", new));
    assert_eq!(change("one\ntwo\n", "one\nthree\n"), "rewrote a\n  - two\n  + three");
    let long = change("", &"new\n".repeat(SHOWN_LINES + 2));
    assert!(long.ends_with("+ new\n  and 2 more lines, which `git diff` shows"), "{long}");
}
