//! The simulations of a second look: the first seeds of two stages of a finish. The zoo's page
//! says how their sizes were chosen.

use crate::cli::requests::TestArguments;
use crate::learner::finish::stages::simulating;
use course::{Course, Part};
use std::thread::available_parallelism;

/// How much a second look may simulate in one build. Work is measured in scheduling points, so that
/// a slow machine runs the same checks as a fast one.
struct Budget {
    points_of_hunt: u64,
    most_scenarios: u64,
    points_beyond: u64,
    /// A longer test beyond the course is left out.
    points_of_one_test: u64,
}

const UNOPTIMIZED: Budget = Budget {
    points_of_hunt: 300_000,
    most_scenarios: 25,
    points_beyond: 300_000,
    points_of_one_test: 100_000,
};

const OPTIMIZED: Budget = Budget {
    points_of_hunt: 5_600_000,
    most_scenarios: 400,
    points_beyond: 1_000_000,
    points_of_one_test: 400_000,
};

/// A finish runs at least this many seeds of each test beyond the course.
const MOST_SEEDS: u64 = 10;

/// Returns the stages for the settings of the graded tests. The hunt comes first,
/// because it is in the program that has just run.
pub(crate) fn of(
    course: &Course,
    part: &Part,
    graded: &TestArguments,
    is_long: bool,
) -> Vec<TestArguments> {
    let cores = available_parallelism().map_or(1, usize::from);
    let common = TestArguments {
        request: graded.request.clone(),
        jobs: graded.jobs.filter(|jobs| (jobs.get() as usize) < cores),
        optimized: graded.optimized,
        skips_reports: true,
        ..TestArguments::default()
    };
    let budget = if is_long { OPTIMIZED } else { UNOPTIMIZED };
    let hunt = course.hunt(part).map(|hunt| scenarios(hunt, &budget, &common));
    let beyond = course.beyond(part).and_then(|beyond| short_tests(beyond, &budget, &common));
    hunt.into_iter().chain(beyond).collect()
}

fn scenarios(hunt: &Part, budget: &Budget, common: &TestArguments) -> TestArguments {
    let points = hunt.tests[0].scheduling_points.max(1);
    let count = (budget.points_of_hunt / points).clamp(1, budget.most_scenarios);
    simulating(vec![hunt.name.clone()], count, common)
}

fn short_tests(beyond: &Part, budget: &Budget, common: &TestArguments) -> Option<TestArguments> {
    let mut names = Vec::new();
    let mut points = 0;
    for test in &beyond.tests {
        if test.scheduling_points <= budget.points_of_one_test {
            names.push(test.name.clone());
            points += test.scheduling_points;
        }
    }
    let seeds = (budget.points_beyond / points.max(1)).clamp(1, MOST_SEEDS);
    (!names.is_empty()).then(|| simulating(names, seeds, common))
}
