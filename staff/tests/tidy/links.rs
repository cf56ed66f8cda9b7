//! No page of Markdown has a dead link. [`staff::links`] finds them, and check-course uses it on
//! handouts as well.

use staff::links::dead_links;
use staff::tree::{assert_tidy, root};

#[test]
fn no_link_is_dead() {
    let mut dead = dead_links(&root());
    // The pages of an edition link to shared ones, so they are checked in its handout.
    dead.retain(|finding| !finding.starts_with("editions/"));
    assert_tidy(dead);
}
