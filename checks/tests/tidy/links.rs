//! No page of Markdown has a dead link. [`checks::links`] finds them, and check-course uses it on
//! handouts as well.

use checks::links::dead_links;
use checks::tree::{assert_tidy, root};

#[test]
fn no_link_is_dead() {
    assert_tidy(dead_links(&root()));
}
