//! Chooses the build in which submissions are tested.
//!
//! The optimizer takes longer than all else if the tests do little work. It is left out only if
//! `make test` and `make sim` leave it out for the same tests, and with the same limits. So a
//! solution is never graded in a slower build than the one in which its author has tested it.

use crate::grade::rules::GradingRules;
use crate::grade::testing::limits::TestLimits;
use crate::work_tree::Profile;
use course::{Course, Part};

/// A test with this few scheduling points mostly sleeps on real threads.
const MAX_POINTS_OF_A_LIGHT_TEST: u64 = 25_000;

/// Simulating more points than these takes longer than optimizing a submission.
const MAX_UNOPTIMIZED_POINTS: u64 = 2_000_000;

pub(crate) fn choose(course: &Course, rules: &GradingRules, limits: &TestLimits) -> Profile {
    if rules.recommended.is_some() {
        return Profile::Optimized;
    }
    let parts = rules.graded_parts(course);
    let is_light = |part: &&Part| {
        let is_replicated_service = part.student_crates().len() > 1;
        !is_replicated_service
            && !part.is_hunt()
            && part.tests.iter().all(|test| test.scheduling_points <= MAX_POINTS_OF_A_LIGHT_TEST)
    };
    let points: u64 =
        parts.iter().flat_map(|part| &part.tests).map(|it| it.scheduling_points).sum();
    let seeds = rules.seeds().map_or(0, |seeds| seeds.count().map_or(u64::MAX, u64::from));
    let is_short = points.saturating_mul(seeds) <= MAX_UNOPTIMIZED_POINTS;
    if parts.iter().all(is_light) && is_short && limits.variables.is_empty() {
        Profile::Unoptimized
    } else {
        Profile::Optimized
    }
}

#[test]
fn only_light_tests_with_the_usual_limits_do_without_the_optimizer() {
    let course = Course::load();
    for (text, expected) in [
        ("parts = ['1A']\nruns = 1", Profile::Unoptimized),
        ("parts = ['2A', '2B']\nruns = 50", Profile::Unoptimized),
        ("parts = ['2A']\nseeds = '0..100'", Profile::Unoptimized),
        ("parts = ['2A']\nseeds = '0..1000'", Profile::Optimized),
        ("parts = ['2A']\nruns = 1\ntime_limit = 20", Profile::Optimized),
        ("parts = ['2A', 'hunt-2A']\nruns = 1", Profile::Optimized),
        ("parts = ['2']\nruns = 1", Profile::Optimized),
        ("parts = ['4A']\nruns = 1", Profile::Optimized),
    ] {
        let rules: GradingRules = toml::from_str(text).expect("valid rules");
        let limits = TestLimits::read(&rules, |_| None).expect("valid limits");
        assert_eq!(choose(&course, &rules, &limits), expected, "{text}");
    }
}
