//! Does what the page "Start here" tells a learner to do, and compares the watch with the page's
//! screens. Tidy makes sure that the Chinese page has the same screens.

use super::learner_tree::{LearnerTree, edition_named};
use checks::tree::read_text;
use course::{Error, Result, root};
use handout::paste::with_items;
use std::path::Path;

const PAGE: &str = "docs/start-here.md";

/// The other edition's page shows no screens.
const EDITION: &str = "2023";

/// In a screen of the page, this line stands for lines that are left out.
const GAP: &str = "...\n";

const TIMING: &str = "use std::time::Duration;

pub(crate) const HEARTBEAT_INTERVAL: Duration = Duration::from_millis(100);
pub(crate) const SHORTEST_ELECTION_TIMEOUT: Duration = Duration::from_millis(300);
pub(crate) const LONGEST_ELECTION_TIMEOUT: Duration = Duration::from_millis(600);
";

const RANDOM_TIMEOUT: &str =
    "rand::random_range(SHORTEST_ELECTION_TIMEOUT..LONGEST_ELECTION_TIMEOUT)";
const FIXED_TIMEOUT: &str = "(SHORTEST_ELECTION_TIMEOUT + LONGEST_ELECTION_TIMEOUT) / 2";

pub fn compare_screens() -> Result<()> {
    let page = read_text(&root().join(PAGE))?;
    let [at_start, passing, failing] = screens_of(&page)[..] else {
        return Err(Error::found(format!("{PAGE} should have three screens")));
    };
    let mut tree = LearnerTree::new(edition_named(EDITION)?, "")?;
    require_screen(&tree, at_start)?;
    tree.sources.insert("raft/src/timing.rs".into(), TIMING.to_owned());
    set_deadline(&mut tree, RANDOM_TIMEOUT)?;
    require_screen(&tree, passing)?;
    set_deadline(&mut tree, FIXED_TIMEOUT)?;
    require_screen(&tree, failing)
}

fn screens_of(page: &str) -> Vec<&str> {
    let blocks = page.split("```text\n").skip(1);
    blocks.filter_map(|block| block.split("```").next()).collect()
}

fn set_deadline(tree: &mut LearnerTree, timeout: &str) -> Result<()> {
    let code = format!(
        "impl State {{
    pub(crate) fn reset_election_timer(&mut self, now: Instant) {{
        use crate::timing::{{LONGEST_ELECTION_TIMEOUT, SHORTEST_ELECTION_TIMEOUT}};
        self.election_deadline = now + {timeout};
    }}
}}
"
    );
    let source = tree.sources.get_mut(Path::new("raft/src/election.rs"));
    let source = source.ok_or("the workspace lacks raft/src/election.rs")?;
    *source = with_items(source, &code)?;
    Ok(())
}

fn require_screen(tree: &LearnerTree, excerpt: &str) -> Result<()> {
    tree.forget_progress()?;
    let (_, screen) = tree.lab(&["watch", "--once"])?;
    if shows(&screen, excerpt) {
        return Ok(());
    }
    Err(Error::found(format!("{PAGE} shows\n{excerpt}but the watch shows\n{screen}")))
}

/// Whether the screen has the pieces of the excerpt, in their order.
fn shows(screen: &str, excerpt: &str) -> bool {
    let mut rest = screen;
    for piece in excerpt.split(GAP) {
        let Some((_, after)) = rest.split_once(piece) else { return false };
        rest = after;
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_excerpt_keeps_the_order_and_marks_its_gaps() {
        let screen = "open\nhint\nedit a.rs:65\n";
        assert!(shows(screen, "open\n...\nedit a.rs:65\n"));
        assert!(!shows(screen, "open\nedit a.rs:65\n"));
        assert!(!shows(screen, "edit a.rs:65\n...\nopen\n"));
        assert!(!shows(screen, "edit a.rs:6\n"));
    }
}
