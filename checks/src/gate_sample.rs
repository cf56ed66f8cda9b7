//! The handouts and the patches of the zoo that `make check-all` checks. The sweep checks all of
//! them, with more tests and seeds. CI runs only a part of this sample.
//!
//! The sample runs without the optimizer, which would have to compile the kit once more. So its
//! correct solutions need to pass only the short tests.

use course::{Course, Test};

/// Without the optimizer, a test with more scheduling points takes seconds.
const MAX_POINTS_OF_A_SHORT_TEST: u64 = 150_000;

/// The setting of make that selects this build.
pub const BUILD: &str = "OPTIMIZED=0";

/// The number of seeds for each test that must pass.
pub const SEEDS: u32 = 1;

/// The two handouts with nothing filled in, and one that is filled in through a part.
pub const HANDOUTS: [&str; 3] = ["bare", "guided", "2B"];

/// The one of them in which plain `cargo test` is tried too.
pub const WITH_PLAIN_CARGO: &str = "guided";

/// Patches of `checks selftest`: a bug for a graded test, a bug for an example, and a cheat.
pub const SELFTESTS: [&str; 3] = ["conflicts-kept", "old-terms-counted", "shares-its-log"];

/// Correct variations, each with the labs and parts that it must pass.
pub const VARIATIONS: [(&str, &[&str]); 5] = [
    ("owner-thread", &["2", "3R", "3B"]),
    ("plain-mutex", &["2"]),
    ("odd-requests-carried-out", &["4A"]),
    ("pre-vote", &["5"]),
    ("mr-blocking", &["1"]),
];

/// A bug of each lab, with a test that must name it. The first one is a storm of messages.
pub const BUGS: [(&str, &str); 5] = [
    ("refused-request-sent-again", "fail_agree_2b"),
    ("done-when-deposed", "one_partition_3a"),
    ("contents-read-too-early", "miss_change_4b"),
    ("two-changes", "one_change_at_a_time_5a"),
    ("output-in-place", "wakes_after_the_job_beyond_1a"),
];

pub fn is_short(test: &Test) -> bool {
    test.scheduling_points <= MAX_POINTS_OF_A_SHORT_TEST
}

/// Returns the names of the short tests of these labs and parts.
pub fn short_tests(course: &Course, names: &[String]) -> Vec<String> {
    let parts = names.iter().flat_map(|name| course.parts_named(name));
    let tests = parts.flat_map(|part| &part.tests).filter(|test| is_short(test));
    tests.map(|test| test.name.clone()).collect()
}

#[test]
fn each_patch_and_handout_of_the_sample_exists() {
    use staff::zoo::patch::{Kind, Zoo};
    let course = Course::load();
    let zoo = Zoo::read(&course).expect("valid headers");
    let trees = crate::check_course::tree_names(&course).expect("readable");
    assert!(HANDOUTS.iter().all(|name| trees.iter().any(|tree| tree == name)));
    assert!(SELFTESTS.iter().all(|name| crate::zoo::selftest::patch_names().contains(name)));
    assert!(VARIATIONS.iter().all(|(name, _)| zoo.find(Kind::Correct, name).is_some()));
    assert!(BUGS.iter().all(|(name, _)| zoo.find(Kind::Bug, name).is_some()));
}
