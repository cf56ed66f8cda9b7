//! The differences from earlier APIs that are accepted. `checks/earlier/accepted.txt` lists them
//! and explains their form.

use crate::check::compatibility::lines_with_reasons;

/// The lines of the file, each with whether it has covered a difference.
pub struct AcceptedDifferences(Vec<(String, bool)>);

impl AcceptedDifferences {
    pub fn parse(text: &str) -> Result<AcceptedDifferences, String> {
        let lines = lines_with_reasons(text)?.into_iter();
        Ok(AcceptedDifferences(lines.map(|line| (line.to_owned(), false)).collect()))
    }

    /// Whether this line of a release's record may be lost.
    pub fn mark_if_covered(&mut self, release: &str, lost: &str) -> bool {
        let mut is_covered = false;
        for (line, is_used) in &mut self.0 {
            let Some((of, start)) = line.split_once(' ') else { continue };
            let ends_word =
                |rest: &str| !rest.starts_with(|c: char| c.is_alphanumeric() || c == '_');
            if [release, "*"].contains(&of) && lost.strip_prefix(start).is_some_and(ends_word) {
                (*is_used, is_covered) = (true, true);
            }
        }
        is_covered
    }

    pub fn unused(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter(|(_, is_used)| !is_used).map(|(line, _)| line.as_str())
    }
}

#[test]
fn a_line_covers_an_item_and_its_members_in_one_release_or_in_all() {
    let mut accepted =
        AcceptedDifferences::parse("# Why.\n1 a::B\n* a::c fn\n1 a::D\n").expect("valid");
    assert!(
        accepted.mark_if_covered("1", "a::B struct")
            && accepted.mark_if_covered("1", "a::B::new fn()")
    );
    assert!(
        !accepted.mark_if_covered("2", "a::B struct")
            && !accepted.mark_if_covered("1", "a::Big struct")
    );
    assert!(
        accepted.mark_if_covered("2", "a::c fn()")
            && !accepted.mark_if_covered("2", "a::c is const")
    );
    assert_eq!(accepted.unused().collect::<Vec<_>>(), ["1 a::D"]);
}

#[test]
fn a_line_needs_a_reason() {
    let problem = AcceptedDifferences::parse("# Why.\n1 a::B\n\n1 a::C\n").err();
    assert_eq!(problem.as_deref(), Some("`1 a::C` has no reason: add a comment above it"));
}
