//! The recommended policy, which fits any parts. It divides a part's usual points among its graded
//! tests, its tests beyond the course and its hunt. Each of the three has an ordinary policy.
//!
//! The numbers of seeds follow from the work that the course's table records for each test, so they
//! are the same on every machine. docs/grading.md says how they were chosen.

use super::{GradingRules, Scoring};
use course::{Course, Part};
use handout::files::{about, replace_file};
use std::collections::BTreeMap;
use std::fs;
use std::io::ErrorKind;
use std::num::NonZeroU32;
use std::ops::RangeInclusive;
use std::path::Path;

/// The value of `RULES` that selects this policy.
pub const NAME: &str = "recommended";

/// Has the first seed of each part. No submission has a hidden name.
pub const SEEDS_FILE: &str = ".seeds.toml";

/// Students try the seeds from 0 upwards, and never get this far.
const LOWEST_SEED: u64 = 1_000_000_000;

/// The tests beyond the course get this percentage of a part's points, and so does the hunt.
const PERCENT_OF_EXTRA: f64 = 15.0;

/// A batch of 40 seeds has more failures by chance in one of ten million tests.
pub const MOST_FAILURES_BY_CHANCE: usize = 3;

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
    let maximum = f64::from(part.points());
    let extras = [(course.beyond(part), BEYOND), (course.hunt(part), HUNT)];
    let extras = Vec::from_iter(extras.into_iter().filter_map(|(it, budget)| Some((it?, budget))));
    let extra_points = maximum * PERCENT_OF_EXTRA / 100.0;
    let piece = |tested: &'c Part, budget: &Budget, points: f64| {
        let count = budget.seeds_for(tested);
        let scenarios = NonZeroU32::new(count as u32).filter(|_| tested.is_hunt());
        let rules = GradingRules {
            parts: vec![tested.name.clone()],
            // A simulation does not notice slow code.
            runs: u32::from(tested.name == part.name),
            seeds: Some(format!("{first_seed}..{}", first_seed + count)),
            // The course never asks for a group of one server.
            lone_servers: Some(false),
            score: Scoring { points: Some(points), scenarios, ..Scoring::default() },
            excuses_chance: true,
            ..GradingRules::default()
        };
        (tested, rules)
    };
    let mut pieces = vec![piece(part, &GRADED, maximum - extra_points * extras.len() as f64)];
    pieces.extend(extras.iter().map(|(extra, budget)| piece(extra, budget, extra_points)));
    pieces
}

/// Reads the seeds of these parts from the folder of the grades, and draws those that it lacks.
/// Each part has its own, so that publishing them tells nothing about a later deadline.
///
/// The parts in `graded` have been graded with seeds, so they must have theirs.
pub fn first_seeds(parts: &[&Part], graded: &[&str], out: &Path) -> Result<FirstSeeds, String> {
    let file = out.join(SEEDS_FILE);
    let text = match fs::read(&file) {
        Ok(bytes) => super::text::decode(&bytes),
        Err(error) if error.kind() == ErrorKind::NotFound => String::new(),
        Err(error) => return Err(about(&file)(error)),
    };
    let advice = "restore the file, or delete it and grade the whole class again with FORCE=1";
    let damaged = |error: toml::de::Error| format!("{}; {advice}", error.message());
    let mut seeds: FirstSeeds = toml::from_str(&text).map_err(damaged).map_err(about(&file))?;
    if let Some(lost) = graded.iter().find(|name| !seeds.contains_key(**name)) {
        return Err(format!("{} lacks the seed of {lost}: {advice}", file.display()));
    }
    let known = seeds.len();
    for part in parts {
        if !seeds.contains_key(&part.name) {
            let random =
                getrandom::u64().map_err(|error| format!("cannot draw a seed: {error}"))?;
            // TOML has only 63 bits. They are still too many for a student to try.
            seeds.insert(part.name.clone(), LOWEST_SEED + random / 4);
        }
    }
    if seeds.len() > known {
        let lines: String = seeds.iter().map(|(part, seed)| format!("{part} = {seed}\n")).collect();
        replace_file(&file, format!("# The first seed of each part. Keep it secret.\n{lines}"))?;
    }
    seeds.retain(|name, _| parts.iter().any(|part| part.name == *name));
    Ok(seeds)
}
