//! The commands that finish a part, and their order. The order follows from the costs in the
//! course's table, so it never depends on what has been built.

use super::estimate::{Cost, cost_of};
use crate::cli::requests::{StressArguments, TestArguments};
use crate::run::profile::{Profile, first_scenarios};
use crate::run::select::{SelectedTest, with_earlier_parts};
use crate::run::session::selected;
use course::{Course, MAKE, Mode, Part, Result, Simulation, sorted};
use std::num::NonZeroU32;

/// The scheduling points of a first look at some tests. It finds a common bug before any long
/// stage begins, and shows how fast the code is.
const POINTS_OF_FIRST_LOOK: u64 = 400_000;

/// The scheduling points for the graded tests, and as many for those beyond. Nearly all bugs that
/// they find show within ten seeds, so further time is better spent on the hunt.
const POINTS_OF_TESTS: u64 = 45_000_000;

const FEWEST_SEEDS: u64 = 10;
const SEEDS: u64 = crate::cli::requests::SEEDS;
const MANY_SEEDS: u64 = 1000;

/// In a part without a hunt, the tests beyond the course get the hunt's time.
const SEEDS_WITHOUT_HUNT: u64 = 300;

/// The hunt gets fewer scenarios if one has more than this many points, as with shards.
const POINTS_OF_LIGHT_SCENARIO: u64 = 30_000;
const SCENARIOS: u32 = 6000;
const HEAVY_SCENARIOS: u32 = 4000;

pub(crate) struct Stage<'c> {
    /// The command of make that does the same.
    pub command: String,
    pub work: Work,
    pub tests: Vec<SelectedTest<'c>>,
    pub cost: Cost,
}

#[derive(Clone)]
pub(crate) enum Work {
    Test(TestArguments),
    Hunt(StressArguments),
}

/// Returns the stages, the cheapest first. `common` has the settings of all stages.
///
/// All simulations use the optimized build. The long ones need it, so the short ones get it for
/// free. The stage on real threads uses the build that `make test` uses.
pub(crate) fn of<'c>(
    course: &'c Course,
    part: &Part,
    common: &TestArguments,
) -> Result<Vec<Stage<'c>>> {
    let mut stages = vec![on_real_threads(course, part, common)];
    let common = &TestArguments { optimized: common.optimized.or(Some(true)), ..common.clone() };
    stages.extend(simulations(part, MANY_SEEDS, common));
    let seeds = if course.hunt(part).is_some() { SEEDS } else { SEEDS_WITHOUT_HUNT };
    for extra in [course.examples(part), course.beyond(part)].into_iter().flatten() {
        stages.extend(simulations(extra, seeds, common));
    }
    if let Some(hunt) = course.hunt(part) {
        let first = first_scenarios(&[SelectedTest { part: hunt, test: &hunt.tests[0] }]);
        stages.push(hunting(hunt, 0, first, common));
        let is_light = points_of(hunt) <= POINTS_OF_LIGHT_SCENARIO;
        let count = if is_light { SCENARIOS } else { HEAVY_SCENARIOS };
        stages.push(hunting(hunt, first, count, common));
    }
    let mut costed = Vec::new();
    for (command, work) in stages {
        let tests = selected(course, work.arguments())?;
        let cost = cost_of(&tests, work.arguments(), work.runs());
        costed.push(Stage { command, work, tests, cost });
    }
    sorted::sort_by_key(&mut costed, |stage| stage.cost.time);
    Ok(costed)
}

impl Work {
    pub(crate) fn arguments(&self) -> &TestArguments {
        match self {
            Work::Test(arguments) => arguments,
            Work::Hunt(hunt) => &hunt.tests,
        }
    }

    pub(crate) fn arguments_mut(&mut self) -> &mut TestArguments {
        match self {
            Work::Test(arguments) => arguments,
            Work::Hunt(hunt) => &mut hunt.tests,
        }
    }

    fn runs(&self) -> u32 {
        match self {
            Work::Test(arguments) => arguments.runs(),
            Work::Hunt(hunt) => hunt.runs.map_or(0, u32::from),
        }
    }
}

impl Stage<'_> {
    pub(crate) fn profile(&self) -> Profile {
        Profile::of(self.work.arguments(), &self.tests)
    }

    /// Whether the stage simulates this seed of the part's tests.
    pub(crate) fn plays(&self, part: &Part, seed: u64) -> bool {
        match &self.work {
            Work::Test(arguments) => {
                let is_meant = |name: &String| {
                    *name == part.name || part.plays_scenarios() && name == part.in_course()
                };
                arguments.selectors.iter().any(is_meant)
                    && !part.is_hunt()
                    && arguments.request.seeds.is_some_and(|seeds| seeds.contains(seed))
            }
            Work::Hunt(hunt) => {
                let first = u64::from(hunt.hunt_from.unwrap_or(0));
                let count = u64::from(hunt.runs.map_or(0, u32::from));
                part.is_hunt() && (first..first + count).contains(&seed)
            }
        }
    }
}

fn points_of(part: &Part) -> u64 {
    part.tests.iter().map(|test| test.scheduling_points).sum()
}

