//! The version of the kit. A seed reproduces a run only with the same version.

use crate::edition;

/// The release, such as `2026.2`: the workspace's version in `Cargo.toml` without its third number.
pub const RELEASE: &str =
    concat!(env!("CARGO_PKG_VERSION_MAJOR"), ".", env!("CARGO_PKG_VERSION_MINOR"));

/// The version in reports and stored files: `2026.2`, or `2026.5, edition 2026`.
pub fn version() -> String {
    format!("{RELEASE}{}", edition().suffix())
}

/// Whether this kit follows the records and choices that a version has written, as far as they fit.
/// In another edition, the same name may mean another test.
pub(crate) fn can_replay(version: &str) -> bool {
    let release = version.strip_suffix(&edition().suffix());
    release.is_some_and(|release| release.chars().all(|it| it.is_ascii_digit() || it == '.'))
}

/// Formats a seed for the report of a failure. The seed reproduces the run only with the same code
/// and this version of the kit.
pub fn seed_with_version(seed: u64) -> String {
    format!("{seed} (version {})", version())
}

#[test]
fn a_seed_is_named_with_a_year_and_a_release() {
    let named = seed_with_version(7);
    assert_eq!(named, format!("7 (version {RELEASE})"));
    let (year, release) = RELEASE.split_once('.').expect("two numbers");
    assert!(year.parse::<u32>().is_ok_and(|year| year >= 2026), "{RELEASE}");
    assert!(release.parse::<u32>().is_ok_and(|release| release >= 1), "{RELEASE}");
}
