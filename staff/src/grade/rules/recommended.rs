//! The recommended policy, which is the default. It divides a part's usual points among its graded
//! tests, its tests beyond the course and its hunt. Each of the three has an ordinary policy.
//!
//! The numbers of seeds follow from the work that the course's table records for each test, so they
//! are the same on every machine. In the zoo's tables, more seeds or scenarios found at most one
//! more of the even-numbered bugs.

use super::{GradingRules, Scoring};
use course::{Course, Part};
use std::collections::BTreeMap;
use std::num::NonZeroU32;
use std::ops::RangeInclusive;

/// How many seeds fit into some work, in scheduling points.
struct Budget {
    points: u64,
    seeds: RangeInclusive<u64>,
}

const GRADED: Budget = Budget { points: 4_000_000, seeds: 3..=40 };
const BEYOND: Budget = Budget { points: 6_000_000, seeds: 3..=40 };
const HUNT: Budget = Budget { points: 28_000_000, seeds: 100..=600 };

impl Budget {
    fn seeds_for(&self, part: &Part) -> u64 {
        let points: u64 = part.tests.iter().map(|test| test.scheduling_points).sum();
        (self.points / points.max(1)).clamp(*self.seeds.start(), *self.seeds.end())
    }
}

/// The first seed of each graded part.
pub type FirstSeeds = BTreeMap<String, u64>;

/// Returns the groups of tests that decide a part's points, each with its own rules.
pub fn pieces<'c>(
    course: &'c Course,
    part: &'c Part,
    first_seed: u64,
) -> Vec<(&'c Part, GradingRules)> {
    let piece = |(tested, budget): (Option<&'c Part>, Budget)| {
        let tested = tested?;
        let count = budget.seeds_for(tested);
        let scenarios = NonZeroU32::new(count as u32).filter(|_| tested.is_hunt());
        let rules = GradingRules {
            parts: vec![tested.name.clone()],
            // A simulation does not notice slow code.
            runs: u32::from(tested.name == part.name),
            seeds: Some(format!("{first_seed}..{}", first_seed + count)),
            score: Scoring { points: Some(course.worth(tested)), scenarios, ..Scoring::default() },
            ..GradingRules::default()
        };
        Some((tested, rules))
    };
    let pieces = [(Some(part), GRADED), (course.beyond(part), BEYOND), (course.hunt(part), HUNT)];
    pieces.into_iter().filter_map(piece).collect()
}