/// A first look at the part's tests, and then all seeds, unless the first look covers them.
fn simulations(part: &Part, most_seeds: u64, common: &TestArguments) -> Vec<(String, Work)> {
    let seeds = (POINTS_OF_TESTS / points_of(part).max(1)).clamp(FEWEST_SEEDS, most_seeds);
    let first = (POINTS_OF_FIRST_LOOK / points_of(part).max(1)).clamp(1, FEWEST_SEEDS);
    let mut counts = vec![first, seeds];
    counts.dedup();
    let is_named_alone = part.is_beyond() && !part.plays_scenarios();
    let prefix = if is_named_alone { "" } else { "sim-" };
    let stage = |count: u64| {
        let mut arguments = simulating(vec![part.name.clone()], count, common);
        arguments.with_scenarios = true;
        let command = format!("{MAKE} {prefix}{} SEEDS={count}", part.name);
        (command, Work::Test(arguments))
    };
    counts.into_iter().map(stage).collect()
}

/// Returns the command that continues the hunt where these stages end.
pub(crate) fn further_search(stages: &[Stage]) -> Option<String> {
    let hunts = stages.iter().filter_map(|stage| match &stage.work {
        Work::Hunt(hunt) => Some(hunt),
        Work::Test(_) => None,
    });
    let last = hunts.max_by_key(|hunt| hunt.hunt_from)?;
    let end = last.hunt_from? + u32::from(last.runs?);
    Some(format!("{MAKE} {} SEED={end} FOR=10m", last.tests.selectors.first()?))
}

fn on_real_threads(course: &Course, part: &Part, common: &TestArguments) -> (String, Work) {
    let parts = with_earlier_parts(course, part);
    let names: Vec<String> = parts.iter().map(|it| it.name.clone()).collect();
    let command = match &names[..] {
        [name] => format!("{MAKE} test-{name}"),
        names => format!("{MAKE} test TEST=\"{}\"", names.join(" ")),
    };
    let mut arguments = selecting(names, common);
    arguments.request.mode = Mode::Os;
    arguments.request.simulation = Simulation::default();
    (command, Work::Test(arguments))
}

fn hunting(hunt: &Part, from: u32, count: u32, common: &TestArguments) -> (String, Work) {
    let seed = if from == 0 { String::new() } else { format!(" SEED={from}") };
    let command = format!("{MAKE} {} N={count}{seed}", hunt.name);
    let tests = selecting(vec![hunt.name.clone()], common);
    let runs = NonZeroU32::new(count);
    (command, Work::Hunt(StressArguments { runs, ..StressArguments::hunt(tests, from) }))
}

pub(crate) fn simulating(
    selectors: Vec<String>,
    seeds: u64,
    common: &TestArguments,
) -> TestArguments {
    let mut arguments = selecting(selectors, common);
    arguments.request.mode = Mode::Sim;
    arguments.request.seeds = seeds.to_string().parse().ok();
    arguments
}

fn selecting(selectors: Vec<String>, common: &TestArguments) -> TestArguments {
    TestArguments { selectors, first: true, is_stage: true, ..common.clone() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stages<'c>(course: &'c Course, name: &str, optimized: Option<bool>) -> Vec<Stage<'c>> {
        let jobs = NonZeroU32::new(2);
        let common = TestArguments { optimized, jobs, ..TestArguments::default() };
        of(course, course.parts_named(name)[0], &common).expect("the part exists")
    }

    fn commands(name: &str) -> Vec<String> {
        stages(&Course::load(), name, None).into_iter().map(|stage| stage.command).collect()
    }

    #[test]
    fn the_cheapest_stages_come_first() {
        let expected = [
            "make beyond-2B SEEDS=1",
            "make sim-2B SEEDS=9",
            "make hunt-2B N=100",
            "make beyond-2B SEEDS=100",
            "make hunt-2B N=6000 SEED=100",
            "make sim-2B SEEDS=1000",
            "make test TEST=\"2A 2B\"",
        ];
        assert_eq!(commands("2B"), expected);
    }

    #[test]
    fn every_simulation_is_optimized_and_the_build_changes_no_stage() {
        let course = Course::load();
        for part in crate::run::select::parts_of(&course) {
            for stage in stages(&course, &part.name, None) {
                let is_simulated = stage.work.arguments().request.mode == Mode::Sim;
                assert!(
                    !is_simulated || stage.profile() == Profile::Optimized,
                    "{}",
                    stage.command
                );
            }
            let [mut slow, mut fast] = [false, true].map(|optimized| {
                let stages = stages(&course, &part.name, Some(optimized));
                Vec::from_iter(stages.into_iter().map(|stage| stage.command))
            });
            slow.sort();
            fast.sort();
            assert_eq!(slow, fast);
        }
    }

    #[test]
    fn a_part_without_a_hunt_gets_more_seeds_beyond_the_course() {
        let commands = commands("1A");
        assert!(commands.contains(&"make beyond-1A SEEDS=300".into()), "{commands:?}");
    }

    #[test]
    fn a_service_is_simulated_once_before_its_longer_stages() {
        let commands = commands("3A");
        let place = |command: &str| commands.iter().position(|it| it == command).expect(command);
        assert!(place("make sim-3A SEEDS=1") < place("make test-3A"));
        assert!(place("make sim-3A SEEDS=1") < place("make sim-3A SEEDS=10"));
    }
}
