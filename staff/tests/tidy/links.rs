//! No page of Markdown has a dead link. [`staff::links`] finds them, and check-course uses it on
//! handouts as well.

use staff::links::dead_links;
use staff::tree::{assert_tidy, root};

#[test]
fn no_link_is_dead() {
    assert_tidy(dead_links(&root()));
}
