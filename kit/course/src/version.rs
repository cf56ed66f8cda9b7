//! The version of the kit. A seed reproduces a run only with the same version.

/// The version, such as `2026.2`: the workspace's version in `Cargo.toml` without its third number.
/// Any edition but the default adds its name, so that it takes no other's files for its own.
pub const VERSION: &str = concat!(
    env!("CARGO_PKG_VERSION_MAJOR"),
    ".",
    env!("CARGO_PKG_VERSION_MINOR"),
    crate::edition::version_suffix!()
);

/// The earlier versions whose runs are the same as this version's. Empty the list when a release
/// changes what a seed does.
const VERSIONS_WITH_SAME_RUNS: [&str; 1] = [concat!("2026.5", crate::edition::version_suffix!())];

/// Whether this kit can follow the records and choices that a version has written.
pub(crate) fn can_replay(version: &str) -> bool {
    version == VERSION || VERSIONS_WITH_SAME_RUNS.contains(&version)
}

/// Formats a seed for the report of a failure. The seed reproduces the run only with the same code
/// and this version of the kit.
pub fn seed_with_version(seed: u64) -> String {
    format!("{seed} (version {VERSION})")
}

#[test]
fn a_seed_is_named_with_a_year_and_a_release() {
    let named = seed_with_version(7);
    assert_eq!(named, format!("7 (version {VERSION})"));
    let (year, release) = VERSION.split_once('.').expect("two numbers");
    assert!(year.parse::<u32>().is_ok_and(|year| year >= 2026), "{VERSION}");
    assert!(release.parse::<u32>().is_ok_and(|release| release >= 1), "{VERSION}");
}
