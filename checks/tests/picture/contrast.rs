//! All text has a contrast of at least 4.5 to 1, as WCAG defines it.

use crate::browser::Browser;
use serde_json::json;

#[track_caller]
pub fn check(browser: &mut Browser) {
    assert_eq!(browser.value(include_str!("contrast.js")), json!([]));
}
